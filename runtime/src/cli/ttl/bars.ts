/** The bars of a hold-time chart. */

export interface Bar {
  /** The bar's upper bound, in milliseconds; Infinity for all that is above the others. */
  readonly toMs: number;
  readonly count: number;
}

/** 1, 2, 5, 10, … up to a day. */
const BOUNDS = Array.from({ length: 9 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();

/** Sorts values into bars, from the first that has one to the last. */
export function toBars(values: readonly (readonly [ms: number, count: number])[]): Bar[] {
  const counts = new Map<number, number>();
  for (const [value, count] of values) {
    const bound = BOUNDS.find((each) => value <= each) ?? Infinity;
    counts.set(bound, (counts.get(bound) ?? 0) + count);
  }
  return trimBars([...BOUNDS, Infinity].map((toMs) => ({ toMs, count: counts.get(toMs) ?? 0 })));
}

/** Removes the empty bars at both ends. */
export function trimBars(bars: readonly Bar[]): Bar[] {
  const filled = ({ count }: Bar): boolean => count > 0;
  return bars.slice(Math.max(0, bars.findIndex(filled)), bars.findLastIndex(filled) + 1);
}

/** Appends empty bars until the scale includes `ms`. */
export function extendBars(bars: readonly Bar[], ms: number): Bar[] {
  const last = bars.at(-1)?.toMs ?? 0;
  if (ms <= last) return [...bars];
  const reach = BOUNDS.find((bound) => bound >= ms) ?? ms;
  return [
    ...bars,
    ...BOUNDS.filter((bound) => bound > last && bound <= reach).map((toMs) => ({ toMs, count: 0 })),
  ];
}
