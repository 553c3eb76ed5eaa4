/** Many test suites use ioredis-mock: their code under locks runs there as well. */
import RedisMock from 'ioredis-mock';
import { createLocks, type RedisClient } from 'lockproof';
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

const TTL = { ttlMs: 60_000 };

test.each([
  ['node-redis', { isOpen: true }, ['setNX', 'eval', 'evalSha']],
  ['an ioredis Cluster', { options: {}, isCluster: true }, ['defineCommand', 'duplicate', 'eval', 'evalsha']],
  ['valkey-glide', {}, ['invokeScript', 'customCommand']],
  ['Bun', { connected: true }, ['send', 'getBuffer', 'setnx']],
])('a fake of %s that is an instance of a class may reply with a bare 1', async (_, state, methods) => {
  let calls = 0;
  const reply = (): Promise<number> => Promise.resolve(Math.sign(++calls));
  const prototype = Object.fromEntries(methods.map((name) => [name, reply]));
  const fake = Object.assign(Object.create(prototype), state) as RedisClient;
  expect(await createLocks(fake, TTL).withLock('a', (lease) => lease.renew())).toBe(true);
  expect(calls).toBe(3);
});

test('a stub answers for an ioredis-mock that has run a lock', async () => {
  const redis = new RedisMock();
  const locks = createLocks(redis, TTL);
  await locks.withLock('stubbed', () => undefined);
  redis.eval = () => Promise.resolve(0);
  expect(await locks.tryAcquire('stubbed')).toBeNull();
});
