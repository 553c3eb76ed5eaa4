/** A simulated payment provider. Payments happen under the lock, so it also counts and times the holders. */
import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Payments } from '../orders/payments.js';
import type { Order } from '../shop.js';

export interface Quantiles {
  readonly p50: number;
  readonly p99: number;
}

const PAYMENT_MS = 5;

export class Till implements Payments {
  /** Orders that were charged and not refunded. */
  readonly #charged = new Set<string>();
  /** When each order was sent first. */
  readonly #sentAt = new Map<string, number>();
  /** When each current holder started its payment. */
  readonly #holders = new Map<string, number>();
  readonly #waitMs = createHistogram();
  readonly #holdMs = createHistogram();

  /** Times a request until it has released its lock. */
  async serve<T>({ id }: Order, request: () => Promise<T>): Promise<T> {
    if (!this.#sentAt.has(id)) this.#sentAt.set(id, performance.now());
    try {
      return await request();
    } finally {
      const since = this.#holders.get(id);
      if (since !== undefined) record(this.#holdMs, since);
      this.#holders.delete(id);
    }
  }

  async charge({ id }: Order): Promise<boolean> {
    record(this.#waitMs, this.#sentAt.get(id) ?? performance.now());
    this.#holders.set(id, performance.now());
    await sleep(PAYMENT_MS);
    this.#charged.add(id);
    return true;
  }

  refund(id: string): Promise<void> {
    this.#charged.delete(id);
    return Promise.resolve();
  }

  figures(): { holders: number; charged: number; waitMs: Quantiles; holdMs: Quantiles } {
    return {
      holders: this.#holders.size,
      charged: this.#charged.size,
      waitMs: quantiles(this.#waitMs),
      holdMs: quantiles(this.#holdMs),
    };
  }
}

type Histogram = ReturnType<typeof createHistogram>;

const record = (histogram: Histogram, since: number): void => {
  histogram.record(Math.max(1, Math.round(performance.now() - since)));
};

const quantiles = (histogram: Histogram): Quantiles => ({
  p50: histogram.count && histogram.percentile(50),
  p99: histogram.count && histogram.percentile(99),
});
