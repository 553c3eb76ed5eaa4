/** A fault that lies wholly in a helper is reported there, once. One that its author has decided on is left to `strict`. */
import { describe, expect, test } from 'vitest';
import { check } from '../../support/hosts/command-line.ts';
import { lint } from '../../support/hosts/eslint.ts';
import { HELPERS, project, WORK } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const SET = "redis.set(key, token, 'PX', ttl, 'NX')";
const ACQUIRE = `if (!(await ${SET})) return;`;
const RELEASE = `if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost');`;

const pause = (ms: number): string => `await new Promise((done) => setTimeout(done, ${ms}));`;
const limit = (work: string, ms: string): string =>
  `await Promise.race([${work}, new Promise((_, fail) => setTimeout(fail, ${ms}))]);`;

/** Acquires on its line 4 and works on its line 5. */
const wrapper = ({ acquire = ACQUIRE, work = 'await work();' }): string =>
  `${CLIENT}export async function withLock(key, ttl, work, options = {}) {
  const token = crypto.randomUUID();
  ${acquire}
  try { ${work} } finally { ${RELEASE} }
}
`;

const section = (name: string, work = 'await db.orders.update({ id });'): string =>
  `export const ${name} = (id, db) => withLock('lock:${name}:' + id, 30000, async () => {\n${work}\n});\n`;

const IMPORT = "import { withLock } from './locks.js';\n";
const CALLERS = { 'bill.js': IMPORT + section('bill'), 'ship.js': IMPORT + section('ship') };

async function judge(...[files, options]: Parameters<typeof setUp>) {
  const { summarize, place, locks } = setUp(files, options);
  const summaries = await Promise.all(Object.keys(files).map(summarize));
  return {
    findings: summaries.flatMap(({ findings }) => findings.map((one) => `${place(one)} ${one.messageId}`)),
    verdicts: [...new Set((await locks()).map(({ verdict }) => verdict))],
  };
}

test.each([
  ['5 releasedOnTimeout', { work: limit('work()', '5000') }],
  ['5 earlyRelease', { work: 'return work();' }],
  ['5 workOutsideLock', { work: 'work();' }],
  ['5 exitsLocked', { work: 'await work(); process.exit();' }],
  ['4 privateKey', { acquire: `key += ':' + token; ${ACQUIRE}` }],
  ['4 wrongUnit', { acquire: `const ttlMs = ttl; ${ACQUIRE.replace("'PX', ttl", "'EX', ttlMs")}` }],
  ['4 waitExceedsTtl', { acquire: `ttl = 1000; ${ACQUIRE} ${pause(60_000)}` }],
  [
    '4 abandonedWait',
    {
      acquire: `const spin = async () => { while (!(await ${SET})) ${pause(50)} }; ${limit('spin()', '100')}`,
    },
  ],
])('only the helper is reported for line %s', async (finding, parts) => {
  const expected = { findings: [`locks.js:${finding}`], verdicts: ['wrong'] };
  expect(await judge({ 'locks.js': wrapper(parts), ...CALLERS })).toEqual(expected);
  expect(await judge({ 'locks.js': wrapper(parts) + section('bill') + section('ship') })).toEqual(expected);
});

describe('beside a timeout in the helper', () => {
  const helper = wrapper({ work: limit('work()', '5000') });

  test('a caller is reported for a timeout of its own', async () => {
    const bill = IMPORT + section('bill', limit('db.orders.update({ id })', '100'));
    const { findings } = await judge({ 'locks.js': helper, ...CALLERS, 'bill.js': bill });
    expect(findings).toEqual(['locks.js:5 releasedOnTimeout', 'bill.js:3 releasedOnTimeout']);
  });

  test('ESLint has nothing to say of a caller', async () => {
    const bill = IMPORT + section('bill');
    const { at, root } = setUp({ 'locks.js': helper, 'bill.js': bill });
    expect((await lint(bill, at('bill.js'), { cwd: root, config: 'recommended' })).messages).toEqual([]);
  });
});

describe('a helper that gives up and returns as if it held the lock', () => {
  const helper = `${CLIENT}export async function lock(key, ttl) {
  const token = crypto.randomUUID();
  for (let left = 3; left > 0; left--) { if (await ${SET}) break; ${pause(50)} }
  return token;
}
export async function unlock(key, token) { ${RELEASE} }`;
  const caller = (name: string, comment = ''): string => `import { lock, unlock } from './locks.js';
export async function ${name}(db) {
  const token = await lock('lock:${name}', 30000); ${comment}
  try { await db.orders.update({}); } finally { await unlock('lock:${name}', token); }
}`;
  const DISABLED = '// lockproof-disable-line no-unchecked-acquire';

  test('has the report although its caller imports it under another name', async () => {
    const { findings } = await judge({
      'locks.js': helper,
      'index.js': "export { lock as take, unlock as untake } from './locks.js';",
      'bill.js': caller('bill').replace('locks.js', 'index.js').replaceAll('lock', 'take'),
    });
    expect(findings).toEqual(['locks.js:4 uncheckedAcquire']);
  });

  test('a baseline that has it at the callers accepts it, and after a prune no other caller', async () => {
    const findings = ['bill', 'ship'].map((name) => ({
      file: `${name}.js`,
      rule: 'lockproof/no-unchecked-acquire',
      messageId: 'uncheckedAcquire',
      code: `const token = await lock('lock:${name}', 30000);`,
      key: `lock:${name}`,
      within: name,
      callers: [],
      count: 1,
    }));
    const { root, at, write } = setUp({
      'package.json': '{}',
      'lockproof.config.json': '{ "baseline": "baseline.json" }',
      'baseline.json': JSON.stringify({ version: 2, findings }),
      'locks.js': helper,
      'bill.js': caller('bill'),
      'ship.js': caller('ship'),
    });
    expect((await lint(helper, at('locks.js'), { cwd: root, config: 'recommended' })).messages).toEqual([]);
    expect(await check(root, '--prune-baseline')).toMatchObject({ code: 0 });
    write('pack.js', caller('pack'));
    expect(await check(root)).toMatchObject({ code: 1 });
  });

  test('has the report although each caller disables its rule', async () => {
    const files = {
      'locks.js': helper,
      'bill.js': caller('bill', DISABLED),
      'ship.js': caller('ship', DISABLED),
    };
    expect((await judge(files)).findings).toEqual(['locks.js:4 uncheckedAcquire']);
  });
});

test.each(['1', "redis.call('del', ARGV[1])"])(
  'a release script that returns %s is reported in its helper',
  async (result) => {
    const files = project(WORK, HELPERS.replace("redis.call('del', KEYS[1])", result));
    const second = files['ship.js']?.replace('dock:', 'crane:') ?? '';
    const { findings, verdicts } = await judge({ ...files, 'lift.js': second });
    expect(findings).toEqual([expect.stringMatching(/^locks.js:\d+ failedRelease/)]);
    expect(verdicts).toEqual(['wrong']);
  },
);

describe('a fault that only the callers of a helper show', () => {
  const helpers = `${CLIENT}export async function lock(key, ttl) { const token = crypto.randomUUID(); key = 'lock:' + key;
  return (await ${SET}) ? token : null; }
export async function unlock(id, token) { const key = 'lock:' + id; ${RELEASE} }
export const renew = (id, token) => redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 9000) end return 0 ", 1, 'lock:' + id, token);`;
  const caller = (
    name: string,
    operands = 'key, token',
  ): string => `import { lock, renew, unlock } from './locks.js';
export async function ${name}(id, db) { const key = '${name}:' + id, token = await lock(key, 9000); if (!token) return;
  try { await db.orders.update({ id }); if (await renew(key, token)) await db.stock.update({ id }); }
  finally { await unlock(${operands}); } }`;
  const callers = { 'bill.js': caller('bill'), 'ship.js': caller('ship') };

  test.each([
    ['3 invertedCheck', 'token : null', 'null : token'],
    ['4 otherKeyReleased', "key = 'lock:' + id", "key = 'locks:' + id"],
    ['4 otherValueCompared', '1, key, token', '1, key, JSON.stringify(token)'],
    ['5 retakenKey', 'return 0 "', "return redis.call('set', KEYS[1], ARGV[1], 'PX', 9000, 'NX')\""],
  ])('is reported on its line %s', async (finding, text, replacement) => {
    const { findings, verdicts } = await judge({
      'locks.js': helpers.replace(text, replacement),
      ...callers,
    });
    expect(findings).toEqual([`locks.js:${finding}`]);
    expect(verdicts).not.toContain('undecided');
  });

  test.each(['token, key', 'id, token', 'key'])('stays with callers that all pass (%s)', async (operands) => {
    const { findings } = await judge({
      'locks.js': helpers,
      'bill.js': caller('bill', operands),
      'ship.js': caller('ship', operands),
    });
    expect(findings.map((each) => each.split(' ')[0])).toEqual(['bill.js:4', 'ship.js:4']);
  });
});

describe('a decision', () => {
  const timed = (ms: string, before = '') => ({
    'locks.js': wrapper({ acquire: before + ACQUIRE, work: limit('work()', ms) }),
    ...CALLERS,
  });

  test.each([
    ['ttl - 500', ''],
    ['Math.floor(ttl * 0.9)', ''],
    ['options.timeout ?? ttl / 2', ''],
    ['LIMIT', 'const LIMIT = 60000; ttl = LIMIT + 500;'],
    ['SECONDS * 900', 'const SECONDS = 20; ttl = SECONDS * 1000;'],
  ])('the timeout %s is left to strict', async (ms, before) => {
    expect(await judge(timed(ms, before))).toEqual({ findings: [], verdicts: ['pass'] });
    const { findings } = await judge(timed(ms, before), {
      preset: 'strict',
      onlyRules: ['no-ignored-lease-loss'],
    });
    expect(findings).toEqual(['locks.js:5 releasedOnTimeout']);
  });

  test('a timeout that shares only its unit with the TTL is none', async () => {
    const { findings } = await judge(timed('5 * SECOND', 'const SECOND = 1000; ttl = 30 * SECOND;'));
    expect(findings).toEqual(['locks.js:5 releasedOnTimeout']);
  });

  const refused = (reaction: string) => ({
    'locks.js': wrapper({ acquire: `if (!(await ${SET})) { ${reaction} }` }),
    ...CALLERS,
  });

  test('a logged fallback is left to strict', async () => {
    const files = refused("console.warn('working without the lock'); return work();");
    expect(await judge(files)).toEqual({ findings: [], verdicts: ['undecided'] });
    const { findings } = await judge(files, { preset: 'strict', onlyRules: ['no-unchecked-acquire'] });
    expect(findings).toEqual(['locks.js:4 uncheckedAcquire']);
  });

  test('a log line without its return is none', async () => {
    expect((await judge(refused("console.warn('busy');"))).findings).toEqual(['locks.js:4 uncheckedAcquire']);
  });
});

test.each(['this', 'user', '{ user }'])(
  'the argument %s of an outer call does not name the key',
  async (argument) => {
    const { summarize } = setUp({
      'locks.js': `${wrapper({})}export const withUserLock = (owner, work) => withLock(nameOf(owner), 9000, work);`,
      'bill.js': `import { withUserLock } from './locks.js';
export class Billing { bill(user, db) { return withUserLock(${argument}, () => db.orders.update({})); } }`,
    });
    expect((await summarize('bill.js')).locks).toMatchObject([{ key: 'nameOf(owner)' }]);
  },
);

test('the callers of a wrapper that drops a Redis error stay undecided', async () => {
  const take = `async function take(key, token, ttl) { let reply; try { reply = await ${SET}; } catch { return false; } if (!reply) throw new Error('busy'); return true; }`;
  const files = { 'locks.js': wrapper({ acquire: 'await take(key, token, ttl);' }) + take, ...CALLERS };
  expect(await judge(files)).toEqual({ findings: [], verdicts: ['undecided'] });
});
