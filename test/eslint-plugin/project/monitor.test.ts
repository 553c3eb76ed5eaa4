/** Each invariant of the monitor, with faults that no checker names and with right code that looks like them. */
import { readFileSync } from 'node:fs';
import { BASES } from 'lockproof-engine';
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { ACQUIRE, HELPERS, judge, judgeEach, project, START, WORK } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';

const FREE = 'await free(key, token);';

/** A `withLock` in its own file, whose statements after the acquire are on line 6, and a caller with asynchronous work. */
const wrapper = (rest: string): Files => ({
  'locks.js': `${HELPERS}export async function withLock(key, job) { const token = crypto.randomUUID(); if (!(await take(key, token))) return;
  ${rest} }`,
  'ship.js': `import { withLock } from './locks.js';
export const ship = (id) => withLock('dock:lock:' + id, async () => { await load(id); });`,
});

/** One file with a right lock, in which one text is replaced. Its acquire is on line 5 and its section on line 6. */
const inline = (from: string, to: string, head = ''): Files => ({
  'ship.js': `${START}${head} export async function ship(id, job) {
  const key = 'dock:lock:' + id; const token = crypto.randomUUID();
  const reply = await redis.set(key, token, 'PX', 8000, 'NX'); if (reply !== 'OK') return;
  try { await load(id); } finally { if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
}`.replace(from, () => to),
});

const workThenAnnounce = (work: string): Files => ({
  'ship.js': inline('await load(id);', work)['ship.js']?.replace(/\}$/, 'await announce(id); }') ?? '',
});

/** A lock around calls of `pack`, which has this body in another file. */
const withPacker = (work: string, body: string, afterwards = ''): Files => ({
  'ship.js': `import { drain, pack } from './pack.js'; ${inline('await load(id);', work)['ship.js']?.replace(/\}$/, `${afterwards} }`)}`,
  'pack.js': `import { execSync } from 'node:child_process'; import fs from 'node:fs';
export function pack(id) { ${body} }
export async function drain(id) { await id.ready; fs.rmSync(id); }
function stamp(id) { fs.writeFileSync(id, 'packed'); }
async function store(id) { await db.dock.update(id); }`,
});

const withToken = (token: string): Files => inline('crypto.randomUUID()', token);

describe('the work ends while the key is held', () => {
  judgeEach({
    'a release before the work': [
      project(`${FREE} await load(id);`),
      'wrong; excludes refuted by workOutsideLock ship.js:5',
    ],
    'a release before the work, and the usual one after it': [project(`${FREE} ${WORK}`), /workOutsideLock/],
    'a release before a callback': [
      wrapper(`console.log('locked'); ${FREE} return job();`),
      /^wrong; excludes refuted by workOutsideLock locks.js:6/,
    ],
    'an asynchronous callback that nothing awaits': [
      wrapper(`try { job(); } finally { ${FREE} }`),
      /^wrong; excludes refuted by workOutsideLock locks.js:6/,
    ],
    'a helper that records its holder does no work': [
      project(
        `${FREE} await load(id);`,
        HELPERS.replace(
          '{ if (!(await redis.eval',
          "{ await redis.hdel('holders', token); if (!(await redis.eval",
        ),
      ),
      /excludes (?:notShown|refuted) by workOutsideLock ship.js:5/,
    ],
    'an unread call that nothing awaits may be synchronous': [
      project(`try { load(id); } finally { ${FREE} }`),
      'undecided; excludes notShown by workNotAwaited ship.js:5',
    ],
    ...Object.fromEntries(
      Object.entries({
        "require('node:fs').writeFileSync(id, '');": /^pass$/,
        "const { execSync: run } = require('child_process'); return run(id);": /^pass$/,
        "require('fs').readFileSync(id); load(id);": /^undecided; excludes notShown by workNotAwaited/,
        "return require('fs').promises.writeFile(id, '');": /^wrong; excludes refuted by returnedWork/,
        "return require('dock').runSync(id);": /^wrong; excludes refuted by returnedWork/,
      }).map(([work, expected]) => [
        `only a blocking call of Node.js needs no await: ${work}`,
        [project(`try { ${work} } finally { ${FREE} }`), expected],
      ]),
    ),
    ...Object.fromEntries(
      Object.entries({
        "execSync('make ' + id);": /^pass$/,
        'if (!fs.existsSync(id)) fs.mkdirSync(id); return stamp(id);': /^pass$/,
        'const crate = { id }; return crate;': /^pass$/,
        'if (fs.existsSync(id)) fs.rmSync(id); else db.dock.update(id);': /excludes (?:notShown|refuted)/,
        'stamp(id); return fs.promises.rm(id);': /excludes refuted by returnedWork/,
        'stamp(id); return store(id);': /excludes refuted by returnedWork/,
        'stamp(id); setTimeout(() => fs.rmSync(id), 50);': /excludes (?:notShown|refuted)/,
        'stamp(id); setImmediate(() => fs.rmSync(id));': /excludes (?:notShown|refuted)/,
        'stamp(id); return id.ready.then(() => fs.rmSync(id));': /excludes (?:notShown|refuted)/,
      }).map(([body, expected]) => [
        `a helper of another file needs no await if it only blocks: ${body}`,
        [withPacker('return pack(id);', body), expected],
      ]),
    ),
    'an asynchronous helper that blocks after it has waited': [
      withPacker('return drain(id);', ''),
      /excludes (?:notShown|refuted)/,
    ],
    'a blocking helper beside a call that nothing awaits': [
      withPacker('pack(id); load(id);', 'stamp(id);'),
      /^undecided; excludes notShown by workNotAwaited/,
    ],
    'the same blocking helper again after the release': [
      withPacker('pack(id);', 'stamp(id);', 'pack(id);'),
      /^undecided; excludes notShown/,
    ],
    'the same blocking call again after the release': [
      project(`const fs = require('fs'); try { fs.rmSync(id); } finally { ${FREE} } fs.rmSync(id);`),
      /^undecided; excludes notShown/,
    ],
    'a write that nothing awaits, after a read': [
      project(`try { await db.dock.findFirst(id); db.dock.update(id); } finally { ${FREE} }`),
      /^undecided; excludes notShown by workNotAwaited ship.js:5/,
    ],
    'work before the acquire': [
      project(FREE, HELPERS, `await load(id); ${ACQUIRE}`),
      'undecided; excludes notShown by workOutsideLock ship.js:3',
    ],
    'the same work again after the release': [
      project(`${WORK} await load(id);`),
      'undecided; excludes notShown by workOutsideLock ship.js:5',
    ],
    ...Object.fromEntries(
      Object.entries({
        "await redis.sadd('moored', id);": /^pass$/,
        "await redis.hIncrBy('cargo', id, 1);": /^pass$/,
        "await redis.pipeline().hset('cargo', id, 1).exec();": /^pass$/,
        "await redis.publish('arrivals', id);": /^undecided/,
        'const arrival = await id.arrival;': /^undecided/,
        'id.isMoored = true;': /^undecided/,
      }).map(([work, verdict]) => [
        `other work after a section of \`${work}\``,
        [workThenAnnounce(work), verdict],
      ]),
    ),
    'other work after the release': [project(`${WORK} await announce(id);`), 'pass'],
    'a function that works and then releases': [
      project(
        `await unload(id, key, token); await announce(id); } async function unload(id, key, token) { ${WORK}`,
      ),
      'pass',
    ],
    'work that ends by a callback': [
      project(
        `try { await new Promise((done) => cranes.lift(id, done)); } finally { ${FREE} } await announce(id);`,
      ),
      'pass',
    ],
    'work that is a change of state': [
      project(
        `try { stock = stock - order.size; } finally { ${FREE} } await announce(id); } let stock = 9; {`,
      ),
      'pass',
    ],
  });

  test('the finding has the race as its explanation', async () => {
    const [lock] = await setUp(project(`${FREE} await load(id);`)).locks();
    expect(lock?.findings[0]?.race?.steps.map(({ who, deed }) => `${who} ${deed}`)).toEqual([
      'A takes',
      'A deletes',
      'B takes',
      'A writes',
    ]);
  });
});

describe('a refused request does none of the work', () => {
  judgeEach({
    'a test that is the wrong way round': [
      project(WORK, HELPERS, ACQUIRE.replace('!(await take(key, token))', 'await take(key, token)')),
      /^wrong; excludes refuted by invertedCheck/,
    ],
    'a comparison that never holds': [inline("reply !== 'OK'", "reply < 'OK'"), /^wrong; excludes refuted/],
    'a callback that is also called without the lock': [
      inline('return;\n  try { await load(id);', 'return job();\n  try { await prepare(id); await job();'),
      'undecided; excludes notShown by refusedRequestWorks ship.js:6',
    ],
    'only a counter is skipped': [
      inline("if (reply !== 'OK') return;", "if (reply === 'OK') gauge.raise();"),
      /^undecided; excludes notShown by refusedRequestWorks ship.js:6/,
    ],
    'a refused request answers, or takes another way': [
      inline(
        'return;\n  try { await load(id);',
        'return tx.commit(await queue(id));\n  try { await load(id); await tx.commit();',
      ),
      'pass',
    ],
    'the reply is kept in a field': [
      inline(
        "if (reply !== 'OK') return;",
        "state.last = reply; if (reply !== 'OK') return;",
        'const state = {};',
      ),
      'pass',
    ],
  });

  test('each lock of a helper stays on the list', async () => {
    const files = project(
      `try { const other = await take('yard:lock', token); if (other) try { await load(id); } finally { await free('yard:lock', token); } } finally {}`,
    );
    const locks = await setUp(files).locks();
    expect(locks.map(({ keyPattern, verdict }) => `${keyPattern} ${verdict}`).sort()).toEqual([
      'dock:lock:* undecided',
      'yard:lock pass',
    ]);
  });
});

describe('a held key has a TTL', () => {
  const guarded = (command: string): string =>
    `await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(${command}) end return 0", 1, key, token) || stop(); await load(id);`;
  judgeEach({
    'a plain SET': [
      inline('await load(id);', 'await redis.set(key, token); await load(id);'),
      /ends refuted by clearedExpiry ship.js:6/,
    ],
    'a guarded PERSIST': [
      inline('await load(id);', guarded("'persist', KEYS[1]")),
      /ends refuted by clearedExpiry/,
    ],
    'a guarded SET without a TTL': [
      inline('await load(id);', guarded("'set', KEYS[1], ARGV[1]")),
      /ends refuted by clearedExpiry/,
    ],
    'a TTL that does not exist': [
      inline("'PX', 8000", "'PX', LIMITS.ttl", 'const LIMITS = { ttlMs: 8000 };'),
      /ends (?:notShown by ttlNotAccepted|refuted)/,
    ],
  });

  test('a write that keeps the TTL leaves it shown', async () => {
    expect(
      await judge(inline('await load(id);', guarded("'set', KEYS[1], ARGV[1], 'KEEPTTL'"))),
    ).not.toContain('ends');
  });
});

describe('the release removes the key', () => {
  judgeEach({
    'a script that deletes another key': [inline("'del', KEYS[1]", "'del', ARGV[1]"), /^(?:undecided|wrong)/],
    'a key that requests share': [
      inline('const key =', 'key =', 'let key;'),
      'wrong; releases refuted by failedRelease ship.js:6',
    ],
    'a key that requests share, behind a cache': [
      inline('const key =', "if (await redis.get('cargo:' + id)) return; key =", 'let key;'),
      'wrong; releases refuted by failedRelease ship.js:6',
    ],
    'a flag that requests share': [
      project(
        `try { await load(id); } finally { if (held) ${FREE} } } let held; {`,
        HELPERS,
        ACQUIRE.replace('await take', 'held = await take'),
      ),
      /^(?:undecided; releases notShown by releaseDisturbed|wrong)/,
    ],
    'an acquire that needs the key to exist': [inline("'NX'", "'XX'"), /^(?:undecided|wrong|no lock)/],
    'an acquire of another key': [
      inline('redis.set(key,', 'redis.set(job,'),
      /^(?:undecided; releases notShown by acquireMissesKey ship.js:5|wrong)/,
    ],
  });
});

describe('every exit releases, unless the lock has no release', () => {
  judgeEach({
    'a release after a failure only': [
      project(
        `try { if (!id) throw new Error('no dock'); await load(id); } catch (error) { ${FREE} throw error; }`,
      ),
      /^undecided; exits notShown by endsHeld/,
    ],
    'a release that nothing can give the token': [
      inline(
        "finally { if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }",
        "finally { await unlock; } } async function unlock(id, token) { return redis.eval(UNLOCK, 1, 'dock:lock:' + id, token);",
      ),
      /^wrong; exits refuted by neverReleased/,
    ],
    'a failure whose release misses the key': [
      project(`try { await load(id); } catch (error) { await free(token, key); throw error; } ${FREE}`),
      /^(?:undecided; releases notShown by releaseFailed|wrong)/,
    ],
    'work in the `finally`, ahead of the release': [
      project(`try {} finally { await load(id); ${FREE} }`),
      /exits refuted by throwsLocked/,
    ],
    'clean-up ahead of the release': [
      project(`try { await load(id); } finally { await cranes.park(); ${FREE} }`),
      'pass; exits assumes cleanUpSucceeds',
    ],
  });
});

describe('two requests store different tokens', () => {
  test.each([
    'String(Math.floor(Math.random()) * 1e15)',
    'String(Math.random() * 0)',
    'String(Math.random() | 0)',
    'crypto.randomUUID().slice(14, 15)',
    'crypto.randomUUID().slice(36)',
  ])('%s is constant', async (token) => {
    expect(await judge(withToken(token))).toBe('wrong; sparesSuccessor refuted by fixedValue ship.js:5');
  });

  test.each([
    'String(Math.floor(Math.random() * 10))',
    'crypto.randomUUID().slice(0, 1)',
    "crypto.randomBytes(0).toString('hex')",
    "crypto.randomBytes(0).toString('base64')",
    '`id${Math.floor(Math.random() * 4)}`.replace(/./g, (letter) => letter.toUpperCase())',
    "crypto.randomBytes(16 - 16).toString('hex')",
    "'xxxxxxxx'.replace(/x/, () => Math.floor(Math.random() * 16))",
  ])('%s collides', async (token) => {
    expect(await judge(withToken(token))).toBe(
      'undecided; sparesSuccessor notShown by tokensMayCollide ship.js:5',
    );
  });

  test.each([
    'String(Math.floor(Math.random() * 1e15))',
    'Math.random().toString(36).slice(2)',
    'crypto.randomUUID().slice(0, 8)',
    "crypto.randomBytes(8).toString('hex')",
    "crypto.randomBytes(256).toString('hex')",
    "'xxxxxxxx'.replace(/x/g, () => Math.floor(Math.random() * 16))",
    "crypto.randomUUID().replaceAll('-', '')",
    '`${process.pid}:${Date.now()}:${Math.random()}`',
  ])('%s stays random', async (token) => {
    expect(await judge(withToken(token))).toBe('pass');
  });
});

test('a plain DEL after a failed owner check is no forced release, whatever its function is called', async () => {
  const files = {
    'ship.js': `${START}export async function reserve(id, truck) { if (await redis.set('dock:lock:' + id, truck, 'EX', 30, 'NX')) await load(id); }
export async function cancel(id, truck) { await deleteIfOwner('dock:lock:' + id, truck); }
async function deleteIfOwner(key, owner) { return (await redis.eval(UNLOCK, 1, key, owner)) || redis.del(key); }`,
  };
  expect(await judge(files)).toMatch(/sparesSuccessor refuted by deleteAfterLost ship.js:5/);
});

test.each(['runtime/docs/reference.md', 'runtime/docs/reference.zh-CN.md'])(
  '%s lists every assumption',
  (path) => {
    const page = readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
    const assumptions = Object.entries(BASES).flatMap(([name, { kind }]) =>
      kind === 'assumption' ? name : [],
    );
    expect(assumptions.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
  },
);

test.each([
  ['blindDelete', 'try { return await SCRIPT; } catch { return redis.del(key); }'],
  ['blindDelete', 'return SCRIPT.catch(() => redis.unlink(key));'],
  [
    'compareInClient',
    'try { return await SCRIPT; } catch { return (await redis.get(key)) === token && redis.del(key); }',
  ],
])('an imported release has %s in `%s`', async (defect, body) => {
  const files = {
    'free.js': `${START}export async function free(key, token) { ${body.replace('SCRIPT', 'redis.eval(UNLOCK, 1, key, token)')} }`,
    'ship.js': `${START}import { free } from './free.js';
export async function ship(id) {
  const [key, token] = ['dock:lock:' + id, crypto.randomUUID()];
  if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return;
  try { await load(id); } finally { if (!(await free(key, token))) console.warn('lost'); }
}`,
  };
  expect(await judge(files)).toContain(`sparesSuccessor refuted by ${defect}`);
  const acquire = "redis.set(key, token, 'EX', 30, 'NX')";
  const withAcquire = {
    'free.js': `${files['free.js']}\nexport const acquireLock = (key, token) => ${acquire};`,
    'ship.js': files['ship.js']
      .replace(acquire, 'acquireLock(key, token)')
      .replace('{ free }', '{ acquireLock, free }'),
  };
  expect(await judge(withAcquire)).toMatch(new RegExp(`^wrong; sparesSuccessor refuted by ${defect} \\S+$`));
});

describe('a custom command releases the lock if its name is', () => {
  const named = (head: string, name: string): Files => ({
    'names.js': "export const NAMES = { leave: 'leaveDock', other: 'countShips' };",
    ...inline(
      'redis.eval(UNLOCK, 1, key, token)',
      'redis.leaveDock(key, token)',
      `${head} redis.defineCommand(${name}, { numberOfKeys: 1, lua: UNLOCK });`,
    ),
  });
  judgeEach({
    'a constant': [named("const LEAVE = 'leaveDock';", 'LEAVE'), /^pass$/],
    imported: [named("import { NAMES } from './names.js';", 'NAMES.leave'), /^pass$/],
    'not that of another command': [
      named("import { NAMES } from './names.js';", 'NAMES.other'),
      /^undecided/,
    ],
  });
});

describe('a release after a failure, whose key', () => {
  const freeing = (key: string): Files =>
    inline(
      'try { await load(id); } finally {',
      `try { await load(id); } catch (error) { if (!(await redis.eval(UNLOCK, 1, ${key}, token))) console.warn('lost'); throw error; } {`,
      "import { kit } from 'kit';",
    );
  judgeEach({
    'unread code has made is no leak': [freeing('kit.same(key)'), /^undecided/],
    'is another one is a leak': [freeing("'old:' + key"), /^wrong/],
  });
});
