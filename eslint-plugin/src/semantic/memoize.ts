/** Caches the answers of recursive queries on nodes until a file changes. */
import { markRead, track, type Read } from 'lockproof-engine/reads';
import { once } from '../support/once.js';
import type { Node } from '../support/types.js';
import { projectOf } from './sources.js';
import { PROJECT, type Reach } from './reach.js';

interface Entry<Result> {
  result: Result;
  isPending: boolean;
  /** The inputs read to compute the result. A cache hit adds them to the dependencies of the caller. */
  readonly reads: Set<Read>;
}

/** The queries in progress. Answers that a cycle has left incomplete are forgotten when the outermost query ends. */
const progressOf = once((): { depth: number; forget: (() => void)[] | null } => ({ depth: 0, forget: null }));

/**
 * Further arguments have to follow from the node, because they are no part of the key.
 * @param whileCyclic the answer to a query that its own computation repeats
 */
export function memoize<Key extends Node, Result, Rest extends unknown[] = []>(
  compute: (node: Key, ...rest: Rest) => Result,
  whileCyclic: Result,
): (node: Key, ...rest: Rest) => Result {
  const cacheOf = once(() => new WeakMap<Key, Entry<Result>>());
  return (node, ...rest) => {
    const { generation } = projectOf(node);
    const [cache, progress] = [cacheOf(generation()), progressOf(generation())];
    const known = cache.get(node);
    if (known) {
      if (known.isPending) progress.forget ??= [];
      markRead(known.reads);
      return known.result;
    }
    const entry = { result: whileCyclic, isPending: true, reads: new Set<Read>() };
    cache.set(node, entry);
    progress.depth++;
    try {
      entry.result = track(entry.reads, () => compute(node, ...rest));
      entry.isPending = false;
      return entry.result;
    } finally {
      if (entry.isPending) cache.delete(node);
      if (--progress.depth > 0) progress.forget?.push(() => cache.delete(node));
      else {
        for (const forget of progress.forget ?? []) forget();
        progress.forget = null;
      }
    }
  };
}

/** Memoizes a query separately for each `Reach`, which defaults to the project. */
export function memoizeByReach<Key extends Node, Result>(
  compute: (node: Key, reach: Reach) => Result,
  whileCyclic: Result,
): (node: Key, reach?: Reach) => Result {
  const queryOf = once((reach: Reach) => memoize((node: Key) => compute(node, reach), whileCyclic));
  return (node, reach = PROJECT) => queryOf(reach)(node);
}
