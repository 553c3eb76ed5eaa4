/** Every replica runs the schedule, and only the first to reach a tick does its work. */
import type { Locks } from 'lockproof';

/** A replica that is later than this would run the tick again. */
const REMEMBER_MS = 300_000;

/**
 * @param tick the scheduled time, which is the same on all replicas, unlike the current time
 * @returns false if another replica has taken the tick
 */
export async function oncePerTick(
  locks: Locks,
  job: string,
  tick: Date,
  work: () => Promise<void>,
): Promise<boolean> {
  const lease = await locks.tryAcquire(`${job}:${tick.toISOString()}`, { ttlMs: REMEMBER_MS, waitMs: 0 });
  if (!lease) return false;
  // A release would let a late replica run this tick again.
  lease.letExpire();
  await work();
  return true;
}
