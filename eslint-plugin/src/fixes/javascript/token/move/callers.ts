/** Follows the commands of a lock up to all callers that have to pass a token once the helpers require one. */
import { mayBeList } from '../../../../project/description/uses/key-operands.ts';
import { listCalls } from '../../../../project/description/sites/callers.ts';
import {
  hasPairedCaller,
  isAcquire,
  isPaired,
  listAcquiring,
  type Site,
} from '../../../../project/description/sites/index.ts';
import { isRecursive, leadsBack } from '../../../../project/description/sites/requests.ts';
import { getsAcquiredKey, keyAt } from '../../../../project/description/sites/same-key.ts';
import { isKeptPerProcess } from '../../../../project/description/sites/shared-state.ts';
import { mayBeShutdownHook } from '../../../../project/description/sites/shutdown.ts';
import { rootOf } from '../../../../semantic/syntax/ast.ts';
import { activationOf, asParameter, hasSpreadArgument } from '../../../../semantic/syntax/functions.ts';
import { textOf } from '../../../../semantic/sources.ts';
import { keyPatternOf } from '../../../../semantic/strings/evaluate.ts';
import { closureOf } from '../../../../support/groups.ts';
import { decline, Obstacle } from '../../../draft/index.ts';
import type { SelectedLock } from '../selection.ts';
import type { TokenSource } from './match.ts';
import { findTokenInput, readsOwnerParameter } from './required.ts';

export const requestOf = (site: Site): Site[] => closureOf([site], ({ partners }) => partners);

/** The acquire of this site's request, if that request is a part of a caller's, and so gets its token from there. */
export const findNestedAcquire = (site: Site): Site | undefined =>
  requestOf(site).find((one) => isAcquire(one) && one.partners.length > 0 && hasPairedCaller(one));

/**
 * True in a function that nothing calls, and that takes its key from an object which no acquire has, as in `release(req.body.id)`. A
 * framework calls such a function, and would pass something else in the place of a token.
 */
function isRequestHandler(site: Site, roots: readonly Site[]): boolean {
  const listFields = (one: Site): string[] =>
    keyAt(one).flatMap(({ node }) =>
      node.type === 'MemberExpression' && asParameter(rootOf(node)) ? textOf(node) : [],
    );
  const ofAcquires = listAcquiring(roots).flatMap(listFields);
  return (
    !isAcquire(site) &&
    site.helper?.callers.length === 0 &&
    listFields(site).some((field) => !ofAcquires.includes(field))
  );
}

interface Callers {
  /** The sites whose function gets the token from its callers, lowest first. */
  readonly helpers: readonly Site[];
  /** The calls of an acquire's helper that no release follows. Each needs a token all the same. */
  readonly lone: readonly Site[];
}

/** Follows commands up through all their callers, as far as the requests. */
export function climbToStarts(
  lock: SelectedLock,
  commands: readonly Site[],
  starts: ReadonlyMap<Site, TokenSource>,
): Callers {
  const { sites: roots } = lock;
  const [helpers, lone]: [Site[], Site[]] = [[], []];
  const sites = new Set(commands);
  for (const site of sites) {
    if (starts.has(site) || isRecursive(site) || (findNestedAcquire(site) ?? site) !== site) continue;
    const isLone = !isPaired(site) && !leadsBack(site);
    if (isLone && isAcquire(site) && site.inner) lone.push(site);
    else if (isLone && mayBeShutdownHook(site) && roots.some(isPaired)) decline('shutdownRelease', site.call);
    else if (isLone && site.inner) declineOtherReleaser(site, lock);
    else if (isLone && isRequestHandler(site, roots)) decline('noRequest', site.call);
    else {
      for (const caller of listMovingCallers(lock, site)) sites.add(caller);
      helpers.push(site);
    }
  }
  return { helpers, lone };
}

/** For a release that has met no acquire, gives the true reason if it stands in a function that acquires. */
export function declineIfAcquirer(site: Site, all: readonly Site[]): void {
  const acquirers = listAcquiring(all)
    .filter((acquire) => getsAcquiredKey(acquire, site))
    .map(({ call }) => activationOf(call));
  if (acquirers.includes(activationOf(site.call))) decline('unmatchedRelease', site.call);
}

/** A release without an acquire is another request's only if its function does not acquire, and its callers are known. */
function declineOtherReleaser(site: Site, { sites: roots, search }: SelectedLock): never {
  const { call, value, key } = site.use;
  // Where a list hides the key, this caller may well delete other keys only.
  if ((hasSpreadArgument(call) || mayBeList(key)) && keyPatternOf(keyAt(site)) === '*')
    decline('severalKeys', call);
  if (value && isKeptPerProcess(value, key)) decline('sharedState', value);
  declineIfAcquirer(site, roots);
  const { helper } = site;
  if (
    helper?.escape &&
    helper.callers.length === 0 &&
    listCalls(helper.fn, search).reason === 'unresolvedCall'
  )
    throw new Obstacle('unresolvedCall', helper.escape);
  return decline('otherReleaser', site.call);
}

/** The callers that have to give the function around a site its token. */
function listMovingCallers({ sites: roots, search }: SelectedLock, site: Site): readonly Site[] {
  if (!site.helper && !isAcquire(site)) declineIfAcquirer(site, roots);
  const { fn, callers, escape } = site.helper ?? decline('noRequest', site.call);
  // A handler that `fn` registers acquires many times for one call of `fn`. The timer of a retry acquires once.
  if (isAcquire(site) && !isPaired(site) && !leadsBack(site) && activationOf(site.call) !== fn)
    decline('noRequest', site.call);
  // The callers of a function that acquires the lock itself have no token to pass.
  const acquires = listAcquiring(roots);
  if (!isAcquire(site) && !isPaired(site) && acquires.some(({ call }) => activationOf(call) === fn))
    decline('takenUnknown', site.call);
  if (!findTokenInput(site)) {
    if (!site.inner && site.use.tokenCheck) decline('optionalToken', site.call);
    // A token in a further parameter would leave that one unused.
    const owner = isAcquire(site) ? null : readsOwnerParameter(site);
    return owner ? decline('ownerParameter', owner) : callers;
  }
  if (escape) throw new Obstacle(listCalls(fn, search).reason, escape);
  // Another request could pass the old value to release this lock, and would no longer succeed.
  const unpaired = callers.find((one) => !isAcquire(one) && !isPaired(one));
  return unpaired ? decline('otherReleaser', unpaired.call) : callers.filter(isPaired);
}
