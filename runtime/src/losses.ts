/** Reports lost leases, as an event or else as a process warning. */
import { channelOf, publish, type LockEvent, type Lost } from './events/publish.ts';
import { monotonicMs } from './node.ts';
import { showKey } from './show-key.ts';
import { emitWarning, WARNING_INTERVAL_MS } from './warnings.ts';

/** Subscribe with `node:diagnostics_channel`: each message is a {@link Lost}. */
export const LOST_CHANNEL = channelOf('lost');

/** Ids may also be names, so the patterns are limited too: for each first segment, and in all. */
const MAX_PATTERNS_PER_PREFIX = 10;
const MAX_PATTERNS = 50;

let losses = 0;
/** The patterns that were named since `windowStart`. */
const named = new Set<string>();
let windowStart = -Infinity;

/** Publishes an event. A loss without a subscriber emits a process warning. */
export function announce(event: LockEvent): void {
  if (event.type === 'lost') losses += 1;
  if (!publish(event) && event.type === 'lost') warn(event);
}

/** Returns the keys for which a warning about `key` stands. Beyond a limit, that is a wider pattern. */
function patternOf(key: string): string {
  const pattern = showKey(key).replace(/\d+/g, '*');
  if (named.has(pattern)) return pattern;
  if (named.size >= MAX_PATTERNS) return '*';
  const prefix = /^[^:/|]*[:/|]/.exec(pattern)?.[0];
  if (prefix === undefined) return pattern;
  const siblings = [...named].filter((other) => other.startsWith(prefix));
  return siblings.length < MAX_PATTERNS_PER_PREFIX ? pattern : `${prefix}*`;
}

function warn({ key, reason, at }: Lost): void {
  if (monotonicMs() - windowStart >= WARNING_INTERVAL_MS) {
    windowStart = monotonicMs();
    named.clear();
  }
  const pattern = patternOf(key);
  if (named.has(pattern)) return;
  named.add(pattern);
  const message =
    `The lease of "${showKey(key)}" was lost (${reason}, found at the ${at}); ${String(losses)} lost so far. ` +
    `Another holder may have worked at the same time. Losses of "${pattern}" are reported once a minute: ` +
    `subscribe to the diagnostics channel "${LOST_CHANNEL}" to receive every loss.`;
  emitWarning('LOCKPROOF_LOST', message);
}
