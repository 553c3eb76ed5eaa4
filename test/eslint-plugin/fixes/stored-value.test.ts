/** A test of a running server imports none of the lock's code, so only its use of the key's value can hold a fix back. */
import { expect, test } from 'vitest';
import { fixProject } from './fix-project.ts';

const bill = `
import { Redis } from 'ioredis';
const redis = new Redis(process.env.REDIS_URL);

export async function bill(id, charge) {
  const key = \`bill:lock:\${id}\`;
  if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return 'busy';
  try {
    return await charge();
  } finally {
    await redis.del(key);
  }
}`;

const support = `
import { Redis } from 'ioredis';
export const store = new Redis(process.env.REDIS_URL);
export const read = (key) => store.get(key);
export const held = (value) => expect(value).toBe('1');
export const free = (value) => expect(value).toBeNull();
export const heldLater = async (reply) => held(await reply);
export const isHeld = (value) => value === '1';
export const heldIn = ({ lock }) => expect(lock).toBe('1');
export function is(value, expected = '1') {
  const seen = value;
  expect(seen).toBe(expected);
}
export async function matches(key) {
  expect(await store.get(key)).toMatch(/^1$/);
}
export async function gone(key) {
  expect(await store.get(key)).toBeNull();
}
export async function lockIs(id, expected) {
  expect(await store.get('bill:lock:' + id)).toEqual(expected);
}
export class Checks {
  held(value) {
    expect(value).toBe('1');
  }
}`;

async function listKinds(body: string) {
  const { applied, left } = await fixProject({
    'bill.js': bill,
    'state.js': "export const stateOf = (value) => (value === '1' ? 'held' : 'free');",
    'test/support.js': support,
    'test/server.test.js': `
      import assert from 'node:assert';
      import { stateOf } from '../state.js';
      import { Checks, free, gone, held, heldIn, heldLater, is, isHeld, lockIs, matches, read, store } from './support.js';
      const KEY = 'bill:lock:7';
      test.each([['1']])('bills', async function (wanted) {
        await fetch(process.env.SERVER_URL);
        ${body}
      });`,
  });
  return [...new Set([...applied, ...left].map(({ fix }) => fix.kind))];
}

test.each([
  'held(await store.get(KEY));',
  'held(await read(KEY));',
  "held(await store.call('GET', KEY));",
  "held(await store.sendCommand(['GET', KEY]));",
  'held((await Promise.all([KEY].map((key) => store.get(key))))[0]);',
  'await heldLater(store.get(KEY));',
  'await store.get(KEY).then(held);',
  'is(await store.get(KEY));',
  'new Checks().held(await store.get(KEY));',
  'heldIn({ lock: await store.get(KEY) });',
  'expect(isHeld(await store.get(KEY))).toBe(true);',
  "expect(stateOf(await store.get(KEY))).toBe('held');",
  "const [key] = await store.keys('bill:lock:*'); held(await store.get(key));",
  "const local = (value) => { assert.equal(value, '1'); }; local(await store.get(KEY));",
  "const seen = []; seen.push(await store.get(KEY)); expect(seen).toEqual(['1']);",
  "const seen = {}; seen.lock = await store.get(KEY); expect(seen.lock).toBe('1');",
  "this.seen = await store.get(KEY); expect(this.seen).toBe('1');",
  'for (const value of await store.mget([KEY])) held(value);',
  '(await store.mget(KEY)).forEach(held);',
  "store.get(KEY, (error, value) => { expect(value).toBe('1'); });",
  'store.get(KEY, (error, value) => held(value));',
  "await expect.poll(() => store.get(KEY)).toBe('1');",
  'held(await vi.waitFor(async () => { return store.get(KEY); }));',
  'expect(await store.get(KEY)).toBe(wanted);',
  'expect(await store.get(KEY)).toMatch(/^1$/);',
  'await matches(KEY);',
  'await lockIs(7, expect.stringMatching(/^1$/));',
  'expect(Number(await store.get(KEY))).toBe(1);',
  'assert.ok((await store.get(KEY)) == 1);',
  "assert.match(await store.get(KEY), /^1$/, 'the lock is held');",
  'expect(await store.get(KEY)).toMatchSnapshot();',
  'expect(await store.get(KEY)).toMatchInlineSnapshot(`"1"`);',
  'await expect(store.get(KEY)).resolves.toBeLocked();',
])('holds the fix back: %s', async (body) => {
  expect(await listKinds(body)).toEqual(['unsafe']);
});

test.each([
  'free(await store.get(KEY));',
  'await store.get(KEY).then(free);',
  'await gone(KEY);',
  'await lockIs(7, null);',
  "held(await store.get('bills:count'));",
  'expect(await store.get(KEY)).not.toBeNull();',
  'expect(await store.get(KEY)).toEqual(expect.any(String));',
  'expect(await store.mget(KEY, KEY)).toEqual([null, null]);',
  'assert.strictEqual(await read(KEY), null);',
  "await store.set(KEY, 'other'); expect(await store.get(KEY)).toBe('other');",
  "await store.set(KEY, '1'); return expect(store.get(KEY)).resolves.toBeTruthy();",
  'await expect.poll(() => store.get(KEY)).toBeNull();',
  "const rows = new Map(); const fake = { get: vi.fn((key) => rows.get(key)) }; fake.flag = '1';",
  'expect(await store.get(process.env.COUNTER)).toHaveLength(1);',
])('leaves the fix safe: %s', async (body) => {
  expect(await listKinds(body)).toEqual(['safe']);
});
