/** Caches that track dependencies: a computation that reuses a value depends on the inputs that were read to compute it. */
import { recall, remember, type Remembered } from 'lockproof-engine/reads';

export { once } from 'lockproof-engine/memoize';

/** Computes a value on first use. */
export function lazy<T>(compute: () => T): () => T {
  let known: Remembered<T> | null = null;
  return () => (known ? recall(known) : (known = remember(compute, undefined)).value);
}
