/** The wait loop; docs/guarantees.md describes the protocol. */
import type { CheckedOptions } from '../arguments.ts';
import { ATTEMPT_TIMEOUT_MS, attemptAcquire, isTransient } from '../attempt.ts';
import { LockUnavailableError } from '../errors.ts';
import type { LockTarget } from '../keys.ts';
import type { Acquisition } from '../lease-state.ts';
import { MAX_POLL_MS, yieldedLocks } from './fairness.ts';
import { subscriberOf } from './subscriber.ts';
import type { Wait } from './wait.ts';

/** Several locks are seldom free together, so their waiter polls faster. */
const MAX_MULTI_KEY_POLL_MS = 50;
const MIN_POLL_MS = 20;
/** How often a waiter checks that the one ahead of it in this process still runs. */
const CHECK_AHEAD_MS = 1_000;
const BACKOFF_FACTOR = 1.1;
/** The backoff restarts after this many attempts, so that new waiters have no lasting advantage. */
const BACKOFF_STEPS = 25;

/**
 * Acquires the lock as soon as it is free, and retries through a failover or a restart.
 *
 * @returns null if the wait timed out or was cancelled
 * @throws LockUnavailableError
 */
export async function acquireWithin(
  target: LockTarget,
  options: CheckedOptions,
  wait: Wait,
): Promise<Acquisition | null> {
  const { redis, locks } = target;
  const subscriber = subscriberOf(redis);
  const { waiters } = subscriber;
  const maxPollMs = locks.length > 1 ? MAX_MULTI_KEY_POLL_MS : MAX_POLL_MS;
  let [lock = ''] = locks;
  let mayBeQueued = false;
  let urgency = 0;
  let timeoutMs = ATTEMPT_TIMEOUT_MS;
  waiters.add(lock, wait);
  try {
    if (yieldedLocks.has(redis, lock)) await wait.pause(jitter(MAX_POLL_MS));
    while (!wait.isCancelled) {
      const { leftMs, waitedMs } = wait;
      const queue = subscriber.queueRequest(options.fair, waitedMs);
      mayBeQueued ||= queue !== null;
      waiters.add(lock, wait);
      waiters.dropAbandonedBefore(lock, wait);
      if (waiters.isFirst(lock, wait) || leftMs === 0) {
        wait.attempts += 1;
        wait.expectStepWithin(timeoutMs);
        const attempt = attemptAcquire(
          target,
          options,
          redis.clock.now(),
          Math.min(leftMs, timeoutMs),
          queue,
          (busy) => busy,
        );
        const reply = await attempt.catch((error: unknown) => {
          if (wait.leftMs === 0 || !(error instanceof LockUnavailableError && isTransient(error)))
            throw error;
          timeoutMs = Math.min(2 * timeoutMs, Math.max(options.ttlMs, ATTEMPT_TIMEOUT_MS));
          return { lock, urgency };
        });
        if ('owned' in reply) {
          mayBeQueued = false;
          return reply;
        }
        ({ urgency } = reply);
        if (reply.lock !== lock) {
          waiters.remove(lock, wait);
          ({ lock } = reply);
          waiters.add(lock, wait);
        }
      }
      if (leftMs === 0) break;
      if (options.fair) subscriber.open();
      const usualMs =
        queue?.mode === 'wake' ? maxPollMs : MIN_POLL_MS * BACKOFF_FACTOR ** (wait.attempts % BACKOFF_STEPS);
      const pollMs = Math.min(usualMs, Math.max(MIN_POLL_MS, maxPollMs / (1 + urgency)));
      await wait.pause(waiters.isFirst(lock, wait) ? jitter(pollMs) : CHECK_AHEAD_MS);
    }
    return null;
  } finally {
    waiters.remove(lock, wait);
    if (mayBeQueued) subscriber.leaveQueue(lock);
  }
}

const jitter = (ms: number): number => ms * (1 / 3 + (2 / 3) * Math.random());
