/** One sale in both shops, with the same customers, stock and faults. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BreakableRedis } from './breakable-redis.js';
import { sendOrders, type Crowd } from './customers.js';
import type { Name } from './services.js';
import type { Figures, Faults, Shop } from './shop.js';

export const UNITS = 200;
const ORDERS = 1_000;
const CUSTOMERS = 50;
/** Past the TTL of both locks. */
const SILENCE_MS = 2_000;
const POLL_MS = 200;

/** A paused holder, a Redis restart or a network partition. */
export type Fault = 'holder' | 'redis' | 'network';
export const FAULTS: readonly Fault[] = ['holder', 'redis', 'network'];

export interface State extends Readonly<Record<Name, Figures>> {
  readonly running: boolean;
  readonly units: number;
  readonly orders: number;
  readonly customers: number;
  /** The faults injected since the sale began, and the shops that they hit. */
  readonly faults: readonly { readonly what: Fault; readonly where: readonly Name[] }[];
}

const BOTH: readonly Name[] = ['wrong', 'right'];

export class Sale {
  readonly crowd: Crowd = { size: CUSTOMERS, orders: ORDERS };
  readonly #shops: Readonly<Record<Name, Shop>>;
  readonly #redis: BreakableRedis;
  readonly #closing = new AbortController();
  #faults: State['faults'][number][] = [];
  #running = false;

  constructor(shops: Readonly<Record<Name, Shop>>, redis: BreakableRedis) {
    this.#shops = shops;
    this.#redis = redis;
  }

  /**
   * Opens both shops and sends the customers.
   *
   * @param url of this service
   * @returns false while the last sale still runs
   */
  async start(url: string): Promise<boolean> {
    if (this.#running) return false;
    this.#running = true;
    this.#faults = [];
    await Promise.all(BOTH.map((name) => this.#shops[name].open(UNITS, this.#planned(name))));
    const sales = BOTH.map((name) => {
      const urls = this.#shops[name].places.map((_, number) => `${url}/${name}/${number}`);
      return sendOrders(urls, this.crowd, this.#closing.signal);
    });
    void Promise.all(sales).finally(() => {
      this.#running = false;
    });
    return true;
  }

  /** The faults that every sale injects. The last two paused holders resume after the stock has run out. */
  #planned(name: Name): Faults {
    const pause = (): void => {
      this.break('holder', [name]);
    };
    const pauseUntilSoldOut = (): Promise<void> => {
      pause();
      return this.#waitUntilSoldOut(name);
    };
    const planned = { [UNITS * 0.2]: pause, [UNITS - 8]: pauseUntilSoldOut, [UNITS - 7]: pauseUntilSoldOut };
    if (name === 'wrong') return planned;
    return {
      ...planned,
      [UNITS * 0.5]: () => {
        this.break('redis');
      },
    };
  }

  /** Gives up if no customer is left beside the two paused ones, or if the database fails. */
  async #waitUntilSoldOut(name: Name): Promise<void> {
    while (this.crowd.size > 2 && !this.#closing.signal.aborted) {
      const figures = await this.#shops[name].figures().catch(() => null);
      if (!figures || figures.units <= 0) return;
      await sleep(POLL_MS);
    }
  }

  break(what: Fault, where = BOTH): void {
    this.#faults.push({ what, where });
    if (what === 'holder') for (const name of where) this.#shops[name].pauseHolder();
    if (what === 'redis') void this.#redis.kill();
    if (what === 'network') this.#redis.silence(SILENCE_MS);
  }

  async state(): Promise<State> {
    const [wrong, right] = await Promise.all([this.#shops.wrong.figures(), this.#shops.right.figures()]);
    const { crowd } = this;
    return {
      running: this.#running,
      units: UNITS,
      orders: ORDERS,
      customers: crowd.size,
      faults: this.#faults,
      wrong,
      right,
    };
  }

  close(): void {
    this.#closing.abort();
  }
}
