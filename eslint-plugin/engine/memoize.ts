/** Caches for pure functions that every run calls with the same arguments. */
import { recall, remember, type Remembered } from './reads.ts';

/** @param limit the number of results at which the cache is emptied */
export function memoizeByName<Result extends object | string | boolean>(
  compute: (name: string) => Result,
  limit = 5_000,
): (name: string) => Result {
  const cache = new Map<string, Result>();
  return (name) => {
    let result = cache.get(name);
    if (result !== undefined) return result;
    if (cache.size >= limit) cache.clear();
    // A substring would keep the text of its whole file in memory.
    const copy = ` ${name}`.slice(1);
    cache.set(copy, (result = compute(copy)));
    return result;
  };
}

/**
 * Memoizes a function by the identity of its argument, for as long as that lives. Each caller depends on what the first one has read.
 * For a function of a whole file or class, use `defineScan`.
 */
export function once<Key extends object, Result>(compute: (key: Key) => Result): (key: Key) => Result {
  const cache = new WeakMap<Key, Remembered<Result>>();
  return (key) => {
    let known = cache.get(key);
    if (known) return recall(known);
    cache.set(key, (known = remember(compute, key)));
    return known.value;
  };
}
