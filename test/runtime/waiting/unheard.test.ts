/** Releases that wake no waiter, so that waiters poll. */
import { Redis } from 'ioredis';
import { acquireLease, createLocks, type AcquireOptions } from 'lockproof';
import { afterEach, describe, expect, test } from 'vitest';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { until } from '../../support/until.ts';

const faulty = useFaultyRedis();
/** A waiter that waited for the TTL would outlast the test. */
const HALF_AN_HOUR = 1_800_000;
const WAIT: AcquireOptions = { ttlMs: HALF_AN_HOUR, waitMs: HALF_AN_HOUR };

test('behind other code, which deletes its key without a wake-up', async () => {
  const redis = await faulty.connect();
  const other = await faulty.connect();
  await faulty.direct.set('foreign', 'some-value', 'PX', HALF_AN_HOUR);
  const turns = [redis, other, redis, other].map(async (client) => {
    const lease = await acquireLease(client, 'foreign', WAIT);
    return lease.release();
  });
  await until(
    'it is seen',
    async () => (await faulty.direct.exists('foreign{foreign}:lockproof:v3:queue')) === 1,
  );
  expect(await faulty.direct.get('foreign')).toBe('some-value');
  await faulty.direct.del('foreign');
  expect(await Promise.all(turns)).toEqual(Array(4).fill({ released: true }));
});

describe('with an ACL', () => {
  const clients: Redis[] = [];
  afterEach(() => {
    for (const client of clients.splice(0)) client.disconnect();
  });

  async function connectAs(name: string, ...rules: string[]): Promise<Redis> {
    await faulty.direct.call('ACL', 'SETUSER', name, 'reset', 'on', '>secret', ...rules);
    const redis = new Redis(faulty.server.url, { username: name, password: 'secret' });
    redis.on('error', () => undefined);
    clients.push(redis);
    return redis;
  }

  test.each([
    { what: 'PUBLISH', rules: ['~job:*', '&*', '+@all', '-publish'] },
    { what: 'SUBSCRIBE', rules: ['~job:*', '&*', '+@all', '-subscribe'] },
    { what: 'the channels', rules: ['~job:*', 'resetchannels', '+@all'] },
    { what: 'the queue', rules: ['~job:1', '&*', '+@all'] },
    { what: 'sorted sets', rules: ['~job:*', '&*', '+@all', '-@sortedset'] },
  ])('that forbids $what, a lock is still waited for and released', async ({ rules }) => {
    const first = await connectAs('first', ...rules);
    const second = await connectAs('second', ...rules);
    const holder = await acquireLease(first, 'job:1', WAIT);
    const waiting = [second, first, second].map(async (client) => {
      const lease = await acquireLease(client, 'job:1', WAIT);
      return lease.release();
    });
    expect(await holder.renew()).toBe(true);
    expect(await holder.release()).toEqual({ released: true });
    expect(await Promise.all(waiting)).toEqual(Array(3).fill({ released: true }));
    expect(await faulty.direct.exists('job:1')).toBe(0);
  });
});

test('with fair: false no second connection is opened', async () => {
  const redis = await faulty.connect();
  const connections = async (): Promise<number> =>
    String(await faulty.direct.client('LIST'))
      .trim()
      .split('\n').length;
  const holder = await acquireLease(faulty.direct, 'unfair', WAIT);
  const before = await connections();
  const locks = createLocks(redis, { ...WAIT, fair: false });
  const waiting = locks.acquire('unfair');
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect(await connections()).toBe(before);
  await holder.release();
  expect((await waiting).held).toBe(true);
});
