/** Heuristics that keep pollers from starving beside clients that are woken. */
import { monotonicMs } from '../node.ts';
import { RecentLocks } from './recent-locks.ts';

/** Every waiter polls at least this often, so a lost wake-up never leaves a lock idle for longer. */
export const MAX_POLL_MS = 200;

/** Locks that a client released while others polled. It backs off before it competes again, or it would always win. */
export const yieldedLocks = new RecentLocks(MAX_POLL_MS);

/** The mean hold time between two open handovers. */
const OPEN_EVERY_MS = 10_000;
/** They are more frequent in a new process, which may be replacing older code that still runs. */
const OPEN_EVERY_AT_STARTUP_MS = 500;
const STARTUP_MS = 60_000;
const startedAt = monotonicMs();

/**
 * Other libraries leave no trace in Redis until they hold the lock. So a few random releases are open: they wake no waiter, and
 * the first client to try gets the lock.
 */
export function shouldOpenHandover(holdMs: number): boolean {
  const chance = Math.random();
  if (chance * OPEN_EVERY_AT_STARTUP_MS >= holdMs) return false;
  return chance * OPEN_EVERY_MS < holdMs || monotonicMs() - startedAt < STARTUP_MS;
}
