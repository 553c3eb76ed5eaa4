/** Recognises releases and renewals whose result the program may ignore, because a lost lease would have harmed no work. */
import { hasCall } from '../../classify/behaviour.ts';
import { callStack, commonCall, entryOf, siteWithin } from '../../explore/call-stack.ts';
import { catchAround } from '../../explore/failures.ts';
import { isAfterScan, listChoices, stepIndexOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { isReleaseName } from '../../knowledge/vocabulary.ts';
import { handlesFailure } from '../../lock/releases.ts';
import { hasEffect, type KeyUse } from '../../lock/uses.ts';
import { listWorkEvents, workUnder } from '../../lock/work.ts';
import { isWrite, queriesOf } from '../../models/databases/queries.ts';
import { msOfTtl } from '../../models/redis/commands.ts';
import { causes, isAcquiredElsewhere, type Command, type KeyState } from '../../models/redis/server.ts';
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
} from '../../syntax.ts';
import type { KeyContext } from '../context.ts';

/**
 * True for a function that only finds out whether the lock is free, or waits until it is: between its acquire and its release, it at
 * most repeats that acquire. A first example has no real work either, but a log, a sleep or a comment in its place.
 */
export function isReleasedWithoutWork(trace: Trace, lock: KeyState, release: Command): boolean {
  const { acquire } = lock;
  const isBetween = (index: number): boolean => acquire.eventIndex < index && index <= release.eventIndex;
  return (
    stepIndexOf(trace, acquire) === stepIndexOf(trace, release) &&
    workUnder(lock, trace, release).every(({ kind, site }) => kind === 'command' && site === acquire.site) &&
    !trace.events.some(({ kind }, index) => kind === 'log' && isBetween(index)) &&
    !trace.run.delays.some(({ eventIndex }) => isBetween(eventIndex)) &&
    (!!trace.context.hasThreads || !leavesRoomForWork(lock, release))
  );
}

/** True at the top level of a module, for a `try` in front of the release, and for a comment there that is not about releasing. */
function leavesRoomForWork(lock: KeyState, release: Command): boolean {
  const request = findRequest(lock, release);
  if (!request) return false;
  if (!request.fn) return true;
  const [start, end] = [siteWithin(request, lock.acquire), siteWithin(request, release)];
  const around = ancestorsOf(end);
  const program = around.at(-1);
  const comments = program?.type === 'Program' ? (program.comments ?? []) : [];
  // A comment in the branch of a refused request lies in a statement that has ended before the release.
  const earlier = around.flatMap((node) => (node.type === 'BlockStatement' ? node.body : []));
  return (
    around.some(
      ({ parent }, depth) => parent?.type === 'TryStatement' && parent.finalizer === around[depth],
    ) ||
    comments.some(
      ({ range: [from, to], value }) =>
        start.range[1] <= from &&
        to <= end.range[0] &&
        !isReleaseName(value) &&
        !earlier.some(({ range }) => range[0] <= from && to <= range[1] && range[1] <= end.range[0]),
    )
  );
}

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
