/** Saves step budget: in long runs, expensive functions unrelated to Redis return an unknown value. */
import type { CallSite } from './built-in/index.ts';
import { writtenIn } from './facts.ts';
import { unknown, type Function, type Value } from './values.ts';

/** The steps that one such function may use once the run is longer than `LONG_RUN`. */
const MAX_UNRELATED_STEPS = 150;
const LONG_RUN = 1_000;

/** A function's accumulated cost in this run. */
export interface CallCost {
  readonly steps: number;
  /** True if it has produced no event. */
  readonly isQuiet: boolean;
  /** True if it has returned a string. That may be a key or token, so it is never skipped. */
  readonly returnsString: boolean;
}

const NOTHING: CallCost = { steps: 0, isQuiet: true, returnsString: false };

/** True if the function writes only to its own variables. */
export const writesOnlyLocals = ({ node, scope }: Function): boolean =>
  [...writtenIn(node)].every((name) => !name.startsWith('.') && !scope.declaringScope(name));

/**
 * Calls a function, or returns an unknown value if it has used up its steps.
 * @param call interprets the function
 * @param skip records it as an external call instead
 */
export function callWithinBudget(
  fn: Function,
  args: readonly Value[],
  { site, scope }: CallSite,
  call: () => Value,
  skip: () => Value,
): Value {
  const { run, activation } = scope;
  const isNeeded = (value: Value): boolean => value.kind === 'function' && !run.externals.canSkip(value);
  if (isNeeded(fn) || args.some(isNeeded) || !writesOnlyLocals(fn)) return call();
  const before = run.callCosts.get(fn.node) ?? NOTHING;
  if (run.steps > LONG_RUN && before.steps > MAX_UNRELATED_STEPS && !before.returnsString)
    return before.isQuiet ? unknown(activation.idAt(site), 'computed', { from: args }) : skip();
  const { steps, events } = run;
  const { length } = events;
  const result = call();
  run.callCosts.set(fn.node, {
    steps: before.steps + run.steps - steps,
    isQuiet: before.isQuiet && events.length === length,
    returnsString: before.returnsString || result.kind === 'template' || result.kind === 'fresh',
  });
  return result;
}
