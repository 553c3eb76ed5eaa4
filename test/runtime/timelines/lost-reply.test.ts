import { acquireLease, createLocks, tryAcquireLease } from 'lockproof';
import { describe, expect, test } from 'vitest';
import { clientKinds } from '../../support/clients.ts';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { until } from '../../support/until.ts';

const faulty = useFaultyRedis();
/** The client resends pending commands, as ioredis does by default, after this time. */
const sendsAgainAfter = (ms: number) => faulty.connect({ retryStrategy: () => ms });

describe('the reply of an acquire is lost, and the client sends it again', () => {
  test.each([false, true])('the lock is ours, not busy (fence: %s)', async (fence) => {
    const redis = await sendsAgainAfter(50);
    const dropped = faulty.proxy.dropReply();
    const acquiring = tryAcquireLease(redis, 'twice', { ttlMs: 30_000, fence });
    await dropped;
    const token = await faulty.direct.get('twice');
    expect(token).not.toBeNull();
    const lease = await acquiring;
    expect(lease?.token).toBe(token);
    expect(lease?.held).toBe(true);
    expect(await lease?.release()).toEqual({ released: true });
  });

  test('its TTL counts from the first sending', async () => {
    const redis = await sendsAgainAfter(1_500);
    void faulty.proxy.dropReply();
    const lease = await acquireLease(redis, 'counted', { ttlMs: 4_000 });
    expect(lease.held).toBe(true);
    await until('the key is gone', async () => (await faulty.direct.exists('counted')) === 0);
    expect(lease.held).toBe(false);
  });

  test('it is busy when the key went to another client meanwhile', async () => {
    const redis = await sendsAgainAfter(300);
    const dropped = faulty.proxy.dropReply();
    const acquiring = tryAcquireLease(redis, 'passed:on', { ttlMs: 30_000 });
    await dropped;
    await faulty.direct.set('passed:on', 'somebody-else', 'PX', 8_000);
    expect(await acquiring).toBeNull();
    expect(await faulty.direct.get('passed:on')).toBe('somebody-else');
  });

  test('a lease with too little left is released and acquired again', async () => {
    const redis = await sendsAgainAfter(3_650);
    const dropped = faulty.proxy.dropReply();
    const acquiring = acquireLease(redis, 'late', { ttlMs: 4_000, waitMs: 10_000 });
    await dropped;
    const first = await faulty.direct.get('late');
    const lease = await acquiring;
    expect(lease.token).not.toBe(first);
    expect(await faulty.direct.get('late')).toBe(lease.token);
  });
});

describe('the reply of a release is lost, and the client sends it again', () => {
  test.each([
    { fence: false, outcome: { released: false, reason: 'unconfirmed' } },
    { fence: true, outcome: { released: true } },
  ])('the second one finds nothing, and that is no loss (fence: $fence)', async ({ fence, outcome }) => {
    const redis = await sendsAgainAfter(50);
    const lost = faulty.hear('lost');
    const lease = await acquireLease(redis, 'gone', { ttlMs: 30_000, fence });
    const dropped = faulty.proxy.dropReply();
    const releasing = lease.release();
    await dropped;
    expect(await faulty.direct.exists('gone')).toBe(0);
    expect(await releasing).toEqual(outcome);
    expect(lost).toEqual([]);
  });
});

const onOneServer = clientKinds.filter(({ topology, overHttp }) => topology === 'one server' && !overHttp);

describe.each(
  onOneServer.map((kind) => [[kind.library, kind.with].filter(Boolean).join(', '), kind] as const),
)('%s', (_name, kind) => {
  test('a lost reply costs neither the lock nor its release', async () => {
    const connected = await kind.connect(faulty.proxy.url);
    try {
      const locks = createLocks(connected.client, { ttlMs: 30_000, fence: true });
      await (await locks.acquire('known:scripts')).release();
      const key = `${kind.keyPrefix ?? ''}answered`;
      void faulty.proxy.dropReply();
      const lease = await locks.acquire('answered');
      expect(await faulty.direct.get(key)).toBe(lease.token);
      void faulty.proxy.dropReply();
      expect(await lease.release()).toEqual({ released: true });
      expect(await faulty.direct.exists(key)).toBe(0);
    } finally {
      connected.close();
    }
  });
});
