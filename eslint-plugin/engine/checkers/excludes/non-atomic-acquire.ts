/** Reports a read followed by a plain SET: two requests can both find the key free. */
import { isDeliberateTakeover } from '../../classify/deliberate-release.ts';
import { callStack, hasSameCalls } from '../../explore/call-stack.ts';
import { creationKind } from '../../explore/commands.ts';
import { flipBranch } from '../../explore/plan.ts';
import { blameSite } from '../../explore/sites.ts';
import { listTestsOf, readComparison, readsBeforeAcquire } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { derivesFrom, leavesOf } from '../../interpreter/values.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { isWithLockName } from '../../knowledge/vocabulary.ts';
import type { Command } from '../../models/redis/server.ts';
import { calledName } from '../../syntax.ts';
import type { KeyContext, LockContext } from '../context.ts';
import { followCalls } from '../section/replays.ts';

export function checkNonAtomicAcquire(lock: LockContext): void {
  const { baselineTrace, keyState, contended, report, restOn } = lock;
  const { acquire } = keyState;
  const write = acquire.effects.find((effect) => effect.keyState === keyState);
  // A script is atomic, and so is a transaction that watches the key.
  const isWatched =
    acquire.transaction !== null && baselineTrace.commands.some(({ name }) => name === 'watch');
  if (write?.kind !== 'write' || write.range || isWatched) return;
  const reads = readsBeforeAcquire(baselineTrace, keyState);
  // A takeover reads the key too, but finds it held.
  const read =
    reads.find((one) => findsFree(one, baselineTrace, contended.overwrites)) ??
    (isReentry(lock) ? reads.find((one) => alsoWritesIfFree(one, lock)) : undefined);
  if (!read) return;
  if (isUnderOtherLock(lock)) restOn('underOtherLock');
  else if (isDeliberateTakeover(lock)) restOn('forcedChange');
  else report({ defect: 'checkThenSet', site: blameSite(acquire, keyState.key), related: read });
}

/** The SET behind `if (stored && stored !== userId) return` serves the owner, but also each request that finds the key free. */
function alsoWritesIfFree(read: Command, { baselineTrace, keyState, replay }: LockContext): boolean {
  const [test] = listTestsOf(read.reply, baselineTrace);
  if (!test) return false;
  const other = replay(flipBranch(baselineTrace.plan, test));
  const reply = other.commands[read.number]?.reply;
  return (
    !!reply &&
    other.run.truthOf(reply) === false &&
    other.server.acquired.some(
      (held) =>
        held.symbolicKey === keyState.symbolicKey &&
        creationKind(held) === 'write' &&
        hasSameCalls(held.acquire, keyState.acquire),
    )
  );
}

/**
 * True inside `withLock(key, async () => { … })`, where that lock makes the read and the write atomic. A `withLock` that sends no
 * command and makes no external call before it runs its callback has locked nothing, and does not count.
 */
function isUnderOtherLock(lock: LockContext): boolean {
  const callback = callStack(lock.keyState.acquire).find(
    ({ fn }) => fn?.parent.type === 'CallExpression' && isWithLockName(calledName(fn.parent)),
  )?.fn;
  if (!callback) return false;
  if (lock.baselineTrace.context.hasThreads) return true;
  const { baselineTrace, keyState } = followCalls(lock, [callback.parent]) ?? lock;
  const wrapper = callStack(keyState.acquire).find(
    ({ site, fn }) => site === callback.parent && fn !== callback,
  );
  if (!wrapper) return true;
  return baselineTrace.events.slice(0, keyState.acquire.eventIndex).some(({ kind, scope }) => {
    const calls = callStack(scope);
    return (
      (kind === 'call' || kind === 'command') &&
      calls.includes(wrapper) &&
      calls.every(({ fn }) => fn !== callback)
    );
  });
}

/** True on the path through `if (stored === userId) …`, where the current owner acquires again. */
export const isReentry = ({ baselineTrace, keyState }: KeyContext): boolean =>
  readsBeforeAcquire(baselineTrace, keyState)
    .flatMap(({ reply }) => listTestsOf(reply, baselineTrace))
    .some((test) => readComparison(test)?.isEqual);

/** True for `if (stored) return` and `if (stored === 'running') return`, but not for a comparison with an owner. */
function findsFree({ name, reply, effects }: Command, trace: Trace, overwrites: boolean): boolean {
  if (!reply) return false;
  // The TTL of a missing key is -2.
  if (commandSpec(name)?.kind === 'ttl') return effects.every(({ keyState }) => !keyState);
  const exists = name === 'mget' ? null : trace.run.truthOf(reply);
  if (exists !== null) return !exists;
  const comparesOwner = listTestsOf(reply, trace).some(({ condition }) =>
    leavesOf(condition).some((part) => part.kind === 'unknown' && !derivesFrom(part, reply)),
  );
  return !overwrites && !comparesOwner;
}
