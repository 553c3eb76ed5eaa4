/** A key may hold a secret, which no warning and no logged error may print. */
import { format, inspect } from 'node:util';
import { acquireLease, createLocks, releaseLease, withLock, type LockError } from 'lockproof';
import { OnceInProgressError } from 'lockproof/sql';
import { expect, onTestFinished, test } from 'vitest';
import { hear } from '../support/hear.ts';
import { ownRedis } from '../support/redis.ts';
import { collectWarnings } from '../support/warnings.ts';

const { redis, connect } = await ownRedis();
const TTL = { ttlMs: 60_000 };
const SECRET = 'Zk3vQ9xT-b7Lw_2mHs8RpA';

const errorOf = (call: Promise<unknown>): Promise<LockError> =>
  call.then(
    () => expect.unreachable('the call has succeeded'),
    (error: unknown) => error as LockError,
  );

function expectHidden(error: Error): void {
  const members = Object.getOwnPropertyNames(error).map((name): unknown => Reflect.get(error, name));
  const logs = [inspect(error, { depth: 9 }), format('%o', error), JSON.stringify([error, members])];
  expect(logs.join()).not.toContain(SECRET);
  expect(error.message).toContain('*');
}

test.each([
  ['order:42', 'order:42'],
  ['{order}:10086/sendInvoice', '{order}:10086/sendInvoice'],
  ['order-10086', 'order-10086'],
  ['cron:nightly-invoice_export.lock', 'cron:nightly-invoice_export.lock'],
  [`refresh:${SECRET}:lock`, 'refresh:*:lock'],
  ['export:sk_live_4eC39HqLyjWDarjt', 'export:sk_live_*'],
  ['lock_session_abcdefab-cdef-4bcd-8f01-23456789abcd', 'lock_session_*'],
  ['jwt:eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2ln', 'jwt:*'],
  ['session:{qwhzkxnvbtrplmsdjfgc}', 'session:{*}'],
  ['card:4242424242424242', 'card:*'],
  ['invite:K7QX2M9PD', 'invite:*'],
])('an error shows %s as %s', async (key, shown) => {
  await redis.set(key, 'other');
  const error = await errorOf(acquireLease(redis, key, TTL));
  expect(error.message).toBe(`the lock "${shown}" is held by someone else`);
  expect(error.key).toBe(key);
});

test('no error prints the secret', async () => {
  const key = `errors:${SECRET}`;
  const losses = hear('lost');
  const closed = createLocks(redis, TTL);
  await closed.close();
  await redis.set(`${key}{${key}}:fence`, 'not a fence');
  const errors = [
    await errorOf(withLock(redis, key, TTL, () => withLock(redis, key, TTL, () => undefined))),
    await errorOf(withLock(redis, key, TTL, () => redis.del(key))),
    await errorOf(closed.acquire(key)),
    await errorOf(acquireLease(redis, key, { ...TTL, fence: true })),
    new OnceInProgressError(key, 5_000),
  ];
  for (const error of errors) {
    expectHidden(error);
    expect(error.key).toBe(key);
  }
  expect(losses).toMatchObject([{ key }]);
});

test('no error about an argument prints the secret', async () => {
  const key = `arguments:${SECRET}`;
  const calls = [
    () => acquireLease(redis, [key, key], TTL),
    () => acquireLease(redis, `${key}}`, { ...TTL, fence: true }),
    () => withLock(redis, key, TTL, (lease) => lease.fence),
    () =>
      withLock(redis, key, TTL, (reentrant) =>
        withLock(redis, [key, 'more'], { ...TTL, reentrant }, () => undefined),
      ),
  ];
  for (const call of calls) expectHidden(await errorOf(call()));
});

test('no warning prints the secret, even if Redis quotes the key', async () => {
  const warnings = collectWarnings();
  await releaseLease(redis, `lost:${SECRET}`, 'mine');
  await redis.acl('SETUSER', 'narrow', 'on', 'nopass', '~other:*', '+@all');
  const client = connect();
  await client.auth('narrow', 'any');
  onTestFinished(() => {
    client.disconnect();
  });
  await releaseLease(client, `denied:${SECRET}`, 'mine');
  expect(warnings).toEqual([
    expect.stringContaining('"lost:*" was lost'),
    expect.stringContaining('could not release "denied:*": NOPERM'),
  ]);
  expect(warnings.join()).not.toContain(SECRET);
});
