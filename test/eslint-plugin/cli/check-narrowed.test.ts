/** A run over named or changed files reports what a full run reports for the locks that depend on them. */
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const RELEASE = `if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, owner))) console.warn('lost');`;
const FILES = {
  'lib/mutex.js': `import { Redis } from 'ioredis';
const redis = new Redis();
export async function lock(key, owner) {
  return (await redis.set(key, owner, 'EX', 30, 'NX')) !== null;
}
export async function unlock(key, owner) {
  ${RELEASE}
}
`,
  'lib/ids.js': 'export const newId = () => crypto.randomUUID();\n',
  'lib/index.js': "export * from './mutex.js';\nexport * from './ids.js';\n",
  'app/invoice.js': `import { lock, newId, unlock } from '../lib/index.js';
export async function issue(id, send) {
  const owner = newId();
  if (!(await lock('invoice:lock:' + id, owner))) return;
  try { await send(); } finally { await unlock('invoice:lock:' + id, owner); }
}
`,
  'unrelated.js': WRONG,
};
const BLIND = { ...FILES, 'lib/mutex.js': FILES['lib/mutex.js'].replace(RELEASE, 'await redis.del(key);') };

function commit(files: Readonly<Record<string, string>>): string {
  const cwd = project(LINTER, { '.gitignore': 'node_modules\n', ...files });
  for (const args of [['init'], ['add', '.'], ['commit', '--message=Start']])
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], {
      cwd,
      stdio: 'pipe',
    });
  return cwd;
}

test.each([
  ['lib/ids.js', "export const newId = () => 'billing';\n"],
  ['lib/mutex.js', FILES['lib/mutex.js'].replace(/return (.*) !== null/, 'return [$1]')],
])('a change of %s that breaks an unchanged caller fails the run', async (file, text) => {
  const folder = commit(FILES);
  writeFileSync(join(folder, file), text);
  for (const args of [['--since', 'HEAD'], [file]])
    expect(await checkJson(folder, ...args)).toMatchObject({ code: 1, wrongFiles: ['app/invoice.js'] });
});

test('a change of a class is checked where its interface is used', async () => {
  const mutex = FILES['lib/mutex.js']
    .replace(
      'export async function lock',
      "import type { Mutex } from './port.js';\nexport class RedisMutex implements Mutex {\nasync lock",
    )
    .replace('export async function unlock', 'async unlock')
    .concat('}\n');
  const folder = commit({
    'port.ts':
      'export interface Mutex {\n  lock(key: string, owner: string): Promise<boolean>;\n  unlock(key: string, owner: string): Promise<void>;\n}\n',
    'adapter.ts': mutex,
    'invoice.ts': `import type { Mutex } from './port.js';
export async function issue(mutex: Mutex, id: string, send: () => Promise<void>) {
  const owner = crypto.randomUUID();
  if (!(await mutex.lock('invoice:lock:' + id, owner))) return;
  try { await send(); } finally { await mutex.unlock('invoice:lock:' + id, owner); }
}
`,
  });
  writeFileSync(join(folder, 'adapter.ts'), mutex.replace(/return (.*) !== null/, 'return [$1]'));
  expect((await checkJson(folder, '--since', 'HEAD')).wrongFiles).toEqual(['invoice.ts']);
});

test('the callers of a deleted helper are checked', async () => {
  const folder = commit({
    ...FILES,
    'app/invoice.js': FILES['app/invoice.js']
      .replace('index.js', 'mutex.js')
      .replace('newId()', 'crypto.randomUUID()'),
  });
  rmSync(join(folder, 'lib/mutex.js'));
  expect(await check(folder, '--since', 'HEAD', '--fail-on', 'undecided')).toMatchObject({ code: 1 });
});

test('a changed configuration applies to all files below it', async () => {
  const folder = commit(FILES);
  writeFileSync(join(folder, 'lockproof.config.json'), '{}');
  expect((await checkJson(folder, '--since', 'HEAD')).wrongFiles).toEqual(['unrelated.js']);
});

test.each(['app/invoice.js', 'app'])(
  '%s fails with the finding of its helper, unless that is excluded',
  async (path) => {
    const folder = commit(BLIND);
    expect(await checkJson(folder, path)).toMatchObject({ code: 1, wrongFiles: ['lib/mutex.js'] });
    expect(await checkJson(folder, path, '--exclude', 'lib')).toMatchObject({
      code: 0,
      summary: { wrong: 0, pass: 0, suppressed: 1 },
    });
  },
);

test("ESLint's levels for the helper apply when only its caller is named", async () => {
  const folder = commit({
    ...BLIND,
    'eslint.config.js': `import lockproof from 'eslint-plugin-lockproof';
      export default [lockproof.configs.recommended, { files: ['lib/**'], rules: { 'lockproof/no-blind-release': 'warn' } }];`,
  });
  expect((await checkJson(folder, 'app/invoice.js')).findings).toMatchObject([{ severity: 'warning' }]);
});

test("a level in lockproof.config.json outranks the default of ESLint's preset", async () => {
  const folder = project(LINTER, {
    'a.js': WRONG,
    'eslint.config.js':
      "import lockproof from 'eslint-plugin-lockproof';\nexport default [lockproof.configs.recommended];",
    'lockproof.config.json': '{ "rules": { "no-blind-release": "warn" } }',
  });
  expect((await checkJson(folder)).findings).toMatchObject([{ severity: 'error' }, { severity: 'warning' }]);
});

test('a folder in which nothing was checked fails, but a named test passes the strictest level', async () => {
  const folder = project(LINTER, { 'exams/test/grade.js': WRONG });
  expect(await check(folder)).toMatchObject({ code: 2 });
  expect(await check(folder, 'exams/test/grade.js', '--fail-on', 'undecided')).toMatchObject({ code: 0 });
});
