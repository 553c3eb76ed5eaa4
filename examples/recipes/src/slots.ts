/** At most `count` holders at a time: each of them holds one of `count` ordinary locks. */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LockBusyError, type LockLease, type Locks } from 'lockproof';

const MAX_PAUSE_MS = 200;

interface Slots {
  readonly name: string;
  /** Every process has to use the same number. */
  readonly count: number;
  /** Ends the wait, as `AbortSignal.timeout(5_000)` does. */
  readonly signal: AbortSignal;
}

/**
 * @param work must stop when its lease's signal aborts, because another request may have the slot by then
 * @throws LeaseLostError if the slot was lost, with the work's `result`; the signal's reason if it aborts before a slot is acquired
 */
export async function withSlot<T>(
  locks: Locks,
  { name, count, signal }: Slots,
  work: (lease: LockLease) => Promise<T>,
): Promise<T> {
  if (!Number.isInteger(count) || count < 1)
    throw new RangeError(`count must be a positive integer, got ${count}`);
  // These override the defaults of `createLocks`. With `reentrant`, nested calls would share one slot.
  const options = { renew: true, waitMs: 0, reentrant: false, signal };
  // A random start spreads the requests over the slots.
  const start = randomInt(count);
  for (;;) {
    for (let tried = 0; tried < count; tried++) {
      const attempt = { hasSlot: false };
      try {
        return await locks.withLock(`${name}:${(start + tried) % count}`, options, (lease) => {
          attempt.hasSlot = true;
          return work(lease);
        });
      } catch (error) {
        // The work may meet a busy lock of its own, and must not run again because of that.
        if (attempt.hasSlot || !(error instanceof LockBusyError)) throw error;
      }
    }
    // After equal pauses, requests that have split a quorum's vote would split it again.
    await sleep(randomInt(MAX_PAUSE_MS), undefined, { signal }).catch(() => {
      signal.throwIfAborted();
    });
  }
}
