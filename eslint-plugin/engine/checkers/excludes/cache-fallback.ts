/** Recognises stampede protection: a refused request looks for the holder's result, and computes it only on a miss. */
import { readsValue } from '../../explore/control-dependence.js';
import { readsKey, type LockContext } from '../../explore/key-context.js';
import { callerNames } from '../../explore/names.js';
import type { Trace } from '../../explore/trace.js';
import type { Branch } from '../../interpreter/run.js';
import { derivesFrom, leavesOf, type Value } from '../../interpreter/values.js';
import { isMarkerWord } from '../../knowledge/vocabulary.js';
import { symbolicKeyOf } from '../../models/redis/keys.js';
import type { Command } from '../../models/redis/server.js';

/** Working without the lock is then intended, unless the work must happen once. */
export function fallsBackAfterCacheMiss({ baselineTrace, keyState, contended }: LockContext): boolean {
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
  return contended.trace.commands.filter(isLater).some((command) =>
    command.effects.some(({ kind, key }) => {
      if (kind !== 'read') return false;
      if (usualCalls.has(callPathOf(command)))
        return (contended.changesBehaviour || acquire.library !== null) && wasRead(key) && isFilled(key);
      return isFilled(key) || (readsValue(command) && !readsKey(command, keyState));
    }),
  );
}

const callPathOf = ({ site, activation }: Command): string => `${activation.callPath}>${site.range[0]}`;

/** True for `if (cached) return cached` and `if (cached !== null) res.json(cached)`, in a run that takes that branch. */
export function isCacheHit({ condition, eventIndex }: Branch, { stepResults, events }: Trace): boolean {
  const outputs = [
    ...stepResults.map(({ result }) => result),
    ...events.slice(eventIndex).flatMap(({ kind, values }) => (kind === 'call' ? values : [])),
  ];
  const lookups = leavesOf(condition).filter((leaf) => leaf.kind === 'unknown' && leaf.origin === 'result');
  return [condition, ...lookups].some((source) => outputs.some((output) => derivesFrom(output, source)));
}
