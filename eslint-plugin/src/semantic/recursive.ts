/** `tracked` for a query on nodes that may come back to its own question, or reach other files. Its answers last until any file changes. */
import { tracked } from 'lockproof-engine/caches';
import { markRead, track, type Read } from 'lockproof-engine/reads';
import type { Node } from '../support/types.ts';
import { countStep, withOwnBudget } from './budget.ts';
import { projectOf } from './sources.ts';

interface Entry<Result> {
  result: Result;
  isPending: boolean;
  /** The inputs read to compute the result. A cache hit adds them to the dependencies of the caller. */
  readonly reads: Set<Read>;
}

/** The queries in progress. Answers that a cycle has left incomplete are forgotten when the outermost query ends. */
const progressOf = tracked<object, { depth: number; forget: (() => void)[] | null }>(() => ({
  depth: 0,
  forget: null,
}));

type Variant = object | string | undefined;

/**
 * @param whileCyclic the answer to a query that its own computation repeats
 * @param variantOf tells apart several questions about one node. Without it, further arguments have to follow from the node.
 */
export function recursive<Key extends Node, Result, Rest extends unknown[] = []>(
  compute: (node: Key, ...rest: Rest) => Result,
  whileCyclic: Result,
  variantOf?: NoInfer<(...rest: Rest) => Variant>,
): (node: Key, ...rest: Rest) => Result {
  const cachesOf = tracked<object, (variant: Variant) => WeakMap<Key, Entry<Result>>>(() =>
    tracked(() => new WeakMap()),
  );
  return (node, ...rest) => {
    const generation = projectOf(node).generation();
    countStep();
    const progress = progressOf(generation);
    const cache = cachesOf(generation)(variantOf?.(...rest));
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
      entry.result = withOwnBudget(() => track(entry.reads, () => compute(node, ...rest)));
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
