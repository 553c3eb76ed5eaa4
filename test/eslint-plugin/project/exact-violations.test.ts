/** A lock whose violation rests on no guess is wrong, and not undecided. */
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { ACQUIRE, HELPERS, judgeEach, project, WORK } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';

async function listFindings(files: Files) {
  const { locks, place } = setUp(files);
  return [
    ...new Set(
      (await locks()).flatMap(({ findings }) => findings.map((one) => `${place(one)} ${one.message}`)),
    ),
  ];
}

const withScript = (text: string, replacement: string) => project(WORK, HELPERS.replace(text, replacement));

describe('a release that cannot succeed', () => {
  test.each([
    [
      'can never succeed',
      project(
        'try { await save(id); } catch (error) { await free(key); throw error; } await free(key, token);',
      ),
    ],
    ['the token in place of the key', project(WORK.replace('key, token', 'token, key'))],
    ["`redis.call('del', ARGV[1])` names another key", withScript("'del', KEYS[1]", "'del', ARGV[1]")],
    ["`redis.call('get', ARGV[1])` names another key", withScript("'get', KEYS[1]", "'get', ARGV[1]")],
    ['its script deletes nothing', withScript("redis.call('del', KEYS[1])", '1')],
    [
      'a second request overwrites the variable',
      {
        'ship.js': `${HELPERS} let key; export async function ship(id) { ${ACQUIRE.replace('const key', 'key').replace(', token =', '; const token =')} ${WORK} }`,
      },
    ],
  ])('says: %s', async (cause, files) => {
    expect(await listFindings(files)).toEqual([expect.stringContaining(cause)]);
  });

  test.each([
    [
      'it comes late, after a further call has taken the key',
      project(
        'try { if ((await load(id)).hasMore) { await save(id); await free(key, token); ship(id); } } finally { await free(key, token); }',
      ),
    ],
    ['its key is merely unknown', project(WORK.replace('free(key', 'free(order.key'))],
    [
      'its script depends on another key',
      withScript(' then', " and redis.call('get', 'pending') == 'no' then"),
    ],
  ])('is not claimed if %s', async (_, files) => {
    expect(await listFindings(files)).toEqual([]);
  });
});

describe('a release that is never sent', () => {
  test.each([
    ['is forgotten', 'await save(id);'],
    ['stands behind the return', 'return await save(id); await free(key, token);'],
  ])('%s', async (_, rest) => {
    expect(await listFindings(project(rest))).toEqual([
      expect.stringMatching(/^ship.js:4 Nothing releases .*not-a-lock/),
    ]);
  });

  const leasing = (rest: string) => ({
    'ship.js': `import { tryAcquireLease } from 'lockproof';
      export async function ship(redis, id) { const lease = await tryAcquireLease(redis, 'dock:' + id, { ttlMs: 8000 }); if (!lease) return; await save(id); ${rest} }`,
  });

  test('leaves a handle unused', async () => {
    expect(await listFindings(leasing(''))).toEqual([expect.stringContaining('Nothing releases')]);
  });

  test.each([
    ['a lease that is left to expire', leasing('lease.letExpire();')],
    ['a token that is returned', project('await save(id); return { token };')],
    [
      'a token in a list of the module',
      project('open.push(token); await save(id); } export const open = []; {'),
    ],
    ['a token that is stored', project('await save(id, token);')],
    ['a token that another branch returns', project('await save(id); if (order.isOpen) return token;')],
    ['a release after a failure', project('try { await save(id); } catch { await free(key, token); }')],
    ['a cool-down', project('await save(id);', HELPERS, ACQUIRE.replace('lock:', 'cooldown:'))],
    [
      'a declared key',
      project('await save(id);', HELPERS, ACQUIRE.replace('if (', '// lockproof: not-a-lock\nif (')),
    ],
  ])('is not claimed for %s', async (_, files) => {
    expect(await listFindings(files)).toEqual([]);
  });
});

describe('work and scripts', () => {
  const renewing = (script: string) => ({
    'ship.js': `${HELPERS} export async function ship(id) { ${ACQUIRE}
      try { const row = await load(id); if (!(await redis.eval("${script}", 1, key, token))) return; await save(row); } finally { await free(key, token); } }`,
  });
  const EXTEND = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('expire', KEYS[1], 9) end";
  judgeEach({
    'the only work is returned past the release': [
      project(WORK.replace('await load', 'return load')),
      /^wrong; excludes refuted by returnedWork/,
    ],
    'a result is formatted after the work': [
      project(WORK.replace('await load(id)', 'return render(await save(id))')),
      'pass',
    ],
    'a script orders two tokens': [withScript('==', '>='), /sparesSuccessor refuted by unguardedScript/],
    'a renewal takes a free key': [
      renewing(`${EXTEND} return redis.call('set', KEYS[1], ARGV[1], 'NX', 'EX', 9)`),
      /^wrong; excludes refuted by retakenKey/,
    ],
    'a renewal leaves a free key': [renewing(`${EXTEND} return 0`), 'pass'],
  });
});

test.each([
  ['Await this call', project(WORK.replace('await load', 'load'))],
  [
    'lockproof: not-a-lock',
    project('await save(id);', HELPERS, ACQUIRE.replace('crypto.randomUUID()', "'1'")),
  ],
])('an undecided lock names its gap, and is advised: %s', async (advice, files) => {
  const lock = (await setUp(files).locks()).find(({ verdict }) => verdict === 'undecided');
  expect(lock?.gaps.map(({ line }) => line)).not.toEqual([]);
  expect([...new Set(lock?.obligations.flatMap(({ remedy }) => remedy ?? []))]).toEqual([
    expect.stringContaining(advice),
  ]);
});

test('the caller of a script that acquires without NX is checked', async () => {
  const files = {
    'desks.js': `${HELPERS.split('\n')[0]}
redis.defineCommand('occupy', { numberOfKeys: 1, lua: "if redis.call('exists', KEYS[1]) == 1 then return 0 end redis.call('set', KEYS[1], ARGV[1], 'PX', 9000) return 1" });
export const enter = (id, token) => redis.occupy('desk:lock:' + id, token);
export async function leave(id, token) { if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, 'desk:lock:' + id, token))) console.warn('lost'); }`,
    'ship.js': `import { enter, leave } from './desks.js';
export async function ship(id) { const mine = crypto.randomUUID(); await enter(id, mine); try { await save(id); } finally { await leave(id, mine); } }`,
  };
  expect(await listFindings(files)).toEqual([expect.stringMatching(/^ship.js:2 A refusal/)]);
});

test('a mark that replaces a random token is not the value of the lock', async () => {
  const files = {
    'jobs.js': `${HELPERS.split('\n')[0]}
export async function lockJob(id) { const token = crypto.randomUUID(); return (await redis.set('job:lock:' + id, token, 'EX', 60, 'NX')) && token; }
export const finishJob = (id) => redis.set('job:lock:' + id, 'finished', 'EX', 3600);
export const unlockJob = (id) => redis.del('job:lock:' + id);`,
  };
  expect(await listFindings(files)).toEqual([expect.stringMatching(/^jobs.js:4 This deletes/)]);
});

test('a hold whose script deletes for any owner is reported', async () => {
  const script = "if redis.call('get', KEYS[1]) then return redis.call('del', KEYS[1]) end return 0";
  const files = {
    'desks.js': `${HELPERS.split('\n')[0]}
export async function reserve(desk, userId) { if (!(await redis.set('desk:hold:' + desk, userId, 'EX', 600, 'NX'))) return; await save(desk); }
export const removeHold = (desk, userId) => redis.eval("${script}", 1, 'desk:hold:' + desk, userId);`,
  };
  expect(await listFindings(files)).toEqual([expect.stringContaining('script')]);
});

test('a leak does not hide a lock whose work lies in an imported service', async () => {
  const files = {
    'shops.js': `${HELPERS.split('\n')[0]}
async function cached(key, load) {
  const text = await redis.get(key);
  if (text) return JSON.parse(text);
  const row = await load();
  await redis.set(key, JSON.stringify(row), 'EX', 60);
  return row;
}
export const findShop = (id) => cached('shop:' + id, async () => await db.shop.findUnique(id));`,
    'mail.js': `${HELPERS.split('\n')[0]} import { findShop } from './shops.js';
export async function sendAll(letters) {
  for (const { id } of letters) {
    if (!(await redis.set('letter:lock:' + id, 'locked', 'EX', 900, 'NX'))) continue;
    const letter = await db.letter.findUnique(id);
    if (letter) {
      if (!(await findShop(letter.shopId))) continue;
      await send(letter);
      await redis.del('letter:lock:' + id);
    }
  }
}`,
  };
  expect(await listFindings(files)).toEqual([
    expect.stringMatching(/^mail.js:4 Every request stores/),
    expect.stringMatching(/^mail.js:7 This exit skips/),
    expect.stringMatching(/^mail.js:9 This deletes/),
  ]);
});
