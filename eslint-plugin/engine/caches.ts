/**
 * The two caches in memory. The third kind, whose results last between runs, is the host's `stored`.
 *
 * A stored result is used again until something that it has read changes. So a cache has to pass on what its first caller has read to
 * every later one, and a plain `Map` does not.
 */
import { recall, remember, type Read, type Remembered } from './reads.ts';

/**
 * Caches a function of a name or a text that reads nothing else.
 * @param limit the number of results at which the cache is emptied
 */
export function pure<Result extends object | string | boolean>(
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

/** What a host knows of the changes of its files. */
interface Changes {
  readonly revision: number;
  hasChanged(reads: Iterable<Read>, since: number): boolean;
}

interface Entry<Result> extends Remembered<Result> {
  /** The revision up to which the reads are known to be unchanged. */
  revision?: number;
}

type Table<Result> = Pick<Map<unknown, Entry<Result>>, 'get'> & {
  set(key: unknown, entry: Entry<Result>): unknown;
};

/**
 * Caches a function of one object, one string or nothing. Each caller depends on what the first one has read. An object is compared
 * by identity, and its value lives as long as it does. Nothing is cached if `compute` throws.
 * @param changes for a key that outlives an edit, such as a path. The value is then computed again after a change of what it has read.
 */
export function tracked<Result>(compute: () => Result, changes?: Changes): () => Result;
export function tracked<Key extends object | string | undefined, Result>(
  compute: (key: Key) => Result,
  changes?: Changes,
): (key: Key) => Result;
export function tracked<Result>(
  compute: (key: unknown) => Result,
  changes?: Changes,
): (key: unknown) => Result {
  let byIdentity: Table<Result> | undefined;
  let byValue: Table<Result> | undefined;
  return (key) => {
    const isValue = typeof key === 'string' || key === undefined;
    const table: Table<Result> = isValue
      ? (byValue ??= new Map())
      : (byIdentity ??= new WeakMap() as Table<Result>);
    let entry = table.get(key);
    if (entry && !isOutdated(entry, changes)) recall(entry);
    else table.set(key, (entry = remember(compute, key)));
    if (changes) entry.revision = changes.revision;
    return entry.value;
  };
}

const isOutdated = ({ reads, revision = 0 }: Entry<unknown>, changes: Changes | undefined): boolean =>
  !!changes && !!reads && changes.hasChanged(reads, revision);
