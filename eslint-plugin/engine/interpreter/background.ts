/** Runs event handlers and stored callbacks once the request is idle. */
import type { Node } from '../syntax.js';
import { callValue } from './calls.js';
import { Thrown } from './flow.js';
import type { Scope } from './scope.js';
import type { Value } from './values.js';

export const BACKGROUND = { fromOutside: true, background: true };

export function callLater(fn: Value, site: Node, scope: Scope): void {
  scope.run.scheduler.timer(null, false, false, () => {
    ignoreThrown(() => callValue(fn, null, [], site, scope, BACKGROUND));
  });
}

/** Discards an error of the analysed program, as when a timer or handler throws. */
export function ignoreThrown(action: () => void): void {
  try {
    action();
  } catch (error) {
    if (!(error instanceof Thrown)) throw error;
  }
}
