/** Stores the warehouse's stock counts every night. Any number of replicas can run this. */
import { Redis } from 'ioredis';
import { createLocks, type LockLease } from 'lockproof';
import { guardedUpdate } from 'lockproof/sql';
import { Pool } from 'pg';
import { lead } from './lead.js';

const redis = new Redis(process.env.REDIS_URL ?? 'redis://127.0.0.1:6379');
const locks = createLocks(redis, { ttlMs: 8_000, fence: true });
// Without a listener, a broken idle connection ends the process. The pool replaces it.
const db = new Pool().on('error', () => undefined);

async function recount({ signal, fence }: LockLease): Promise<void> {
  const { rows } = await db.query<{ sku: string }>('select sku from stock order by sku');
  for (const { sku } of rows) {
    // The signal aborts the request if this replica is no longer the leader.
    const response = await fetch(`${process.env.WAREHOUSE_URL}/${encodeURIComponent(sku)}`, { signal });
    const { units } = (await response.json()) as { units: number };
    // The fencing token makes the database reject a former leader's write.
    const { written } = await guardedUpdate(db, { table: 'stock', key: { sku }, set: { units }, fence });
    if (!written) return;
  }
}

// Releases the lock, so that the next leader need not wait for the TTL.
process.once('SIGTERM', () => void locks.close({ graceMs: 10_000 }));

await lead(locks, 'stock:leader', process.env.SCHEDULE ?? '0 3 * * *', recount);
await Promise.all([redis.quit(), db.end()]);
