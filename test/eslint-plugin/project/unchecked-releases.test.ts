/** Whether a helper may drop the reply of its release follows from its callers, and not from the names of its parameters. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const SCRIPT = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;

/** Releases on its line 8. */
const helper = ({ name = 'id', afterAcquire = '', release = 'await EVAL;' }) =>
  `${CLIENT}export async function acquire(key, ${name}) {
  if (!(await redis.set(key, ${name}, 'EX', 30, 'NX'))) return false;
  ${afterAcquire}
  return true;
}
export async function release(key, ${name}) {
  ${release.replace('EVAL', `redis.eval(${SCRIPT}, 1, key, ${name})`)}
}
`;

const FORWARDER = `import * as locks from './locks.js';
export const acquire = (key, id) => locks.acquire('shop:' + key, id);
export const release = (key, id) => locks.release('shop:' + key, id);
`;

const section = (from = './locks.js') => `import { acquire, release } from '${from}';
export async function ship(order, db) {
  const token = crypto.randomUUID();
  if (!(await acquire('lock:ship:' + order, token))) return;
  try { await db.orders.update({ order }); } finally { await release('lock:ship:' + order, token); }
}
`;

const hold = (from = './locks.js') => `import { acquire, release } from '${from}';
export async function reserve(seat, userId, db) {
  if (!(await acquire('lock:seat:' + seat, userId))) return;
  try { await db.bookings.create({ seat }); } catch (error) { await release('lock:seat:' + seat, userId); throw error; }
}
export async function cancel(seat, userId) {
  await release('lock:seat:' + seat, userId);
}
`;

async function listFindings(files: Record<string, string>) {
  const { summarize, place } = setUp(files);
  const summaries = await Promise.all(Object.keys(files).map(summarize));
  return summaries.flatMap(({ findings }) => findings.map((one) => `${place(one)} ${one.messageId}`));
}

const IN_HELPER = ['locks.js:8 uncheckedRelease'];

test.each([
  { name: 'token' },
  { name: 'id' },
  { name: 'jobId' },
  { name: 'token', afterAcquire: 'await audit.insert({ key });' },
  { release: 'const reply = await EVAL;' },
  { release: 'await EVAL.catch(console.error);' },
  { release: 'try { await EVAL; } catch (error) { console.error(error); }' },
])('a helper with %j is reported for a section, and not for a hold', async (parts) => {
  const direct = { 'locks.js': helper(parts) };
  expect(await listFindings({ ...direct, 'ship.js': section() })).toEqual(IN_HELPER);
  expect(await listFindings({ ...direct, 'seats.js': hold() })).toEqual([]);
  expect(await listFindings({ ...direct, 'seats.js': hold(), 'ship.js': section() })).toEqual(IN_HELPER);

  const withOwnSection = helper(parts) + section().replace(/^import.*/, '');
  expect(await listFindings({ 'locks.js': withOwnSection, 'seats.js': hold() })).toEqual(IN_HELPER);

  const forwarded = { ...direct, 'shop.js': FORWARDER };
  expect(await listFindings({ ...forwarded, 'ship.js': section('./shop.js') })).toEqual(IN_HELPER);
  expect(await listFindings({ ...forwarded, 'seats.js': hold('./shop.js') })).toEqual([]);
});

test('a forwarder that drops the reply has the finding', async () => {
  const files = {
    'locks.js': helper({ release: 'return EVAL;' }),
    'shop.js': FORWARDER.replace(/\(key, id\) => (locks\.release.*)/, 'async (key, id) => { await $1 };'),
    'ship.js': section('./shop.js'),
  };
  expect(await listFindings(files)).toEqual(['shop.js:3 uncheckedRelease']);
});

test.each(["if (!(await EVAL)) console.warn('lost');", 'console.log(await EVAL);'])(
  'a helper with `%s` is not reported',
  async (release) => {
    expect(await listFindings({ 'locks.js': helper({ release }), 'ship.js': section() })).toEqual([]);
  },
);
