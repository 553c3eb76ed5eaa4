/** What the examples talk to: Redis, PostgreSQL with a table of stock, and a warehouse that counts it. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Redis } from 'ioredis';
import { startRedisServer } from 'lockproof/testing';
import { fenceColumnSql } from 'lockproof/sql';
import { startPostgresServer } from '../../support/postgres-server.ts';

/** A service that returns the stock count of an item. */
interface Warehouse {
  /** The response for an item, always 7, is withheld while the item is in here. */
  readonly silentAbout: Set<string>;
  /** The most requests that ever waited for the same item at the same time. */
  mostAsking(sku: string): number;
}

export interface Surroundings {
  /** The addresses for the examples. */
  readonly environment: Readonly<Record<string, string>>;
  readonly redis: Redis;
  readonly warehouse: Warehouse;
  /** The units of an item, as the database has them. */
  unitsOf(sku: string): Promise<number | undefined>;
  /** Overwrites a lock as another holder would after a pause past the TTL. */
  takeOver(key: string): Promise<unknown>;
  stop(): Promise<void>;
}

/** @param skus the items in stock, with no units yet */
export async function startSurroundings(skus: readonly string[]): Promise<Surroundings> {
  const [server, postgres] = await Promise.all([startRedisServer(), startPostgresServer()]);
  const redis = new Redis(server.url);
  const db = postgres.openPool(2);
  await db.query(
    `create table stock (sku text primary key, units int); ${fenceColumnSql({ table: 'stock' })}`,
  );
  for (const sku of skus) await db.query('insert into stock (sku, units) values ($1, 0)', [sku]);
  const { warehouse, url, close } = await openWarehouse();
  return {
    environment: {
      PGHOST: postgres.address.host,
      PGUSER: postgres.address.user,
      PGDATABASE: postgres.address.database,
      REDIS_URL: server.url,
      WAREHOUSE_URL: url,
    },
    redis,
    warehouse,
    unitsOf: async (sku) => {
      const { rows } = await db.query<{ units: number }>('select units from stock where sku = $1', [sku]);
      return rows[0]?.units;
    },
    takeOver: (key) => redis.set(key, 'of somebody else', 'PX', 60_000),
    stop: async () => {
      redis.disconnect();
      close();
      await Promise.all([server.stop(), postgres.stop()]);
    },
  };
}

async function openWarehouse(): Promise<{ warehouse: Warehouse; url: string; close: () => void }> {
  const silentAbout = new Set<string>();
  const asking = new Map<string, number>();
  const most = new Map<string, number>();
  const server = createServer((request, response) => {
    const sku = request.url?.slice(1) ?? '';
    const now = (asking.get(sku) ?? 0) + 1;
    asking.set(sku, now);
    most.set(sku, Math.max(now, most.get(sku) ?? 0));
    response.once('close', () => asking.set(sku, (asking.get(sku) ?? 0) - 1));
    // Long enough for concurrent requests to arrive unless the lock blocks them.
    setTimeout(() => {
      if (!silentAbout.has(sku)) response.end(JSON.stringify({ units: 7 }));
    }, 50);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const close = (): void => {
    server.closeAllConnections();
    server.close();
  };
  const warehouse: Warehouse = { silentAbout, mostAsking: (sku) => most.get(sku) ?? 0 };
  return { warehouse, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, close };
}
