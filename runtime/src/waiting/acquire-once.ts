import type { CheckedOptions } from '../arguments.ts';
import { ATTEMPT_TIMEOUT_MS, attemptAcquire } from '../attempt.ts';
import type { LockTarget } from '../keys.ts';
import type { Acquisition } from '../lease-state.ts';
import { RecentLocks } from './recent-locks.ts';
import { subscriberOf } from './subscriber.ts';

const RETRY_WINDOW_MS = 1_000;
const recentlyBusy = new RecentLocks(RETRY_WINDOW_MS);

/**
 * Makes one attempt. A caller that retries in its own loop joins an existing queue as a poller, so that the waiters there do not starve
 * it. It creates no queue: an application that lists its keys, or listens to their expiry, would take that for a lock.
 */
export function acquireOnce(
  target: LockTarget,
  options: CheckedOptions,
  start: number,
): Promise<Acquisition | null> {
  const { redis, key } = target;
  const request = recentlyBusy.has(redis, key) ? subscriberOf(redis).queueRequest(false, 0) : null;
  const queue = request && { ...request, onlyJoins: true };
  return attemptAcquire(target, options, start, ATTEMPT_TIMEOUT_MS, queue, () => {
    recentlyBusy.add(redis, key);
    return null;
  });
}
