/** Leader election: only one of several replicas runs the schedule. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cron } from 'croner';
import { LockError, type LockLease, type Locks } from 'lockproof';

/**
 * Waits to become the leader, runs the schedule until the lease ends, and waits again.
 *
 * @param key the same for all replicas
 * @param pattern a cron expression
 * @param work must stop when its lease's signal aborts, because another replica may be the leader by then
 * @returns when the locks are closed
 */
export async function lead(
  locks: Locks,
  key: string,
  pattern: string,
  work: (lease: LockLease) => Promise<void>,
): Promise<void> {
  for (;;) {
    try {
      await locks.withLock(key, { waitMs: Infinity }, async (lease) => {
        console.log('this replica leads');
        let running = Promise.resolve();
        const schedule = new Cron(pattern, { protect: true, catch: console.error }, async () => {
          // After a pause of the process, an overdue tick can fire before the lease's own timer. The next leader may have run it.
          if (lease.signal.aborted) return;
          running = work(lease);
          await running;
        });
        await aborted(lease.signal);
        schedule.stop();
        // Returning releases the lock, so the work has to end first. The schedule has logged its error.
        await Promise.allSettled([running]);
      });
    } catch (error) {
      if (error instanceof LockError && error.code === 'LOCKPROOF_CLOSED') return;
      // The lease was lost, or Redis is unavailable.
      console.warn(String(error));
      await sleep(1_000);
    }
  }
}

const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => {
      resolve();
    });
  });
