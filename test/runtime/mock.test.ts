/** Many test suites use ioredis-mock: their code under locks runs there as well. */
import RedisMock from 'ioredis-mock';
import { createLocks } from 'lockproof';
import { expect, test } from 'vitest';

test('ioredis-mock acquires, refuses, renews, hands over and releases locks', async () => {
  const locks = createLocks(new RedisMock(), { ttlMs: 10_000, fence: true });
  const lease = await locks.acquire('order:lock:1');
  expect(await locks.tryAcquire('order:lock:1')).toBeNull();
  expect(await lease.renew()).toBe(true);
  const next = locks.acquire('order:lock:1', { waitMs: 15_000 });
  expect(await lease.release()).toEqual({ released: true });
  expect((await next).fence).toBeGreaterThan(lease.fence);
  await (await next).release();
  expect(await locks.withLock(['a', 'b'], ({ held }) => held)).toBe(true);
});
