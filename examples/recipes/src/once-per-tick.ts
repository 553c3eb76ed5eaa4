/** Every replica runs the schedule, and only one of them does the work of each tick. */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LockUnavailableError, type Locks } from 'lockproof';

/** An attempt that is later than this would run the tick again. */
const REMEMBER_MS = 300_000;
/** How long a replica retries while it finds no holder. Keep it far below `REMEMBER_MS`. */
const RETRY_FOR_MS = 10_000;
const FIRST_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 2_000;

/**
 * @param tick the scheduled time, which is the same on all replicas, unlike the current time
 * @returns false if another replica has taken the tick
 * @throws LockUnavailableError if it is unknown whether any replica has taken it
 */
export async function oncePerTick(
  locks: Locks,
  job: string,
  tick: Date,
  work: () => Promise<void>,
): Promise<boolean> {
  const key = `${job}:${tick.toISOString()}`;
  const giveUpAt = Date.now() + RETRY_FOR_MS;
  let backoffMs = FIRST_BACKOFF_MS;
  do {
    const lease = await locks.tryAcquire(key, { ttlMs: REMEMBER_MS, waitMs: 0 });
    if (lease) {
      // A release would let a late replica run this tick again.
      lease.letExpire();
      await work();
      return true;
    }
    // A refusal proves no holder: replicas that arrive together can split a quorum's vote, which refuses all of them.
    if (await locks.inspect(key)) return false;
    await sleep(randomInt(backoffMs));
    backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
  } while (Date.now() < giveUpAt);
  throw new LockUnavailableError(key, 'acquire', new Error('no majority of the servers agrees on a holder'));
}
