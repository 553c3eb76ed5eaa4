/** Process warnings for failures that no return value or exception reports. */
import type { RedisAdapter } from './clients/adapter.ts';
import { builtin, monotonicMs } from './node.ts';

/** The minimum time between two warnings of one kind, so that an outage does not flood the log. */
export const WARNING_INTERVAL_MS = 60_000;

export function emitWarning(code: string, message: string): void {
  const node = builtin('node:process');
  if (node) node.emitWarning(message, { type: 'LockproofWarning', code });
  else console.warn(message);
}

const lastReleaseWarning = new WeakMap<RedisAdapter, number>();

export function warnReleaseFailed(redis: RedisAdapter, error: Error): void {
  const now = monotonicMs();
  if (now - (lastReleaseWarning.get(redis) ?? -Infinity) < WARNING_INTERVAL_MS) return;
  lastReleaseWarning.set(redis, now);
  emitWarning('LOCKPROOF_RELEASE_FAILED', `${error.message}. The lock may stay until its TTL ends.`);
}
