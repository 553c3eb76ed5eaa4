/** Behavioural evidence: what a request does with a key, and what it does when the key is already held. */
import { callStack } from '../explore/call-stack.ts';
import { comparesToken, meetsKey, readsKey } from '../explore/commands.ts';
import { guardsCommand, readsValue } from '../explore/control-dependence.ts';
import { readBeforeAcquire, stepIndexOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { derivesFrom, hasFresh } from '../interpreter/values.ts';
import { damageToCompetitor } from '../lock/competitor.ts';
import { eventIds, runContended, type ContendedRun } from '../lock/contended-run.ts';
import { listAcquisitions, replayExpiry, type KeyOnPath } from '../lock/key-on-path.ts';
import { storesFlag } from '../lock/stored-value.ts';
import { commandsWith, hasEffect, type KeyUse } from '../lock/uses.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import type { Facts } from './facts.ts';

/** True if the command comes from a further call that was refused this key, as when a loop starts one for each message. */
export function isOfRefusedCall(command: Command, held: KeyState, { commands }: Trace): boolean {
  const own = callStack(command).filter((call) => !callStack(held.acquire).includes(call));
  return commands
    .slice(0, command.number)
    .some(
      (attempt) =>
        attempt.site === held.acquire.site &&
        meetsKey(attempt, held, 'refused') &&
        callStack(attempt).some((call) => own.includes(call)),
    );
}

/** True if the command compares the owner, or is a GET whose reply keeps the request from changing a competitor's key. */
export function comparesOwner({ command }: KeyUse, key: KeyOnPath): boolean {
  const { uses, baselineTrace, keyState } = key;
  const listHarm = (): KeyUse[] =>
    damageToCompetitor(replayExpiry(key, command.number), command.number, keyState);
  // A script that tests only other keys, such as two versions, knows nothing of this key's owner.
  if (command.script !== undefined && !comparesOrReads(command, keyState)) return false;
  if (comparesToken(command))
    return command.name !== 'eval' || listHarm().every((harm) => harm.command.site !== command.site);
  if (!readsValue(command)) return false;
  const step = stepIndexOf(baselineTrace, command);
  const isFollowedByChange = commandsWith(uses, 'delete', 'extend', 'write').some(
    (change) => change.number > command.number && stepIndexOf(baselineTrace, change) === step,
  );
  return isFollowedByChange && listHarm().length === 0;
}

const comparesOrReads = ({ effects, ownerChecks }: Command, held: KeyState): boolean =>
  [...ownerChecks, ...effects.filter(({ kind }) => kind === 'read')].some(
    ({ keyState }) => keyState === held,
  );

/** True if a refused request skips work or returns something else. */
export function rejectsCompetitor({ eventsIfAcquired, eventsIfRefused }: ContendedRun): boolean {
  const [first, second] = [eventsIfAcquired, eventsIfRefused].map((events) =>
    events.flatMap(({ kind, id }) => (kind === 'command' ? [] : id)).join(),
  );
  return first !== second;
}

/** True if a request that finds the key held reads it repeatedly. */
export function pollsKey({ baselineTrace, keyState, contended }: Facts): boolean {
  const countReads = ({ commands }: Trace): number =>
    commands.filter((command) => readsKey(command, keyState)).length;
  return countReads(contended.trace) > countReads(baselineTrace);
}

/** A renewal that a timer sends. */
export const isHeartbeat = (use: KeyUse): boolean =>
  hasEffect(use, 'extend') && use.command.activation.background;

/** True if the program reacts to a refused acquire, or at least tries to. */
export const noticesContention = (facts: Facts): boolean =>
  facts.contended.changesBehaviour || facts.contended.replyEscapes || facts.checksReply;

/** True if a generated value is stored and later removed by an atomic compare-and-delete. */
export const releasesWithToken = (facts: Facts): boolean =>
  hasFresh(facts.keyState.value) &&
  commandsWith(facts.mutations, 'delete').some(comparesToken) &&
  facts.comparesOwner;

/** True if a delete or renewal depends on the stored value, whether or not that protects a competitor. */
export const hasGuardedMutation = ({ mutations, baselineTrace }: Facts): boolean =>
  mutations.some(
    ({ command }) =>
      comparesToken(command) ||
      baselineTrace.commands.some((read) => guardsCommand(read, command, baselineTrace)),
  );

export const hasSeparateExpiry = ({ expiry, acquire }: KeyState): boolean =>
  expiry !== null && expiry !== acquire;

/** True if the key is read and then set before any work. An account lockout is set after the work, when a login has failed. */
export function isCheckedBeforeWork({ baselineTrace, keyState }: Facts): boolean {
  const read = readBeforeAcquire(baselineTrace, keyState);
  return !!read && !hasCall(baselineTrace.events.slice(read.eventIndex, keyState.acquire.eventIndex));
}

export const hasCall = (events: readonly TraceEvent[]): boolean => events.some(({ kind }) => kind === 'call');

/** True if this caller ignores a refusal, while another caller of the same acquire skips its work. */
export const isRespectedElsewhere = (facts: Facts): boolean =>
  !facts.contended.changesBehaviour &&
  listAcquisitions(facts).some(
    (other) => other.keyState.acquire.site === facts.keyState.acquire.site && runContended(other).skipsWork,
  );

/** True if a request that finds the key set backs off without writing it. */
export const backsOff = ({ contended }: Facts): boolean =>
  !contended.overwrites && rejectsCompetitor(contended);

/** A non-atomic SET NX: the key carries no data, is tested before any work, and makes a second request back off. */
export const isCheckedFlag = (facts: Facts): boolean =>
  (storesFlag(facts.keyState) || derivesFrom(facts.keyState.key, facts.keyState.value)) &&
  isCheckedBeforeWork(facts) &&
  backsOff(facts);

/** True if a refusal changes nothing, not even the log: a marker may only throttle a log line. */
export const isRefusalInvisible = ({ baselineTrace, contended }: Facts): boolean =>
  eventIds(baselineTrace.events).join() === eventIds(contended.trace.events).join();
