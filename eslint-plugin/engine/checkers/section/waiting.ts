/** Tells a lock that requests wait for from one that turns them away. Only the second may keep its key on purpose. */
import { collectNames } from '../../classify/names.ts';
import { namesKey } from '../../explore/commands.ts';
import { flipBranch } from '../../explore/plan.ts';
import type { Trace } from '../../explore/trace.ts';
import { runContended } from '../../lock/contended-run.ts';
import { listAcquisitions, type KeyOnPath } from '../../lock/key-on-path.ts';
import { msOfTtl } from '../../models/redis/commands.ts';
import { isSpecificPattern } from '../../models/redis/keys.ts';
import { contains, isLoop, lastName } from '../../syntax.ts';

const MAX_PACE_MS = 5000;

/** Requests may also wait for a key that expires within seconds, to space their calls of a service. */
export const mayBePace = (lock: KeyOnPath): boolean =>
  (!!lock.keyState.expiry && !(msOfTtl(lock.keyState.ttl) > MAX_PACE_MS)) || collectNames(lock, []).marker;

/** True if this request or another one in the file waits for the lock. */
export function isWaitedFor(lock: KeyOnPath): boolean {
  if (waitsForLock(lock)) return true;
  const others = isSpecificPattern(lock.keyState.pattern) ? listAcquisitions(lock) : [];
  return others.some((other) => !other.baselineTrace.plan.branchOverrides && waitsForLock(other));
}

/**
 * True if a refusal makes the request ask for the key again: by the same command, or by any other after a sleep. A job that runs at
 * intervals asks as often when it succeeds, so it does not wait.
 */
export function waitsForLock(lock: KeyOnPath): boolean {
  const { acquire } = lock.keyState;
  const countAttempts = ({ commands, run }: Trace): number => {
    const start = commands[acquire.number]?.eventIndex ?? acquire.eventIndex;
    const firstSleep = run.delays.find(({ eventIndex }) => eventIndex > start)?.eventIndex ?? Infinity;
    return commands
      .slice(acquire.number + 1)
      .filter(({ site, eventIndex }) => site === acquire.site || eventIndex >= firstSleep)
      .filter((command) => namesKey(command, lock.keyState, 'acquire', 'increment', 'read', 'refused'))
      .length;
  };
  const { trace } = runContended(lock);
  const asksAgain = (refused: Trace | null): boolean =>
    !!refused && countAttempts(refused) > countAttempts(lock.baselineTrace);
  return asksAgain(trace) || isRetriedExternally(lock) || asksAgain(repeatLoop(trace, lock));
}

/** The interpreter runs `while (Date.now() < deadline)` once. This adds a round, if only a refused request gets to that test. */
function repeatLoop(refused: Trace, { baselineTrace, keyState, replay }: KeyOnPath): Trace | null {
  const test = refused.run.branches.find(
    ({ id, site, value }) =>
      !value &&
      !!site?.parent &&
      isLoop(site.parent) &&
      keyState.acquire.callStack.some((call) => contains(site.parent, call)) &&
      !baselineTrace.run.branches.some((usual) => usual.id === id),
  );
  return test ? replay(flipBranch(refused.plan, test)) : null;
}

/** Heuristic: the functions of libraries such as `p-retry`, whose callback the interpreter calls only once. */
const RETRIES = /retry|backoff|waitFor|waitUntil/i;

/** True for `await pRetry(() => acquire(key))`. A retry around the whole section repeats failed work instead. */
function isRetriedExternally({ keyState: { acquire }, uses, baselineTrace }: KeyOnPath): boolean {
  return acquire.callStack
    .filter((call) => RETRIES.test(lastName(call)))
    .filter((call) => uses.every(({ command }) => !command.callStack.includes(call)))
    .some((call) => baselineTrace.events.some(({ kind, site }) => kind === 'call' && site === call));
}
