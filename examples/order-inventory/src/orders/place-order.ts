/** Places orders correctly even if the lock is lost. */
import { LockError, type LockLease, type Locks } from 'lockproof';
import { guardedUpdate } from 'lockproof/sql';
import type { Database, Queries } from '../database/database.js';
import type { Order } from '../shop.js';
import type { Payments } from './payments.js';
import { move, stateOf, type State } from './states.js';

export interface Shop {
  readonly db: Database;
  readonly locks: Locks;
  readonly payments: Payments;
}

/** `busy`: nothing was done, and the same request may be sent again. */
export type Outcome = State | 'busy';

/** The longest wait for the lock. */
const WAIT_MS = 5_000;

/**
 * Places an order once, however often its request is sent.
 *
 * The lock serialises the orders for one item, so that few are charged and then refunded. Correctness does not depend on it:
 * the database guards each write.
 */
export async function placeOrder(shop: Shop, order: Order): Promise<Outcome> {
  // A sold-out item is rejected without waiting for the lock.
  if ((await receive(shop.db, order)) && !(await soldOut(shop.db, order))) await sellInTurn(shop, order);
  return (await stateOf(shop.db, order.id)) ?? 'busy';
}

async function sellInTurn(shop: Shop, order: Order): Promise<void> {
  const key = `order:lock:${order.sku}`;
  try {
    await shop.locks.withLock(key, { waitMs: WAIT_MS, fence: true }, (lease) => sell(shop, order, lease));
  } catch (error) {
    await undo(shop, order.id);
    if (!(error instanceof LockError)) throw error;
  }
}

/** @returns false for a request that was sent before */
async function receive(db: Queries, { id, sku, units }: Order): Promise<boolean> {
  const { rows } = await db.query(
    `insert into orders (id, sku, units, state) values ($1, $2, $3, 'received')
     on conflict (id) do nothing returning id`,
    [id, sku, units],
  );
  return rows.length > 0;
}

/** Rejects an order that exceeds the stock. */
async function soldOut(db: Queries, { id, sku, units }: Order): Promise<boolean> {
  if ((await unitsLeft(db, sku)) >= units) return false;
  await move(db, id, 'received', 'rejected');
  return true;
}

async function sell({ db, payments }: Shop, order: Order, lease: LockLease): Promise<void> {
  const { id } = order;
  if (await soldOut(db, order)) return;
  // Committed before the charge, so that recovery knows that a refund may be due.
  if (!(await move(db, id, 'received', 'paying'))) return;
  if (!(await payments.charge(order, lease.signal))) {
    await move(db, id, 'paying', 'rejected');
    return;
  }
  const placed = await db.transaction(
    async (tx) => (await move(tx, id, 'paying', 'placed')) && (await take(tx, order, lease.fence)),
  );
  if (!placed) await refund({ db, payments }, id);
}

/** @returns false when the units are gone, or when a later holder of the lock has sold since */
async function take(tx: Queries, { sku, units }: Order, fence: number): Promise<boolean> {
  const left = (await unitsLeft(tx, sku, 'for update')) - units;
  if (left < 0) return false;
  const { written } = await guardedUpdate(tx, { table: 'stock', key: { sku }, set: { units: left }, fence });
  return written;
}

/** @param lock `for update` locks the row until the transaction ends */
async function unitsLeft(db: Queries, sku: string, lock: 'for update' | '' = ''): Promise<number> {
  const { rows } = await db.query(`select units from stock where sku = $1 ${lock}`, [sku]);
  return Number(rows[0]?.units ?? 0);
}

/** Compensates an interrupted order: deletes it if its payment has not started, and refunds it otherwise. */
async function undo({ db, payments }: Shop, id: string): Promise<void> {
  await db.query("delete from orders where id = $1 and state = 'received'", [id]);
  await refund({ db, payments }, id);
}

/** Refunds an order that will not be placed. */
export async function refund({ db, payments }: Pick<Shop, 'db' | 'payments'>, id: string): Promise<void> {
  await move(db, id, 'paying', 'refunding');
  // Another process may have placed it. Concurrent refunds are safe, because the provider is idempotent.
  if ((await stateOf(db, id)) !== 'refunding') return;
  await payments.refund(id);
  await move(db, id, 'refunding', 'refunded');
}
