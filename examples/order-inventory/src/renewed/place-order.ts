import { Redis } from 'ioredis';
import { releaseLease, keepLease, trackLease } from 'lockproof';
import type { Order, Outcome, Shop } from '../shop.js';
import { unitsLeft, writeOrder } from './stock.js';

export const LOCK_TTL_MS = 1_500;

/** Places an order while holding the lock of its stock item. */
export async function placeOrder(redis: Redis, shop: Shop, order: Order): Promise<Outcome> {
  const key = `inventory:lock:${order.sku}`;
  const token = crypto.randomUUID();
  trackLease(redis, key, token, LOCK_TTL_MS);
  const ok = await redis.set(key, token, 'PX', LOCK_TTL_MS, 'NX');
  if (!ok) return 'busy';
  const lease = keepLease(token, key, { maxHoldMs: 10 * LOCK_TTL_MS });
  try {
    if ((await unitsLeft(shop.db, order.sku)) < order.units) return 'sold out';
    lease?.throwIfLost();
    if (!(await shop.pay(order))) return 'declined';
    return (await writeOrder(shop.db, order)) ? 'placed' : 'sold out';
  } finally {
    lease?.letExpire();
    await releaseLease(redis, key, token);
  }
}
