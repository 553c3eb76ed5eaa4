/**
 * Injects an expiry: B acquires the lock while A works. Reports each command with which A then deletes, renews or
 * overwrites B's lock.
 */
import { hasCall } from '../../classify/behaviour.ts';
import { isDeliberateRelease, nameOfAction } from '../../classify/deliberate-release.ts';
import { callStack, commonCall, entryOf } from '../../explore/call-stack.ts';
import { comparesToken, creationKind, initialValue, readsKey } from '../../explore/commands.ts';
import { guardsCommand, readsValue } from '../../explore/control-dependence.ts';
import { callerNames, findForceTest } from '../../explore/names.ts';
import { blameSite, localSite } from '../../explore/sites.ts';
import { commandsOfStep, stepIndexOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Branch } from '../../interpreter/run.ts';
import { unwrapTemplate } from '../../interpreter/values.ts';
import type { Caveat } from '../../knowledge/basis.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { isAcquireName, isTakeoverName } from '../../knowledge/vocabulary.ts';
import { damageToCompetitor, earlierRefusedRelease } from '../../lock/competitor.ts';
import { replayExpiry } from '../../lock/key-on-path.ts';
import { containsFreshRandom } from '../../lock/stored-value.ts';
import { tracesWithKey } from '../../lock/trace-index.ts';
import {
  commandsWith,
  hasEffect,
  isPartOfAcquire,
  listKeyUses,
  recordsResult,
  type KeyUse,
} from '../../lock/uses.ts';
import { analyzeScript } from '../../lua/standalone/analyze.ts';
import {
  isAcquiredElsewhere,
  isAssumedAcquire,
  type Command,
  type KeyState,
} from '../../models/redis/server.ts';
import { ancestorsOf, isLoop, type Node } from '../../syntax.ts';
import type { KeyContext, Report } from '../context.ts';
import { listScriptBranches } from '../releases/scripts.ts';
import { siteIn } from '../section/section.ts';
import { isGuardedByDeadline } from './deadline-guard.ts';
import { describeNonHolder } from './non-holder.ts';
import { replayWithoutCheck } from './owner-switch.ts';
import { sweepsKeys } from '../../lock/sweeps.ts';
import { tokenSourcesOf } from '../../lock/token-sources.ts';

export function checkExpiredLease(lock: KeyContext): void {
  const { keyState, uses, traces, replay, report, restOn } = lock;
  const results = listResultWrites(lock);
  for (const site of results) restOn('forcedChange', site);
  const later = uses.filter(
    (use) =>
      !isPartOfAcquire(use, keyState) &&
      !isImmediateExpire(use, lock) &&
      !results.includes(localSite(use.command)),
  );
  const [next] = later;
  if (!next) return;
  const from = next.command.number;
  const early = replayExpiry(lock, from);
  const harmful = damageToCompetitor(early, from, keyState);
  for (const use of harmful) {
    const exemption = findExemption(use, early, lock);
    if (exemption) restOn(exemption, localSite(use.command));
    else if (!isRepeatedAcquire(use, keyState) && !results.includes(localSite(use.command)))
      reportDamage(use, early, from, lock);
  }
  if (harmful.length === 0) checkOwnerSwitches(later, early, from, lock);
  // A second DEL after the release deletes the next holder's lock.
  for (const command of commandsWith(later, 'miss')) {
    const { name, number } = command;
    if (comparesToken(command) || commandSpec(name)?.kind !== 'delete') continue;
    if (isDeliberateRelease(command, lock.baselineTrace, traces)) {
      restOn('forcedChange', localSite(command));
      continue;
    }
    const next = replay({ interleaving: { at: number, when: 'takenAfterRelease' } });
    const [harm] = damageToCompetitor(next, number, keyState);
    if (harm) reportDamage(harm, next, number, lock);
  }

  // An owner check in the client still races: B may acquire between the GET and the command.
  const reportedSites = new Set(harmful.map(({ command }) => command.site));
  for (const use of later) {
    if (isRepeatedAcquire(use, keyState) || isTakeover(use, lock) || addsMissingTtl(use, later)) continue;
    const { command, effect } = use;
    const isAtomic = effect.range && command.ownerChecks.length > 0;
    const isJudged = command === next.command || reportedSites.has(command.site);
    if (isAtomic || isJudged || !hasEffect(use, 'delete', 'extend', 'write')) continue;
    const earlier = later.filter((other) => other.command.number < command.number);
    const reads = commandsWith(earlier, 'read');
    // A WATCH that follows the owner check does not notice that B has acquired in between.
    const sinceRead = lock.baselineTrace.commands.slice((reads.at(-1) ?? command).number, command.number);
    const late = replayExpiry(lock, (sinceRead.find(({ name }) => name === 'watch') ?? command).number);
    const [harm] = damageToCompetitor(late, command.number, keyState);
    if (harm?.command.site !== command.site) continue;
    // A read before the last write tested whether the key was free.
    const written = commandsWith(earlier, 'write').at(-1)?.number ?? -1;
    const ownerReads = reads
      .filter((read) => read.number > written && stepIndexOf(late, read) === stepIndexOf(late, command))
      .filter((read) => readsValue(read) && !isAcquireCheck(read, command, lock));
    // An earlier renewal has a check of its own.
    const ownerRead =
      ownerReads.find(({ activation }) => callStack(command).includes(activation)) ?? ownerReads[0];
    if (!ownerRead || effect.range) reportDamage(harm, late, command.number, lock);
    else report(describeClientCheck(harm, ownerRead, late, blameSite(command, effect.key)));
  }
}

/** @param checked the run in which B has taken the key before command `from`, and keeps it */
function checkOwnerSwitches(later: readonly KeyUse[], checked: Trace, from: number, lock: KeyContext): void {
  const command = commandsWith(later, 'delete', 'extend').find(
    (one) => comparesToken(one) && comparesWithOwnRead(one, lock.baselineTrace),
  );
  for (const trace of command ? replayWithoutCheck(command, checked, lock) : []) {
    const [harm] = damageToCompetitor(trace, from, lock.keyState);
    if (harm && !findExemption(harm, trace, lock)) reportDamage(harm, trace, from, lock);
  }
}

/** The writes that replace a claim by its result. They may overwrite a later claim, because the work is done. Any path may have one. */
const listResultWrites = ({ baselineTrace, keyState, traces }: KeyContext): Node[] =>
  [baselineTrace, ...tracesWithKey(traces, keyState.pattern)].flatMap((trace) =>
    trace.server.acquired
      .filter(({ acquire }) => acquire.site === keyState.acquire.site)
      .flatMap((held) => listKeyUses(trace, held).filter((use) => recordsResult(use, held, trace)))
      .map(({ command }) => localSite(command)),
  );

/** The finding for a change of B's lock that follows an owner check in the client. */
export const describeClientCheck = (
  harm: KeyUse,
  read: Command,
  faultTrace: Trace,
  site: Node = blameSite(harm.command, harm.effect.key),
): Report => ({
  defect: hasEffect(harm, 'delete') ? 'compareInClient' : 'compareThenRenew',
  site,
  related: read,
  faultTrace,
});

/** The assumption under which a command that changes B's lock is no defect. */
function findExemption(use: KeyUse, faultTrace: Trace, lock: KeyContext): Caveat | null {
  const { keyState, traces } = lock;
  if (isTakeover(use, lock) || isDeliberateRelease(use.command, faultTrace, traces)) return 'forcedChange';
  return isGuardedByDeadline(use, keyState, faultTrace) ? 'releasedInTime' : null;
}

/** An EXPIRE directly after the SET cannot be late. */
export const isImmediateExpire = (use: KeyUse, { keyState: { acquire } }: KeyContext): boolean =>
  hasEffect(use, 'extend') &&
  !isAssumedAcquire(acquire) &&
  use.command.activation === acquire.activation &&
  use.command.eventIndex === acquire.eventIndex + 1 &&
  !ancestorsOf(use.command.site).some(isLoop);

/** In `if (ttl < 0) await redis.expire(key, 8)`, the lock has no TTL, so it cannot expire in between. */
const addsMissingTtl = (use: KeyUse, later: readonly KeyUse[]): boolean =>
  hasEffect(use, 'extend') &&
  later.some(
    ({ command: { name, number, reply } }) =>
      commandSpec(name)?.kind === 'ttl' &&
      number < use.command.number &&
      reply?.kind === 'reply' &&
      reply.variants.includes(-1),
  );

const isRepeatedAcquire = ({ command, effect }: KeyUse, { acquire, key }: KeyState): boolean =>
  !isAssumedAcquire(acquire) &&
  command.site === acquire.site &&
  blameSite(command, effect.key) === blameSite(acquire, key);

const isTakeover = (use: KeyUse, { keyState: { acquire }, traces }: KeyContext): boolean =>
  isTakeoverName(nameOfAction(callerNames(use.command)[0] ?? '', use.command, traces)) &&
  (hasEffect(use, 'write') || isAssumedAcquire(acquire) || entryOf(use.command) !== entryOf(acquire));

export function reportDamage(use: KeyUse, faultTrace: Trace, from: number, lock: KeyContext): void {
  const { uses, report } = lock;
  const { command, effect } = use;
  if (sweepsKeys(command, faultTrace)) {
    lock.restOn('forcedChange', localSite(command));
    return;
  }
  // Behind `if (force)` the command is right, and the holder's call that asks for it is wrong.
  const acquire = findForceTest(command.site) && faultTrace.commands[lock.keyState.acquire.number];
  const site = acquire ? siteIn(commonCall(acquire, command), command) : blameSite(command, effect.key);
  // A script that compares with the value just read checks no ownership.
  if (effect.range && !comparesWithOwnRead(command, faultTrace)) {
    const passesGuard = getsPastGuard(use, faultTrace, lock);
    report({ defect: 'unguardedScript', site, range: effect.range, faultTrace, passesGuard });
    if (looksGuarded(use) && !passesGuard) lock.restOn('guardNotFollowed', localSite(command));
    return;
  }
  const read = commandsOfStep(faultTrace, command).find(
    (other) => guardsCommand(other, command, faultTrace) && !isAcquireCheck(other, command, lock),
  );
  if (read) {
    // The client checked the owner, and the command checks that the value is unchanged.
    if (effect.range || (comparesToken(command) && comparesWithOwnRead(command, faultTrace))) return;
    report(describeClientCheck(use, read, faultTrace, site));
    return;
  }
  const refusedRelease = earlierRefusedRelease(faultTrace, from, use, uses);
  // A `lock(key)` that overwrites the key with a new token is an acquire, not a renewal.
  const storesNewToken =
    hasEffect(use, 'write') &&
    command.args.some(containsFreshRandom) &&
    isAcquireName(callerNames(command)[0]);
  if (storesNewToken) report({ defect: 'setWithoutNx', site, faultTrace });
  else if (!hasEffect(use, 'delete')) report({ defect: 'blindRenew', site, faultTrace });
  else if (refusedRelease)
    report(
      { defect: 'deleteAfterLost', site, related: refusedRelease, faultTrace },
      { refusal: refusedRelease.eventIndex, offence: command.eventIndex },
    );
  else report(describeNonHolder(use, lock) ?? { defect: 'blindDelete', site, faultTrace });
}

/**
 * True if a script that is given the holder's value has read B's, and no unknown condition has led it on to change the key. An order
 * of the two values, as in `owner >= ARGV[1]`, is none: either may be the greater one.
 */
function getsPastGuard(
  { command, effect }: KeyUse,
  { run, context }: Trace,
  { keyState }: KeyContext,
): boolean {
  const own = unwrapTemplate(initialValue(keyState));
  const isOwnerValue = own.kind !== 'constant' && !tokenSourcesOf(keyState).has('clock');
  if (context.hasThreads || !isOwnerValue || effect.kind === 'write' || !readsKey(command, keyState))
    return false;
  const ordersValues = ({ condition }: Branch): boolean =>
    condition.kind === 'unknown' &&
    !condition.predicate &&
    [own, effect.keyState?.value].every((value) => condition.from.some(({ id }) => id === value?.id));
  return command.args.some(({ id }) => id === own.id) && listScriptBranches(command, run).every(ordersValues);
}

/** True behind a comparison or an unknown condition, which may never hold. */
const looksGuarded = ({ command: { script }, effect }: KeyUse): boolean =>
  script !== undefined &&
  analyzeScript(script).effects.some(
    ({ guard, range }) => guard !== 'unguarded' && range[0] === effect.range?.[0],
  );

export const comparesWithOwnRead = ({ args, number }: Command, { commands }: Trace): boolean =>
  commands.some(
    ({ name, reply, number: before }) =>
      name === 'get' && before < number && reply !== null && args.some(({ id }) => id === reply.id),
  );

/**
 * True for a GET that belongs to the acquire, and so guards no release: the one with which a helper tests whether the key is free, and the one
 * that reads the key back before the work to see who won.
 */
function isAcquireCheck(read: Command, command: Command, { keyState, baselineTrace }: KeyContext): boolean {
  const { acquire } = keyState;
  if (isAcquiredElsewhere(keyState)) return false;
  if (creationKind(keyState) === 'write')
    return read.activation.fn === acquire.activation.fn && !callStack(command).includes(read.activation);
  return (
    read.eventIndex === acquire.eventIndex + 1 &&
    read.activation.fn === acquire.activation.fn &&
    hasCall(baselineTrace.events.slice(read.eventIndex, command.eventIndex))
  );
}
