/** Stores the warehouse's stock count. Jobs for the same item run one at a time, across all workers. */
import { DelayedError, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { createLocks, LockBusyError, type LockLease } from 'lockproof';
import { guardedUpdate } from 'lockproof/sql';
import { Pool } from 'pg';

// BullMQ requires `maxRetriesPerRequest: null` for workers.
const redis = new Redis(process.env.REDIS_URL ?? 'redis://127.0.0.1:6379', { maxRetriesPerRequest: null });
const locks = createLocks(redis, { ttlMs: 8_000, fence: true });
// Without a listener, a broken idle connection ends the process. The pool replaces it.
const db = new Pool().on('error', () => undefined);

interface Recount {
  sku: string;
}

/**
 * BullMQ locks the job, not the item: two jobs can concern one item, and a stalled job is restarted while its first worker
 * may still run.
 */
export const worker = new Worker<Recount, number>(
  'recount',
  async (job, token) => {
    const { sku } = job.data;
    try {
      return await locks.withLock(`stock:lock:${sku}`, (lease) => recount(sku, lease));
    } catch (error) {
      // Any other error, such as a lost lease, fails the job. BullMQ retries it according to `attempts`.
      if (!(error instanceof LockBusyError)) throw error;
      // The worker is free for other items meanwhile.
      await job.moveToDelayed(Date.now() + 500, token);
      throw new DelayedError();
    }
  },
  { connection: redis, concurrency: 20 },
);

async function recount(sku: string, { signal, fence }: LockLease): Promise<number> {
  // The signal aborts the request if the lease is lost.
  const response = await fetch(`${process.env.WAREHOUSE_URL}/${encodeURIComponent(sku)}`, { signal });
  const { units } = (await response.json()) as { units: number };
  // The fencing token makes the database reject a stale write.
  const outcome = await guardedUpdate(db, { table: 'stock', key: { sku }, set: { units }, fence });
  if (!outcome.written) throw new Error(`the count of ${sku} was not written: ${outcome.reason}`);
  return units;
}

/** For SIGTERM: lets running jobs finish, and starts no new ones. */
export async function shutDown(): Promise<void> {
  await worker.close();
  await locks.close();
  await Promise.all([redis.quit(), db.end()]);
}
