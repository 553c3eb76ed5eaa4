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
export let last;
export async function remember(key) {
  last = await store.get(key);
}
export const noted = [];
export async function note(key) {
  noted.push(await store.get(key));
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
      import { Checks, free, gone, held, heldIn, heldLater, is, isHeld, last, lockIs, matches, note, noted, read, remember, store } from './support.js';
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
  'expect(Number(await store.get(KEY)) > 0).toBe(true);',
  'expect(JSON.parse(await store.get(KEY))).toBeTruthy();',
  'globalThis.check = held; check(await store.get(KEY));',
  'const num = (value, n) => expect(Number(value)).toBe(n); num(await store.get(KEY), 1);',
  'expect((await store.get(KEY)).length).toBeLessThan(5);',
  'expect(/^\\d$/.test(await store.get(KEY))).toBe(true);',
  "expect(`lock=${await store.get(KEY)}`).toBe('lock=1');",
  'expect({ 1: true }[await store.get(KEY)]).toBe(true);',
  'expect(wanted).toBe(await store.get(KEY));',
  'expect(await store.get(KEY)).to.be.locked;',
  'switch (await store.get(KEY)) { case wanted: break; default: assert.fail(); }',
  "const check = (value) => { console.log(value); if (+value !== 1) throw new Error('free'); }; check(await store.get(KEY));",
  'const [lock] = await Promise.all([store.get(KEY), store.ttl(KEY)]); expect(+lock).toBe(1);',
  'const batch = store.pipeline(); batch.get(KEY); expect(await batch.exec()).toEqual([[null, wanted]]);',
  'await eventually(() => store.get(KEY), wanted);',
  'globalThis.readLock = () => store.get(KEY); expect(await readLock()).toBe(wanted);',
  "for (const key of await store.keys('bill:*')) expect(Number(await store.get(key))).toBe(1);",
  'const outer = (id, expected) => lockIs(id, expected); await outer(7, wanted);',
  'const outer = async () => read(KEY); expect(Number(await outer())).toBe(1);',
  'const same = (value) => value; expect(parseInt(same(await read(KEY)))).toBe(1);',
  'const seen = {}; seen.lock = await store.get(process.env.LOCK); expect(seen.lock).toBe(`1`);',
  "await eventually(() => store.get(process.env.LOCK), '1');",
  'const list = [0, await store.get(KEY)]; ((_, value) => expect(+value).toBe(1))(...list);',
  'const { [process.env.FIELD]: value } = { lock: await store.get(KEY) }; expect(~~value).toBe(1);',
  'await waitFor(() => store.get(KEY), wanted);',
  'const equals = (expected) => (value) => expect(value).toBe(expected); equals(wanted)(await store.get(KEY));',
  'let last; const recall = () => last; last = await store.get(KEY); expect(recall()).toBe(wanted);',
  'await remember(KEY); expect(last).toBe(wanted);',
  'await note(KEY); expect(noted.at(-1)).toBe(wanted);',
  'let value; expect((value = await store.get(KEY)) == true).toBe(true);',
  'const run = async (get) => expect(await get()).toBe(wanted); const peek = () => store.get(KEY); await run(peek);',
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
  'expect(await store.get(KEY)).to.be.null;',
  'assert.ok(await store.get(KEY), `${KEY} is held`);',
  "if (await store.get(KEY)) throw new Error('still held');",
  'console.log(`lock: ${await store.get(KEY)}`);',
  'await vi.waitUntil(async () => (await store.get(KEY)) === null);',
  'const [lock, count] = await Promise.all([store.get(KEY), store.dbsize()]); expect(lock).toBeNull(); expect(count).toBe(1);',
  'expect({ lock: await store.get(KEY) }).toEqual({ lock: null });',
  "const outer = (id, expected) => lockIs(id, expected); await outer(7, 'other');",
  'const peek = () => store.get(KEY); expect(await peek()).toBeTruthy();',
  'store.get(KEY, (error, value) => free(value));',
])('leaves the fix safe: %s', async (body) => {
  expect(await listKinds(body)).toEqual(['safe']);
});
