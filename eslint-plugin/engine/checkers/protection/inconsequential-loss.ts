/** Recognises releases and renewals whose result the program may ignore, because a lost lease would have harmed no work. */
import { isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { hasCall } from '../../classify/behaviour.js';
import { callStack, commonCall, entryOf, siteWithin } from '../../explore/call-stack.js';
import { catchAround } from '../../explore/failures.js';
import { isAfterScan, listChoices, stepIndexOf } from '../../explore/trace-queries.js';
import type { Trace } from '../../explore/trace.js';
import { handlesFailure } from '../../lock/releases.js';
import { hasEffect, type KeyUse } from '../../lock/uses.js';
import { listWorkEvents, workUnder } from '../../lock/work.js';
import { isWrite, queriesOf } from '../../models/databases/queries.js';
import { msOfTtl } from '../../models/redis/commands.js';
import { causes, type Command, type KeyState } from '../../models/redis/server.js';
import {
  ancestorsOf,
  contains,
  exitsBlock,
  functionAround,
  isFunction,
  nodesOfType,
  parameterNames,
  protectedBlockOf,
  type FunctionNode,
  type Node,
  type Statement,
} from '../../syntax.js';
import type { KeyContext } from '../context.js';

/** True if the entry that acquires also releases, and between the two at most repeats its acquire. */
export const isReleasedWithoutWork = (trace: Trace, lock: KeyState, release: Command): boolean =>
  stepIndexOf(trace, lock.acquire) === stepIndexOf(trace, release) &&
  workUnder(lock, trace, release).every(({ kind, site }) => kind === 'command' && site === lock.acquire.site);

/** True if another request than the holder searches for the keys that an owner may still hold. The holder's own search is work. */
export const isSweep = (trace: Trace, keyState: KeyState, release: Command): boolean =>
  (isAcquiredElsewhere(keyState) || entryOf(keyState.acquire) !== entryOf(release)) &&
  isAfterScan(release, trace);

/** The innermost call that sends both the acquire and a later command. Null if this run has not acquired the key. */
const findRequest = (keyState: KeyState, command: Command): ReturnType<typeof commonCall> | null =>
  isAcquiredElsewhere(keyState) ? null : commonCall(keyState.acquire, command);

/** True for `if (await isDone()) { await release(); return; }` under the lock, before anything is written. */
export function backsOut(trace: Trace, keyState: KeyState, release: Command): boolean {
  const { run, commands } = trace;
  const { acquire } = keyState;
  const request = findRequest(keyState, release);
  if (!request) return false;
  const isBetween = (index: number): boolean => acquire.eventIndex < index && index < release.eventIndex;
  const writesDatabase = queriesOf(run).some((query) => isBetween(query.index) && isWrite(query));
  const writesRedis = commands.some((command) => isBetween(command.eventIndex) && causes(command, 'write'));
  if (writesDatabase || writesRedis) return false;
  const call = siteWithin(request, release);
  const hasCalled = hasCall(workUnder(keyState, trace, release));
  // The reply of the acquire leaves `if (acquired)` no choice.
  const sides = listChoices([call], trace)
    .filter(({ test, branches }) => branches.length > 0 && functionAround(test) === functionAround(call))
    .filter(({ test }) => !acquire.callStack.some((each) => contains(test.parent ?? test, each)))
    .flatMap(({ side }): Node[] => (side.type === 'SwitchCase' ? side.consequent : [side]));
  // A call may be the work, unless the branch then exits.
  return sides.some((side) => !hasCalled || exitsBlock(side as Statement));
}

/** True if the holder sets the last TTL of a key that it leaves to expire, as a pause after a failure. No work is left to stop. */
export function startsCooldown(
  { command, effect }: KeyUse,
  { baselineTrace, keyState, uses }: KeyContext,
): boolean {
  const { acquire, ttl } = keyState;
  const request = command.activation.background ? null : findRequest(keyState, command);
  const isLastUse = uses.findLast((use) => !hasEffect(use, 'refused'))?.command === command;
  if (!request?.fn || !isLastUse) return false;
  const hasFailed = !!baselineTrace.plan.failingCall || handlesFailure(command.callStack, acquire.callStack);
  const hasWorked = hasCall(workUnder(keyState, baselineTrace, command));
  const rest = listWorkEvents(baselineTrace, keyState, command.eventIndex);
  const goesOn = rest.some(({ scope }) => callStack(scope).includes(request));
  // With the acquire's own TTL, a command after the work is an ordinary renewal.
  const changesTtl = msOfTtl(effect.ttl) !== msOfTtl(ttl);
  return !goesOn && (hasFailed || (hasWorked && changesTtl));
}

/**
 * True if a helper's call has an error handler of its own, as in `await unlock(key, token).catch(log)`. Such a caller treats
 * the release as best effort, and leaves it to the helper to record a loss. A wrapper that runs its callers' work is that helper.
 */
export function isBestEffort(call: Node): boolean {
  if (ancestorsOf(call).filter(isFunction).some(callsParameter)) return false;
  const handler = catchAround(call);
  const covered = handler && protectedBlockOf(handler);
  if (covered?.type !== 'BlockStatement') return !!covered && covered === call.parent;
  const statement = ancestorsOf(call).find(({ type }) => type.endsWith('Statement'));
  return covered.body.every((each) => each === statement);
}

/** True for a function such as `withLock(key, work)`, which calls one of its own parameters. */
const callsParameter = (fn: FunctionNode): boolean =>
  nodesOfType(fn.body, 'CallExpression').some(
    ({ callee }) => callee.type === 'Identifier' && parameterNames(fn).includes(callee.name),
  );
