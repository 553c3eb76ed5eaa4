/** A lock with a hash tag has neighbours such as `<lock>:queue` and `<lock>:fence`, which the application may own. */
import { createLocks } from 'lockproof';
import { beforeEach, describe, expect, test } from 'vitest';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { redis, connect } = await ownRedis();
const LOCK = 'depot:{7}';
const FENCE = `${LOCK}:fence`;
const locks = createLocks(redis, { ttlMs: 60_000 });

beforeEach(() => redis.flushall());

const snapshot = (key: string): Promise<unknown[]> => Promise.all([redis.dumpBuffer(key), redis.pttl(key)]);

describe.each([
  'ZADD 1 truck 2 van',
  'RPUSH truck',
  'SET 12',
  'HSET radius 5',
  'HSET fence 3',
  'HSET released yes',
])('a key made by %s', (line) => {
  const [command = '', ...args] = line.split(' ');
  async function create(key: string): Promise<unknown[]> {
    await redis.call(command, key, ...args);
    return snapshot(key);
  }

  test.each(['other code', `${'v'.repeat(22)}.~`])(
    'survives as :queue, behind the holder %s',
    async (holder) => {
      const before = await create(`${LOCK}:queue`);
      await redis.set(LOCK, holder);
      const turns = [true, false].map((fair) =>
        createLocks(connect(), { ttlMs: 60_000, waitMs: 60_000, fair }).withLock(LOCK, () => undefined),
      );
      await until('a client waits', async () => (await redis.exists(`${LOCK}:lockproof:v3:queue`)) === 1);
      await redis.del(LOCK);
      await Promise.all(turns);
      expect(await snapshot(`${LOCK}:queue`)).toEqual(before);
    },
  );

  test('survives as :fence, and the error names it', async () => {
    const lease = await locks.acquire(LOCK, { fence: true });
    await redis.del(FENCE);
    const before = await create(FENCE);
    await expect(locks.resume(LOCK, lease.token, { fence: true, rotate: true })).rejects.toThrow(
      /did not write/,
    );
    expect(await lease.release()).toEqual({ released: true });
    await expect(locks.acquire(['other', LOCK], { fence: true })).rejects.toThrow(FENCE);
    expect(await redis.keys('*')).toEqual([FENCE]);
    expect(await snapshot(FENCE)).toEqual(before);
  });
});

test('stored fence hashes keep counting', async () => {
  const nextFence = (): Promise<number> => locks.withLock(LOCK, { fence: true }, ({ fence }) => fence);
  await redis.hset(FENCE, 'released', 'an-older-token~');
  expect(await nextFence()).toBeGreaterThan(1e15);
  await redis.hset(FENCE, 'fence', 8e15, 'released', '');
  expect(await nextFence()).toBe(8e15 + 1);
});

test('a lock with an empty value is held', async () => {
  await redis.set(LOCK, '');
  expect(await locks.tryAcquire(LOCK, { waitMs: 500, fair: false })).toBeNull();
  expect(await locks.inspect(LOCK)).toMatchObject({ leftMs: Infinity });
});
