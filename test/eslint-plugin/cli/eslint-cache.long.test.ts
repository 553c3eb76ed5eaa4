/** `eslint --cache --fix` reaches the callers that it has cached as clean before their helper took a token. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { IMPORT, PLAIN, section } from './helper-project.ts';
import { ESLINT, ORDERED_ENV } from './lockproof.ts';
import { LINTER, project, WRONG } from './project.ts';

const CONFIG = "import lockproof from 'eslint-plugin-lockproof';\nexport default [lockproof.configs.ci];\n";

test.each([
  ['a file', [], '.eslintcache'],
  ['a folder', ['--cache-location', 'cache/'], 'cache/notes.txt'],
])('with the cache in %s', (_name, flags, kept) => {
  const cwd = project([...LINTER, 'lockproof'], {
    'eslint.config.js': CONFIG,
    'bill.js': IMPORT + section('bill'),
    'locks.js': PLAIN,
    'cache/notes.txt': '',
  });
  // The caller comes first, so the first run caches it as clean. The second run fixes it, and the third edits nothing.
  const args = [...ESLINT, '--cache', ...flags, '--fix', 'bill.js', 'locks.js'];
  const fix = () => spawnSync(process.execPath, args, { cwd, env: ORDERED_ENV }).status;
  expect([fix(), fix(), fix()].at(-1)).toBe(0);
  expect(readFileSync(join(cwd, 'bill.js'), 'utf8')).toContain('unlock(key, token)');
  expect(existsSync(join(cwd, kept))).toBe(true);
});

test('the cache stays if ESLint does not apply the fix', () => {
  const cwd = project(LINTER, { 'eslint.config.js': CONFIG, 'run.js': WRONG });
  const args = [...ESLINT, '--cache', '--fix', '--fix-type', 'layout', '.'];
  expect(spawnSync(process.execPath, args, { cwd }).status).toBe(1);
  expect(existsSync(join(cwd, '.eslintcache'))).toBe(true);
});
