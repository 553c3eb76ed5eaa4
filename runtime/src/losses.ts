/** Reports lost leases, as an event or else as a process warning. */
import { channelOf, publish, type LockEvent, type Lost } from './events/publish.js';
import { monotonicMs } from './node.js';
import { emitWarning, WARNING_INTERVAL_MS } from './warnings.js';

/** Subscribe with `node:diagnostics_channel`: each message is a {@link Lost}. */
export const LOST_CHANNEL = channelOf('lost');

let losses = 0;
let warnedAt = -Infinity;

/** Publishes an event. A loss without a subscriber emits a process warning. */
export function announce(event: LockEvent): void {
  if (event.type === 'lost') losses += 1;
  if (!publish(event) && event.type === 'lost') warn(event);
}

function warn({ key, reason, at }: Lost): void {
  if (monotonicMs() - warnedAt < WARNING_INTERVAL_MS) return;
  warnedAt = monotonicMs();
  const message =
    `The lease of "${key}" was lost (${reason}, found at the ${at}); ${String(losses)} lost so far. ` +
    `Another holder may have worked at the same time. Subscribe to the diagnostics channel "${LOST_CHANNEL}" to receive every loss.`;
  emitWarning('LOCKPROOF_LOST', message);
}
