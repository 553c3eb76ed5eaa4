/** The locks of the whole application. */
import { Global, Module, type OnApplicationShutdown } from '@nestjs/common';
import { Redis } from 'ioredis';
import { createLocks, Locks } from 'lockproof';

@Global()
@Module({
  providers: [
    { provide: Redis, useFactory: () => new Redis(process.env.REDIS_URL ?? 'redis://127.0.0.1:6379') },
    {
      provide: Locks,
      useFactory: (redis: Redis) => createLocks(redis, { ttlMs: 8_000, fence: true }),
      inject: [Redis],
    },
  ],
  exports: [Locks],
})
export class LocksModule implements OnApplicationShutdown {
  constructor(
    private readonly redis: Redis,
    private readonly locks: Locks,
  ) {}

  /** Aborts running work, and waits for it to release its locks. */
  async onApplicationShutdown(): Promise<void> {
    await this.locks.close({ graceMs: 5_000 });
    await this.redis.quit();
  }
}
