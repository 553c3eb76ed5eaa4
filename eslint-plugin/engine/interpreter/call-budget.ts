/** What has nothing to do with Redis leaves the steps of a long run to what does. */
import type { Node } from '../syntax.js';
import { writtenIn } from './facts.js';
import type { Scope } from './scope.js';
import { unknown, type Function, type Value } from './values.js';

/** What one such function may take in a run, and how long that must be before anything is spared. */
const MAX_UNRELATED_STEPS = 150;
const LONG_RUN = 1_000;

/** What a function has cost so far, and brought. */
export interface CallCost {
  readonly steps: number;
  /** Did nobody see anything of it? */
  readonly isQuiet: boolean;
  /** A text may be a key or a token. */
  readonly isText: boolean;
}

const NOTHING: CallCost = { steps: 0, isQuiet: true, isText: false };

/** Does it write to nothing but its own variables? */
const isHarmless = ({ node, scope }: Function): boolean =>
  [...writtenIn(node)].every((name) => !name.startsWith('.') && !scope.declaringScope(name));

/**
 * Calls a function, unless it had its share: then its answer is unknown.
 *
 * @param call runs it
 * @param pass leaves it out, as if it were somebody else's, where others saw something of it before
 */
export function callWithinBudget(
  fn: Function,
  args: readonly Value[],
  { site, scope }: { readonly site: Node; readonly scope: Scope },
  call: () => Value,
  pass: () => Value,
): Value {
  const { run, activation } = scope;
  const isNeeded = (value: Value): boolean => value.kind === 'function' && !run.externals.canSkip(value);
  if (isNeeded(fn) || args.some(isNeeded) || !isHarmless(fn)) return call();
  const before = run.callCosts.get(fn.node) ?? NOTHING;
  if (run.steps > LONG_RUN && before.steps > MAX_UNRELATED_STEPS && !before.isText)
    return before.isQuiet ? unknown(activation.idAt(site), 'computed', { from: args }) : pass();
  const { steps, events } = run;
  const { length } = events;
  const answer = call();
  run.callCosts.set(fn.node, {
    steps: before.steps + run.steps - steps,
    isQuiet: before.isQuiet && events.length === length,
    isText: before.isText || answer.kind === 'template' || answer.kind === 'fresh',
  });
  return answer;
}
