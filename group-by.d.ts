/** No group of `Map.groupBy` is empty, which TypeScript's own declaration leaves out. */
interface MapConstructor {
  groupBy<K, T>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, [T, ...T[]]>;
}
