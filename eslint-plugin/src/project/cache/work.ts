/** Publishes the work of an analysis on a diagnostics channel. Unlike times, these counts are the same on every machine. */
import { channel } from 'node:diagnostics_channel';
import type { Trace } from 'lockproof-engine';

export interface Work {
  readonly path: string;
  readonly purpose: string;
  /** The finding whose fix was being planned; null for the analysis itself. */
  readonly plan: string | null;
  readonly parses: number;
  /** The size of the parsed code, which blank space and comments do not add to. */
  readonly parsedCalls: number;
  readonly runs: number;
  readonly steps: number;
}

const WORK = channel('lockproof:work');

let runningPlan: string | null = null;

/** Attributes the work of `compute` to a plan, the analyses of other files that it is the first to need included. */
export function countAsPlan<T>(name: string, compute: () => T): T {
  const outer = runningPlan;
  runningPlan = outer ?? name;
  try {
    return compute();
  } finally {
    runningPlan = outer;
  }
}

function publish(path: string, purpose: string, counts: Partial<Work>): void {
  WORK.publish({ path, purpose, plan: runningPlan, parses: 0, parsedCalls: 0, runs: 0, steps: 0, ...counts });
}

export function countParse(path: string, purpose: string, parsedCalls: number): void {
  publish(path, purpose, { parses: 1, parsedCalls });
}

/** The fields of a plan that make its run more than an entry's default path, the most specific first. */
const VARIATIONS = [
  'overlap',
  'meanwhile',
  'outage',
  'interleaving',
  'failingCall',
  'preheld',
  'goal',
  'branchOverrides',
] as const;

export function countRun({ context, plan, run }: Trace, purpose?: string): void {
  if (!WORK.hasSubscribers) return;
  purpose ??= VARIATIONS.find((field) => plan[field] !== undefined) ?? 'default path';
  publish(context.path, purpose, { runs: 1, steps: run.steps + run.hiddenSteps });
}
