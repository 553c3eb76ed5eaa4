/** A lock that one process takes and another finishes, and a look at who holds it. */
import { createLocks } from 'lockproof';
import { hashToken } from 'lockproof/events';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { redis } = await ownRedis();
const scheduler = createLocks(redis, { ttlMs: 3_000, fence: true });
const workersRedis = redis.duplicate({ lazyConnect: false });
const worker = createLocks(workersRedis, { ttlMs: 3_000, fence: true });
afterAll(() => {
  workersRedis.disconnect();
});

describe('a token from another process', () => {
  test('becomes a lease that renews, with a larger fence, and is released here', async () => {
    const first = await scheduler.acquire('report');
    first.letExpire();
    const lease = await worker.resume('report', first.token, { renew: true });
    expect(lease?.fence).toBeGreaterThan(first.fence);
    await until('the first lease is over', () => !first.held);
    expect(lease?.held).toBe(true);
    expect(await redis.get('report')).toBe(lease?.token);
    expect(await lease?.release()).toEqual({ released: true });
    expect(await redis.exists('report')).toBe(0);
  });

  test('makes one holder if it is delivered twice, unless rotation is off', async () => {
    const first = await scheduler.acquire('twice', { ttlMs: 60_000 });
    first.letExpire();
    const kept = await worker.resume('twice', first.token, { rotate: false });
    expect(kept?.token).toBe(first.token);
    const lease = await worker.resume('twice', first.token);
    expect(await worker.resume('twice', first.token)).toBeNull();
    expect(kept?.held).toBe(false);
    expect(await lease?.release()).toEqual({ released: true });
  });

  test('is null for an expired lock or another holder, and acquires nothing', async () => {
    const first = await scheduler.acquire('over');
    await first.release();
    expect(await worker.resume('over', first.token)).toBeNull();
    expect(await redis.exists('over')).toBe(0);
    const other = await scheduler.acquire('over');
    expect(await worker.resume('over', first.token)).toBeNull();
    expect(await redis.get('over')).toBe(other.token);
  });

  test('does not stay locked when its locks are closed meanwhile', async () => {
    const first = await scheduler.acquire('closing');
    first.letExpire();
    const locks = createLocks(workersRedis, { ttlMs: 3_000 });
    const resuming = locks.resume('closing', first.token, { renew: true });
    await Promise.all([expect(resuming).rejects.toMatchObject({ code: 'LOCKPROOF_CLOSED' }), locks.close()]);
    await until('it has ended', async () => (await redis.exists('closing')) === 0);
  });
});

test('inspect returns the holder and the TTL, without the token', async () => {
  expect(await worker.inspect('looked:at')).toBeNull();
  const { token } = await scheduler.acquire('looked:at', { ttlMs: 60_000 });
  const holder = await worker.inspect('looked:at');
  expect(holder?.tokenHash).toBe(hashToken(token));
  expect(holder?.leftMs).toBeGreaterThan(50_000);
  await redis.set('looked:at', 'old code', 'KEEPTTL');
  expect((await worker.inspect('looked:at'))?.tokenHash).toBe(hashToken('old code'));
});

test('inspect does not take a client that was woken for the holder', async () => {
  const channel = 'lockproof:somebody who is slow~';
  const slow = redis.duplicate();
  onTestFinished(() => {
    slow.disconnect();
  });
  await slow.subscribe(channel);
  const lease = await scheduler.acquire('woken');
  await redis.zadd('woken{woken}:lockproof:v3:queue', 1, channel);
  await lease.release();
  expect(await worker.inspect('woken')).toBeNull();
});
