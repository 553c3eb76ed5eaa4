/** The documented rules of Redis proxies, applied in front of a real server. */
import { createLocks, renewLease } from 'lockproof';
import { expect, test, vi } from 'vitest';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { redis, connect } = await ownRedis();
const ttlMs = 60_000;
const keysOf = (count: number): string[] => Array.from({ length: count }, (_, i) => `{seats ${count}}:${i}`);

test.each([1, 2, 16])('scripts for %i keys name each as a literal KEYS[n]', async (count) => {
  const client = connect();
  const sent = vi.spyOn(client, 'eval');
  const keys = keysOf(count);
  for (const fence of [true, false]) {
    const locks = createLocks(client, { ttlMs, fence, fair: false });
    const { token } = await locks.acquire(keys);
    await locks.tryAcquire(keys, { waitMs: 300 });
    await renewLease(client, keys, token, ttlMs);
    await renewLease(client, keys, token, ttlMs, { exact: true });
    await (await locks.resume(keys, token, { rotate: true }))?.release();
  }
  const lua = sent.mock.calls.map(([text]) => String(text)).join('\n');
  const calls = Array.from(lua.matchAll(/redis\.p?call\((?!'time'|'publish')[^)]*/g), ([call]) => call);
  expect(calls.length).toBeGreaterThan(20);
  expect(calls.filter((call) => !/\('\w+', KEYS\[\d+\](?:,|$)/.test(call))).toEqual([]);
});

test('a wrapper releases without a receipt where the proxy rejects computed keys', async () => {
  const proxy = {
    eval: (text: string, count: number, ...args: string[]) =>
      text.includes('KEYS[1] ..')
        ? Promise.reject(new Error('ERR bad lua script for redis cluster'))
        : redis.eval(text, count, ...args),
  };
  const lease = await createLocks(proxy, { ttlMs }).acquire('computed');
  expect(await lease.release()).toEqual({ released: true });
  expect(await redis.keys('computed*')).toEqual([]);
});

test('a lock on hundreds of keys works', async () => {
  const keys = keysOf(300);
  const locks = createLocks(redis, { ttlMs, fence: true, fair: false, waitMs: ttlMs });
  const last = await locks.acquire(keys.slice(-1));
  const waiting = locks.acquire(keys);
  await last.release();
  const lease = await waiting;
  expect(lease.fence).toBeGreaterThan(last.fence);
  expect(await redis.exists(keys)).toBe(300);
  expect(await lease.release()).toEqual({ released: true });
  expect(await redis.exists(keys)).toBe(0);
});

test('a lock on many keys fits into the bounded queue of a client', async () => {
  let pending = 0;
  const bounded = {
    async eval(text: string, count: number, ...args: string[]): Promise<unknown> {
      if (pending === 7) throw new Error('The queue is full');
      pending += 1;
      return redis.eval(text, count, ...args).finally(() => (pending -= 1));
    },
  };
  expect(await createLocks(bounded, { ttlMs, waitMs: ttlMs }).withLock(keysOf(90), ({ held }) => held)).toBe(
    true,
  );
});

test('keys that a proxy routes to different shards are refused', async () => {
  const [east, west] = [connect({ db: 1 }), connect({ db: 2 })];
  const proxy = {
    eval: (text: string, count: number, ...args: string[]) =>
      (args[0]?.startsWith('east') ? east : west).eval(text, count, ...args),
  };
  const locks = createLocks(proxy, { ttlMs, waitMs: Infinity });
  await expect(locks.acquire(['east:1', 'east:2', 'west:1'])).rejects.toThrow(/different shards.*hash tag/);
  await until('nothing stays locked', async () => (await east.dbsize()) === 0);
  expect(await locks.withLock(['west:1', 'west:2'], () => west.dbsize())).toBe(2);
});

test('a lock with a fence works where only its queue is refused', async () => {
  await redis.acl('SETUSER', 'narrow', 'on', '>secret', '+@all', '~{job}', '~{job}:fence');
  const locks = createLocks(connect({ username: 'narrow', password: 'secret' }), { ttlMs, fence: true });
  const lease = await locks.acquire('{job}', { waitMs: ttlMs, fair: false });
  expect(await lease.release()).toEqual({ released: true });
});
