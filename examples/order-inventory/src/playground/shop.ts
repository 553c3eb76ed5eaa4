/** One running service: a database, and instances that each have their own Redis connection. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { setTimeout as sleep } from 'node:timers/promises';
import { LOST_CHANNEL } from 'lockproof/events';
import { openDatabase, stockUp } from '../database/database.js';
import type { Payments } from '../orders/payments.js';
import type { BreakableRedis } from './breakable-redis.js';
import { LOCK_TTL_MS, SERVICES, type Instance, type Name } from './services.js';
import { Till, type Quantiles } from './till.js';

export const SKU = 'book';
/** With several instances, sales continue while one is paused. */
const INSTANCES = 4;
/** Long enough for other instances to acquire the lock and sell before the paused one resumes. */
const PAUSE_MS = 3 * LOCK_TTL_MS;

/** The fault to inject after each given number of payments. The paying holder waits for its promise. */
export type Faults = Readonly<Record<number, () => Promise<void> | void>>;

export interface Figures {
  readonly units: number;
  readonly placed: number;
  readonly charged: number;
  /** The number of requests that believe that they hold the lock. */
  readonly holders: number;
  /** The number of reported losses; null if the service cannot detect them. */
  readonly lost: number | null;
  readonly waitMs: Quantiles;
  readonly holdMs: Quantiles;
}

export interface Shop {
  readonly places: readonly Instance['place'][];
  /** Resets the shop and its stock. */
  open(units: number, faults?: Faults): Promise<void>;
  /** Pauses the next holder and its Redis connection past the TTL, right after its payment. */
  pauseHolder(): void;
  figures(): Promise<Figures>;
  close(): Promise<void>;
}

export async function openShop(name: Name, redis: BreakableRedis, databaseUrl?: string): Promise<Shop> {
  const { tables, countSql, detectsLosses, start } = SERVICES[name];
  const db = await openDatabase(databaseUrl);
  let till = new Till();
  let faults: Faults = {};
  let payments = 0;
  let pauseNext = false;
  let lost = 0;
  const onLoss = (): void => void (lost += 1);
  if (detectsLosses) subscribe(LOST_CHANNEL, onLoss);

  const startInstance = async (): Promise<Instance> => {
    const client = await redis.connect(name);
    const charge: Payments['charge'] = async (order) => {
      const paid = await till.charge(order);
      const fault = faults[(payments += 1)]?.();
      if (pauseNext) {
        pauseNext = false;
        client.silence(PAUSE_MS);
        await sleep(PAUSE_MS);
      }
      await fault;
      return paid;
    };
    return start(db, client.redis, { charge, refund: (id) => till.refund(id) });
  };
  const instances = await Promise.all(Array.from({ length: INSTANCES }, startInstance));

  return {
    places: instances.map(
      ({ place }) =>
        (order) =>
          till.serve(order, () => place(order)),
    ),
    open: async (units, planned = {}) => {
      await stockUp(db, tables, SKU, units);
      till = new Till();
      faults = planned;
      payments = 0;
      lost = 0;
    },
    pauseHolder: () => {
      pauseNext = true;
    },
    figures: async () => {
      const { rows } = await db.query(`select units, (${countSql}) as placed from stock`);
      const [books] = rows;
      return {
        units: Number(books?.units),
        placed: Number(books?.placed),
        lost: detectsLosses ? lost : null,
        ...till.figures(),
      };
    },
    close: async () => {
      await Promise.all(instances.map(({ stop }) => stop()));
      unsubscribe(LOST_CHANNEL, onLoss);
      await db.close();
    },
  };
}
