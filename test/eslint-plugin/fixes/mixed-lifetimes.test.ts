/** A helper whose callers all outlive their requests is fixed for the longest of their lifetimes. */
import { expect, test } from 'vitest';
import { fixProject } from './fix-project.ts';

const HELPER = `import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
const redis = new Redis();
const id = randomUUID();
export async function take(key) { return (await redis.set('lock:' + key, id, 'EX', 30, 'NX')) === 'OK'; }
export async function extend(key) { await redis.expire('lock:' + key, 30); }
export async function free(key) { await redis.del('lock:' + key); }`;

const LEADERSHIP = `import { extend, free, take } from './lock.js';
let timer;
export async function elect() { if (await take('leader')) timer = setInterval(() => extend('leader'), 5000); }
export async function resign() { clearInterval(timer); await free('leader'); }`;

const HOLD = `import { free, take } from './lock.js';
export async function reserve(seat, db) { if (await take('seat:' + seat)) await db.bookings.create({ seat }); }
export async function cancel(seat) { await free('seat:' + seat); }`;

test.each([
  ['first', { 'a.js': LEADERSHIP, 'b.js': HOLD }],
  ['last', { 'a.js': HOLD, 'b.js': LEADERSHIP }],
])('a leadership outranks a hold if its file comes %s', async (_, callers) => {
  const { applied, left, locks } = await fixProject(
    { 'lock.js': HELPER, ...callers },
    { only: ['no-blind-release'] },
  );
  expect(locks.map(({ lifetime }) => lifetime).sort()).toEqual(['hold', 'leadership']);
  // A leader's fix compares the process's id. That needs a review, because another process may cancel the hold.
  expect(applied).toEqual([]);
  expect(left.map(({ fix }) => fix.kind)).toEqual(['unsafe']);
});

test.each([
  ['a handler', HOLD],
  [
    'a wrapper',
    HOLD.replace(
      "{ await free('seat:' + seat); }",
      '{ await vacate(seat); }\nconst vacate = (seat) => free(`seat:${seat}`);',
    ),
  ],
])('a leader that stops after a loss gives no safe fix to a hold that %s ends', async (_, hold) => {
  const { files } = await fixProject({
    'lock.js': HELPER.replace('await redis.expire', 'return await redis.expire'),
    'a.js': LEADERSHIP.replace(
      "() => extend('leader')",
      "async () => { if (!(await extend('leader'))) process.exit(1); }",
    ),
    'b.js': hold,
  });
  expect(files['lock.js']).toContain("export async function free(key) { await redis.del('lock:' + key); }");
});
