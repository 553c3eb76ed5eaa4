/** Which files `check` reads, what it says about the others, and which configuration applies to them. */
import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { WRONG as WRONG_GO } from '../../support/wrong-go.ts';
import { check, checkJson, LINTER, lockproof, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const wrongAt = (...names: string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, WRONG]));

test.each([
  [[], ['api/a.js', 'app/[id]/a.js', 'bin/sweep', 'web/built/a.js', 'web/gen/a.js']],
  [['api'], ['api/a.js']],
  [
    ['api/gen', 'built/a.js'],
    ['api/gen/a.js', 'built/a.js'],
  ],
  [['app/[id]/a.js'], ['app/[id]/a.js']],
  [['./{api,app}/**/*.js'], ['api/a.js', 'app/[id]/a.js']],
  [['--exclude', 'web', '--exclude', './a*/**'], ['bin/sweep']],
  [['api/a.js', '--exclude', 'api/'], []],
])('%j selects %j', async (args, expected) => {
  const folder = project(LINTER, {
    '.gitignore': 'built/\n',
    '.git/info/exclude': 'scratch.js\n',
    'api/scratch.js': WRONG,
    'api/.gitignore': '\uFEFFgen\r\n',
    'web/.gitignore': '!built/\n',
    'bin/sweep': `#!/usr/bin/env node\n${WRONG}`,
    ...wrongAt(
      'built/a.js',
      'api/a.js',
      'api/built/a.js',
      'api/gen/a.js',
      'app/[id]/a.js',
      'web/built/a.js',
      'web/gen/a.js',
    ),
  });
  expect((await checkJson(folder, ...args)).wrongFiles).toEqual(expected);
});

test('a file that would exhaust the heap fails alone', async () => {
  const cwd = project(LINTER, { 'a.js': WRONG, 'b.js': WRONG + 'f([1, 2, 3]);\n'.repeat(100_000) });
  const { code, stdout } = await lockproof(['check'], {
    cwd,
    env: { NODE_OPTIONS: '--max-old-space-size=128' },
  });
  expect(stdout).toMatch(/b\.js: not analysed: .*not enough memory[^]*1 wrong/);
  expect(code).toBe(2);
});

test('a file that fits the heap only once keeps its finding, and gets its fix with more memory', async () => {
  const cwd = project(LINTER, { 'a.js': WRONG + 'f([1, 2, 3]);\n'.repeat(15_000) });
  const check = (heap: number) =>
    lockproof(['check'], {
      cwd,
      env: { NODE_OPTIONS: `--max-old-space-size=${heap}`, LOCKPROOF_CACHE_DIR: join(cwd, '.cache') },
    });
  const { code, stdout } = await check(128);
  expect(stdout).toMatch(/not enough memory to verify[^]*1 wrong/);
  expect(code).toBe(1);
  const roomy = await check(1024);
  expect(roomy.stdout).toContain('--fix');
  expect(roomy.stdout).not.toContain('not enough memory');
});

test('every file has an outcome, and a failure gives exit code 2 after the other findings', async () => {
  const folder = project(LINTER, { ...wrongAt('a.js', 'a.test.js'), 'broken.js': `${WRONG}(` });
  symlinkSync('nowhere.js', join(folder, 'link.js'));
  const { outcomes } = await checkJson(folder);
  expect(Object.fromEntries(outcomes.map(({ file, status }) => [file, status]))).toEqual({
    'a.js': 'analysed',
    'a.test.js': 'skipped',
    'broken.js': 'failed',
    'link.js': 'skipped',
  });
  const { code, stdout } = await check(folder);
  expect(stdout).toMatch(
    /no-blind-release[^]*\n! broken\.js:8: not analysed: [^]*; 1 file not analysed\.\n$/,
  );
  expect(code).toBe(2);
});

test.each([
  ['lib/**/*.js', 2],
  ['*.go', 2],
  ['lock.rb', 2],
  ['notes.md', 1],
])('beside a finding, the argument %s gives exit code %i', async (path, code) => {
  const folder = project(LINTER, wrongAt('a.js', 'lock.rb', 'notes.md'));
  expect(await checkJson(folder, 'a.js', path)).toMatchObject({ code, wrongFiles: ['a.js'] });
});

test('a named folder without a source file fails, unless another argument has one', async () => {
  const folder = project(LINTER, { 'docs/a.md': '', 'src/a.js': '' });
  const stderr = 'lockproof: no source file matches docs\n';
  expect(await check(folder, 'docs')).toMatchObject({ code: 2, stderr });
  expect(await check(folder, 'docs', 'src')).toMatchObject({ code: 0, stderr });
});

test('a skipped file does not count as checked', async () => {
  const { stdout } = await check(project(LINTER, wrongAt('a.test.js')), 'a.test.js');
  expect(stdout).toMatch(/^1 file skipped .*\nNo file to check\.\n$/);
});

test('a lock is found in files with unusual headers', async () => {
  const files = {
    'attribute.vue': `<template><p title="<!--" /></template>\n<script>\n${WRONG}</script>\n<!-- end -->`,
    job: `\uFEFF#!/usr/bin/env nodejs\n${WRONG}`,
    'type.vue': `<script type="text/tsx">\n${WRONG}</script>`,
    'utf16.js': Buffer.from(`\uFEFF订单: {}\n${WRONG}`, 'utf16le'),
  };
  expect((await checkJson(project(LINTER, files))).wrongFiles).toEqual(Object.keys(files));
});

test('an unreadable package.json does not end the run', async () => {
  const folder = project(LINTER, { 'api/package.json/empty': '', 'api/a.js': WRONG });
  expect(await checkJson(folder)).toMatchObject({ code: 1, wrongFiles: ['api/a.js'] });
});

test('--since reports changed and new files, and the unchanged half of their locks', async () => {
  const client = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
  const folder = project(LINTER, {
    ...wrongAt('old.js', 'edited.js', 'removed.js'),
    'end.js': `${client}export const end = (id) => redis.del('seat:lock:' + id);\n`,
  });
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], {
      cwd: folder,
      stdio: 'pipe',
    });
  git('init');
  git('add', '.');
  git('commit', '-m', 'Start');
  expect(await checkJson(folder, '--since', 'HEAD')).toMatchObject({ code: 0, files: 0 });
  git('rm', 'removed.js');
  writeFileSync(join(folder, 'edited.js'), `\n${WRONG}`);
  writeFileSync(
    join(folder, '开始.js'),
    `${client}export const start = (id) => redis.set('seat:lock:' + id, crypto.randomUUID(), 'EX', 8, 'NX');\n`,
  );
  expect(await checkJson(folder, '--since', 'HEAD')).toMatchObject({
    files: 2,
    wrongFiles: ['edited.js', 'end.js'],
  });
});

describe('configuration', () => {
  const INVOICE = WRONG.replaceAll('(key', "('invoice:lock'").replace("run('invoice:lock', ", 'run(');

  test('settings and rule levels come from ESLint, per file, also for languages that it does not lint', async () => {
    const folder = project([...LINTER, 'lockproof'], {
      'eslint.config.js': "export { default } from './shared.js';\n",
      'shared.js': `import lockproof from 'eslint-plugin-lockproof';
        export default [
          lockproof.configs.recommended,
          { settings: { lockproof: { ignoreKeys: ['invoice:', 'order:'], fixes: 'suggest-only' } } },
          { files: ['legacy/**'], rules: { 'lockproof/require-unique-token': 'off', 'lockproof/no-blind-release': 'warn' } },
        ];`,
      'invoice.ts': INVOICE,
      'order.go': WRONG_GO,
      'legacy/a.js': WRONG,
    });
    expect(await checkJson(folder, '--fix')).toMatchObject({
      changes: [],
      findings: [{ file: 'legacy/a.js', severity: 'warning' }],
    });
    expect((await checkJson(folder, '--no-eslint-config')).wrongFiles).toHaveLength(3);
  });

  test('an ESLint configuration that does not load fails the run and blocks --fix, if it concerns Lockproof', async () => {
    const folder = project([...LINTER, 'lockproof'], {
      'eslint.config.js': "import 'gone';\n",
      'a.js': WRONG,
    });
    expect(await check(folder)).toMatchObject({ code: 1 });
    writeFileSync(join(folder, 'eslint.config.js'), "import 'gone';\nimport 'eslint-plugin-lockproof';\n");
    expect(await checkJson(folder)).toMatchObject({
      code: 2,
      wrongFiles: ['a.js'],
      unread: [{ file: 'eslint.config.js' }],
    });
    expect(await check(folder, '--fix')).toMatchObject({ code: 2 });
    expect(readFileSync(join(folder, 'a.js'), 'utf8')).toBe(WRONG);
  });

  const withSettings = (settings: string): Record<string, string> => ({
    'eslint.config.js': `import lockproof from 'eslint-plugin-lockproof';
      export default [lockproof.configs.recommended, { settings: { lockproof: ${settings} } }];`,
    'a.js': WRONG,
  });

  test('a mistyped setting in the ESLint configuration is named', async () => {
    const { stderr } = await check(project(LINTER, withSettings("{ fixes: 'suggest' }")));
    expect(stderr).toMatch(/^lockproof: ignored in settings\.lockproof .*"fixes" must be one of .*\n$/);
  });

  test('an ESLint configuration that ends the process does not pass the run', async () => {
    const { code, stderr } = await lockproof(['check'], {
      cwd: project(LINTER, withSettings('process.exit(0)')),
    });
    expect(stderr).toContain('ended before the command had finished');
    expect(code).toBe(2);
  });

  test('the `language` setting applies, unless --lang is given', async () => {
    const folder = project(LINTER, withSettings("{ language: 'zh-CN' }"));
    expect((await check(folder)).stdout).toMatch(/请求 A[^]*共 1 把锁/);
    expect((await check(folder, '--lang', 'en')).stdout).not.toMatch(/\p{Script=Han}/u);
  });

  test('lockproof.config.json sets levels, excludes and settings', async () => {
    const config = { exclude: ['old/'], ignoreKeys: ['invoice:'], rules: { 'no-blind-release': 'off' } };
    const folder = project([], {
      'lockproof.config.json': JSON.stringify(config),
      'invoice.js': INVOICE,
      ...wrongAt('a.js', 'old/a.js'),
    });
    expect((await checkJson(folder)).findings).toMatchObject([
      { file: 'a.js', rule: 'lockproof/require-unique-token' },
    ]);
  });

  test('a mistake in lockproof.config.json is one line', async () => {
    const { code, stderr } = await check(
      project([], { 'lockproof.config.json': '{ "exlude": [] }', 'a.js': WRONG }),
    );
    expect(stderr).toMatch(/^lockproof: .*lockproof\.config\.json.*exlude.*\n$/);
    expect(code).toBe(2);
  });
});
