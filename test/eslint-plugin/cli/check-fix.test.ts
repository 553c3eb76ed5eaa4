/** `lockproof check --fix`: what is left on disk is a project that works, or the one that was there. */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  linkSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replaceFiles } from '../../../eslint-plugin/src/cli/shared/replace-files.ts';
import {
  check,
  checkJson,
  LINTER,
  lockproof,
  project,
  type CheckJson,
} from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const WITHOUT_RUNTIME = `{
  "name": "shop",
  "private": true,
  "type": "module",
  "files": ["src"],
  "dependencies": {
    "ioredis": "^5.0.0",
    "pg": "^8.0.0"
  },
  "devDependencies": {
    "eslint": "^9.0.0"
  }
}
`;

const RUNTIME = '"lockproof": "file:vendor/lockproof.tgz"';
const MANIFEST = WITHOUT_RUNTIME.replace('"^9.0.0"', `"^9.0.0",\n    ${RUNTIME}`);

const read = (folder: string, file: string): string => readFileSync(join(folder, file), 'utf8');

test('the runtime moves to the production dependencies, and nothing is installed', async () => {
  const folder = project(LINTER, { 'package.json': MANIFEST, 'pnpm-lock.yaml': '', 'src/a.js': WRONG });
  const { code, stdout } = await check(folder, '--fix');
  expect(stdout).toContain('Fixed 1 file: src/a.js\n');
  expect(stdout).toContain('lockproof was added to the dependencies in package.json.');
  expect(stdout).toContain('pnpm install\n');
  expect(code).toBe(0);
  expect(read(folder, 'package.json')).toBe(WITHOUT_RUNTIME.replace('    "pg"', `    ${RUNTIME},\n    "pg"`));
  expect(readdirSync(join(folder, 'node_modules')).sort()).toEqual([...LINTER].sort());
});

test("a workspace package gets the root's tarball, by a path that works from its folder", async () => {
  const folder = project(LINTER, {
    'package.json': MANIFEST,
    'apps/api/package.json': WITHOUT_RUNTIME,
    'apps/api/a.js': WRONG,
  });
  await check(folder, '--fix');
  expect(read(folder, 'apps/api/package.json')).toContain('"lockproof": "file:../../vendor/lockproof.tgz"');
});

test('a published package keeps its manifest, and its fix uses Lua', async () => {
  const published = MANIFEST.replace('  "private": true,\n', '');
  const folder = project(LINTER, { 'package.json': published, 'src/a.js': WRONG });
  expect((await check(folder, '--fix')).code).toBe(0);
  expect(read(folder, 'package.json')).toBe(published);
  expect(read(folder, 'src/a.js')).toContain('redis.eval(RELEASE_LOCK_SCRIPT');
});

test('without a known source of the runtime, no fix depends on it', async () => {
  const folder = project(LINTER, { 'package.json': WITHOUT_RUNTIME, 'a.js': WRONG });
  await check(folder, '--fix');
  expect(read(folder, 'package.json')).toBe(WITHOUT_RUNTIME);
  expect(read(folder, 'a.js')).not.toContain("'lockproof'");
});

test('an invalid package.json is left alone, without a stack trace', async () => {
  const broken = MANIFEST.replace(RUNTIME, `${RUNTIME},`);
  const folder = project(LINTER, { 'package.json': broken, 'a.js': WRONG });
  expect((await check(folder, '--fix')).stderr).not.toMatch(/^ +at /m);
  expect(read(folder, 'package.json')).toBe(broken);
  expect(read(folder, 'a.js')).not.toContain("'lockproof'");
});

test('a fix that changes behaviour needs --unsafe-fixes, which lists the change', async () => {
  const unchecked = WRONG.replace('const ok = ', '')
    .replace('  if (!ok) return;\n', '')
    .replace('key, work) {', "work) {\n  const key = 'seat:lock';");
  const folder = project([...LINTER, 'lockproof'], { 'a.js': unchecked });
  const safe = await check(folder, '--fix');
  expect(safe.code).toBe(1);
  expect(safe.stdout).toMatch(/^Unsafe fixes are left\..+ --fix --unsafe-fixes\nChecked /m);
  const { code, stdout } = await check(folder, '--fix', '--unsafe-fixes');
  expect(stdout).not.toContain('Unsafe fixes are left');
  expect(stdout).toMatch(/^a\.js:\d+ {2}unsafe fix {2}.+\n {2}! \S/m);
  expect(read(folder, 'a.js')).toContain('throw ');
  expect(code).toBe(0);
});

test('a fix changes the callers in other files, or nothing if one of them is excluded', async () => {
  const folder = project([...LINTER, 'lockproof'], {
    'lock.js': `import { Redis } from 'ioredis';
const redis = new Redis();
export async function lock(id) { return (await redis.set('seat:lock:' + id, '1', 'EX', 8, 'NX')) === 'OK'; }
export async function unlock(id) { await redis.del('seat:lock:' + id); }
`,
    'book.js': `import { lock, unlock } from './lock.js';
export async function book(id, work) {
  if (!(await lock(id))) return;
  try { await work(); } finally { await unlock(id); }
}
`,
  });
  expect(await checkJson(folder, '--fix', '--exclude', 'book.js')).toMatchObject({ code: 1, changes: [] });
  expect(await checkJson(folder, '--fix', 'lock.js')).toMatchObject({ code: 0, repairedFiles: 2 });
});

test('Ctrl-C writes nothing', async () => {
  const names = Array.from({ length: 200 }, (_, index) => `job${index}.js`);
  const folder = project([...LINTER, 'lockproof'], Object.fromEntries(names.map((name) => [name, WRONG])));
  // With `--lang`, the configuration is first read, and prints, when the run has started.
  writeFileSync(join(folder, 'eslint.config.js'), "console.log('lockproof');\nexport default [{}];\n");
  const run = await lockproof(['check', '--fix', '--lang', 'en'], {
    cwd: folder,
    onOutput: (child) => child.kill('SIGINT'),
  });
  expect(run).toMatchObject({ code: 130, stderr: '' });
  expect(names.filter((name) => read(folder, name) !== WRONG)).toEqual([]);
});

test('mode, owner, hard links and symbolic links stay', async () => {
  const folder = project([...LINTER, 'lockproof'], { 'a.js': WRONG, 'b.js': WRONG });
  const path = join(folder, 'a.js');
  if (process.getuid?.() === 0) chownSync(path, 4001, 4002);
  chmodSync(path, 0o2776);
  symlinkSync('a.js', join(folder, 'link.js'));
  linkSync(join(folder, 'b.js'), join(folder, 'b.copy'));
  const { mode, uid, gid } = statSync(path);
  await check(folder, '--fix');
  expect(statSync(path)).toMatchObject({ mode, uid, gid });
  expect(readlinkSync(join(folder, 'link.js'))).toBe('a.js');
  for (const file of ['a.js', 'b.copy']) expect(read(folder, file)).toContain('releaseLease(');
});

test('--fix-dry-run prints a patch and writes nothing; git applies it, and the result is that of --fix', async () => {
  const files = { 'package.json': MANIFEST, 'src/a.js': WRONG, 'src/b.js': WRONG };
  const [dry, wet] = [project(LINTER, files), project(LINTER, files)];
  const { code, stdout } = await check(dry, '--fix-dry-run', '--json');
  const { changes, install, repairedFiles, findings } = JSON.parse(stdout) as CheckJson;
  expect(changes.map(({ file }) => file)).toEqual(['src/a.js', 'src/b.js', 'package.json']);
  expect({ code, install, repairedFiles, findings: findings.length }).toEqual({
    code: 1,
    install: 'npm install',
    repairedFiles: 0,
    findings: 4,
  });
  expect(read(dry, 'src/a.js')).toBe(WRONG);

  const text = await check(dry, '--fix-dry-run');
  expect(text.stdout).toContain('\n-  try { await work(); } finally { await redis.del(key); }\n');
  expect(text.stdout).toMatch(/\n--fix would change 3 files like this\. Nothing was written\.\n/);

  const patch = changes.map(({ diff }) => diff).join('');
  expect(text.stdout).toContain(patch);
  execFileSync('git', ['apply', '-'], { cwd: dry, input: text.stdout });
  await check(wet, '--fix');
  for (const file of Object.keys(files)) expect(read(dry, file)).toBe(read(wet, file));
});

test('a byte order mark and line ends stay', async () => {
  const folder = project([...LINTER, 'lockproof'], {
    'package.json': MANIFEST.replaceAll('\n', '\r\n'),
    'a.js': `\uFEFF${WRONG.replaceAll('\n', '\r\n')}// 锁\r\n`,
  });
  await check(folder, '--fix');
  const repaired = read(folder, 'a.js');
  expect(repaired).toMatch(/^\uFEFFimport[^]*releaseLease\(lease\)[^]*\/\/ 锁\r\n$/);
  for (const text of [repaired, read(folder, 'package.json')]) expect(text).not.toMatch(/[^\r]\n/);
});

test.each([
  ['Windows-1252', Buffer.from(WRONG.replace('work();', "work('café');"), 'latin1')],
  ['UTF-16', Buffer.from(`\uFEFF// 锁\n${WRONG}`, 'utf16le')],
])('a file in %s keeps its finding and its bytes', async (_, saved) => {
  const folder = project([...LINTER, 'lockproof'], { 'a.js': saved });
  const { code, stdout } = await check(folder, '--fix', '--unsafe-fixes');
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('is not UTF-8');
  expect(code).toBe(1);
  expect(readFileSync(join(folder, 'a.js'))).toEqual(saved);
});

test('nothing is written if the runtime would go into a manifest that is not UTF-8', async () => {
  const manifest = Buffer.from(MANIFEST.replace('{', '{ "author": "René",'), 'latin1');
  const folder = project([...LINTER, 'lockproof'], { 'package.json': manifest, 'a.js': WRONG });
  const { code, stderr } = await check(folder, '--fix');
  expect(stderr).toContain('package.json was not edited, because it is not UTF-8');
  expect(code).toBe(2);
  expect([readFileSync(join(folder, 'package.json')), read(folder, 'a.js')]).toEqual([manifest, WRONG]);
});

test('either all files change or none does', () => {
  const folder = project([], { 'a.js': 'a', 'b.js': 'b' });
  const change = (file: string, from: string) => ({
    path: join(folder, file),
    before: Buffer.from(from),
    after: Buffer.from('new'),
  });
  const files = readdirSync(folder);
  expect(() => {
    replaceFiles([change('a.js', 'a'), change('b.js', 'what it was before')]);
  }).toThrow('b.js');
  expect(() => {
    replaceFiles([change('a.js', 'a'), change('gone.js', '')]);
  }).toThrow('ENOENT');
  expect([read(folder, 'a.js'), read(folder, 'b.js')]).toEqual(['a', 'b']);
  expect(readdirSync(folder)).toEqual(files);
  replaceFiles([change('a.js', 'a'), change('b.js', 'b')]);
  expect([read(folder, 'a.js'), read(folder, 'b.js')]).toEqual(['new', 'new']);
});
