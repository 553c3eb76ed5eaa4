/** The report by lock, and the other formats. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check, checkJson, lockproof, type CheckJson } from './lockproof.js';
import { LINTER, project, WRONG } from './project.js';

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

test('a wrong lock is one entry, with frames for its acquire and release and one next step', async () => {
  const { stdout } = await check(project([...LINTER, 'lockproof'], FILES));
  expect(stdout).toContain(`Wrong lock  key  TTL 8000 ms
  acquire  a.js:4:20
     4 | const ok = await redis.set(key, 'locked', 'PX', 8000, 'NX');
       |                  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  release  a.js:6:41
     6 | try { await work(); } finally { await redis.del(key); }
       |                                       ^^^^^^^^^^^^^^
`);
  expect(stdout.match(/--fix repairs it/g)).toHaveLength(1);
  expect(stdout).not.toContain('passing.js');
  expect(stdout).toMatch(/\n3 locks: 1 pass, 1 wrong, 1 undecided\n$/);
});

test('a finding in a helper is shown with its code, under the lock of its caller', async () => {
  const folder = project(LINTER, {
    'lock.js': WRONG.replace('run', 'withLock'),
    'ship.js':
      "import { withLock } from './lock.js';\nexport const ship = (work) => withLock('ship:lock', work);",
  });
  expect((await check(folder)).stdout).toMatch(/no-blind-release\n +6 \| .*redis\.del[^]*\n1 lock: /);
  expect((await checkJson(folder)).findings.map(({ lockId }) => lockId)).toEqual(['ship:lock', 'ship:lock']);
});

test('--locks and --json list every lock with its evidence', async () => {
  const folder = project([...LINTER, 'lockproof'], FILES);
  expect((await check(folder, '--locks')).stdout).toMatch(
    /^Passing lock {2}seat:\* .*\n {2}acquire {2}passing\.js:4:\d+\n(?:.+\n)* {2}· \S/m,
  );
  expect((await checkJson(folder)).locks).toMatchObject([
    { verdict: 'wrong', ttlMs: 8000, findings: [0, 1], uses: [{ role: 'acquire' }, { role: 'release' }] },
    { verdict: 'pass', keyPattern: 'seat:*' },
    { verdict: 'undecided' },
  ]);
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

test('a lock whose findings are disabled by a comment does not count as passing', async () => {
  const folder = project(LINTER, { 'a.js': `/* eslint-disable */\n${WRONG}` });
  const { code, stdout } = await check(folder, '--locks', '--fail-on', 'undecided');
  expect(stdout).toContain('! a.js:7:41: a comment disables lockproof/no-blind-release');
  expect(stdout).toMatch(/\n1 lock: 0 pass, 0 wrong, 0 undecided, 1 suppressed\n$/);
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
  expect(stdout).toMatch(/no-stale-read[^]*\n {4}1\. B .*\n {4}2\. A .* \(line 7\)\n/);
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
  expect(stdout).toMatch(/^ +6 \| ….{20}redis\.del\(key\); \}\n +\| {22}\^{14}$/m);
});

test('threads give the result of one thread, and a pipe receives all of it', async () => {
  const names = Array.from({ length: 150 }, (_, index) => `job${index}.js`);
  const folder = project(LINTER, Object.fromEntries(names.map((name) => [name, WRONG])));
  const { stdout } = await lockproof(['check', '--json', '--threads', '2'], { cwd: folder });
  expect((JSON.parse(stdout) as CheckJson).findings).toHaveLength(300);
  expect(stdout).toBe((await check(folder, '--json', '--threads', '1')).stdout);
});
