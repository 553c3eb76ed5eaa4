/** The JavaScript and TypeScript side of the lock planner. */
import { isForcedName } from 'lockproof-engine/vocabulary';
import type { Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import { attempt, decline, Obstacle, type Draft, type DraftEdit } from '../../plan/draft.js';
import type { Carrier, LockEmitter, LockUse } from '../../plan/lock.js';
import { listsKeys } from '../../plan/readers.js';
import { targetOf } from '../../../semantic/definitions.js';
import { activationOf, asParameter, isErrorHandled } from '../../../semantic/functions.js';
import { outcomeAt } from '../../../semantic/reply-uses.js';
import { fileOf } from '../../../semantic/sources.js';
import { withoutDeadCode } from '../text/dead-code.js';
import { assertRaceRemoved, listCaveats } from './caveats.js';
import { identifyClient } from './client.js';
import { carryExisting, carryInField } from './existing.js';
import { carryInHandle } from './handle.js';
import { carryInLease, findSection } from './lease.js';
import { checkScriptReply, makeAtomic, replaceValue, type LockContext } from './make-atomic.js';
import { findMocks } from './mocks.js';
import { chainOf, connect, isAcquire, needsToken, pairedSitesOf, pairUses, type Site } from './pairing.js';
import { placeOf } from '../../../semantic/place.js';
import { sharesValue } from './shared-state.js';
import { assertValueFits, asStored, hasTextValue } from './stored-value.js';
import { Threading } from './threading.js';
import { followsFromKey, isRecord, type TokenPlan } from './token.js';
import type { KeyUses, Use } from './uses.js';
import type { Reach } from '../../../semantic/reach.js';

export class JavaScriptEmitter implements LockEmitter<LockUse | Use, TokenPlan>, LockContext {
  readonly uses: readonly (LockUse | Use)[];
  /** The commands that have to change together. Other requests on the same key keep their own value, and get their own fix. */
  readonly sites: readonly Site[];
  readonly all: readonly Site[];
  alwaysThrows = false;
  private readonly reported: Node;
  private readonly reach: Reach;
  private readonly isUnique: boolean;

  /** @param isUnique whether the stored value already differs between acquisitions */
  constructor({ uses, readers, gaps }: KeyUses, reported: Node, reach: Reach, isUnique: boolean) {
    this.all = pairUses(uses, reach);
    this.reach = reach;
    this.sites = selectSites(this.all, reported);
    this.reported = reported;
    this.isUnique =
      isUnique &&
      !this.sites.some((site) => followsFromKey(site.use) || sharesValue(site)) &&
      hasTextValue(this.sites.map(({ use }) => use));
    const others = uses.filter((use) => !this.sites.some((site) => site.use === use));
    this.uses = [
      ...this.sites.map(({ use }) => use),
      ...others.map((use) => ({ ...use, role: roleOutsideFix(use, this.all) })),
      ...[...uses.filter(({ command }) => command.options.get), ...readers].map((use) => ({
        ...use,
        role: 'readValue' as const,
      })),
      ...gaps.map((gap) => ({ ...gap, role: 'unknown' as const })),
    ];
  }

  carry(carrier: Carrier): TokenPlan | null {
    const { sites, isUnique } = this;
    if (sites.length === 0) decline('otherCommand', this.reported);
    if (sites.every(isAcquire)) return null;
    const opaque = sites.find((site) => isAcquire(site) && !site.use.value);
    if (opaque) decline('sentElsewhere', opaque.call);
    if (carrier === 'existing') return carryExisting(sites, isUnique);
    if (!sites.some(isAcquire)) return null;
    const isLocal = sites.every(({ partners }) => partners.length > 0);
    if (carrier === 'local')
      return isLocal
        ? (this.tryLease() ?? new Threading(sites, this.reach, isUnique).carry('argument'))
        : null;
    if (carrier === 'field') return carryInField(sites) ?? carryInHandle(sites);
    if (isLocal) return null;
    const returned = attempt(() => new Threading(sites, this.reach, isUnique).carry('result'));
    const first = returned instanceof Obstacle ? null : returned;
    // A token from the caller would replace the fields of a record.
    if (first?.caveats.length === 0 || sites.some(({ use }) => use.value && isRecord(use.value)))
      return first;
    const passed = attempt(() => new Threading(sites, this.reach, isUnique).carry('argument'));
    if (first && (passed instanceof Obstacle || passed.caveats.length > 0)) return first;
    if (passed instanceof Obstacle) throw passed;
    return passed;
  }

  /** A lease is acquired by a script, fails with errors of its own and writes a waiting queue. Code that would notice keeps the user's SET. */
  private tryLease(): TokenPlan | null {
    const section = mayImportRuntime(fileOf(this.reported)) ? findSection(this.sites) : null;
    if (
      !section ||
      section.release.isAtomic ||
      identifyClient(section.acquire.command).certainty !== 'traced' ||
      isErrorHandled(section.acquire.call) ||
      findMocks(this.reported).length > 0 ||
      listsKeys(fileOf(this.reported))
    )
      return null;
    return followsFromKey(section.acquire) ? carryInLease(section) : null;
  }

  changesValue(plan: TokenPlan): boolean {
    return plan.changesValue;
  }

  rewrite(use: LockUse | Use, plan: TokenPlan): DraftEdit[] {
    const ref = 'call' in use && plan.refs.get(use);
    if (!ref) return [];
    const token =
      use.role === 'acquire'
        ? ref
        : asStored(
            ref,
            this.sites.map((site) => site.use),
          );
    const sendsOwnCommand =
      use.role === 'acquire' || use.role === 'compareOwner' || (use.isAtomic && !token.isLease);
    if (!sendsOwnCommand) return makeAtomic(plan, use, token, this);
    // The file of a lone release may not look like a lock, so no finding there would add the check later.
    const isApart =
      use.role === 'release' && this.sites.every((site) => !isAcquire(site) || site.use.path !== use.path);
    return [...replaceValue(plan, use, token), ...(isApart ? checkScriptReply(plan, use, token) : [])];
  }

  finish(rewritten: readonly DraftEdit[], plan: TokenPlan): Draft {
    assertRaceRemoved(plan, this.sites);
    assertValueFits(
      plan,
      this.sites.map(({ use }) => use),
    );
    const { edits: imports, importsRuntime } = plan.names.finish();
    const edits = [...plan.edits, ...rewritten];
    const sendsScript = [...plan.refs.keys()].filter((use) => needsToken(use) && !use.isAtomic);
    const mocks = sendsScript
      .flatMap(({ call }) => findMocks(call))
      .filter(({ hasEval, expectsDelete }) => !hasEval || expectsDelete);
    return {
      title:
        plan.changesValue || plan.signatures.length > 0
          ? 'ownToken'
          : sendsScript.every(({ role }) => role === 'renew')
            ? 'renewByToken'
            : 'releaseByToken',
      edits: withoutDeadCode([...imports, ...edits], plan.replaced),
      caveats: listCaveats(plan, this.sites, mocks),
      importsRuntime,
      signatures: plan.signatures,
      mocks: mocks.filter(({ isDirect, hasEval }) => !isDirect && !hasEval).map(({ path }) => path),
    };
  }
}

/** The sites that are paired with the reported one. Helpers without any caller belong together if they share a file. */
function selectSites(all: readonly Site[], reported: Node): Site[] {
  const direct = all.filter(({ call }) => call === reported);
  const starts =
    direct.length > 0
      ? direct
      : all
          .filter(
            (root) =>
              root.use.command.call === reported ||
              (isAcquire(root) &&
                reported.type === 'CallExpression' &&
                targetOf(reported.callee) === activationOf(root.call)) ||
              connect([root], ({ helper }) => helper?.callers ?? []).some(({ call }) => call === reported),
          )
          .slice(0, 1);
  const isUnpaired = (site: Site): boolean => pairedSitesOf(site).length === 0;
  const connected = connect(starts, (root) => {
    const neighbours = all.filter(
      (other) =>
        isUnpaired(other) &&
        other.helper &&
        root.helper &&
        other.use.path === root.use.path &&
        other.use.role !== 'compareOwner' &&
        !placeOf(other.call).names.some(isForcedName),
    );
    if (isUnpaired(root)) return starts.includes(root) ? neighbours : [];
    // An unused `extend(key, token)` beside the helpers follows them.
    const unused = neighbours.filter(
      ({ use, helper }) =>
        isAcquire(root) &&
        root.partners.length === 0 &&
        needsToken(use) &&
        use.value &&
        asParameter(use.value) &&
        helper?.callers.length === 0,
    );
    return [
      ...pairedSitesOf(root).flatMap(({ partners }) =>
        partners.flatMap((partner) => chainOf(partner).slice(-1)),
      ),
      ...unused,
    ];
  });
  return all.filter((site) => connected.includes(site));
}

/** What a command means for this fix if the fix leaves it as it is. */
function roleOutsideFix(use: Use, all: readonly Site[]): LockUse['role'] {
  const site = all.find((one) => one.use === use);
  if (!site) return use.role;
  const isServed = (one: Site): boolean =>
    one.partners.length > 0 || (!!one.helper?.callers.length && one.helper.callers.every(isServed));
  if (isAcquire(site) || isServed(site)) return 'testExists';
  if (mayAdoptLock(use, all)) return 'unknown';
  return use.value ? 'readValue' : 'forceRelease';
}

/** A refused request that extends the key and goes on to the release has taken the lock over, without its token. */
const mayAdoptLock = ({ role, call }: Use, all: readonly Site[]): boolean =>
  role === 'renew' &&
  all.some(
    (acquire) =>
      isAcquire(acquire) &&
      activationOf(acquire.call) === activationOf(call) &&
      acquire.partners.some((release) => outcomeAt(release.call, acquire.call) !== true),
  );
