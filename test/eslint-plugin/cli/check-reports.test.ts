/** The formats for other programs, and what code scanning and GitLab store of them. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check, LINTER, lockproof, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

interface Sarif {
  runs: { results: { message: { text: string }; partialFingerprints: Record<string, string> }[] }[];
}

async function readFirstFinding(cwd: string) {
  await check(cwd, '--format', 'sarif', '--output-file', 'out.sarif');
  await check(cwd, '--format', 'gitlab', '--output-file', 'out.json');
  const read = (name: string): unknown => JSON.parse(readFileSync(join(cwd, name), 'utf8'));
  return {
    ...(read('out.sarif') as Sarif).runs[0]?.results[0],
    gitlab: (read('out.json') as { fingerprint: string }[])[0]?.fingerprint,
  };
}

/** What 0.8.0 has written for `api/src/a.js`, by its working folder. */
const STORED = {
  '.': '9cacacde25f355ed13df6db9796e3199',
  api: 'ce87ddc0fd32c5e8127fb8dfcdf281f3',
  'api/src': 'cfdbb5eb6330d9174cd3d88d09d3d197',
};

test.each([
  ['.', STORED['.']],
  ['api', STORED.api],
  ['api/src', STORED.api],
] as const)(
  'in %s, stored fingerprints match, and one of them is the same from everywhere',
  async (folder, gitlab) => {
    const root = project([], { 'api/package.json': '{}', 'api/src/a.js': WRONG });
    mkdirSync(join(root, '.git'));
    expect(await readFirstFinding(join(root, folder))).toMatchObject({
      gitlab,
      partialFingerprints: { 'lockproof/v1': STORED[folder], 'lockproof/v2': STORED['.'] },
    });
  },
);

test("a key's hash tag is no placeholder of SARIF", async () => {
  const code = WRONG.replace('key, work) {', "work) { const key = 'seat:{0}:lock';");
  expect((await readFirstFinding(project([], { 'a.js': code }))).message?.text).toContain('seat:{{0}}:lock');
});

test.each([
  ['json', ['--json']],
  ['sarif', ['--format=sarif']],
  ['gitlab', ['--format=gitlab']],
  ['agent', ['--format', 'agent']],
  ['text', []],
])('--format %s is what %j gives, on the standard output or in a file', async (format, flags) => {
  const cwd = project([], { 'a.js': WRONG });
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const { stdout: expected } = await check(cwd, ...flags);
  expect(await check(cwd, '--format', format)).toEqual({ code: 1, stdout: expected, stderr: '' });
  const toFile = await check(cwd, '--format', format, '--output-file', 'reports/out');
  expect(read('reports/out')).toBe(expected);
  expect(toFile).toEqual(await check(cwd));
});

test("the project's own output does not corrupt a format of JSON", async () => {
  const config = "console.log('lockproof');\nexport default [{}];\n";
  const cwd = project(LINTER, { 'a.js': WRONG, 'eslint.config.js': config });
  const { stdout, stderr } = await lockproof(['check', '--format', 'gitlab'], { cwd });
  expect(JSON.parse(stdout)).toHaveLength(2);
  expect(stderr).toBe('lockproof\n');
});

test('the help shows --output-file, and --json as that of every command does', async () => {
  const { stdout } = await check(project([], {}), '--help');
  expect(stdout).toContain('--output-file FILE');
  expect(stdout).toContain('--json');
});
