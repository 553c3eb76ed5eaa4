/** What a lost lock writes into the log. */
import { randomBytes, randomUUID } from 'node:crypto';
import { format, inspect } from 'node:util';
import { LeaseLostError, releaseLease, withLock } from 'lockproof';
import { InMemoryRedis } from 'lockproof/testing';
import { beforeEach, expect, test, vi } from 'vitest';
import { collectWarnings } from '../support/warnings.ts';

const store = new InMemoryRedis();
let now = 0;
vi.spyOn(performance, 'now').mockImplementation(() => now);

beforeEach(() => {
  now += 60_000;
});

/** Returns the keys that the warnings name. */
async function lose(keys: readonly string[]): Promise<(string | undefined)[]> {
  const warnings = collectWarnings();
  for (const key of keys) await releaseLease(store, key, 'mine');
  return warnings.map((warning) => /^The lease of "(.*?)" was lost/.exec(warning)?.[1]);
}

const times = (count: number, make: (i: number) => string): string[] =>
  Array.from({ length: count }, (_, i) => make(i));
const nameOf = (i: number): string => String(i).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));

test('each lock is named, and again after a minute', async () => {
  const keys = ['cache:lock', 'lock:coupon', 'lock:payout', 'order7', 'refund7'];
  expect(await lose([...keys, ...keys])).toEqual(keys);
  expect(await lose(keys)).toEqual([]);
  now += 60_000;
  expect(await lose(keys)).toEqual(keys);
});

test.each<[string, (i: number) => string, string]>([
  ['numbers', String, 'order:0:lock'],
  ['UUIDs', () => randomUUID(), 'order:*:lock'],
  ['hashes', () => `0${randomBytes(12).toString('hex')}`, 'order:*:lock'],
])('keys that differ in %s are one lock', async (_ids, idOf, shown) => {
  const keys = times(100, (i) => `order:${idOf(i)}:lock`);
  expect(await lose([...keys, 'order:7:refund'])).toEqual([shown, 'order:7:refund']);
});

test('keys that differ in names do not hide another lock', async () => {
  const named = await lose([...times(500, (i) => `user:${nameOf(i)}`), 'payout:lock']);
  expect(named).toHaveLength(12);
  expect(named.at(-1)).toBe('payout:lock');
});

test('the log is bounded whatever the keys', async () => {
  expect(await lose(times(500, nameOf))).toHaveLength(51);
});

test("a logged error does not show the work's result", async () => {
  collectWarnings();
  const result = { accessToken: 'top-secret' };
  const work = withLock(store, 'refresh', { ttlMs: 5_000 }, async () => {
    await store.del('refresh');
    return result;
  });
  const error = (await work.catch((thrown: unknown) => thrown)) as LeaseLostError;
  expect(error).toBeInstanceOf(LeaseLostError);
  expect(error.result).toBe(result);
  const members = Object.getOwnPropertyNames(error).map((name): unknown => Reflect.get(error, name));
  const logs = [
    inspect(error, { depth: 9 }),
    format('%o', error),
    JSON.stringify(error),
    JSON.stringify(members),
  ];
  expect(logs.join()).not.toContain('top-secret');
});
