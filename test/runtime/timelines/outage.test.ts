import { setTimeout as sleep } from 'node:timers/promises';
import { acquireLease } from 'lockproof';
import { expect, test, vi } from 'vitest';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { until } from '../../support/until.ts';

const faulty = useFaultyRedis();

test.each(['silence', 'refuse'] as const)(
  'whoever takes the lock after an outage (%s) finds that its last holder has stopped',
  async (fault) => {
    const redis = await faulty.connect();
    const lease = await acquireLease(redis, 'outage', { ttlMs: 3_000, renew: true });
    const { signal } = lease;
    faulty.proxy[fault]();
    while ((await faulty.direct.set('outage', 'somebody-else', 'PX', 5_000, 'NX')) !== 'OK') await sleep(2);
    expect(signal.aborted).toBe(true);
    expect(signal.reason).toMatchObject({ reason: expect.stringMatching(/unreachable|stalled/) as string });
    // The release is sent after the last renewal, so no event of this lease reaches the next test.
    faulty.proxy.flow();
    await lease.release();
    expect(await faulty.direct.get('outage')).toBe('somebody-else');
  },
);

test('an outage that is over before the TTL is costs nothing', async () => {
  const redis = await faulty.connect();
  const [lost, failed] = [faulty.hear('lost'), faulty.hear('renewal-failed')];
  const renewed = faulty.hear('renewed');
  const lease = await acquireLease(redis, 'blip', { ttlMs: 6_000, renew: true });
  faulty.proxy.refuse();
  await sleep(2_400);
  faulty.proxy.flow();
  await until('it was renewed twice', () => renewed.length >= 2);
  expect(lease.held).toBe(true);
  expect([...lost, ...failed]).toEqual([]);
  expect(await lease.release()).toEqual({ released: true });
});

test('a manual renewal does not hang for the rest of a long TTL', async () => {
  const redis = await faulty.connect();
  const lease = await acquireLease(redis, 'renew', { ttlMs: 1_800_000 });
  faulty.proxy.silence();
  await expect(lease.renew()).rejects.toMatchObject({ code: 'LOCKPROOF_UNAVAILABLE' });
  expect(lease.held).toBe(true);
  faulty.proxy.flow();
  await lease.release();
});

test('a waiter continues when Redis is back, although the client rejected an attempt', async () => {
  const redis = await faulty.connect({ maxRetriesPerRequest: 0, retryStrategy: () => 50 });
  const holder = await acquireLease(faulty.direct, 'restart', { ttlMs: 1_800_000 });
  const questions = vi.spyOn(redis, 'evalsha');
  const waiting = acquireLease(redis, 'restart', { ttlMs: 30_000, waitMs: 1_800_000 });
  faulty.proxy.refuse();
  await until('a question has failed', () =>
    questions.mock.settledResults.some(({ type }) => type === 'rejected'),
  );
  await holder.release();
  faulty.proxy.flow();
  expect(await (await waiting).release()).toEqual({ released: true });
});
