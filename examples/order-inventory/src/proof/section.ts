/** Adapts `placeOrder` for `lockproof prove`: a function that holds the lock while its work runs. */
import type { Redis } from 'ioredis';
import type { Database } from '../database/database.js';
import type { Order, Outcome, Shop } from '../shop.js';

type PlaceOrder = (redis: Redis, shop: Shop, order: Order) => Promise<Outcome>;
type Section = (redis: Redis, key: string, work: () => Promise<void>) => Promise<Outcome>;

/** One unit is always in stock. */
const db: Pick<Database, 'query'> = { query: () => Promise.resolve({ rows: [{ units: 1 }] }) };

/** The work is the payment. It is declined, so nothing is written. */
export const sectionOf =
  (placeOrder: PlaceOrder): Section =>
  (redis, key, work) => {
    const pay = async (): Promise<boolean> => {
      await work();
      return false;
    };
    return placeOrder(redis, { db: db as Database, pay }, { id: 'proof', sku: key, units: 1 });
  };
