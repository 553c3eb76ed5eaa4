/** Runs event handlers and stored callbacks once the request is idle. */
import { receiverName, routeOf, type Node } from '../syntax.ts';
import { relayResult } from './approximations.ts';
import { callValue } from './calls.ts';
import type { Scope } from './scope.ts';
import type { Value } from './values.ts';

export const BACKGROUND = { fromOutside: true, background: true };

/** True for `process.on('SIGTERM', …)` and Fastify's `addHook('onClose', …)`. */
export const registersExitHook = (site: Node | null | undefined): boolean =>
  site?.type === 'CallExpression' && (receiverName(site) === 'process' || routeOf(site) === 'onClose');

/** Longer than the timers of a run take, so that a leader has renewed before its process ends. */
const UNTIL_EXIT_MS = 3_600_000;

export function callLater(fn: Value, site: Node, scope: Scope): void {
  scope.run.scheduler.timer(registersExitHook(site) ? UNTIL_EXIT_MS : null, false, false, () => {
    // Slow work makes timers fire, but no event happen.
    if (scope.run.isStalled) return;
    const result = callValue(fn, null, [], site, scope, BACKGROUND);
    // An emitter drops the result of a listener, whereas an object that is made of a function may pass it on.
    if (site.type === 'NewExpression') relayResult(result, { site, scope });
  });
}
