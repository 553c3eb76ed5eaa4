/** The report by defect, and the other formats. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  check,
  checkJson,
  LINTER,
  lockproof,
  project,
  type CheckJson,
} from '../../support/hosts/command-line.ts';
import { root } from '../../support/project.ts';
import { WRONG } from './samples.ts';

const PASSING = `import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
const locks = createLocks(new Redis());
export const book = (id, work) => locks.withLock('seat:' + id, { ttlMs: 3000 }, (lease) => work(lease));
`;
const UNDECIDED = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function finish(id) {
  await redis.del('export:lock:' + id);
}
`;
const FILES = { 'a.js': WRONG, 'passing.js': PASSING, 'undecided.js': UNDECIDED };

test('a fixed value and its blind DEL are one entry, and an undecided lock says how to settle it', async () => {
  const { stdout } = await check(project([...LINTER, 'lockproof'], FILES));
  expect(stdout).toMatchInlineSnapshot(`
    "a.js:6:41  error  lockproof/no-blind-release
      This deletes the key without checking who owns it
         4 | const ok = await redis.set(key, 'locked', 'PX', 8000, 'NX');
           |                  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
           |                  acquire: Every request stores the same value \`'locked'\` in the key
           |                  (require-unique-token)
         6 | try { await work(); } finally { await redis.del(key); }
           |                                       ^^^^^^^^^^^^^^ release
      If request A outlives the 8 s TTL and request B acquires the lock on line 4, A deletes B's lock here.
      Fix with --fix: Give each request a token of its own
         + | import { releaseLease, tryAcquireLease } from 'lockproof';
         - |   const ok = await redis.set(key, 'locked', 'PX', 8000, 'NX');
         - |   if (!ok) return;
         - |   try { await work(); } finally { await redis.del(key); }
         + |   const lease = await tryAcquireLease(redis, key, { ttlMs: 8000 });
         + |   if (!lease) return;
         + |   try { await work(); } finally { await releaseLease(lease); }

    undecided.js:4:9  undecided  export:lock:*
      Cannot tell whether this key is a lock. A key named as a lock is deleted, but no acquire was found.
      → Write \`// lockproof: lock\` above this command to have it checked, or \`// lockproof: not-a-lock\` if the key
      is not a lock

    To apply the safe fixes, run: npx --no lockproof check --fix
    Checked 3 files: 2 findings; 3 locks: 1 pass, 1 wrong, 1 undecided.
    "
  `);
});

const HELPER = `import { Redis } from 'ioredis';
const redis = new Redis();
export const lock = (name) => redis.set('lock:' + name, 'on', 'EX', 9, 'NX');
export const unlock = (name) => redis.del('lock:' + name);
`;
const caller = (name: string): string => `import { lock, unlock } from './lock.js';
export async function ${name}(id, work) {
  if (!(await lock('${name}:' + id))) return;
  try { await work(); } finally { await unlock('${name}:' + id); }
}
`;

test("a helper's defect is one entry, with the locks that use it", async () => {
  const callers = ['bill', 'pack', 'pay', 'ship'];
  const folder = project(LINTER, {
    'lock.js': HELPER,
    ...Object.fromEntries(callers.map((name) => [`${name}.js`, caller(name)])),
  });
  const { stdout } = await check(folder);
  expect(stdout.match(/^\S+ {2}error .*/gm)).toEqual(['lock.js:4:33  error  lockproof/no-blind-release']);
  expect(stdout).toContain('\n  Used by 4 locks: bill.js:3, pack.js:3, pay.js:3, …\n');
  expect(stdout).toContain('4 locks: 0 pass, 4 wrong');
  expect((await checkJson(folder)).findings.map(({ lockId }) => lockId)).toEqual([
    'lock:bill:*',
    'lock:bill:*',
  ]);
});

test('a lone caller is named only if it supplies the key', async () => {
  const run = async (helper: string): Promise<string> =>
    (await check(project(LINTER, { 'lock.js': helper, 'pay.js': caller('pay') }))).stdout;
  expect(await run(HELPER.replaceAll("'lock:' + name", 'name'))).toContain(
    '\n  Used for `pay:*`: pay.js:3\n',
  );
  expect(await run(HELPER.replaceAll("'lock:' + name", "'lock:all'"))).not.toContain('Used ');
});

test('a call that acquires and releases has one label, and its callers have none', async () => {
  const folder = project(LINTER, {
    'lock.js': `import { Redis } from 'ioredis';
const redis = new Redis();
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
export async function withLock(key, owner, work) {
  if (!(await redis.set(key, owner, 'EX', 9, 'NX'))) return;
  try { await work(); } finally { if (!(await redis.eval(UNLOCK, 1, key, owner))) console.warn('lost'); }
}`,
    'ship.js': `import { withLock } from './lock.js';
export const ship = (id) => withLock('ship:lock:' + id, 'me', () => pack(id));`,
    'route.js': "import { ship } from './ship.js';\nexport const post = (request) => ship(request.id);",
  });
  const { stdout } = await check(folder);
  expect(stdout.match(/(?<=\| +[-^]+ ).*/g)).toEqual(['acquire, release']);
});

test('--rule runs only the named rules, also one outside the preset', async () => {
  const folder = project(LINTER, {
    'a.js': WRONG.replace("'locked'", 'token').replace(
      '  const ok',
      '  const token = crypto.randomUUID();\n  console.log(token);\n$&',
    ),
  });
  const rulesOf = async (...names: string[]): Promise<string[]> =>
    (await checkJson(folder, ...names.flatMap((name) => ['--rule', name]))).findings.map(({ rule }) => rule);
  expect(await rulesOf()).toEqual(['lockproof/no-blind-release']);
  expect(await rulesOf('lockproof/no-token-in-logs', 'require-expiry')).toEqual([
    'lockproof/no-token-in-logs',
  ]);
  expect((await check(folder, '--rule', 'require-expiry')).stdout).toBe('Checked 1 file: no findings.\n');
});

test.each([[[]], [['--fix-dry-run']]])('no file name starts a workflow command with %j', async (flags) => {
  const folder = project([...LINTER, 'lockproof'], { 'a\n::notice::a.js': WRONG, '::notice::b.js': WRONG });
  expect((await check(folder, ...flags)).stdout).not.toMatch(/^\s*::/m);
});

test('--locks and --json list every lock with its evidence', async () => {
  const folder = project([...LINTER, 'lockproof'], FILES);
  const { stdout } = await check(folder, '--locks');
  expect(stdout).toMatch(
    /^Passing lock {2}seat:\* .* {2}passing\.js:4:\d+\n(?: {2}~ \S.*\n(?: {2}[^~].*\n)*)+\n/m,
  );
  expect(stdout).toMatch(/^Wrong lock .*\n {2}acquire {2}a\.js:4:\d+\n(?:.+\n)* {2}· \S/m);
  expect((await checkJson(folder)).locks).toMatchObject([
    { verdict: 'wrong', ttlMs: 8000, findings: [0, 1], uses: [{ role: 'acquire' }, { role: 'release' }] },
    { verdict: 'pass', keyPattern: 'seat:*', basis: [{ file: 'passing.js', isAssumption: true }] },
    { verdict: 'undecided' },
  ]);
});

test('--locks and --json name the lifetime of a hold', async () => {
  const hold = `import { Redis } from 'ioredis';
const redis = new Redis();
export const hold = (seat, userId) => redis.set('seat:lock:' + seat, userId, 'EX', 600, 'NX');
export const cancel = (seat, userId) => redis.call('DELIFEQ', 'seat:lock:' + seat, userId);
`;
  const folder = project([...LINTER, 'lockproof'], { 'hold.js': hold, 'passing.js': PASSING });
  expect((await check(folder, '--locks')).stdout).toContain(
    'TTL 600000 ms, a hold that a later request ends',
  );
  expect((await checkJson(folder)).locks).toMatchObject([{ lifetime: 'hold' }, { lifetime: 'section' }]);
});

const UNREAD_CALL = `import { Redis } from 'ioredis';
import { ensure } from 'guards';
const redis = new Redis();
const FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
export async function ship(id) {
  const token = crypto.randomUUID();
  ensure(await redis.set('lock:' + id, token, 'PX', 8000, 'NX'));
  try { await dispatch(id); } finally { if (!(await redis.eval(FREE, 1, 'lock:' + id, token))) console.warn('lost'); }
}`;

test('the report, --locks and the rule name an unread call, and give the same advice', async () => {
  const config = JSON.stringify({ rules: { 'no-undecided-lock': 'error' } });
  const folder = project([], { 'a.js': UNREAD_CALL });
  const withRule = project([], { 'a.js': UNREAD_CALL, 'lockproof.config.json': config });
  for (const { stdout } of [await check(folder), await check(folder, '--locks'), await check(withRule)]) {
    const text = stdout.replaceAll(/\s+/g, ' ');
    expect(text).toContain('Cannot tell whether `ensure()` stops a request that did not get the lock');
    expect(text).toContain('Test the reply of the acquire in your own code');
    expect(text).not.toContain('lockproof: lock');
  }
});

test("an undecided lock's sentence names only a position that its heading does not", async () => {
  const unreadOptions = UNREAD_CALL.replace('{ ensure }', '{ options }')
    .replace(/ensure\((await .*)\);/, 'if (!($1)) return;')
    .replace("'PX', 8000, 'NX'", "'NX', ...options");
  const { stdout } = await check(project([], { 'a.js': unreadOptions }));
  expect(stdout).toContain('a.js:7:15  undecided');
  expect(stdout).toContain('contain NX and a TTL.');
  expect((await check(project([], { 'a.js': UNREAD_CALL }))).stdout).toContain('get the lock (a.js:7:3).');
});

test('a doubt that a comment has accepted says so', async () => {
  const code = UNREAD_CALL.replace('  ensure(', '  // lockproof: lock\n  ensure(');
  const { stdout } = await check(project([], { 'a.js': code }), '--locks');
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    '~ Your `lockproof: lock` comment accepts this doubt: Cannot tell whether `ensure()` stops',
  );
});

test('an undecided lock fails only on request, and shows the comment that settles it', async () => {
  const folder = project(LINTER, { 'a.js': UNDECIDED });
  expect(await check(folder)).toMatchObject({ code: 0 });
  const { code, stdout } = await check(folder, '--fail-on', 'undecided', '--format', 'agent');
  expect(code).toBe(1);
  const comment = /`([^`]*not-a-lock)`/.exec(stdout)?.[1] ?? '';
  writeFileSync(join(folder, 'a.js'), UNDECIDED.replace('  await', `  ${comment}\n  await`));
  expect(await check(folder, '--fail-on', 'undecided')).toMatchObject({ code: 0 });
});

test.each([
  [{ rules: { 'no-undecided-lock': 'error' } }, 1],
  [{ rules: { 'lockproof/no-undecided-lock': 'warn' } }, 1],
  [{ rules: { 'no-undecided-lock': 'off' } }, 0],
])(
  'with the configuration %j, an undecided lock makes check and the preset ci exit with %i',
  async (config, code) => {
    const folder = project(LINTER, {
      'a.js': UNDECIDED,
      'lockproof.config.json': JSON.stringify(config),
      'eslint.config.js':
        "import lockproof from 'eslint-plugin-lockproof';\nexport default [lockproof.configs.ci];",
    });
    expect(await check(folder)).toMatchObject({ code });
    expect(await check(folder, '--fail-on', 'error')).toMatchObject({ code: 0 });
    const eslint = join(root, 'node_modules/eslint/bin/eslint.js');
    expect(spawnSync(process.execPath, [eslint, 'a.js'], { cwd: folder }).status).toBe(code);
  },
);

test('a lock whose findings are disabled by a comment does not count as passing', async () => {
  const folder = project(LINTER, { 'a.js': `/* eslint-disable */\n${WRONG}` });
  const { code, stdout } = await check(folder, '--locks', '--fail-on', 'undecided');
  expect(stdout).toContain('! a.js:7:41: a comment or an exclusion hides lockproof/no-blind-release');
  expect(stdout).toMatch(/ 1 lock: 0 pass, 0 wrong, 0 undecided, 1 suppressed\.\n$/);
  expect(code).toBe(0);
});

test('a race between a read and the acquire is printed step by step', async () => {
  const text = `import { Redis } from 'ioredis';
import { PrismaClient } from '@prisma/client';
import { createLocks } from 'lockproof';
const locks = createLocks(new Redis());
const prisma = new PrismaClient();
export async function sell(id) {
  const item = await prisma.item.findUnique({ where: { id } });
  await locks.withLock('item:' + id, { ttlMs: 3000 }, async () => {
    await prisma.item.update({ where: { id }, data: { stock: item.stock - 1 } });
  });
}
`;
  const { stdout } = await check(project(LINTER, { 'a.js': text }), '--preset', 'strict');
  expect(stdout).toMatch(/no-stale-read[^]*\n {4}1\. A .* \(line 7\)\n {4}2\. B .*\n/);
});

test('--format github escapes its annotations, and starts paths at the repository', async () => {
  const folder = project(LINTER, { '.git/HEAD': '', 'api/a,b.js': WRONG.replace('locked', '100%') });
  const { stdout } = await check(join(folder, 'api'), '--format', 'github');
  expect(stdout).toMatch(
    /^::error file=api\/a%2Cb\.js,line=4,endLine=4,col=20,endColumn=\d+,title=lockproof\/require-unique-token::.*100%25.*%0A/,
  );
});

test.each([['--locks'], ['--json'], ['--fix-dry-run'], ['--format=agent'], ['--format=github']])(
  '%s prints no control character',
  async (flag) => {
    const folder = project([...LINTER, 'lockproof'], {
      'a\u001B[2J.js': WRONG.replace('locked', '\u001B]0;x\u0007\u009B\u202E'),
    });
    const { stdout } = await check(folder, flag);
    expect(stdout).toContain('\\u001b]0;x');
    expect(stdout.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202E]/u);
  },
);

test('a long line is cut around the call', async () => {
  const text = WRONG.replace('work();', `work('${'x'.repeat(5000)}');`);
  const { stdout } = await check(project(LINTER, { 'a.js': text }), 'a.js');
  expect(stdout).toMatch(/^ +6 \| ….{20}redis\.del\(key\); \}\n +\| {22}\^{14} release$/m);
});

const PIPE_BYTES = 65_536;

test('threads give the result of one thread, and a pipe receives all of it', async () => {
  const names = Array.from({ length: 60 }, (_, index) => `job${index}.js`);
  const folder = project(LINTER, Object.fromEntries(names.map((name) => [name, WRONG])));
  const { stdout } = await lockproof(['check', '--json', '--threads', '2'], { cwd: folder });
  expect((JSON.parse(stdout) as CheckJson).findings).toHaveLength(120);
  expect(stdout.length).toBeGreaterThan(2 * PIPE_BYTES);
  expect(stdout).toBe((await check(folder, '--json', '--threads', '1')).stdout);
});
