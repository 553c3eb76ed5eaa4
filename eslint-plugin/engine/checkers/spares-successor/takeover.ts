/** Reports a request that finds the lock held, reads it and then deletes or renews it: the holder may change in between. */
import { entryOf } from '../../explore/call-stack.ts';
import { comparesToken, initialValue, namesKey, readsKey } from '../../explore/commands.ts';
import { dependsOnReply, guardsCommand, readsValue } from '../../explore/control-dependence.ts';
import { callerNames } from '../../explore/names.ts';
import { flipBranch } from '../../explore/plan.ts';
import { blameSite, localSite } from '../../explore/sites.ts';
import { readsBeforeAcquire } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Branch } from '../../interpreter/run.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { isTakeoverName } from '../../knowledge/vocabulary.ts';
import { damageToCompetitor } from '../../lock/competitor.ts';
import { isMadeOfInputs } from '../../lock/stored-value.ts';
import { hasEffect, type KeyUse } from '../../lock/uses.ts';
import type { Command, Interleaving, KeyState } from '../../models/redis/server.ts';
import { ancestorsOf, contains, type Node } from '../../syntax.ts';
import type { LockContext } from '../context.ts';
import { comparesWithOwnRead, describeClientCheck } from './expired-lease.ts';

const MAX_FLIPS = 3;

export function checkTakeover(lock: LockContext): void {
  const { baselineTrace, keyState, contended, replay } = lock;
  checkHeldLock(contended.trace, lock);
  // A stale lock may also be removed ahead of the acquire.
  const reads = readsBeforeAcquire(baselineTrace, keyState);
  const early = reads.find(readsValue);
  if (early)
    checkHeldLock(
      replay({ interleaving: { at: early.number, when: 'alreadyHeld', stores: initialValue(keyState) } }),
      lock,
    );
  const ttl = reads.find(({ name }) => commandSpec(name)?.kind === 'ttl');
  if (ttl) acceptRepair(ttl, lock);
  acceptRequestedReset(lock);
}

/** @param trace a run in which B holds the lock */
function checkHeldLock(trace: Trace, { keyState, replay, report, restOn }: LockContext): void {
  const reads = trace.commands.filter((command) => readsKey(command, keyState));
  const flipped = trace.run.branches
    .filter(({ condition }) => reads.some(({ reply }) => reply && dependsOnReply(condition, reply)))
    .slice(0, MAX_FLIPS)
    .map((branch) => replay(flipBranch(trace.plan, branch)));
  for (const faultTrace of [trace, ...flipped]) {
    const [use] = damageToCompetitor(faultTrace, 0, keyState);
    if (!use || !hasEffect(use, 'delete', 'extend') || entryOf(use.command) !== entryOf(keyState.acquire))
      continue;
    const related = faultTrace.commands.find((read) => guardsCommand(read, use.command, faultTrace));
    if (!related) continue;
    if (!comparesToken(use.command))
      report(describeClientCheck(use, related, faultTrace, siteBesideAcquire(use.command, keyState)));
    else if (comparesWithOwnRead(use.command, faultTrace)) restOn('forcedChange', localSite(use.command));
  }
}

/** An imported `clearStale(key)` does not know that its key is a lock, so the file with the acquire reports the call. */
function siteBesideAcquire(command: Command, { acquire, key }: KeyState): Node {
  const site = blameSite(command, key);
  const isApart = acquire.activation.module.tag === '' && command.activation.module.tag !== '';
  return isApart && site === command.site && command.number < acquire.number ? localSite(command) : site;
}

/** Treats a DEL before the acquire as a forced release if only the request's inputs decide on it: `if (override) del(key)`. */
function acceptRequestedReset({ baselineTrace: { commands, run }, keyState, restOn }: LockContext): void {
  for (const command of commands.slice(0, keyState.acquire.number)) {
    const clears = namesKey(command, keyState, 'miss');
    const isRequested = ({ site, condition }: Branch): boolean =>
      site?.type === 'IfStatement' && contains(site, localSite(command)) && isMadeOfInputs(condition);
    if (clears && run.branches.some(isRequested)) restOn('forcedChange', localSite(command));
    else if (clears && precedesEachAcquire(command, keyState.acquire))
      restOn('clearedBeforeAcquire', localSite(command));
  }
}

/** True if nothing decides on a blind delete, and the acquire that follows it is not named as a takeover. */
const precedesEachAcquire = (command: Command, acquire: Command): boolean =>
  command.number === 0 &&
  command.name !== 'eval' &&
  !comparesToken(command) &&
  command.callStack
    .flatMap(ancestorsOf)
    .every((node) => node.type !== 'IfStatement' || acquire.callStack.some((call) => contains(node, call))) &&
  !callerNames(acquire).some(isTakeoverName);

/** `if (ttl === -1) del(key)` changes only a lock that has no TTL, which is one that a crash left behind. */
function acceptRepair({ number }: Command, { keyState, replay, restOn }: LockContext): void {
  const damage = (when: Interleaving['when']): KeyUse[] =>
    damageToCompetitor(replay({ interleaving: { at: number, when } }), 0, keyState);
  const [repair] = damage('heldWithoutTtl');
  if (repair && damage('alreadyHeld').length === 0) restOn('forcedChange', localSite(repair.command));
}
