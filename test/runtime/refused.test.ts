/** A Redis that refuses, or is away: the error names why, comes in time, and nothing stays locked. */
import { Redis } from 'ioredis';
import { createLocks, releaseLease, renewLease, type AcquireOptions } from 'lockproof';
import { startRedisServer, type RedisServer } from 'lockproof/testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { redis } = await ownRedis();
const TTL: AcquireOptions = { ttlMs: 60_000 };

async function start(...args: string[]): Promise<{ server: RedisServer; client: Redis }> {
  const server = await startRedisServer({ args });
  const client = new Redis(server.url, { enableReadyCheck: false });
  client.on('error', () => undefined);
  onTestFinished(async () => {
    client.disconnect();
    await server.stop();
  });
  return { server, client };
}

async function followStoppedPrimary(client: Redis): Promise<void> {
  const primary = await startRedisServer();
  await primary.stop();
  await client.replicaof(primary.host, primary.port);
}

describe('the error of an acquire names', () => {
  const refusal = (client: Redis): Promise<unknown> =>
    createLocks(client, TTL)
      .tryAcquire('refused')
      .catch((error: unknown) => error);

  test('NOREPLICAS: too few replicas follow', async () => {
    const { client } = await start('--min-replicas-to-write', '1');
    expect(await refusal(client)).toMatchObject({
      code: 'LOCKPROOF_UNAVAILABLE',
      message: expect.stringMatching(/could not acquire "refused": NOREPLICAS/) as string,
    });
  });

  test('BUSY: a client runs a script that does not end', async () => {
    const { server, client } = await start('--busy-reply-threshold', '50');
    const other = new Redis(server.url);
    const endless = other.eval('while true do end', 0).catch(() => undefined);
    await until('it is busy', async () => (await client.ping().catch(String)).includes('BUSY'));
    expect(await refusal(client)).toMatchObject({ message: expect.stringContaining('BUSY') as string });
    await client.script('KILL');
    await endless;
    other.disconnect();
  });

  test('MASTERDOWN: a replica that has lost its primary', async () => {
    const { client } = await start();
    await client.config('SET', 'replica-serve-stale-data', 'no');
    await followStoppedPrimary(client);
    expect(await refusal(client)).toMatchObject({ message: expect.stringContaining('MASTERDOWN') as string });
  });
});

test.each([{ keys: 'job' }, { keys: ['job', 'job:2'] }])(
  'a fence that can not be kept locks nothing: $keys',
  async ({ keys }) => {
    await redis.set('job{job}:fence', 'a value of somebody else');
    const asked = createLocks(redis, TTL).acquire(keys, { fence: true });
    await expect(asked).rejects.toThrow(/WRONGTYPE/);
    expect(await redis.exists('job', 'job:2')).toBe(0);
  },
);

test('a key of another type is an error, not a busy lock', async () => {
  await redis.hset('order:1', 'state', 'paid');
  await expect(createLocks(redis, TTL).tryAcquire('order:1')).rejects.toThrow(/WRONGTYPE/);
});

test('a replica that knows nothing of the lock does not call it lost', async () => {
  const { client } = await start();
  await followStoppedPrimary(client);
  await expect(renewLease(client, 'held', 'a-token', 60_000)).rejects.toThrow(/READONLY/);
  expect(await releaseLease(client, 'held', 'a-token')).toEqual({ released: false, reason: 'unconfirmed' });
});

test('on a client with an open MULTI nothing is acquired, and the error says why', async () => {
  const { client } = await start();
  await client.multi({ pipeline: false });
  await expect(createLocks(client, TTL).tryAcquire('queued')).rejects.toThrow(/is a MULTI open/);
  await client.exec();
  await until('it is free', async () => (await client.exists('queued')) === 0);
});

test('an outage blocks no call for as long as the TTL', async () => {
  const { server, client } = await start();
  const locks = createLocks(client, { ttlMs: 3_600_000 });
  const lease = await locks.acquire('away');
  await server.stop();
  // Each ends within the time of this test; the TTL is an hour.
  const unavailable = { code: 'LOCKPROOF_UNAVAILABLE' };
  await Promise.all([
    expect(locks.tryAcquire('now')).rejects.toMatchObject(unavailable),
    expect(locks.acquire('soon', { waitMs: 300 })).rejects.toMatchObject(unavailable),
    expect(lease.release()).resolves.toEqual({ released: false, reason: 'unconfirmed' }),
  ]);
});
