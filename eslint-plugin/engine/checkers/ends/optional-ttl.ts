/** Tells a missing TTL from a run's own choice that an unknown TTL is missing. */
import { callStack, entryCallOf } from '../../explore/call-stack.ts';
import { flipBranch } from '../../explore/plan.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Branch } from '../../interpreter/run.ts';
import { derivesFrom, leavesOf, somePart, type Value } from '../../interpreter/values.ts';
import { keyOnPath, type KeyOnPath } from '../../lock/key-on-path.ts';
import { inputsOf } from '../../lock/stored-value.ts';
import { functionAround } from '../../syntax.ts';

const MAX_FLIPS = 3;

/**
 * For a path that has skipped `if (ttl > 0) return client.set(key, value, 'EX', ttl, 'NX')`, returns the path that takes it. A caller that
 * passes no TTL decides that test, and so has no such path. Neither has `if (isUrgent)`, which does not test the TTL.
 */
export function findPathWithTtl({
  baselineTrace,
  keyState,
  traces,
  replay,
}: KeyOnPath): KeyOnPath | undefined {
  const { acquire, symbolicKey, expiry } = keyState;
  if (expiry) return undefined;
  // An entry's own test has no caller that passes a TTL, and a flipped one is the plan's choice.
  const callees = new Set(
    callStack(acquire).flatMap(({ fn }) => (fn === entryCallOf(acquire)?.fn ? [] : fn)),
  );
  const tests = baselineTrace.run.branches
    .filter(
      ({ id, eventIndex }) =>
        eventIndex <= acquire.eventIndex && !baselineTrace.plan.branchOverrides?.has(id),
    )
    .filter(({ site }) => site && callees.has(functionAround(site) ?? null));
  for (const test of tests.slice(-MAX_FLIPS).reverse()) {
    const trace = replay(flipBranch(baselineTrace.plan, test));
    const held = trace.server.acquired.find((each) => each.symbolicKey === symbolicKey);
    if (!held?.ttl || held.expiry !== held.acquire) continue;
    const tested = leavesOf(held.ttl.value).find(
      (part) => part.kind === 'unknown' && derivesFrom(test.condition, part),
    );
    if (tested && !admitsZero(held.ttl.value, tested, test, baselineTrace))
      return keyOnPath(trace, held, traces);
  }
  return undefined;
}

/** True if a caller has itself given the TTL a lower bound that includes 0, as by `Math.max(0, ttl)` or `ttl > -1`. */
function admitsZero(ttl: Value, input: Value, { site }: Branch, { run }: Trace): boolean {
  const isBound = (value: Value): boolean =>
    value.kind === 'unknown' &&
    (value.name === 'Math.max' || value.name === '<') &&
    derivesFrom(value, input) &&
    value.from.some((limit) => limit.kind === 'constant' && Number(limit.value) <= 0);
  const ofCallers = run.branches.filter(
    (one) => one.site && site && functionAround(one.site) !== functionAround(site),
  );
  return [ttl, ...ofCallers.map(({ condition }) => condition)].some((value) =>
    somePart(value, isBound, inputsOf),
  );
}
