/** Tells a lock from a key that only picks the request that advances a state, as the probe of a circuit breaker does. */
import { hasSameCalls } from '../explore/call-stack.ts';
import { readsValue } from '../explore/control-dependence.ts';
import { tracesWithKey } from '../lock/trace-index.ts';
import { patternOf } from '../models/redis/keys.ts';
import type { EffectKind } from '../models/redis/server.ts';
import type { Facts } from './facts.ts';

/**
 * True for the probe key of a circuit breaker and its like. The acquire follows a read of a state key, and a request that skips the
 * acquire still overwrites the state key and deletes the probe key. That delete is a reset, whoever holds the probe key. A lock around a
 * cache fill differs: the request that finds the cached value does not write it.
 */
export function isResetWithState({ keyState, baselineTrace, traces, names }: Facts): boolean {
  const { acquire, pattern } = keyState;
  const read = baselineTrace.commands[acquire.number - 1];
  const state = read && readsValue(read) ? read.effects[0]?.key : undefined;
  if (names.lock || !read || !state || patternOf(state) === pattern) return false;
  return tracesWithKey(traces, pattern).some(({ commands }) => {
    const listEffectsOn = (target: string): EffectKind[] =>
      commands.flatMap(({ effects }) =>
        effects.flatMap(({ kind, key }) => (patternOf(key) === target ? kind : [])),
      );
    const own = listEffectsOn(pattern);
    return (
      commands.some((command) => hasSameCalls(command, read)) &&
      listEffectsOn(patternOf(state)).includes('write') &&
      own.length > 0 &&
      own.every((kind) => kind === 'miss')
    );
  });
}
