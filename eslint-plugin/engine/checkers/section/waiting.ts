/** Tells a lock that requests wait for from one that turns them away. Only in the second can the TTL be meant as a pause. */
import { keyOnPath, type KeyOnPath } from '../../classify/key-on-path.js';
import { tracesWithKey } from '../../classify/trace-index.js';
import { runContended } from '../../explore/contended-run.js';
import { flipBranch, type Trace } from '../../explore/trace.js';
import { isSpecificPattern, symbolicKeyOf } from '../../models/redis/keys.js';
import type { Command } from '../../models/redis/server.js';
import { calledName, contains, isLoop } from '../../syntax.js';

/** True if this request or another one in the file waits for the lock. */
export function isWaitedFor(lock: KeyOnPath): boolean {
  const { traces, keyState } = lock;
  if (waitsForLock(lock)) return true;
  if (!isSpecificPattern(keyState.pattern)) return false;
  return tracesWithKey(traces, keyState.pattern)
    .filter(({ plan }) => !plan.branchOverrides)
    .some((trace) =>
      trace.server.acquired.some(
        (other) => other.pattern === keyState.pattern && waitsForLock(keyOnPath(trace, other, traces)),
      ),
    );
}

/**
 * True if a refusal makes the request ask for the key again: by the same command, or by any other after a sleep. A job that runs at
 * intervals asks as often when it succeeds, so it does not wait.
 */
export function waitsForLock(lock: KeyOnPath): boolean {
  const { acquire, symbolicKey } = lock.keyState;
  const countAttempts = ({ commands, run }: Trace): number => {
    const start = commands[acquire.number]?.eventIndex ?? acquire.eventIndex;
    const firstSleep = run.delays.find(({ eventIndex }) => eventIndex > start)?.eventIndex ?? Infinity;
    return commands.filter(
      ({ number, site, eventIndex, effects }) =>
        number > acquire.number &&
        (site === acquire.site || eventIndex >= firstSleep) &&
        effects.some(({ kind, key }) => ATTEMPTS.has(kind) && symbolicKeyOf(key) === symbolicKey),
    ).length;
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

const ATTEMPTS: ReadonlySet<string> = new Set(['acquire', 'increment', 'read', 'refused']);

/** Heuristic: the functions of libraries such as `p-retry`, whose callback the interpreter calls only once. */
const RETRIES = /retry|backoff|waitFor|waitUntil/i;

/** True for `await pRetry(() => acquire(key))`. A retry around the whole section repeats failed work instead. */
function isRetriedExternally({ keyState: { acquire }, uses, baselineTrace }: KeyOnPath): boolean {
  const isAround = ({ callStack }: Command, call: Command['site']): boolean => callStack.includes(call);
  return baselineTrace.events.some(
    ({ kind, site }) =>
      kind === 'call' &&
      site.type === 'CallExpression' &&
      isAround(acquire, site) &&
      RETRIES.test(calledName(site)) &&
      !uses.some(({ command }) => isAround(command, site)),
  );
}
