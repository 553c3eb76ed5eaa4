/** The locks of the whole application. */
import { Destroy, Provide, Scope, ScopeEnum } from '@midwayjs/core';
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';

@Provide()
@Scope(ScopeEnum.Singleton)
export class LocksService {
  readonly #redis = new Redis(process.env.REDIS_URL ?? 'redis://127.0.0.1:6379');
  readonly locks = createLocks(this.#redis, { ttlMs: 8_000, fence: true });

  /** Aborts running work, and waits for it to release its locks. */
  @Destroy()
  async close(): Promise<void> {
    await this.locks.close({ graceMs: 5_000 });
    await this.#redis.quit();
  }
}
