/** What ESLint's own command line prints and plans. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check, ESLINT, LINTER, project } from '../../support/hosts/command-line.ts';
import { WRONG } from '../cli/samples.ts';

const CONFIG = `import { subscribe } from 'node:diagnostics_channel';
import plugin from 'eslint-plugin-lockproof';
subscribe('lockproof:work', ({ plan }) => plan && console.error('planned'));
export default [plugin.configs.recommended, { settings: { lockproof: { cache: true } } }];`;

const OTHER_LOCK = WRONG.slice(WRONG.indexOf('export')).replace(
  'run(key, work) {',
  "bill(id, work) {\n  const key = 'bill:lock:' + id;",
);

function setUpEslint(files: Readonly<Record<string, string>> = {}) {
  const cwd = project(LINTER, { 'a.js': WRONG, 'eslint.config.js': CONFIG, ...files });
  const env = { ...process.env, LOCKPROOF_CACHE_DIR: join(cwd, '.cache') };
  const eslint = (...args: string[]) => {
    const options = { cwd, env, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, [...ESLINT, ...args], options);
    return { status, stdout, hasPlanned: stderr.includes('planned') };
  };
  return { cwd, eslint };
}

test('a plain run says what is fixable, also with stored results', () => {
  const { eslint } = setUpEslint();
  for (const { status, stdout } of [eslint('.'), eslint('.')]) {
    expect(stdout).toContain('2 errors and 0 warnings potentially fixable with the `--fix` option');
    expect(status).toBe(1);
  }
});

test('the findings of a baseline are not planned, nor fixed with a new lock beside them', async () => {
  const { cwd, eslint } = setUpEslint({ 'lockproof.config.json': '{ "baseline": "known.json" }' });
  await check(cwd, '--update-baseline');
  expect(eslint('--fix', '.')).toEqual({ status: 0, stdout: '', hasPlanned: false });

  writeFileSync(join(cwd, 'a.js'), WRONG + OTHER_LOCK);
  expect(eslint('--fix', '.')).toMatchObject({ status: 0, hasPlanned: true });
  expect(readFileSync(join(cwd, 'a.js'), 'utf8')).toContain(WRONG.slice(WRONG.indexOf('export')));
});

test("ESLint's bulk suppressions accept as many findings as they have counted", () => {
  const { cwd, eslint } = setUpEslint();
  expect([eslint('--suppress-all', '.').status, eslint('.').status]).toEqual([0, 0]);
  writeFileSync(join(cwd, 'a.js'), WRONG + OTHER_LOCK);
  expect(eslint('.').status).toBe(1);
});

test('a suppression whose finding is gone fails the run until it is pruned, as the upgrade step says', () => {
  const { eslint } = setUpEslint({
    'b.js': 'export {};',
    'eslint-suppressions.json': '{ "b.js": { "lockproof/no-unchecked-release": { "count": 1 } } }',
  });
  const runs = [[], ['--prune-suppressions'], []].map((flags) => eslint(...flags, 'b.js').status);
  expect(runs).toEqual([2, 0, 0]);
});
