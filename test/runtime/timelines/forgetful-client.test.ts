/** Clients can be configured to reject pending commands on a disconnect, or to drop them silently. */
import type { RedisOptions } from 'ioredis';
import { acquireLease, tryAcquireLease } from 'lockproof';
import { describe, expect, test } from 'vitest';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { until } from '../../support/until.ts';

const faulty = useFaultyRedis();
/** A waiter that waited for the TTL would outlast the test. */
const HALF_AN_HOUR = 1_800_000;
const settings: RedisOptions[] = [
  { autoResendUnfulfilledCommands: false },
  { maxRetriesPerRequest: 0 },
  { enableOfflineQueue: false, autoResendUnfulfilledCommands: false },
];

const isFree = (key: string): Promise<void> =>
  until('the lock is free', async () => (await faulty.direct.exists(key)) === 0);

describe.each(settings)('%j', (options) => {
  test('a release that never arrived is made up for', async () => {
    const redis = await faulty.connect(options);
    const lease = await acquireLease(redis, 'release', { ttlMs: HALF_AN_HOUR });
    faulty.proxy.holdRequests();
    const releasing = lease.release();
    await new Promise(setImmediate);
    faulty.proxy.cut();
    faulty.proxy.flow();
    await releasing;
    await isFree('release');
  });

  test('an acquire whose reply was lost leaves no orphan', async () => {
    const redis = await faulty.connect(options);
    const dropped = faulty.proxy.dropReply();
    const acquiring = tryAcquireLease(redis, 'acquire', { ttlMs: HALF_AN_HOUR });
    await Promise.all([dropped, expect(acquiring).rejects.toMatchObject({ code: 'LOCKPROOF_UNAVAILABLE' })]);
    await isFree('acquire');
  });

  test('a waiter still gets the lock', async () => {
    const redis = await faulty.connect(options);
    void faulty.proxy.dropReply();
    const lease = await acquireLease(redis, 'waits', { ttlMs: HALF_AN_HOUR, waitMs: HALF_AN_HOUR });
    expect(await faulty.direct.get('waits')).toBe(lease.token);
  });
});
