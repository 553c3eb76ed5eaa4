/** Recognises stampede protection: a refused request looks for the holder's result, and computes it only on a miss. */
import { readsKey } from '../../explore/commands.ts';
import { readsValue } from '../../explore/control-dependence.ts';
import { callerNames } from '../../explore/names.ts';
import { flipBranch } from '../../explore/plan.ts';
import { listTestsOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Branch } from '../../interpreter/run.ts';
import { derivesFrom } from '../../interpreter/values.ts';
import { isMarkerWord } from '../../knowledge/vocabulary.ts';
import { symbolicKeyOf } from '../../models/redis/keys.ts';
import { keysWith, type Command, type EffectKind } from '../../models/redis/server.ts';
import type { LockContext } from '../context.ts';

/** Working without the lock is then intended, unless the work must happen once. */
export function fallsBackAfterCacheMiss(lock: LockContext): boolean {
  const { baselineTrace, keyState, contended, replay } = lock;
  const { acquire, pattern } = keyState;
  if ([pattern, ...callerNames(acquire)].some(isMarkerWord)) return false;
  const usualCalls = new Set(baselineTrace.commands.map(callPathOf));
  const next = acquire.number + 1;
  const listKeys = (commands: readonly Command[], wanted: EffectKind): string[] =>
    commands.flatMap((command) => keysWith(command, wanted)).map((key) => symbolicKeyOf(key));
  const readBefore = listKeys(baselineTrace.commands.slice(0, next), 'read');
  const filled = listKeys(baselineTrace.commands.slice(next), 'write');
  // The holder may fill the cache in code that the run has skipped.
  const isResult = ({ reply }: Command): boolean =>
    listTestsOf(reply, contended.trace).some((test) =>
      isCacheHit(test, replay(flipBranch(contended.trace.plan, test))),
    );
  return contended.trace.commands.slice(next).some((command) =>
    listKeys([command], 'read').some((key) => {
      const [wasRead, isFilled] = [readBefore.includes(key), filled.includes(key)];
      if (usualCalls.has(callPathOf(command)))
        return (contended.changesBehaviour || acquire.library !== null) && wasRead && isFilled;
      const isLookup = readsValue(command) && !readsKey(command, keyState);
      return isFilled || (isLookup && (!!baselineTrace.context.hasThreads || wasRead || isResult(command)));
    }),
  );
}

const callPathOf = ({ site, activation }: Command): string => `${activation.callPath}>${site.range[0]}`;

/** True for `if (cached) return cached` and `if (cached !== null) res.json(cached)`, in a run that takes that branch. */
export function isCacheHit(
  { condition, eventIndex }: Branch,
  { stepResults, events, commands }: Trace,
): boolean {
  const outputs = [
    ...stepResults.map(({ result }) => result),
    ...events.slice(eventIndex).flatMap(({ kind, values }) => (kind === 'call' ? values : [])),
  ];
  const replies = commands.flatMap(({ reply }) => (reply?.kind === 'unknown' ? reply : []));
  const lookups = [...replies, ...events.flatMap(({ result }) => result ?? [])].filter((lookup) =>
    derivesFrom(condition, lookup),
  );
  return lookups.some((source) => outputs.some((output) => derivesFrom(output, source)));
}
