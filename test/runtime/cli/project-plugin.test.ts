/** The program hands `check` to the plugin, and prefers the project's, so that it agrees with ESLint. */
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { installRuntime } from '../../support/installed-runtime.ts';
import { LINTER, lockproof, project, type CheckJson } from '../../support/hosts/command-line.ts';
import { WRONG } from '../../eslint-plugin/cli/samples.ts';
import { root } from '../../support/project.ts';

const CLI = JSON.stringify(pathToFileURL(join(root, 'eslint-plugin/dist/cli.js')).href);

function checkWithPlugin(subPath: string, ...flags: string[]): ReturnType<typeof lockproof> {
  const cwd = project([], {
    'a.ts': WRONG,
    'node_modules/eslint-plugin-lockproof/package.json': JSON.stringify({
      type: 'module',
      exports: { [subPath]: './entry.js' },
    }),
    'node_modules/eslint-plugin-lockproof/entry.js': `console.error('own plugin'); await import(${CLI});`,
  });
  return lockproof(['check', '--json', ...flags], { cwd });
}

test("the project's plugin runs the command", async () => {
  const { code, stdout, stderr } = await checkWithPlugin('./cli');
  expect(stderr).toContain('own plugin');
  expect((JSON.parse(stdout) as CheckJson).summary.wrong).toBe(1);
  expect(code).toBe(1);
});

test.each([
  ['it has no command line', './project', []],
  ['the project is not trusted', './cli', ['--no-eslint-config']],
])("the project's plugin is passed over for the program's own if %s", async (_, subPath, flags) => {
  const { code, stdout, stderr } = await checkWithPlugin(subPath, ...flags);
  expect(stderr).not.toContain('own plugin');
  expect((JSON.parse(stdout) as CheckJson).summary.wrong).toBe(1);
  expect(code).toBe(1);
});

test('without the plugin, its commands name what is missing, and the others work', () => {
  const cwd = project([], { 'a.ts': WRONG });
  cpSync(installRuntime(), join(cwd, 'node_modules/lockproof'), { recursive: true });
  const run = (...args: string[]) =>
    spawnSync(process.execPath, ['node_modules/lockproof/bin/lockproof.js', '--lang', 'en', ...args], {
      cwd,
      encoding: 'utf8',
      env: { ...process.env, NODE_PATH: '' },
    });
  for (const name of ['init', 'check', 'explain', 'report']) {
    const { status, stderr } = run(name);
    expect(stderr).toContain('lockproof: eslint-plugin-lockproof is not installed');
    expect(status).toBe(2);
  }
  expect(run('--help').stdout).toMatch(/^ {2}check +find wrong Redis locks/m);
  expect(run('ttl', '--help').status).toBe(0);
});

test('a linked plugin, as pnpm installs it, finds its parser when the output is piped', () => {
  const cwd = project(LINTER, { 'a.ts': WRONG });
  // Node stops at a folder that it has resolved before, so the command has to lie in the project.
  cpSync(installRuntime(), join(cwd, 'node_modules/lockproof'), { recursive: true });
  const command = ['node_modules/lockproof/bin/lockproof.js', 'check', '--json', '--no-cache'];
  const { status, stdout } = spawnSync(process.execPath, command, { cwd, encoding: 'utf8' });
  expect((JSON.parse(stdout) as CheckJson).summary.wrong).toBe(1);
  expect(status).toBe(1);
});
