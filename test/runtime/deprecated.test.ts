/* eslint-disable @typescript-eslint/no-deprecated -- these names are the subject */
import {
  channelOf,
  createLocks,
  hashToken,
  LocksClosedError,
  LockUnavailableError,
  LockUnknownError,
  LOST_CHANNEL,
} from 'lockproof';
import * as events from 'lockproof/events';
import { InMemoryRedis } from 'lockproof/testing';
import { expect, test } from 'vitest';

test('the main entry still has the values of lockproof/events', () => {
  expect([channelOf, hashToken, LOST_CHANNEL]).toEqual([
    events.channelOf,
    events.hashToken,
    events.LOST_CHANNEL,
  ]);
});

test('locks.adviseTtl() and LocksClosedError work', async () => {
  const locks = createLocks(new InMemoryRedis(), { ttlMs: 1_000 });
  for (let i = 0; i < 20; i += 1) await locks.withLock('job', () => undefined);
  expect(locks.adviseTtl({ commitMs: 700 })).toMatchObject({ holds: 20, basis: { commitMarginMs: 700 } });
  await locks.close();
  await expect(locks.acquire('job')).rejects.toThrow(LocksClosedError);
});

test.each([
  ['read ECONNRESET', true],
  ['READONLY replica', false],
  ['NOPERM denied', false],
])('an acquire that fails with %s is a LockUnknownError: %s', async (message, isUnknown) => {
  const locks = createLocks({ eval: () => Promise.reject(new Error(message)) }, { ttlMs: 60_000 });
  const error: unknown = await locks.acquire('job').catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(LockUnavailableError);
  expect(error instanceof LockUnknownError).toBe(isUnknown);
});

test('a LockUnknownError can be constructed', () => {
  const error = new LockUnknownError('job', 'acquire', 'timeout');
  expect(error).toBeInstanceOf(LockUnknownError);
  expect(error.code).toBe('LOCKPROOF_UNKNOWN');
});
