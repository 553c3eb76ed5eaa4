/** A lease ends in many ways. Each aborts its work, including work that is not awaited. */
import { createLocks, LeaseLostError, releaseLease, type LockLease } from 'lockproof';
import { describe, expect, test } from 'vitest';
import { hear } from '../support/hear.ts';
import { ownRedis } from '../support/redis.ts';

const { redis } = await ownRedis();
const locks = createLocks(redis, { ttlMs: 10_000 });

describe('work that runs on after the release', () => {
  test('is stopped by signal and throwIfLost, while another client holds the lock', async () => {
    let forgotten: LockLease | undefined;
    const heard: unknown[] = [];
    await locks.withLock('cart', (lease) => {
      forgotten = lease;
      lease.signal.addEventListener('abort', () => heard.push(lease.signal.reason));
    });
    await locks.acquire('cart');
    expect(heard).toEqual([expect.objectContaining({ code: 'LOCKPROOF_LOST', reason: 'released' })]);
    expect(() => forgotten?.throwIfLost()).toThrow(LeaseLostError);
    expect(() => forgotten?.signal.throwIfAborted()).toThrow('has been released');
  });

  test('gets an aborted signal if it reads the signal only then', async () => {
    const lease = await locks.acquire('asked:late');
    await lease.release();
    expect(lease.signal.aborted).toBe(true);
    expect(await lease.renew()).toBe(false);
  });
});

test('a release by token also aborts the work', async () => {
  const lost = hear('lost');
  const lease = await locks.acquire('by:token', { renew: true });
  const { signal } = lease;
  expect(await releaseLease(redis, 'by:token', lease.token)).toEqual({ released: true });
  expect(signal.reason).toMatchObject({ reason: 'released' });
  expect(lease.held).toBe(false);
  expect(await lease.release()).toEqual({ released: true });
  expect(lost.filter(({ key }) => key === 'by:token')).toEqual([]);
});

test('a second release returns the first outcome', async () => {
  const lease = await locks.acquire('twice');
  const released = { released: true };
  expect(await Promise.all([lease.release(), lease.release()])).toEqual([released, released]);
  expect(await lease.release()).toEqual(released);

  const lost = await locks.acquire('twice:lost');
  await redis.set('twice:lost', 'somebody-else', 'PX', 10_000);
  const taken = { released: false, reason: 'taken' };
  expect([await lost.release(), await lost.release()]).toEqual([taken, taken]);
});

test('work that releases its lock early returns its result, unless the lock was lost by then', async () => {
  const early = await locks.withLock('early', async (lease) => {
    await lease.release();
    return 'done';
  });
  expect(early).toBe('done');
  const late = locks.withLock('early:lost', async (lease) => {
    await redis.set('early:lost', 'somebody-else', 'PX', 10_000);
    await lease.release();
    return 'done';
  });
  await expect(late).rejects.toMatchObject({ reason: 'taken', result: 'done' });
});

test('a lease that is left to its TTL is not renewed', async () => {
  const lease = await locks.acquire('left');
  lease.letExpire();
  expect(await lease.renew(60_000)).toBe(false);
  expect(await redis.pttl('left')).toBeLessThanOrEqual(10_000);
});
