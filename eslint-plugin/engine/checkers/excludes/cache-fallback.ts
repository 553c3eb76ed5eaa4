/** Recognises stampede protection: a refused request looks for the holder's result, and computes it only on a miss. */
import { readsValue } from '../../explore/control-dependence.js';
import { readsKey, type LockContext } from '../../explore/key-context.js';
import { callerNames } from '../../explore/names.js';
import { flipBranch, type Trace } from '../../explore/trace.js';
import type { Branch } from '../../interpreter/run.js';
import { derivesFrom, type Value } from '../../interpreter/values.js';
import { isMarkerWord } from '../../knowledge/vocabulary.js';
import { symbolicKeyOf } from '../../models/redis/keys.js';
import type { Command } from '../../models/redis/server.js';

/** Working without the lock is then intended, unless the work must happen once. */
export function fallsBackAfterCacheMiss({
  baselineTrace,
  keyState,
  contended,
  replay,
}: LockContext): boolean {
  const { acquire, pattern } = keyState;
  if ([pattern, ...callerNames(acquire)].some(isMarkerWord)) return false;
  const isLater = ({ number }: Command): boolean => number > acquire.number;
  const usualCalls = new Set(baselineTrace.commands.map(callPathOf));
  const wasRead = (key: Value): boolean =>
    baselineTrace.commands.some(
      (read) => !isLater(read) && readsKey(read, { symbolicKey: symbolicKeyOf(key) }),
    );
  const isFilled = (key: Value): boolean =>
    baselineTrace.commands
      .filter(isLater)
      .flatMap(({ effects }) => effects)
      .some((effect) => effect.kind === 'write' && symbolicKeyOf(effect.key) === symbolicKeyOf(key));
  // The holder may fill the cache in code that the run has skipped.
  const isResult = ({ reply }: Command): boolean =>
    contended.trace.run.branches
      .filter(({ condition }) => reply && derivesFrom(condition, reply))
      .some((test) => isCacheHit(test, replay(flipBranch(contended.trace.plan, test))));
  return contended.trace.commands.filter(isLater).some((command) =>
    command.effects.some(({ kind, key }) => {
      if (kind !== 'read') return false;
      if (usualCalls.has(callPathOf(command)))
        return (contended.changesBehaviour || acquire.library !== null) && wasRead(key) && isFilled(key);
      const isLookup = readsValue(command) && !readsKey(command, keyState);
      return (
        isFilled(key) ||
        (isLookup && (!!baselineTrace.context.hasThreads || wasRead(key) || isResult(command)))
      );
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
