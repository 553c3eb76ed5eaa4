/** The two order services that the playground compares: with the wrong lock, and as it should be. */
import type { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { LOCK_TTL_MS, placeOrder as placeWrong } from '../before/place-order.js';
import { TABLES as WRONG_TABLES } from '../before/stock.js';
import type { Database } from '../database/database.js';
import type { Payments } from '../orders/payments.js';
import { placeOrder as placeRight, type Outcome } from '../orders/place-order.js';
import { recover } from '../orders/recover.js';
import { TABLES as RIGHT_TABLES } from '../orders/states.js';
import type { Order } from '../shop.js';

export { LOCK_TTL_MS };
export type Name = 'wrong' | 'right';

/** A running instance of a service. */
export interface Instance {
  readonly place: (order: Order) => Promise<Outcome>;
  readonly stop: () => Promise<void>;
}

export interface Service {
  readonly tables: readonly string[];
  /** Counts the orders that were placed. */
  readonly countSql: string;
  /** True if the service is notified of lost leases. */
  readonly detectsLosses: boolean;
  readonly start: (db: Database, redis: Redis, payments: Payments) => Instance;
}

const wrong: Service = {
  tables: WRONG_TABLES,
  countSql: 'select count(*) from orders',
  detectsLosses: false,
  start: (db, redis, payments) => {
    const pay = (order: Order): Promise<boolean> => payments.charge(order, new AbortController().signal);
    const place = async (order: Order): Promise<Outcome> => {
      const outcome = await placeWrong(redis, { db, pay }, order);
      return outcome === 'placed' || outcome === 'busy' ? outcome : 'rejected';
    };
    return { place, stop: () => Promise.resolve() };
  },
};

const RECOVER_EVERY_MS = 10_000;
/** Longer than any live request takes. */
const DEAD_AFTER_MS = 60_000;

const right: Service = {
  tables: RIGHT_TABLES,
  countSql: "select count(*) from orders where state = 'placed'",
  detectsLosses: true,
  start: (db, redis, payments) => {
    const shop = { db, payments, locks: createLocks(redis, { ttlMs: LOCK_TTL_MS }) };
    const recovery = setInterval(() => {
      recover(shop, DEAD_AFTER_MS).catch(console.error);
    }, RECOVER_EVERY_MS);
    return {
      place: (order) => placeRight(shop, order),
      stop: async () => {
        clearInterval(recovery);
        await shop.locks.close({ graceMs: 1_000 });
      },
    };
  },
};

export const SERVICES: Readonly<Record<Name, Service>> = { wrong, right };
