/** The last lines of `check`: one count, and commands that work when pasted. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check, checkJson, LINTER, lockproof, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

test('the summary, the JSON and the baseline count the same findings', async () => {
  const folder = project(LINTER, { 'a.js': WRONG });
  const withBaseline = async (...flags: string[]): Promise<string> =>
    (await check(folder, '--baseline', 'old.json', ...flags)).stdout;
  expect((await checkJson(folder)).findings).toHaveLength(2);
  expect((await check(folder)).stdout).toContain(': 2 findings; 1 lock');

  const known = ': no new findings, 2 in the baseline; 1 lock: 0 pass, 1 wrong';
  expect(await withBaseline('--update-baseline')).toContain(known);
  expect(await withBaseline()).toContain(known);
  writeFileSync(join(folder, 'b.js'), WRONG);
  expect(await withBaseline()).toContain(': 2 new findings, 2 in the baseline; 2 locks');
});

test('a pasted hint fixes the checked files, and no others', async () => {
  const name = "it's $HOME";
  const files = [`${name}/a.js`, `${name}/old.js`, 'other.js'];
  const cwd = project([...LINTER, 'lockproof'], Object.fromEntries(files.map((file) => [file, WRONG])));
  const paste = (output: string): string =>
    spawnSync(/[Rr]un: (.*)/.exec(output)?.[1] ?? 'false', {
      cwd,
      shell: true,
      encoding: 'utf8',
      env: { ...process.env, LC_ALL: 'C' },
    }).stdout;

  const { stdout } = await lockproof(['check', name, '--exclude', 'old.*'], { cwd });
  paste(stdout);
  expect(files.map((file) => readFileSync(join(cwd, file), 'utf8'))).toEqual([
    expect.stringContaining('releaseLease'),
    WRONG,
    WRONG,
  ]);
});
