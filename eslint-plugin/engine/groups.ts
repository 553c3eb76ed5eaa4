export function countOccurrences<Thing>(ids: readonly Thing[]): Map<Thing, number> {
  const times = new Map<Thing, number>();
  for (const id of ids) times.set(id, (times.get(id) ?? 0) + 1);
  return times;
}

/** Adds an item to the group of a key. */
export function addTo<K, T>(groups: Map<K, T[]>, key: K, item: T): void {
  const group = groups.get(key);
  if (group) group.push(item);
  else groups.set(key, [item]);
}

/** A Map or a WeakMap. */
interface Table<K, V> {
  get: (key: K) => V | undefined;
  set: (key: K, value: V) => unknown;
}

/** `Map.prototype.getOrInsertComputed`, which the editor's Node 24 lacks. */
export function getOrInsert<K, V>(map: Table<K, V>, key: K, create: () => NoInfer<V>): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

/** The starts and all that a relation leads to from them, nearest first. */
export function closureOf<T>(starts: Iterable<T>, neighboursOf: (item: T) => Iterable<T>): T[] {
  const found = new Set(starts);
  for (const item of found) for (const neighbour of neighboursOf(item)) found.add(neighbour);
  return [...found];
}

/** Keeps the first item of each key. */
export const distinct = <T>(items: Iterable<T>, keyOf: (item: T) => unknown): T[] =>
  [...Map.groupBy(items, keyOf).values()].map(([first]) => first);
