/** `check --fix` leaves a file as the project's Prettier formats it, and updates only the tests that it may edit. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check as isFormatted, format } from 'prettier';
import { expect, test } from 'vitest';
import { check, LINTER, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

/** Narrower than any width that the fixer infers from a file. */
const STYLE = { parser: 'babel', printWidth: 30, useTabs: true };
const FORMATTED = await format(WRONG, STYLE);
const CONFIG = `require('fs').writeFileSync(__dirname + '/ran', '');\nmodule.exports = ${JSON.stringify(STYLE)};\n`;

const read = (folder: string, file: string): string => readFileSync(join(folder, file), 'utf8');

test('only a file that was formatted, and is not ignored, is formatted again', async () => {
  const folder = project([...LINTER, 'prettier'], {
    'prettier.config.cjs': CONFIG,
    '.prettierignore': 'ignored.js\n',
    'formatted.js': FORMATTED,
    'ignored.js': FORMATTED,
    'own-style.js': WRONG,
    'broken/.prettierrc': '{ "plugins": ["not-installed"] }',
    'broken/a.js': FORMATTED,
  });
  expect((await check(folder, '--fix')).stdout).toContain(
    'Fixed 4 files: broken/a.js, formatted.js, ignored.js, own-style.js',
  );
  const files = ['formatted.js', 'ignored.js', 'own-style.js', 'broken/a.js'];
  expect(await Promise.all(files.map((file) => isFormatted(read(folder, file), STYLE)))).toEqual([
    true,
    false,
    false,
    false,
  ]);
  expect(existsSync(join(folder, 'ran'))).toBe(true);
});

test('with --no-eslint-config, Prettier does not run', async () => {
  const folder = project([...LINTER, 'prettier'], { 'prettier.config.cjs': CONFIG, 'a.js': FORMATTED });
  expect((await check(folder, '--fix', '--no-eslint-config')).stdout).toContain('Fixed 1 file: a.js');
  expect(existsSync(join(folder, 'ran'))).toBe(false);
});

test('an excluded test is named, and its lock is fixed', async () => {
  const spec = `import { run } from './a.js';
vi.mock('ioredis', () => ({ Redis: class { set = vi.fn(); del = vi.fn(); } }));
test('runs', () => run('k', () => {}));
`;
  const folder = project([...LINTER, 'lockproof'], { 'a.js': WRONG, 'a.test.js': spec, 'b.test.js': spec });
  const { code, stdout } = await check(folder, '--fix', '--unsafe-fixes', '--exclude', '*.test.js');
  expect(stdout).toMatch(/a\.test\.js:2[^]*b\.test\.js:2/);
  expect([code, read(folder, 'a.test.js')]).toEqual([0, spec]);
});
