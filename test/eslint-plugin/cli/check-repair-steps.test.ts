/** The facts about the user's code that the steps of a repair depend on: its client, its units, its readers and its callers. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { EXAMPLES } from '../../../eslint-plugin/src/fixes/repairs/examples.ts';
import { check, checkJson, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const HEAD = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

const projectOf = (files: Record<string, string>, dependencies: Record<string, string> = {}): string =>
  project([], {
    'lockproof.config.json': JSON.stringify({ fixes: 'none' }),
    'package.json': JSON.stringify({ type: 'module', dependencies }),
    ...files,
  });

/** Each step of the first repair as `PLACES TEXT CODE`. */
async function stepsOf(...args: Parameters<typeof projectOf>): Promise<string> {
  const { findings } = await checkJson(projectOf(...args));
  expect(findings[0]?.repair).toBeDefined();
  return (findings[0]?.repair?.steps ?? [])
    .map(
      ({ places, text, code }) =>
        `${places.map(({ file, line }) => `${file}:${line}`).join()} ${text} ${code}`,
    )
    .join('\n');
}

describe('a client that cannot be traced, in a project with two libraries', () => {
  const withCommands = (setup: string, prefix: string): Record<string, string> => ({
    'a.js': `import { promisify } from 'node:util';
const { redis } = globalThis.connections;
${setup}
export async function run(work) {
  if (!(await ${prefix}setnx('job:lock', '1'))) return;
  await ${prefix}expire('job:lock', 30);
  try { await work(); } finally { await ${prefix}del('job:lock'); }
}`,
  });

  test.each(['^3.1.2', '^4.6.0'])('stays promisified beside redis %s', async (redis) => {
    const setup = ['setnx', 'expire', 'del'].map(
      (name) => `const ${name} = promisify(redis.${name}).bind(redis);`,
    );
    const steps = await stepsOf(withCommands(setup.join('\n'), ''), {
      ioredis: '^5.4.1',
      redis,
      lockproof: '*',
    });
    expect(steps).toContain("await promisify(redis.set).bind(redis)('job:lock', token, 'EX', 30, 'NX')");
    expect(steps).toContain("await promisify(redis.eval).bind(redis)(RELEASE_LOCK, 1, 'job:lock', token)");
  });

  test('gets no code if they spell it differently', async () => {
    expect(await stepsOf(withCommands('', 'redis.'), { ioredis: '^5.4.1', redis: '^4.6.0' })).not.toContain(
      'redis.',
    );
  });
});

describe('a SET after a check', () => {
  const stepsWith = (busy: string, expiration: string): Promise<string> =>
    stepsOf(
      {
        'a.js': `import { redis } from '@devvit/redis';
import { addHours, later } from '@acme/dates';
export async function run(work) {
  const holder = await redis.exists('job:lock');
  if (holder) { ${busy} }
  await redis.set('job:lock', '1', { expiration: ${expiration} });
  try { await work(); } finally { await redis.del('job:lock'); }
}`,
      },
      { '@devvit/redis': '*' },
    );

  test.each(['addHours(new Date(), 1)', 'later.soon', 'new Date(Date.now() + 5000)'])(
    'keeps the date %s, and the branch for a busy lock',
    async (date) => {
      expect(await stepsWith("console.log('busy'); return;", date)).toContain(
        `{ nx: true, expiration: ${date} }))) {\n  console.log('busy');\n  return;\n}`,
      );
    },
  );

  test('names a branch that it cannot repeat', async () => {
    const steps = await stepsWith('return { holder };', 'later.soon');
    expect(steps).toContain('what the check above does');
    expect(steps).not.toContain('throw');
  });
});

test('imports stand apart from the statements of their step', async () => {
  expect((await check(projectOf({ 'a.js': WRONG }))).stdout).toMatch(
    /above this line\. .*\n +const token = randomUUID\(\);\n +At the top of the file:\n +import \{ randomUUID \}/,
  );
});

test('a helper that could not refuse before names its callers', async () => {
  const caller = (name: string): string =>
    `import { guard } from './lock.js';\nexport const run = (work) => guard('${name}:lock', work);`;
  const steps = await stepsOf({
    'one.js': caller('one'),
    'two.js': caller('two'),
    'lock.js': `${HEAD}export async function guard(lockKey, work) {
  const reply = await redis.setex(lockKey, 30, '1');
  if (reply !== 'OK') return null;
  try { return await work(); } finally { await redis.del(lockKey); }
}`,
  });
  expect(steps).toMatch(/^one\.js:2,two\.js:2 The acquire has never been refused/m);
});

test("the steps name the lock's call of a general wrapper, and not its command", async () => {
  const steps = await stepsOf({
    'cache.js': `${HEAD}export async function del(key) {\n  await redis.del(key);\n}`,
    'a.js': `import { del } from './cache.js';\n${WRONG.replace('set(key', "set('job:lock'").replace('redis.del(key)', "del('job:lock')")}`,
  });
  expect(steps).toMatch(/^a\.js:\d+ .* serves other keys too/m);
  expect(steps).not.toContain('cache.js');
});

test.each([
  ['a value that a caller may choose', 'chosen || String(Date.now())', 'await redis.del(key);'],
  ['a time', 'String(Date.now())', 'await redis.del(key);'],
  [
    'a check of a part of the value',
    '`${chosen}/${crypto.randomUUID()}`',
    "if ((await redis.get(key))?.split('/')[0] === chosen) await redis.del(key);",
  ],
  [
    'a check that not every request makes',
    'crypto.randomUUID()',
    'if ((await redis.get(key)) === value || chosen) await redis.del(key);',
  ],
])('%s gets steps in words and an example', async (_, value, release) => {
  const code = `${HEAD}const key = 'job:lock';
export async function run(work, chosen) {
  const value = ${value};
  if (!(await redis.set(key, value, 'EX', 30, 'NX'))) return;
  try { await work(); } finally { ${release} }
}`;
  const { repair } = (await checkJson(projectOf({ 'a.js': code }))).findings[0] ?? {};
  expect(new Set(repair?.steps.map((step) => step.header + step.code))).toEqual(new Set(['']));
  expect(repair?.example?.code).toContain(EXAMPLES.release);
});

test.each([
  ['require-unique-token', EXAMPLES.token],
  ['no-get-then-del', EXAMPLES.release],
  ['no-blind-renew', EXAMPLES.renew],
])('the example is that of the page of %s', (rule, code) => {
  const page = new URL(`../../../eslint-plugin/docs/rules/${rule}.md`, import.meta.url);
  expect(readFileSync(page, 'utf8')).toContain(code);
});

test('a refused request may wait and read again', async () => {
  const code = WRONG.replace('const ok = ', '').replace('if (!ok) return;', '');
  const { stdout } = await check(projectOf({ 'a.js': code }), '--rule', 'no-unchecked-acquire');
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('wait, read the cache again');
});

test('a value with readers stays as a prefix, and the steps list them', async () => {
  const steps = await stepsOf({
    'a.js': `${HEAD}export async function run(work) {
  if (!(await redis.set('job:lock', 'import', 'EX', 30, 'NX'))) return;
  try { await work(); } finally { await redis.del('job:lock'); }
}
export const isImporting = async () => (await redis.get('job:lock')) === 'import';
export const show = async (page) => page.render((await redis.get('job:lock')).toUpperCase());`,
  });
  expect(steps.split('\n')).toEqual([
    expect.stringMatching(/^a\.js:4 .* keep it as a prefix/),
    expect.stringMatching(/^a\.js:7 This code depends on the owner/),
    expect.stringMatching(/^a\.js:8 This code shows or uses the value/),
    expect.stringMatching(/^a\.js:5 This command may act only/),
    expect.stringContaining('Search for other releases'),
  ]);
});

test('a call that omits the token which a release now compares gets a step', async () => {
  const steps = await stepsOf({
    'a.js': `${HEAD}export async function hold(seat) {
  const token = crypto.randomUUID();
  if (!(await redis.set('seat:lock:' + seat, token, 'EX', 300, 'NX'))) return null;
  return token;
}
async function unlock(seat, token = null) {
  if (token) {
    const stored = await redis.get('seat:lock:' + seat);
    if (stored !== token) return;
  }
  await redis.del('seat:lock:' + seat);
}
export async function pay(seat, isLate) {
  const token = await hold(seat);
  if (!token) return;
  if (isLate) return unlock(seat);
  await unlock(seat, token);
}
export async function sweep(req) {
  await unlock(req.seat);
}`,
  });
  expect(steps).toMatch(/^a\.js:18,a\.js:22 This code needs the acquire's token/m);
});

test('a SET that is also the heartbeat is split, and no place is listed twice', async () => {
  const files = {
    'a.js': `${HEAD}async function lock(key) {
  await redis.setex(key, 10, '1');
}
export async function run(work) {
  if (await redis.get('job:lock')) return;
  await lock('job:lock');
  const timer = setInterval(() => lock('job:lock'), 3000);
  try { await work(); } finally { clearInterval(timer); await redis.del('job:lock'); }
}`,
  };
  const steps = await stepsOf(files);
  expect(steps).toMatch(/^a\.js:4 This SET is both the acquire and the heartbeat/m);
  expect(steps).toMatch(/^a\.js:9 Here, renew by a script/m);
  const places = (await check(projectOf(files))).stdout.match(/a\.js:\d+:\d+/g) ?? [];
  expect(places).toEqual([...new Set(places)]);
});

test.each([
  ['token', false],
  ["token = '1'", true],
])('an acquire that takes `%s` is asked to require it: %s', async (parameter, isAsked) => {
  const steps = await stepsOf({
    'a.js': `${HEAD}export async function lock(key, ${parameter}) {
  return (await redis.set(key, token, 'EX', 30, 'NX')) === 'OK';
}
export async function unlock(key, token) {
  if (token === undefined) await redis.del(key);
  else if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost');
}
export async function run(work) {
  const token = crypto.randomUUID();
  if (!(await lock('job:lock', token))) return;
  try { await work(); } finally { await unlock('job:lock'); }
}`,
  });
  expect(steps).toContain('Remove this branch');
  expect(steps.includes('in the acquire too')).toBe(isAsked);
});

test('a call that omits the option for the token is listed before the fallback goes', async () => {
  const steps = await stepsOf({
    'a.js': `${HEAD}export async function unlock({ key, token }) {
  if (token === undefined) await redis.del(key);
  else if (!(await redis.call('DELIFEQ', key, token))) console.warn('lost');
}
export async function run(work) {
  const token = crypto.randomUUID();
  if (!(await redis.set('job:lock', token, 'EX', 30, 'NX'))) return;
  try { await work(); } finally { await unlock({ key: 'job:lock' }); }
}`,
  });
  expect(steps).toMatch(/^a\.js:10 This code needs the acquire's token[^]*Remove this branch/m);
});

test.each([
  ['a method', 'this.setNx', 'export const store = new (class {', '})();', 'async'],
  ['a function', 'setNx', '', 'const store = { lock, unlock };', 'async function'],
])(
  'the new value is asked of the lock, not of %s that sets any key',
  async (_, setNx, open, close, declare) => {
    const steps = await stepsOf({
      'a.js': `${HEAD}${open}
${declare} setNx(key, value, ttl) { return (await redis.set(key, value, 'EX', ttl, 'NX')) === 'OK'; }
${declare} lock(key) { return ${setNx}(key, 'busy', 30); }
${declare} unlock(key) { await redis.del(key); }
${close}
export async function run(work) {
  if (!(await store.lock('job:lock'))) return;
  try { await work(); } finally { await store.unlock('job:lock'); }
}
export const isBusy = async () => (await redis.get('job:lock')) === 'busy';`,
    });
    expect(steps).toMatch(/^a\.js:5 The value that is stored here/m);
    expect(steps).toMatch(/^a\.js:6 This command may act only/m);
  },
);
