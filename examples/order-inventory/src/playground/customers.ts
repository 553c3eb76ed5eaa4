/** Simulated customers, who all order the same book and retry until their order is decided. */
import { setTimeout as sleep } from 'node:timers/promises';
import { SKU } from './shop.js';

export const MAX_CUSTOMERS = 200;
const RETRY_MS = 500;
const MAX_RETRY_MS = 10_000;
/** The delay before a retry, as a multiple of the last response time. */
const BACKOFF_FACTOR = 20;
const NO_RESPONSE = 0;
const UNDECIDED = new Set([202, 500, 503, NO_RESPONSE]);

export interface Crowd {
  /** The number of concurrent customers; it may change during a sale. */
  size: number;
  /** The total number of orders. */
  readonly orders: number;
}

/**
 * @param urls of the instances of one shop; each customer stays with one
 * @returns when every order is decided, or the signal has ended it
 */
export async function sendOrders(urls: readonly string[], crowd: Crowd, signal: AbortSignal): Promise<void> {
  let sent = 0;
  const customer = async (number: number): Promise<void> => {
    const url = urls[number % urls.length] ?? '';
    while (sent < crowd.orders && !signal.aborted) {
      if (number < crowd.size) await order(url, `order-${(sent += 1)}`, signal);
      else await sleep(RETRY_MS);
    }
  };
  await Promise.all(Array.from({ length: MAX_CUSTOMERS }, (_, number) => customer(number)));
}

async function order(url: string, id: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const sentAt = performance.now();
    const status = await send(url, id).catch(() => NO_RESPONSE);
    if (!UNDECIDED.has(status)) return;
    await sleep(computeRetryDelay(performance.now() - sentAt), undefined, { ref: false });
  }
}

/** Backs off as responses slow down: at a fixed rate, retries fill a slow machine's event loop and starve the lock's holder. */
function computeRetryDelay(responseMs: number): number {
  const delayMs = Math.min(MAX_RETRY_MS, Math.max(RETRY_MS, responseMs * BACKOFF_FACTOR));
  return delayMs * (0.5 + Math.random());
}

async function send(url: string, id: string): Promise<number> {
  const response = await fetch(`${url}/orders`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': id },
    body: JSON.stringify({ sku: SKU, units: 1 }),
  });
  await response.text();
  return response.status;
}
