/** Holds a seat for one buyer until a later request, in any process, confirms or cancels it. The table is in schema.sql. */
import type { Redis } from 'ioredis';
import { releaseLease, renewLease, tryAcquireLease } from 'lockproof';
import type { Pool } from 'pg';

/** Longer than the hold in the table, so the sweep ends a hold first. The TTL frees the seat if no sweep runs. */
const HOLD_TTL_MS = 12 * 60_000;
/** The time that a confirmation needs to write its sale. */
const CONFIRM_TTL_MS = 30_000;

interface Hold {
  seat: string;
  token: string;
}

const keyOf = (seat: string): string => `seat:hold:${seat}`;

/** Returns the id of the new hold, or null if the seat is held or sold. */
export async function reserve(redis: Redis, db: Pool, seat: string, buyer: string): Promise<string | null> {
  const lease = await tryAcquireLease(redis, keyOf(seat), { ttlMs: HOLD_TTL_MS });
  if (!lease) return null;
  try {
    const { rows } = await db.query<{ id: string }>(
      `insert into holds (seat, buyer, token) select $1, $2, $3
       where not exists (select from holds where seat = $1 and status = 'sold') returning id`,
      [seat, buyer, lease.token],
    );
    const [hold] = rows;
    if (!hold) {
      await lease.release();
      return null;
    }
    // The key stays, and a later request releases it with the stored token.
    lease.letExpire();
    return hold.id;
  } catch (error) {
    await lease.release();
    throw error;
  }
}

/** Sells the seat to its holder. Returns false if the hold has ended. */
export async function confirm(redis: Redis, db: Pool, id: string, buyer: string): Promise<boolean> {
  const { rows } = await db.query<Hold>(
    `select seat, token from holds where id = $1 and buyer = $2 and status = 'held' and expires_at > now()`,
    [id, buyer],
  );
  const [hold] = rows;
  if (!hold || !(await renewLease(redis, keyOf(hold.seat), hold.token, CONFIRM_TTL_MS))) return false;
  // The condition decides between this request and a cancellation, a sweep or a second click.
  const { rowCount } = await db.query(`update holds set status = 'sold' where id = $1 and status = 'held'`, [
    id,
  ]);
  if (rowCount === 0) return false;
  await releaseLease(redis, keyOf(hold.seat), hold.token);
  return true;
}

/** Returns false if the hold had already ended. */
export async function cancel(redis: Redis, db: Pool, id: string, buyer: string): Promise<boolean> {
  const { rows } = await db.query<Hold>(
    `update holds set status = 'cancelled' where id = $1 and buyer = $2 and status = 'held' returning seat, token`,
    [id, buyer],
  );
  const [hold] = rows;
  if (!hold) return false;
  await releaseLease(redis, keyOf(hold.seat), hold.token);
  return true;
}

/** Ends the holds whose time is up, and returns how many. Any number of processes may run it at once. */
export async function sweep(redis: Redis, db: Pool): Promise<number> {
  const { rows } = await db.query<Hold>(
    `update holds set status = 'expired' where status = 'held' and expires_at <= now() returning seat, token`,
  );
  // After a late sweep the seat may have a new holder, whose key has another token and stays.
  for (const { seat, token } of rows) await releaseLease(redis, keyOf(seat), token);
  return rows.length;
}
