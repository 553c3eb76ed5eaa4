/** Caches for pure functions that every run calls with the same arguments. */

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

/** Keeps each result for as long as its syntax node lives. */
export function memoizeByNode<Key extends object, Result>(
  compute: (node: Key) => Result,
): (node: Key) => Result {
  const cache = new WeakMap<Key, Result>();
  return (node) => {
    let result = cache.get(node);
    if (result === undefined) cache.set(node, (result = compute(node)));
    return result;
  };
}
