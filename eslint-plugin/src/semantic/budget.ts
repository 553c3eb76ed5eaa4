/**
 * Bounds the recursive queries that cannot be memoized, because their answer depends on the path that leads to a node. A limit on their
 * depth is not enough: `const b = a + a + a`, repeated 14 times, has millions of paths.
 */
import { channel } from 'node:diagnostics_channel';
import type { Location } from '../frontends/parse/lines.ts';
import type { Node } from '../support/types.ts';
import { locate } from './sources.ts';

const MAX_STEPS = 100_000;
/** Ends a cycle well before the call stack does, whose size differs between hosts. */
const MAX_DEPTH = 1_000;

/** Thrown instead of an incomplete answer, so that no cache keeps one. The file's analysis ends in a gap, and a fix is declined. */
export class QueryBudgetError extends Error {
  override readonly name = 'QueryBudgetError';
  /** Where the query has started. Null for a node that the engine synthesized. */
  readonly at: Location | null;

  constructor(start: Node) {
    super('a search of the code reached its step limit');
    this.at = locate(start);
  }
}

/** The outermost bounded call in progress. */
let running: { readonly start: Node; steps: number; depth: number } | null = null;

const STEPS = channel('lockproof:query-step');

/** Lets tests and benchmarks count the work of queries, which is the same on every machine. */
export function countStep(): void {
  if (STEPS.hasSubscribers) STEPS.publish(null);
}

/**
 * Each call of the returned function is one step. Bounded functions that call each other share the budget of the outermost one.
 * @throws QueryBudgetError
 */
export function bounded<Start extends Node, Rest extends unknown[], Result>(
  compute: (node: Start, ...rest: Rest) => Result,
): (node: Start, ...rest: Rest) => Result {
  return (node, ...rest) => {
    countStep();
    const outer = running;
    const budget = (running ??= { start: node, steps: 0, depth: 0 });
    try {
      if (++budget.depth > MAX_DEPTH || ++budget.steps > MAX_STEPS) throw new QueryBudgetError(budget.start);
      return compute(node, ...rest);
    } finally {
      budget.depth--;
      running = outer;
    }
  };
}

/** For the computation of a cached answer. If its first caller paid for it, that caller's result would depend on the cache. */
export function withOwnBudget<Result>(compute: () => Result): Result {
  const outer = running;
  running = null;
  try {
    return compute();
  } finally {
    running = outer;
  }
}
