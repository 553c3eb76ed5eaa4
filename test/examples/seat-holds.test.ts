/** The recipe for holds, on a real Redis and PostgreSQL. */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { cancel, confirm, reserve, sweep } from '../../examples/seat-holds/src/seat-holds.ts';
import { readPage, root } from '../runtime/pages/page.ts';
import { startPostgresServer } from '../support/postgres-server.ts';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const read = (name: string): string => readFileSync(join(root, 'examples/seat-holds/src', name), 'utf8');

const [{ redis, connect }, postgres] = await Promise.all([ownRedis(), startPostgresServer()]);
afterAll(() => postgres.stop());
const db = postgres.openPool(4);
await db.query(read('schema.sql'));

async function hold(seat: string, buyer: string): Promise<string> {
  const id = await reserve(redis, db, seat, buyer);
  if (!id) throw new Error(`${buyer} did not get ${seat}`);
  return id;
}

const isHeld = async (seat: string): Promise<boolean> => (await redis.exists(`seat:hold:${seat}`)) === 1;

const useUpTime = (id: string) => db.query('update holds set expires_at = now() where id = $1', [id]);

async function expireKey(seat: string): Promise<void> {
  await redis.pexpire(`seat:hold:${seat}`, 1);
  await until('the key has expired', async () => !(await isHeld(seat)));
}

test('one of many buyers gets the seat, and keeps it after the request', async () => {
  const ids = await Promise.all(
    ['ann', 'bob', 'cy', 'di'].map((buyer) => reserve(connect(), db, 'A1', buyer)),
  );
  expect(ids.filter(Boolean)).toHaveLength(1);
  expect(await reserve(redis, db, 'A1', 'ed')).toBeNull();
  expect(await redis.pttl('seat:hold:A1')).toBeGreaterThan(0);
});

test('a confirmed seat is sold for good, and leaves no key', async () => {
  const id = await hold('A2', 'ann');
  expect(await confirm(connect(), db, id, 'ann')).toBe(true);
  expect([await reserve(redis, db, 'A2', 'bob'), await cancel(redis, db, id, 'ann')]).toEqual([null, false]);
  expect(await isHeld('A2')).toBe(false);
});

test('a cancelled seat goes to the next buyer, whom a second cancellation does not harm', async () => {
  const first = await hold('A3', 'ann');
  expect(await cancel(connect(), db, first, 'ann')).toBe(true);
  const second = await hold('A3', 'bob');
  expect([await cancel(redis, db, first, 'ann'), await confirm(redis, db, first, 'ann')]).toEqual([
    false,
    false,
  ]);
  expect(await confirm(redis, db, second, 'bob')).toBe(true);
});

test('nobody but the buyer can end a hold', async () => {
  const id = await hold('A4', 'ann');
  const results = [confirm, cancel].flatMap((end) => [
    end(redis, db, id, 'bob'),
    end(redis, db, randomUUID(), 'ann'),
  ]);
  expect(await Promise.all(results)).toEqual([false, false, false, false]);
  expect(await isHeld('A4')).toBe(true);
});

test('of two confirmations and a cancellation at once, one succeeds', async () => {
  const id = await hold('A5', 'ann');
  const results = await Promise.all([confirm, confirm, cancel].map((end) => end(connect(), db, id, 'ann')));
  expect([results.filter(Boolean), await isHeld('A5')]).toEqual([[true], false]);
});

test('the sweep frees the seats whose time is up, and no others', async () => {
  const [overdue] = [await hold('B1', 'ann'), await hold('B2', 'ann')];
  await useUpTime(overdue);
  expect(await confirm(redis, db, overdue, 'ann')).toBe(false);
  expect((await Promise.all([sweep(redis, db), sweep(redis, db)])).sort()).toEqual([0, 1]);
  expect([await isHeld('B1'), await isHeld('B2')]).toEqual([false, true]);
});

test.each([
  ['confirmation', (id: string) => confirm(redis, db, id, 'ann'), false],
  ['cancellation', (id: string) => cancel(redis, db, id, 'ann'), true],
  ['sweep', (id: string) => useUpTime(id).then(() => sweep(redis, db)), 1],
])("a %s after the key has expired leaves the second buyer's hold alone", async (seat, end, result) => {
  const first = await hold(seat, 'ann');
  await expireKey(seat);
  const second = await hold(seat, 'bob');
  expect(await end(first)).toBe(result);
  expect(await confirm(redis, db, second, 'bob')).toBe(true);
});

test('a reservation that cannot be stored frees its seat', async () => {
  await expect(reserve(redis, db, 'C1', 'no text has a \0')).rejects.toThrow(/invalid byte sequence/);
  expect(await isHeld('C1')).toBe(false);
});

test('the database refuses a second sale of a seat, whatever Redis has said', async () => {
  const paused = await hold('C2', 'ann');
  await expireKey('C2');
  const second = await hold('C2', 'bob');
  await db.query(`update holds set status = 'sold' where id = $1`, [paused]);
  await expect(confirm(redis, db, second, 'bob')).rejects.toThrow(/one_sale_per_seat/);
});

test('the manual shows this table', () => {
  const withoutComments = (code: string): string => code.replaceAll(/^ *(?:\/\/|\/\*\*).*\n/gm, '').trim();
  const blocks = readPage('runtime/docs/holds.md').blocks.map(({ code }) => withoutComments(code));
  expect(blocks).toEqual([withoutComments(read('schema.sql'))]);
});
