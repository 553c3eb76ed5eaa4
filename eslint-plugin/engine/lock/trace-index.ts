/** Indexes a file's traces by key, so that the cost of one lock does not grow with the number of locks. */
import { tracked } from '../caches.ts';
import type { Trace } from '../explore/trace.ts';
import { patternOf } from '../models/redis/keys.ts';

const indexByPattern = tracked((traces: readonly Trace[]) => {
  const index = new Map<string, Set<Trace>>();
  for (const trace of traces)
    for (const pattern of patternsIn(trace))
      index.set(pattern, (index.get(pattern) ?? new Set<Trace>()).add(trace));
  return index;
});

/** Includes the first argument of external calls, since commands such as DECR are not modelled. */
const patternsIn = ({ commands, events }: Trace): string[] => [
  ...commands.flatMap(({ effects }) =>
    effects.map(({ key, keyState }) => keyState?.pattern ?? patternOf(key)),
  ),
  ...events.flatMap(({ kind, values: [first] }) => (kind === 'call' && first ? patternOf(first) : [])),
];

/** The traces that may use a key with this pattern. */
export const tracesWithKey = (traces: readonly Trace[], pattern: string): Trace[] => [
  ...(indexByPattern(traces).get(pattern) ?? []),
];
