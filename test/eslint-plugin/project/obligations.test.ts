/** Each of a lock's five obligations is shown, assumed, refuted or not shown, and only a lock without the last two passes. */
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { ACQUIRE, HELPERS, judge, judgeEach, project, START, WORK } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

test('a well-formed lock shows all five, each by a run', async () => {
  const [lock] = await setUp(project()).locks();
  expect(
    lock?.obligations.map(({ name, status, basis }) => [name, status, ...basis.map(({ kind }) => kind)]),
  ).toEqual([
    ['excludes', 'shown', 'refusalStops'],
    ['ends', 'shown', 'expires'],
    ['releases', 'shown', 'released'],
    ['exits', 'shown', 'exitsReleased'],
    ['sparesSuccessor', 'shown', 'twoRequests'],
  ]);
});

describe('it excludes', () => {
  judgeEach({
    "a helper that always reports success, with its caller's token": [
      project(
        WORK,
        HELPERS.replace(
          "return (await redis.set(key, token, 'PX', 8000, 'NX')) === 'OK';",
          "await redis.set(key, token, 'PX', 8000, 'NX'); return true;",
        ),
      ),
      /^wrong; excludes refuted by uncheckedAcquire locks\.js:3/,
    ],
    'a helper without NX': [
      project(WORK, HELPERS.replace(", 'NX'", '')),
      /^wrong; excludes refuted by setWithoutNx/,
    ],
  });
});

test('a SET without NX is reported although its reply goes through unknown code', async () => {
  const { findings } = setUp({
    'hooks.js': `${START}export async function before(key, token) {
  const reply = await redis.set(key, token, 'EX', 60);
  return reply.toString().toUpperCase() === 'OK';
}
export async function after(key, token) { return (await redis.eval(UNLOCK, 1, key, token)) === 1; }`,
  });
  expect(await findings('hooks.js')).toEqual(['4 setWithoutNx']);
});

test('a lock whose release no run reaches stays on the list beside another lock of its helper', async () => {
  const rest = `const other = 'gate:lock:' + id;
  if (!(await take(other, token))) return;
  try { await load(id); } finally { await free(other, token); }
  if ([].length > 0) await free(key + ':unknown', order.token);`;
  const locks = await setUp(project(rest)).locks();
  expect(locks.find(({ keyPattern }) => keyPattern === 'dock:lock:*')?.verdict).toBe('undecided');
});

test('a private helper that takes the whole key is not paired with the release that builds it', async () => {
  const { findings } = setUp({
    'locks.js': `${START}export class Locks {
  async acquire(name, token) { return this.trySet('lock:' + name, token); }
  async trySet(fullKey, token) { return (await redis.set(fullKey, token, 'EX', 60, 'NX')) === 'OK'; }
  async release(name, token) { return (await redis.eval(UNLOCK, 1, 'lock:' + name, token)) === 1; }
}`,
  });
  expect(await findings('locks.js')).toEqual([]);
});

test('a generated key that only stands in for a missing one excludes as any other', async () => {
  const { findings } = setUp({
    'leader.js': `${START}const randomName = () => crypto.randomUUID();
export class Leader {
  id = crypto.randomUUID();
  constructor(name) { this.key = 'leader:' + (name || randomName()); }
  async elect() { if (await redis.set(this.key, this.id, 'PX', 8000, 'NX')) await lead(); }
  async stop() { if (!(await redis.eval(UNLOCK, 1, this.key, this.id))) console.warn('lost'); }
}`,
  });
  expect(await findings('leader.js')).toEqual([]);
});

describe('it ends', () => {
  judgeEach({
    'options that come from elsewhere': [
      project(WORK, HELPERS.replace("'PX', 8000, 'NX'", '...globalThis.options')),
      /^undecided;.* ends notShown by optionsNotRead/,
    ],
  });
});

describe('its own release succeeds', () => {
  const releasing = (token: string): Files => project(WORK.replace('key, token', `key, ${token}`));
  const REFUTED_AT_CALLER = /^wrong; releases refuted by otherValueCompared ship\.js:5/;
  judgeEach({
    'a constant': [releasing("'owner'"), REFUTED_AT_CALLER],
    'a second UUID': [releasing('crypto.randomUUID()'), REFUTED_AT_CALLER],
    'the token with a suffix': [releasing('`${token}:done`'), REFUTED_AT_CALLER],
    'a field of the request': [releasing('order.owner'), REFUTED_AT_CALLER],
    'no token': [project(WORK.replace('key, token', 'key')), REFUTED_AT_CALLER],
    'a token that only the acquire stores as JSON': [
      project(WORK, HELPERS.replace('set(key, token', 'set(key, JSON.stringify(token)')),
      /^wrong; releases refuted by otherValueCompared locks\.js:4$/,
    ],
    'a helper that adds a prefix is reported once, in the helper': [
      project(WORK, HELPERS.replace('1, key, token', "1, key, 'v1:' + token")),
      /^wrong; releases refuted by otherValueCompared locks\.js:4(?:;|$)/,
    ],
    'a comparison in the client': [
      project(
        "try { await load(id); } finally { if ((await redis.get(key)) === 'mine') await redis.del(key); }".replaceAll(
          'redis',
          'globalThis.redis',
        ),
      ),
      /^wrong; releases refuted by otherValueCompared/,
    ],
    'another key': [
      project(WORK.replace('key, token', "'docks', token")),
      /^wrong; releases refuted by otherKeyReleased ship\.js:5/,
    ],
    'a token that both store as JSON': [
      project(WORK, HELPERS.replaceAll(/(set\(key|1, key), token/g, '$1, JSON.stringify(token)')),
      'pass',
    ],
    'a token that is turned into text': [releasing('String(token)'), 'pass'],
    'a token that unread code has changed': [
      releasing('shorten(token)'),
      /^undecided; releases notShown by releaseNotFollowed/,
    ],
  });

  test.each(["'old:' + key", '`${key}:done`'])(
    'a withLock that releases %s leaves no passing lock',
    async (key) => {
      const { locks } = setUp({
        'locks.js': `${HELPERS.replace('1, key, token', `1, ${key}, token`)}
export async function withLock(key, work) {
  const token = crypto.randomUUID();
  if (!(await take(key, token))) return;
  try { return await work(); } finally { await free(key, token); }
}`,
        'ship.js': `import { withLock } from './locks.js';
export const ship = (id) => withLock('dock:lock:' + id, () => load(id));`,
      });
      const all = await locks();
      expect(all.map(({ verdict }) => verdict)).not.toContain('pass');
      expect(all.find(({ keyPattern }) => keyPattern === 'dock:lock:*')?.findings).toMatchObject([
        { messageId: 'otherKeyReleased' },
      ]);
    },
  );

  test('the finding names both values', async () => {
    const { summarize } = setUp(
      project(WORK, HELPERS.replace('set(key, token', 'set(key, JSON.stringify(token)')),
    );
    expect((await summarize('locks.js')).findings[0]?.message).toContain(
      'it compares `token`, but the acquire stored `JSON.stringify(token)`',
    );
  });
});

describe('every exit releases', () => {
  const LEAKS = /^wrong; exits refuted by leavesLocked ship\.js:5$/;
  const defaults = Array.from(
    { length: 12 },
    (_, index) => `const field${index} = order.field${index} || ${index};`,
  ).join(' ');
  judgeEach({
    'a return': [project(`if (order.isEmpty) return; ${WORK}`), LEAKS],
    'a return after many branches': [
      project(`if (order.isEmpty) return; ${WORK}`, HELPERS, `${defaults} ${ACQUIRE}`),
      LEAKS,
    ],
    'a return behind two conditions': [
      project(`if (order.isOld) { if (!order.isPaid && order.isLarge) return; } ${WORK}`),
      LEAKS,
    ],
    'the last case of a switch': [
      project(`switch (order.kind) { case 1: break; case 2: break; default: return; } ${WORK}`),
      LEAKS,
    ],
    'a return on a flag that was set earlier': [
      project(
        `if (isSkipped) return; ${WORK}`,
        HELPERS,
        `let isSkipped = true; if (order.isNew) isSkipped = false; ${ACQUIRE}`,
      ),
      LEAKS,
    ],
    'a return in the callback that releases': [
      project(
        'await load(id).then(async (cargo) => { if (cargo.isEmpty) return; await free(key, token); });',
      ),
      LEAKS,
    ],
    'a return in one arm of a catch': [
      project('try { await load(id); } catch (error) { if (error.isFatal) return; } await free(key, token);'),
      LEAKS,
    ],
    'a return although the token is kept in a table': [
      project(`globalThis.held.token = token; if (order.isEmpty) return; ${WORK}`),
      LEAKS,
    ],
    'a release under a condition': [
      project('try { await load(id); } finally { if (order.isLast) await free(key, token); }'),
      'undecided; exits notShown by releaseSkipped ship.js:5',
    ],
    'a refusal that is told by a status which cannot be read': [
      project(
        WORK,
        HELPERS.replace("=== 'OK';", "? 'taken' : 'busy';"),
        ACQUIRE.replace('!(await take(key, token))', '(await take(key, token)) !== globalThis.Status.Taken'),
      ),
      /^pass/,
    ],
    'a script that tells its owner that it already holds the key': [
      project(
        WORK,
        HELPERS.replace(
          /\(await redis\.set.*'OK';/,
          `redis.eval("local owner = redis.call('get', KEYS[1]) if owner and owner ~= ARGV[1] then return 'busy' end redis.call('set', KEYS[1], ARGV[1], 'PX', 8000) if owner then return 'again' end return 'taken'", 1, key, token);`,
        ),
        ACQUIRE.replace('!(await take(key, token))', "(await take(key, token)) !== 'taken'"),
      ),
      /^(?!.*exits)(?:pass|undecided)/,
    ],
    'returns inside the try': [
      project('try { if (order.isEmpty) return; await load(id); } finally { await free(key, token); }'),
      'pass',
    ],
    'a return with a release of its own': [
      project(
        `const isEmpty = await weigh(order).catch(() => true); if (isEmpty) { await free(key, token); return; } ${WORK}`,
      ),
      'pass',
    ],
    'a loop that only breaks out of itself': [
      project(`for (const item of order.items) if (item.isLast) break; ${WORK}`),
      'pass',
    ],
    'a release that only a failure skips': [
      project('await load(id); await free(key, token);'),
      'wrong; exits refuted by throwsLocked ship.js:4',
    ],
  });

  test('a return in a decorator', async () => {
    const files = {
      'locks.js': HELPERS,
      'locked.js': `import { take, free } from './locks.js';
export const locked = (work) => async (id, order) => {
  ${ACQUIRE}
  if (order.isEmpty) return;
  try { return await work(id); } finally { await free(key, token); }
};`,
    };
    expect(await judge(files)).toBe('wrong; exits refuted by leavesLocked locked.js:5');
  });
});

describe('a script that cannot be read', () => {
  const withComment = (comment: string): Files => ({
    'ship.js': `${CLIENT}export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  ${comment}
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  try { await load(id); } finally { if (!(await redis.eval(process.env.UNLOCK, 1, key, token))) console.warn('lost'); }
}`,
  });

  test('shows nothing about the release, and the remedy is about the script', async () => {
    expect(await judge(withComment(''))).toMatch(
      /^undecided; releases notShown by scriptNotRead \S+; sparesSuccessor notShown by scriptNotRead \S+$/,
    );
    const [lock] = await setUp(withComment('')).locks();
    expect(lock?.obligations.at(-1)?.remedy).toContain('text of the script');
  });

  test('is an assumption once a comment accepts the lock', async () => {
    expect(await judge(withComment('// lockproof: lock'))).toBe(
      'pass; releases assumes acceptedScript; sparesSuccessor assumes acceptedScript',
    );
  });
});

describe('it spares its successor', () => {
  const withBlind = (name: string): Files => ({
    'locks.js': `${START}export async function take(key, token) { return (await redis.set(key, token, 'PX', 8000, 'NX')) === 'OK'; }
export async function ${name}(key, token) { await redis.del(key); }`,
    'ship.js': project()['ship.js']?.replaceAll('free', name) ?? '',
  });
  judgeEach(
    Object.fromEntries(
      ['delIfOwner', 'deleteIfOwner', 'forceReleaseLock', 'resetLock'].map((name) => [
        `a blind delete that is named ${name}`,
        [withBlind(name), /^wrong;.* sparesSuccessor refuted by blindDelete/] as const,
      ]),
    ),
  );

  test.each(['dropIfOwner', 'dropLock'])(
    'a script that compares nothing, in a store, in %s',
    async (name) => {
      const files = {
        'store.js': `${START}export const put = (name, text) => redis.set(name, text, 'PX', 8000, 'NX');
export const ${name} = (name, text) =>
  redis.eval("if redis.call('get', KEYS[1]) then return redis.call('del', KEYS[1]) end return 0", 1, name, text);`,
        'ship.js': `import * as store from './store.js';
export async function ship(id) {
  const [key, token] = ['dock:lock:' + id, crypto.randomUUID()];
  if (!(await store.put(key, token))) return;
  try { await load(id); } finally { if (!(await store.${name}(key, token))) console.warn('lost'); }
}`,
      };
      expect(await judge(files)).toMatch(/^wrong; sparesSuccessor refuted by unguardedScript \w+\.js:\d$/);
    },
  );

  test('a finding that a comment disables becomes an assumption', async () => {
    const files = project(
      'try { await load(id); } finally { await globalThis.redis.del(key); } // eslint-disable-line lockproof/no-blind-release',
    );
    expect(await judge(files)).toBe('pass; sparesSuccessor assumes accepted');
  });
});
