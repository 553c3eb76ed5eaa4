/** Selects the commands that have to change together with a reported one, and says what the others mean for that change. */
import { tracked } from 'lockproof-engine/caches';
import { isForcedName, withoutWordsOf } from 'lockproof-engine/vocabulary';
import { followsFromKey } from '../../../project/description/uses/key-operands.ts';
import type { LockDescription } from '../../../project/description/lock.ts';
import {
  chainOf,
  evaluateAt,
  holdsOnEveryPath,
  isAcquire,
  isPaired,
  listAcquiring,
  needsToken,
  pairedSitesOf,
  withCallers,
  type Site,
} from '../../../project/description/sites/index.ts';
import { findHoldingInstance } from '../../../project/description/sites/instance.ts';
import { expectsStoredValue } from '../../../project/description/sites/same-key.ts';
import {
  isKeptPerProcess,
  isSharedState,
  sharesValue,
} from '../../../project/description/sites/shared-state.ts';
import { mayBeShutdownHook } from '../../../project/description/sites/shutdown.ts';
import { asUse, type JavaScriptUse, type KeyUses } from '../../../project/description/uses/index.ts';
import { withReaderFact } from '../../../project/description/uses/readers.ts';
import { onlyShowsValue } from '../../../project/description/uses/roles.ts';
import type { LockUse } from '../../../project/records/index.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { activationOf, asParameter } from '../../../semantic/syntax/functions.ts';
import { placeOf } from '../../../semantic/syntax/place.ts';
import { conditionsAround, outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { nodesIn } from '../../../semantic/sources.ts';
import { closureOf } from '../../../support/groups.ts';
import type { Node } from '../../../support/types.ts';
import { hasTextValue } from '../command/stored-value.ts';
import { evaluateString } from '../../../semantic/strings/evaluate.ts';
import { readsClockOrChance } from '../../../semantic/strings/generated.ts';
import { makesRandomId } from './plan.ts';
import type { SelectedRequest } from './requests.ts';

export interface SelectedLock extends LockDescription {
  readonly reported: Node;
  /** The commands that have to change together. Other requests on the same key keep their own value, and get their own fix. */
  readonly sites: readonly Site[];
  /** Set if only one of the requests that send these commands is selected. */
  readonly request?: SelectedRequest;
  /** The class, function or module whose instance holds the lock, if no request does. */
  readonly leader: Node | null;
  /** True if the stored value already differs between acquisitions. */
  readonly isUnique: boolean;
  /** The reads with which a refused request only names the holder. It gets another text, but takes no other path. */
  readonly reports: readonly JavaScriptUse[];
  /** What else uses the key. That includes the readers, which are searched for only once a carrier applies. */
  readonly listOtherUses: () => readonly (LockUse | JavaScriptUse)[];
}

export function selectLock(lock: KeyUses & LockDescription, reported: Node): SelectedLock {
  const { all, uses, value, findReaders, gaps } = lock;
  const { sites, leader } = selectSites(all, reported);
  const isUnique =
    (leader ? value.isAccepted : value.isUnique) &&
    !sites.some((site) => followsFromKey(site.use) || sharesValue(site)) &&
    hasTextValue(sites.map(({ use }) => use));
  const others = uses.filter((use) => !sites.some((site) => site.use === use));
  const followsRefusal = ({ call }: JavaScriptUse): boolean =>
    sites
      .filter(isAcquire)
      .some((site) => functionOf(site.call) === functionOf(call) && outcomeAt(call, site.call) === false);
  const reports = others.filter(
    (use) => use.role === 'readValue' && onlyShowsValue(use) && followsRefusal(use),
  );
  const listOtherUses = tracked(() => [
    ...others.filter((use) => !reports.includes(use)).map((use) => describeOutsideFix(use, all, sites)),
    ...uses.flatMap((use) => (use.command.options.get ? asUse('readValue', use) : [])),
    ...findReaders(),
    ...gaps,
  ]);
  return { ...lock, reported, sites, leader, isUnique, reports, listOtherUses };
}

function selectSites(all: readonly Site[], reported: Node): Pick<SelectedLock, 'leader' | 'sites'> {
  const sites = selectRequests(all, reported);
  const inFile = all.filter(
    (site) => site.use.path === sites[0]?.use.path && !isForced(site, all) && !takesOver(site, all),
  );
  const leader = sites.every((site) => inFile.includes(site)) ? findHoldingInstance(inFile) : null;
  return { sites: leader ? inFile : sites, leader };
}

/** A word that an acquire shares with the only release names their lock, as in `enterAdminExport` and `releaseAdminExport`. */
function isForced({ call, use }: Site, all: readonly Site[]): boolean {
  const hasOneRelease = all.filter((site) => site.use.role === 'release').length === 1;
  const others = hasOneRelease ? all.filter((site) => site.use.role !== use.role) : [];
  const lockNames = others.map((site) => placeOf(site.call).names[0]).join(' ');
  return placeOf(call).names.some((name) => isForcedName(withoutWordsOf(lockNames, name)));
}

/** True for a blind release that clears the way for an acquire, whatever the process has recorded. It is meant for another holder's key. */
export function takesOver(site: Site, all: readonly Site[]): boolean {
  if (site.use.role !== 'release' || site.use.value) return false;
  const acquires = listAcquiring(all);
  const readsState = ({ call }: Site): boolean =>
    conditionsAround(call).some(([condition]) => nodesIn(condition).some(isSharedState));
  return withCallers(site).some(
    (release) =>
      !isPaired(release) &&
      !chainOf(release).some(readsState) &&
      acquires.some(
        ({ call }) =>
          activationOf(call) === activationOf(release.call) && release.call.range[0] < call.range[0],
      ),
  );
}

/** The sites that are paired with the reported one. Helpers without any caller belong together if they share a file. */
function selectRequests(all: readonly Site[], reported: Node): Site[] {
  const direct = all.filter(({ call }) => call === reported);
  const isBehindReported = (root: Site): boolean =>
    [root.use.command.call, ...root.use.wrappers].some((call) => call === reported) ||
    (isAcquire(root) &&
      reported.type === 'CallExpression' &&
      targetOf(reported.callee) === activationOf(root.call)) ||
    withCallers(root).some(({ call }) => call === reported);
  const starts = direct.length > 0 ? direct : all.filter(isBehindReported).slice(0, 1);
  const connected = closureOf(starts, (root) => {
    if (!isPaired(root) && !starts.includes(root)) return [];
    const inFile = all.filter(({ use }) => use.path === root.use.path);
    const neighbours = (root.helper ? inFile : []).filter(
      (other) =>
        !isPaired(other) && other.helper && other.use.role !== 'compareOwner' && !isForced(other, all),
    );
    // A shutdown hook ends the requests of its file.
    const ended = inFile.filter(isAcquire).filter(isPaired);
    if (!isPaired(root)) return ended.length > 0 && mayBeShutdownHook(root) ? ended : neighbours;
    // An unused `extend(key, token)` beside the helpers follows them.
    const isHelper = isAcquire(root) && root.partners.length === 0;
    const unused = (isHelper ? neighbours : []).filter(
      ({ use, helper }) =>
        needsToken(use) &&
        use.value &&
        (asParameter(use.value) ?? isKeptPerProcess(use.value, use.key)) &&
        helper?.callers.length === 0,
    );
    const partners = pairedSitesOf(root).flatMap((site) => site.partners);
    return [...partners.flatMap((partner) => chainOf(partner).slice(-1)), ...unused];
  });
  return all.filter((site) => connected.includes(site));
}

/** What a command means for this fix if the fix leaves it as it is. */
function roleOutsideFix(use: JavaScriptUse, all: readonly Site[], changed: readonly Site[]): LockUse['role'] {
  const site = all.find((one) => one.use === use);
  if (!site) return use.role;
  const isServed = holdsOnEveryPath(site, ({ partners }) => partners.length > 0 || null);
  if (isAcquire(site) || isServed || confirmsOtherAcquire(site, all, changed)) return 'testExists';
  if (mayAdoptLock(use, all)) return 'unknown';
  if (comparesOwnId(site, changed)) return 'testExists';
  return use.value ? 'readValue' : 'forceRelease';
}

/** The lock's own owner check reads the value too, but what stops a fix there is that it has no token to compare. */
function describeOutsideFix(use: JavaScriptUse, all: readonly Site[], changed: readonly Site[]): LockUse {
  const role = roleOutsideFix(use, all, changed);
  if (use.role === 'readValue') return withReaderFact(use);
  const isOwnerCheck = role === 'readValue' && (use.role === 'release' || use.role === 'renew');
  return { ...use, role, fact: isOwnerCheck ? 'expectsOldValue' : undefined };
}

/** True for a comparison with what its own function has stored, while the changed acquires store a time, which it never finds equal. */
const confirmsOtherAcquire = (site: Site, all: readonly Site[], changed: readonly Site[]): boolean =>
  site.use.role === 'compareOwner' &&
  all.some(
    (other) =>
      isAcquire(other) &&
      !changed.includes(other) &&
      activationOf(other.call) === activationOf(site.call) &&
      expectsStoredValue(site, other),
  ) &&
  changed.filter(isAcquire).every(({ use }) => use.value && nodesIn(use.value).some(readsClockOrChance));

/**
 * True if each request compares a random id that it has made itself, while the changed acquires make their own value. The two were
 * never equal. An earlier fix of another lock leaves such a release where a blind one was, which must not stop this fix.
 */
function comparesOwnId(site: Site, changed: readonly Site[]): boolean {
  const { value } = site.use;
  const acquires = changed.filter(isAcquire);
  const makesValue = ({ use }: Site): boolean =>
    !!use.value &&
    evaluateString(use.value).every((part) => 'text' in part || nodesIn(part.node).some(readsClockOrChance));
  if (!value || !acquires.every(makesValue)) return false;
  const acquirers = listAcquiring(acquires).map(({ call }) => functionOf(call));
  return holdsOnEveryPath(site, (caller) => {
    const request = functionOf(caller.call);
    if (!request || acquirers.includes(request)) return false;
    return (
      evaluateAt(caller, value).some(({ node }) => makesRandomId(node) && functionOf(node) === request) ||
      null
    );
  });
}

/** A refused request that extends the key and goes on to the release has taken the lock over, without its token. */
const mayAdoptLock = ({ role, call }: JavaScriptUse, all: readonly Site[]): boolean =>
  role === 'renew' &&
  all.some(
    (acquire) =>
      isAcquire(acquire) &&
      activationOf(acquire.call) === activationOf(call) &&
      acquire.partners.some((release) => outcomeAt(release.call, acquire.call) !== true),
  );
