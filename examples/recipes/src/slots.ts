/** At most `count` holders at a time: each of them holds one of `count` ordinary locks. */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LockLease, Locks } from 'lockproof';

const RETRY_MS = 100;

interface Slots {
  readonly name: string;
  /** Every process has to use the same number. */
  readonly count: number;
  /** Ends the wait, as `AbortSignal.timeout(5_000)` does. */
  readonly signal: AbortSignal;
}

/** @param work must stop when its lease's signal aborts, because another request may have the slot by then */
export async function withSlot<T>(
  locks: Locks,
  { name, count, signal }: Slots,
  work: (lease: LockLease) => Promise<T>,
): Promise<T> {
  // A random start spreads the requests over the slots.
  const start = randomInt(count);
  for (;;) {
    for (let tried = 0; tried < count; tried++) {
      const lease = await locks.tryAcquire(`${name}:${(start + tried) % count}`, { renew: true, waitMs: 0 });
      if (!lease) continue;
      try {
        const result = await work(lease);
        lease.throwIfLost();
        return result;
      } finally {
        await lease.release();
      }
    }
    await sleep(RETRY_MS, undefined, { signal });
  }
}
