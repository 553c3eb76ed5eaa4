/** When a lease is renewed and when it ends, from the shortest TTL to months, in virtual time. */
import { createLocks } from 'lockproof';
import { InMemoryRedis } from 'lockproof/testing';
import { describe, expect, test } from 'vitest';

const DAY_MS = 24 * 3_600_000;

describe.each([100, 1_000, 60_000, DAY_MS, 60 * DAY_MS])('a TTL of %i ms', (ttlMs) => {
  test('is renewed at most four times, and ends once when Redis is gone', async () => {
    const redis = new InMemoryRedis();
    const locks = createLocks(redis, { ttlMs });
    const lease = await locks.acquire('renewed', { renew: true });
    let aborts = 0;
    lease.signal.addEventListener('abort', () => (aborts += 1));
    await redis.clock.advance(5 * ttlMs);
    expect(lease.held).toBe(true);
    const { renewals } = locks.stats();
    expect(renewals).toBeGreaterThanOrEqual(5 * 2);
    expect(renewals).toBeLessThanOrEqual(5 * 4);

    redis.close();
    await redis.clock.advance(ttlMs);
    expect(aborts).toBe(1);
    expect(lease.signal.reason).toMatchObject({ reason: 'unreachable' });
    expect(locks.stats().renewalFailures).toBeGreaterThanOrEqual(2);
    expect(locks.stats().renewalFailures).toBeLessThanOrEqual(4);
    await redis.clock.advance(5 * ttlMs);
    expect(locks.stats()).toMatchObject({ renewals, losses: { unreachable: 1 } });
  });

  test('is over for its holder before it is over for Redis', async () => {
    const redis = new InMemoryRedis();
    const { signal } = await createLocks(redis, { ttlMs }).acquire('over');
    let leftMs = 0;
    signal.addEventListener('abort', () => void redis.pttl('over').then((ms) => (leftMs = ms)));
    await redis.clock.advance(ttlMs);
    expect(leftMs).toBeGreaterThanOrEqual(20);
    expect(await redis.get('over')).toBeNull();
  });
});

test('maxHoldMs ends a lease that is renewed, and its key is released', async () => {
  const redis = new InMemoryRedis();
  const locks = createLocks(redis, { ttlMs: 1_000, maxHoldMs: 4_500 });
  const work = locks.withLock('long', ({ signal }) => {
    return new Promise((resolve) => {
      signal.addEventListener('abort', resolve);
    });
  });
  work.catch(() => undefined);
  await redis.clock.advance(4_499);
  expect(await redis.get('long')).not.toBeNull();
  await redis.clock.advance(1);
  await expect(work).rejects.toMatchObject({
    reason: 'expired',
    message: expect.stringContaining('maxHoldMs') as string,
  });
  await redis.clock.advance(0);
  expect(await redis.get('long')).toBeNull();
});

test('letExpire leaves the key to its TTL: held until then, neither renewed nor released', async () => {
  const redis = new InMemoryRedis();
  const locks = createLocks(redis, { ttlMs: 3_000 });
  const lease = await locks.acquire('left', { renew: true });
  lease.letExpire();
  await redis.clock.advance(2_000);
  expect(lease.held).toBe(true);
  expect(await lease.release()).toEqual({ released: false, reason: 'unconfirmed' });
  expect(await locks.tryAcquire('left')).toBeNull();
  await redis.clock.advance(1_000);
  expect(lease.held).toBe(false);
  expect(await locks.tryAcquire('left')).not.toBeNull();
  expect(locks.stats()).toMatchObject({ renewals: 0, releases: 0, losses: { expired: 0 } });
});
