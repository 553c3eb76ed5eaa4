import type { RedisAdapter } from '../clients/adapter.ts';

/** A set of lock keys for each client, whose entries expire. */
export class RecentLocks {
  readonly #ttlMs: number;
  /** Each map is in order of expiry. */
  readonly #expiries = new WeakMap<RedisAdapter, Map<string, number>>();

  constructor(ttlMs: number) {
    this.#ttlMs = ttlMs;
  }

  add(redis: RedisAdapter, lock: string): void {
    const now = redis.clock.now();
    const expiries = this.#expiries.get(redis) ?? new Map<string, number>();
    this.#expiries.set(redis, expiries);
    for (const [key, expiry] of expiries) {
      if (expiry > now) break;
      expiries.delete(key);
    }
    expiries.delete(lock);
    expiries.set(lock, now + this.#ttlMs);
  }

  has(redis: RedisAdapter, lock: string): boolean {
    const expiry = this.#expiries.get(redis)?.get(lock);
    return expiry !== undefined && expiry > redis.clock.now();
  }
}
