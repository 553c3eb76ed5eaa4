/** ESLint's command line gets a plan only if it may apply or print a fix. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ESLINT } from '../cli/lockproof.ts';
import { LINTER, project, WRONG } from '../cli/project.ts';

const CONFIG = `import { subscribe } from 'node:diagnostics_channel';
import plugin from 'eslint-plugin-lockproof';
subscribe('lockproof:work', ({ plan }) => plan && console.error('planned'));
export default [plugin.configs.recommended, { settings: { lockproof: { cache: true } } }];`;

function setUpEslint(files: Readonly<Record<string, string>> = {}) {
  const cwd = project(LINTER, { 'a.js': WRONG, 'eslint.config.js': CONFIG, ...files });
  const env = { ...process.env, LOCKPROOF_CACHE_DIR: join(cwd, '.cache') };
  return (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
    return { status, stdout, hasPlanned: stderr.includes('planned') };
  };
}

test('a run that only reports plans nothing and gives no advice, and a later JSON report has the fix', () => {
  const node = setUpEslint();
  const plain = node(...ESLINT, 'a.js');
  expect(plain).toMatchObject({ status: 1, hasPlanned: false });
  expect(plain.stdout).toMatch(/deletes B's lock here +lockproof\/no-blind-release/);
  expect(node(...ESLINT, '-f', 'json', 'a.js').stdout).toContain('"fix":{"range"');
});

test.each([
  '--fix-dry-run',
  '--cache',
  '--format=json-with-metadata',
  '-c=lint-base.js --fix',
  '-o=lint-report.json -f json',
  '--f json',
  // An option that the plugin does not know, which ESLint reads as `--fix`.
  '--no-fix=false',
])('%s plans', (flags) => {
  const node = setUpEslint({ 'lint-base.js': CONFIG });
  expect(node(...ESLINT, ...flags.split(' '), 'a.js').hasPlanned).toBe(true);
});

test('options that are known to need no fix plan nothing, in any spelling', () => {
  const node = setUpEslint({ 'lint-base.js': CONFIG });
  const flags = '-c=lint-base.js --f=stylish --max-warnings 0 --no-color --quiet'.split(' ');
  expect(node(...ESLINT, ...flags, 'a.js')).toMatchObject({ status: 1, hasPlanned: false });
});

test('a suppression whose finding is gone fails the run until it is pruned, as the upgrade step says', () => {
  const node = setUpEslint({
    'b.js': 'export {};',
    'eslint-suppressions.json': '{ "b.js": { "lockproof/no-unchecked-release": { "count": 1 } } }',
  });
  const runs = [[], ['--prune-suppressions'], []].map((flags) => node(...ESLINT, ...flags, 'b.js').status);
  expect(runs).toEqual([2, 0, 0]);
});

test("a script that uses ESLint's API gets fixes, even if it is named like ESLint's own", () => {
  const node = setUpEslint({
    'bin/eslint.js': `import { ESLint } from 'eslint';
const [result] = await new ESLint({ fix: true }).lintFiles('a.js');
console.log(result.output);`,
  });
  const { stdout } = node('bin/eslint.js');
  expect(stdout).toContain('await work()');
  expect(stdout).not.toContain('redis.del(key)');
});
