/** `check` and ESLint agree on the baseline that the configuration names, and `init --ci` sets it up. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ESLint } from 'eslint';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { CALLERS, IMPORT, PLAIN, section } from './helper-project.ts';
import {
  check,
  checkJson,
  ESLINT,
  LINTER,
  lockproofHere,
  project,
} from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const BASELINE = 'lockproof-baseline.json';
const CI = "import lockproof from 'eslint-plugin-lockproof';\nexport default [lockproof.configs.ci];\n";

/** Other code compares the stored value, so no fix can change it. */
const UNFIXABLE = `${WRONG.replaceAll(/\(key(?=, 'locked'|\))/g, "('sweep:lock'")}
export const isOn = async () => (await redis.mget('sweep:lock', 'mode')).includes('locked');
`;

const runEslint = (cwd: string, ...args: string[]) =>
  spawnSync(process.execPath, [...ESLINT, ...args], { cwd, encoding: 'utf8' });

/** The ids of ESLint's messages, each after its file's name. */
function lint(cwd: string, path = '.'): string[] {
  const { stdout, stderr } = runEslint(cwd, '--format', 'json', path);
  expect(stderr).toBe('');
  return (JSON.parse(stdout) as ESLint.LintResult[]).flatMap(({ filePath, messages }) =>
    messages.map(({ messageId }) => `${filePath.split('/').at(-1)} ${messageId}`),
  );
}

const init = (cwd: string, ...flags: string[]) => lockproofHere(['init', '--yes', ...flags], { cwd });
const read = (cwd: string, file: string): string => readFileSync(join(cwd, file), 'utf8');

test("after the README's steps every job passes, and a new racing lock fails each of them", async () => {
  const cwd = project([...LINTER, '@typescript-eslint/parser'], {
    'eslint.config.js': 'export default [{ rules: {} }];\n',
    '.github/workflows/lint.yml': 'on: push\njobs:\n  lint:\n    steps:\n      - run: npx eslint .\n',
    '.gitlab-ci.yml': 'stages: [lint]\nlint:\n  stage: lint\n  script: [npx eslint .]',
    'sweep.js': UNFIXABLE,
    'order.js': WRONG,
  });
  expect((await init(cwd)).stdout).toMatch(/Fix what you can\..* init --ci$/m);
  expect((await checkJson(cwd, '--fix', '--unsafe-fixes')).wrongFiles).toEqual(['sweep.js']);
  expect(await init(cwd, '--ci')).toMatchObject({ code: 0, stderr: '' });

  const github = parse(read(cwd, '.github/workflows/lockproof.yml')) as {
    jobs: { check: { steps: { run?: string }[] } };
  };
  const gitlab = parse(read(cwd, '.gitlab-ci.yml')) as { lockproof: { script: string[] } };
  expect(gitlab).toMatchObject({ lint: { script: ['npx eslint .'] }, lockproof: { stage: 'lint' } });
  const commands = [github.jobs.check.steps.at(-1)?.run, gitlab.lockproof.script.at(-1)];
  const runJobs = async () => {
    const codes = [runEslint(cwd, '.').status];
    for (const command of commands)
      codes.push(
        (await lockproofHere(command?.replace('npx --no lockproof ', '').split(' ') ?? [], { cwd })).code,
      );
    return codes;
  };
  expect(await runJobs()).toEqual([0, 0, 0]);
  expect((await checkJson(cwd, '--no-baseline')).wrongFiles).toEqual(['sweep.js']);

  writeFileSync(
    join(cwd, 'sweep.js'),
    UNFIXABLE + WRONG.slice(WRONG.indexOf('export')).replace('run', 'pay'),
  );
  expect(JSON.parse((await init(cwd, '--ci', '--json')).stdout)).toMatchObject({ baseline: null, jobs: [] });
  expect(await runJobs()).toEqual([1, 1, 1]);
});

test('--fix names the unsafe fixes while the baseline still has findings', async () => {
  const cwd = project([], { 'a.js': UNFIXABLE });
  await check(cwd, '--baseline', 'old.json', '--update-baseline');
  expect((await check(cwd, '--baseline', 'old.json', '--fix')).stdout).toContain(
    '--fix-dry-run --unsafe-fixes',
  );
});

test('ESLint reports a new call of a recorded helper at that call, also after a fix of the helper', async () => {
  const cwd = project([...LINTER, 'lockproof'], { 'eslint.config.js': CI, 'locks.js': PLAIN, ...CALLERS });
  await init(cwd, '--ci');
  expect(lint(cwd)).toEqual([]);
  writeFileSync(join(cwd, 'bill.js'), IMPORT + section('bill'));
  expect(new Set(lint(cwd, 'bill.js'))).toEqual(new Set(['bill.js callsRecordedHelper']));
  expect(await check(cwd)).toMatchObject({ code: 1 });

  expect(await check(cwd, '--fix')).toMatchObject({ code: 0 });
  expect(read(cwd, 'locks.js')).toContain('optional token');
  expect(lint(cwd)).toEqual([]);
  writeFileSync(join(cwd, 'pack.js'), IMPORT + section('pack'));
  expect(new Set(lint(cwd).map((message) => message.split(' ')[0]))).toEqual(new Set(['pack.js']));
});

test('a recorded finding is not reported in the module that causes it, nor in a script', async () => {
  const cwd = project(LINTER, {
    'eslint.config.js': CI.replace('configs.ci', 'configs.ci, lockproof.configs.lua'),
    'owner.js': "export const owner = () => 'me';\n",
    'a.js': `import { owner } from './owner.js';\n${WRONG.replace("'locked'", 'owner()')}`,
    'release.lua': "-- KEYS[1]: lock of the order\nreturn redis.call('DEL', KEYS[1])\n",
  });
  expect(lint(cwd)).toEqual(
    expect.arrayContaining(['owner.js breaksLock', expect.stringMatching(/^release/)]),
  );
  await init(cwd, '--ci');
  expect(lint(cwd)).toEqual([]);
});

test('a baseline of version 1 applies only once the configuration names it', async () => {
  const entry = { file: 'a.js', rule: 'lockproof/no-blind-release', count: 1 };
  const findings = [{ ...entry, code: 'try { await work(); } finally { await redis.del(key); }' }];
  const stored = JSON.stringify({ version: 1, findings });
  const cwd = project(LINTER, { 'eslint.config.js': CI, 'a.js': WRONG, [BASELINE]: stored });
  expect(lint(cwd)).toHaveLength(2);
  await init(cwd, '--ci');
  expect(read(cwd, BASELINE)).toBe(stored);
  expect(lint(cwd)).toHaveLength(1);
  expect((await checkJson(cwd)).findings).toMatchObject([{ rule: 'lockproof/require-unique-token' }]);
});

test('a missing baseline is an error, and only the flag records it again', async () => {
  const config = '{ "baseline": "known.json" }';
  const cwd = project(LINTER, { 'eslint.config.js': CI, 'a.js': WRONG, 'lockproof.config.json': config });
  const error = {
    stderr: expect.stringContaining('lockproof check --baseline known.json --update-baseline') as string,
  };
  expect(await check(cwd)).toMatchObject({ code: 2, ...error });
  expect(runEslint(cwd, '.')).toMatchObject({ status: 2, ...error });
  await check(cwd, '--baseline', 'known.json', '--update-baseline');
  expect(await checkJson(cwd)).toMatchObject({ code: 0, baseline: { file: 'known.json', old: 2 } });
});

describe('init --ci', () => {
  test.each([
    ['{}', '{\n  "baseline": "../lockproof-baseline.json"\n}'],
    [
      '// {}\n{\n\t"tests": true\n}',
      '// {}\n{\n\t"baseline": "../lockproof-baseline.json",\n\t"tests": true\n}',
    ],
  ])("names the baseline in a package's own configuration %j", async (before, after) => {
    const cwd = project([], { 'api/lockproof.config.json': before, 'api/a.js': WRONG, 'b.js': WRONG });
    await init(cwd, '--ci');
    expect(read(cwd, 'api/lockproof.config.json')).toBe(after);
    expect(await checkJson(cwd)).toMatchObject({ code: 0, baseline: { old: 4 } });
  });

  test('records nothing unasked', async () => {
    const cwd = project([], { 'lockproof.config.json': '{}', 'a.js': WRONG, '.gitlab-ci.yml': '' });
    const { code, stdout } = await lockproofHere(['init', '--ci'], { cwd });
    expect({ code, isRecorded: existsSync(join(cwd, BASELINE)) }).toEqual({ code: 0, isRecorded: false });
    expect(read(cwd, '.gitlab-ci.yml')).toBe('');
    expect(stdout).toContain('init --ci --yes');
  });

  test("writes the job for the project's folder and package manager, and warns of ignored tarballs", async () => {
    const manifest = { name: 'api', dependencies: { lockproof: 'file:vendor/lockproof-1.0.0.tgz' } };
    const root = project([], {
      '.gitignore': '*.tgz\n',
      'api/package.json': JSON.stringify(manifest),
      'api/pnpm-lock.yaml': '',
      'api/vendor/lockproof-1.0.0.tgz': '',
      'api/a.js': '',
    });
    const cwd = join(root, 'api');
    const git = (...args: string[]) => spawnSync('git', args, { cwd });
    git('init', '--quiet', root);
    git('remote', 'add', 'origin', 'git@github.example:shop/api.git');
    expect((await init(cwd, '--ci')).stdout).toContain('Run: git add --force vendor/lockproof-1.0.0.tgz');
    expect(parse(read(root, '.github/workflows/lockproof.yml'))).toMatchObject({
      jobs: { check: { defaults: { run: { 'working-directory': 'api' } } } },
    });
    expect(read(root, '.github/workflows/lockproof.yml')).toContain('run: pnpm exec lockproof check');
    git('add', '--force', 'vendor');
    expect(JSON.parse((await init(cwd, '--json')).stdout)).toMatchObject({ ignored: [] });
  });
});
