/** The third stage: a payment outlasts the TTL and succeeds, while the lease renews itself. */
import { setTimeout as sleep } from 'node:timers/promises';
import { stockUp, type Database } from '../database/database.js';
import { LOCK_TTL_MS, placeOrder } from '../renewed/place-order.js';
import { TABLES, unitsLeft } from '../renewed/stock.js';
import type { Outcome, Pay } from '../shop.js';
import type { DemoRedis } from './demo-redis.js';

export interface SlowPayment {
  readonly ttlMs: number;
  readonly paymentMs: number;
  readonly outcomes: Readonly<Partial<Record<'A' | 'B', Outcome>>>;
  readonly unitsLeft: number;
  readonly orders: number;
}

const SKU = '10086';
const PAYMENT_MS = LOCK_TTL_MS * 1.2;

/** One unit is in stock. B comes at the end of A's payment, when an unrenewed lock would have expired. */
export async function paySlowly(redis: DemoRedis, db: Database): Promise<SlowPayment> {
  await stockUp(db, TABLES, SKU, 1);
  const outcomes: Partial<Record<'A' | 'B', Outcome>> = {};
  const request = async (buyer: 'A' | 'B', pay: Pay): Promise<void> => {
    const order = { id: `order-${buyer}`, sku: SKU, units: 1 };
    outcomes[buyer] = await placeOrder(await redis.connect(buyer, []), { db, pay }, order);
  };
  await request('A', async () => {
    await sleep(PAYMENT_MS);
    await request('B', () => Promise.resolve(true));
    return true;
  });
  const { rows } = await db.query('select count(*) as orders from orders');
  const orders = Number(rows[0]?.orders);
  return { ttlMs: LOCK_TTL_MS, paymentMs: PAYMENT_MS, outcomes, unitsLeft: await unitsLeft(db, SKU), orders };
}
