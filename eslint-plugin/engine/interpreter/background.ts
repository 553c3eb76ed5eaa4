/** What happens when the request has nothing left to do: events, and functions that others keep for later. */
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

/** An error in a timer or a handler reaches nobody who waits for the request. */
export function ignoreThrown(happen: () => void): void {
  try {
    happen();
  } catch (error) {
    if (!(error instanceof Thrown)) throw error;
  }
}
