/** ESLint's `--fix` adds no report, so it has nothing to do in a project that passes without it. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import type { ESLint } from 'eslint';
import { expect, test } from 'vitest';
import { ESLINT, LINTER, project } from '../../support/hosts/command-line.ts';
import { isInShare } from '../../support/share.ts';
import { isScript, manifest } from '../fixes/fix-project.ts';
import { readCase } from '../fixes/golden/case-file.ts';

const FOLDER = join(import.meta.dirname, '../fixtures/fixes');

const CONFIG = `import plugin from 'eslint-plugin-lockproof';
export default [plugin.configs.typescript, plugin.configs.recommended];`;

/** A sample of the golden cases with several files, each as a repository of its own. */
const files = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.txtar') && isInShare(0.05, 'clean runs', name))
  .map((name) => ({ name, ...readCase(readFileSync(join(FOLDER, name), 'utf8')) }))
  .filter((each) => Object.keys(each.files).filter(isScript).length > 1)
  .flatMap((each) =>
    Object.entries({ '.git/HEAD': '', 'package.json': manifest(true), ...each.files }).map(
      ([file, text]) => [join(each.name.replaceAll(sep, '-'), file), text] as const,
    ),
  );

test('eslint --fix edits nothing once the files with a report are ignored', () => {
  const cwd = realpathSync(project(LINTER, { ...Object.fromEntries(files), 'all.config.js': CONFIG }));
  const lint = (...args: string[]) => {
    const command = [...ESLINT, '--config', 'all.config.js', '--format', 'json', ...args, '.'];
    const { status, stdout } = spawnSync(process.execPath, command, {
      cwd,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    const results = JSON.parse(stdout) as ESLint.LintResult[];
    const touched = results.filter(({ messages, output }) => messages.length > 0 || output !== undefined);
    return { status, count: results.length, touched: touched.map(({ filePath }) => relative(cwd, filePath)) };
  };
  const { count, touched } = lint();
  const clean = { status: 0, count: count - touched.length, touched: [] };
  expect(Math.min(touched.length, clean.count)).toBeGreaterThan(10);
  const ignores = touched.map(
    (path) => `--ignore-pattern=${path.replaceAll(sep, '/').replaceAll(/[[\](),]/g, '?')}`,
  );
  expect(lint(...ignores)).toEqual(clean);
  expect(lint('--fix', ...ignores)).toEqual(clean);
});
