/** `eslint --fix` takes one run for each file on the way from a request to its command. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ESLINT, ORDERED_ENV } from '../cli/lockproof.ts';
import { LINTER, project } from '../cli/project.ts';
import { fixProject, manifest } from '../fixes/fix-project.ts';
import { readCase } from '../fixes/golden/case-file.ts';

const CONFIG =
  "import plugin from 'eslint-plugin-lockproof';\nexport default [plugin.configs.typescript, plugin.configs.recommended];";

/** Each script comes with a step of its own, and ESLint may take two such steps in either order. */
function sortScripts(text = ''): string {
  const script = /const \w+_LOCK_SCRIPT = `[^`]*`;/g;
  const sorted = text.match(script)?.sort() ?? [];
  return text.replaceAll(script, () => sorted.shift() ?? '');
}

test.each([
  ['steps/helper-that-retries-another', 2, 'the same'],
  ['steps/helper-that-retries-another', 3, 'alternating'],
  ['steps/helper-that-retries-by-recursion', 3, 'the same'],
  ['steps/class-with-a-private-attempt', 3, 'the same'],
])('%s is repaired as its golden case expects after %i runs in %s order', async (name, runs, order) => {
  const path = join(import.meta.dirname, `../fixtures/fixes/${name}.txtar`);
  const { files } = readCase(readFileSync(path, 'utf8'));
  const cwd = project(LINTER, { 'package.json': manifest(true), ...files, 'eslint.config.mjs': CONFIG });
  const sorted = Object.keys(files).sort();
  const statuses = Array.from({ length: runs }, (_, run) => {
    const paths = order === 'alternating' && run % 2 === 1 ? sorted.toReversed() : sorted;
    return spawnSync(process.execPath, [...ESLINT, '--fix', ...paths], { cwd, env: ORDERED_ENV }).status;
  });
  expect(statuses.at(-1)).toBe(0);
  const expected = await fixProject(files, { singleFile: true });
  expect(expected.left).toEqual([]);
  for (const file of Object.keys(files))
    expect(sortScripts(readFileSync(join(cwd, file), 'utf8'))).toBe(sortScripts(expected.files[file]));
});

test.each([
  'steps/attempt-in-a-file-without-a-finding',
  'checks/check-that-cannot-be-merged-logs-the-loss',
  'moves/json-token-is-not-passed-twice',
])('%s needs a step in a file without a finding, so its message names the command', (name) => {
  const { files, options } = readCase(
    readFileSync(join(import.meta.dirname, `../fixtures/fixes/${name}.txtar`), 'utf8'),
  );
  const cwd = project(LINTER, { 'package.json': manifest(true), ...files, 'eslint.config.mjs': CONFIG });
  const { stdout } = spawnSync(process.execPath, [...ESLINT, '--fix', '.'], { cwd, encoding: 'utf8' });
  expect(stdout).toContain(`lockproof check --fix${options.apply === 'unsafe' ? ' --unsafe-fixes' : ''}\``);
  for (const [file, text] of Object.entries(files)) expect(readFileSync(join(cwd, file), 'utf8')).toBe(text);
});
