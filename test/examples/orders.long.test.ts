/** The order service keeps stock, orders and money in balance, whatever happens to its lock. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createLocks, type Locks } from 'lockproof';
import { startFaultProxy, startRedisServer, type FaultProxy, type RedisServer } from 'lockproof/testing';
import { openDatabase, stockUp, type Database } from 'order-inventory/database/database.js';
import type { Payments } from 'order-inventory/orders/payments.js';
import { placeOrder, type Outcome } from 'order-inventory/orders/place-order.js';
import { recover } from 'order-inventory/orders/recover.js';
import { stateOf, TABLES } from 'order-inventory/orders/states.js';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';

const SKU = '10086';
const TTL_MS = 3_000;

let server: RedisServer;
/** Before the Redis of one instance of the service. */
let proxy: FaultProxy;
let clients: Redis[];
let locks: Locks;
/** Those of another instance. */
let otherLocks: Locks;
let db: Database;
/** Orders whose money the shop has. */
let charged: Set<string>;
let payments: Payments;

beforeAll(async () => {
  server = await startRedisServer();
  proxy = await startFaultProxy(server);
  clients = [new Redis(proxy.url), new Redis(server.url)];
  [locks, otherLocks] = clients.map((redis) => createLocks(redis, { ttlMs: TTL_MS })) as [Locks, Locks];
  db = await openDatabase(process.env.DATABASE_URL);
});
afterAll(async () => {
  for (const redis of clients) redis.disconnect();
  await proxy.stop();
  await server.stop();
  await db.close();
});
beforeEach(() => {
  charged = new Set();
  payments = {
    charge: ({ id }) => Promise.resolve(Boolean(charged.add(id))),
    refund: (id) => Promise.resolve(void charged.delete(id)),
  };
});

const place = (id: string, pay = payments, by = locks): Promise<Outcome> =>
  placeOrder({ db, locks: by, payments: pay }, { id, sku: SKU, units: 1 });

async function books(): Promise<{ units: number; placed: string[] }> {
  const stock = await db.query('select units from stock');
  const placed = await db.query("select id from orders where state = 'placed' order by id");
  return { units: Number(stock.rows[0]?.units), placed: placed.rows.map(({ id }) => String(id)) };
}

test('a request that is sent twice is one order, charged once', async () => {
  await stockUp(db, TABLES, SKU, 3);
  expect(await place('a')).toBe('placed');
  expect(await place('a')).toBe('placed');
  expect(await books()).toEqual({ units: 2, placed: ['a'] });
});

test('a payment for a sold-out unit is refunded', async () => {
  await stockUp(db, TABLES, SKU, 1);
  const slow: Payments = {
    ...payments,
    charge: async (order, signal) => {
      await db.query('update stock set units = 0');
      return payments.charge(order, signal);
    },
  };
  expect(await place('a', slow)).toBe('refunded');
  expect(await books()).toEqual({ units: 0, placed: [] });
  expect(charged.size).toBe(0);
});

test('an order that its process has left half-written is refunded, and cannot be placed any more', async () => {
  await stockUp(db, TABLES, SKU, 1);
  let goOn = (): void => undefined;
  const stopped: Payments = {
    ...payments,
    charge: async (order, signal) => {
      await payments.charge(order, signal);
      await new Promise<void>((resolve) => (goOn = resolve));
      return true;
    },
  };
  const order = place('a', stopped);
  while ((await stateOf(db, 'a')) !== 'paying' || charged.size === 0) await sleep(5);
  expect(await recover({ db, payments }, 0)).toBe(1);
  expect(charged.size).toBe(0);
  goOn();
  expect(await order).toBe('refunded');
  expect(await books()).toEqual({ units: 1, placed: [] });
});

test('a paused holder sells nothing after the next one has sold', async () => {
  await stockUp(db, TABLES, SKU, 3);
  const stoodStill: Payments = {
    ...payments,
    charge: async (order, signal) => {
      proxy.silence();
      expect(await place('b', payments, otherLocks)).toBe('placed');
      proxy.flow();
      return payments.charge(order, signal);
    },
  };
  expect(await place('a', stoodStill)).toBe('refunded');
  expect(await books()).toEqual({ units: 2, placed: ['b'] });
  expect([...charged]).toEqual(['b']);
});

test('a payment that is cut off by the loss of the lock is refunded', async () => {
  await stockUp(db, TABLES, SKU, 1);
  const cutOff: Payments = {
    ...payments,
    charge: async (order, signal) => {
      await payments.charge(order, signal);
      proxy.silence();
      await once(signal, 'abort');
      proxy.flow();
      throw signal.reason;
    },
  };
  expect(await place('a', cutOff)).toBe('refunded');
  expect(await books()).toEqual({ units: 1, placed: [] });
  expect(charged.size).toBe(0);
});
