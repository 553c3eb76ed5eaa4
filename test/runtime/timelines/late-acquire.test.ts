import { acquireLease, LockUnavailableError, withLock } from 'lockproof';
import { describe, expect, test, vi } from 'vitest';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { until } from '../../support/until.ts';

const faulty = useFaultyRedis();
const TTL_MS = 30_000;

/** The abandoned acquire succeeds and is released; B need not wait for its TTL. */
async function landsAndIsGivenBack(key: string): Promise<void> {
  const events = await faulty.watch(key);
  faulty.proxy.flow();
  await until('the late acquire is given back', () => events.includes('del'));
  expect(events.filter((event) => event !== 'expire')).toEqual(['set', 'del']);
  const next = await acquireLease(faulty.direct, key, { ttlMs: TTL_MS });
  expect(next.held).toBe(true);
}

test('a single attempt is not repeated after it has used up its time', async () => {
  const redis = await faulty.connect();
  const sent = vi.spyOn(redis, 'sendCommand');
  faulty.proxy.delayReplies(1_850);
  const asking = acquireLease(redis, 'slow', { ttlMs: 2_000 });
  await expect(asking).rejects.toThrow(LockUnavailableError);
  // The acquire, and the release of what came too late.
  expect(sent).toHaveBeenCalledTimes(2);
});

test('a grant that comes after its TTL is no lease, and the acquire tries again within its 2 s', async () => {
  const redis = await faulty.connect();
  const events = await faulty.watch('short');
  faulty.proxy.holdReplies();
  const acquiring = acquireLease(redis, 'short', { ttlMs: 500 });
  await until('the first grant has expired', () => events.includes('expired'));
  faulty.proxy.flow();
  const lease = await acquiring;
  expect(lease.held).toBe(true);
  expect(await faulty.direct.get('short')).toBe(lease.token);
});

test('a single attempt gives Redis 2 s, whatever the TTL', async () => {
  const redis = await faulty.connect();
  faulty.proxy.holdRequests();
  await expect(acquireLease(redis, 'silent', { ttlMs: 100 })).rejects.toThrow('no reply within 2000 ms');
});

describe('an acquire that is given up and lands later leaves no orphan', () => {
  test('when the time to wait is over', async () => {
    const redis = await faulty.connect();
    let worked = false;
    faulty.proxy.holdRequests();
    const work = withLock(redis, 'over', { ttlMs: TTL_MS, waitMs: 1_000 }, () => {
      worked = true;
    });
    await expect(work).rejects.toThrow(LockUnavailableError);
    await landsAndIsGivenBack('over');
    expect(worked).toBe(false);
  });

  test("when the client's own time-out ends the command", async () => {
    const redis = await faulty.connect({ commandTimeout: 2_000 });
    faulty.proxy.holdRequests();
    await expect(acquireLease(redis, 'timeout', { ttlMs: TTL_MS })).rejects.toThrow(LockUnavailableError);
    await landsAndIsGivenBack('timeout');
  });

  test('when the caller aborts', async () => {
    const redis = await faulty.connect();
    const caller = new AbortController();
    faulty.proxy.holdRequests();
    const acquiring = acquireLease(redis, 'abort', { ttlMs: TTL_MS, waitMs: TTL_MS, signal: caller.signal });
    await Promise.resolve();
    const reason = new Error('the request was closed');
    caller.abort(reason);
    await expect(acquiring).rejects.toBe(reason);
    await landsAndIsGivenBack('abort');
  });
});
