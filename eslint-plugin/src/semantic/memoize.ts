/** Caches the answers of recursive queries on nodes until a file changes. */
import { markRead, track, type Read } from 'lockproof-engine/reads';
import { getOrInsert } from '../support/groups.ts';
import { once } from '../support/once.ts';
import type { Node } from '../support/types.ts';
import { countStep, withOwnBudget } from './budget.ts';
import { projectOf } from './sources.ts';
import { PROJECT, type Reach } from './reach.ts';

interface Entry<Result> {
  result: Result;
  isPending: boolean;
  /** The inputs read to compute the result. A cache hit adds them to the dependencies of the caller. */
  readonly reads: Set<Read>;
}

/** The queries in progress. Answers that a cycle has left incomplete are forgotten when the outermost query ends. */
const progressOf = once((): { depth: number; forget: (() => void)[] | null } => ({ depth: 0, forget: null }));

interface Cache<Key, Result> {
  get: (key: Key) => Entry<Result> | undefined;
  set: (key: Key, entry: Entry<Result>) => unknown;
  delete: (key: Key) => unknown;
}

function answer<Key, Result>(
  generation: object,
  cache: Cache<Key, Result>,
  key: Key,
  compute: () => Result,
  whileCyclic: Result,
): Result {
  countStep();
  const progress = progressOf(generation);
  const known = cache.get(key);
  if (known) {
    if (known.isPending) progress.forget ??= [];
    markRead(known.reads);
    return known.result;
  }
  const entry = { result: whileCyclic, isPending: true, reads: new Set<Read>() };
  cache.set(key, entry);
  progress.depth++;
  try {
    entry.result = withOwnBudget(() => track(entry.reads, compute));
    entry.isPending = false;
    return entry.result;
  } finally {
    if (entry.isPending) cache.delete(key);
    if (--progress.depth > 0) progress.forget?.push(() => cache.delete(key));
    else {
      for (const forget of progress.forget ?? []) forget();
      progress.forget = null;
    }
  }
}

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
    const generation = projectOf(node).generation();
    return answer(generation, cacheOf(generation), node, () => compute(node, ...rest), whileCyclic);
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

/** For a query that needs more than a node. The computation has to follow from the node, the reach and the text of the question. */
export function memoizeByQuestion<Result>(
  whileCyclic: Result,
): (node: Node, reach: Reach, question: string, compute: () => Result) => Result {
  const cachesOf = once(() => once(() => new WeakMap<Node, Map<string, Entry<Result>>>()));
  return (node, reach, question, compute) => {
    const generation = projectOf(node).generation();
    const cache = getOrInsert(cachesOf(generation)(reach), node, () => new Map());
    return answer(generation, cache, question, compute, whileCyclic);
  };
}
