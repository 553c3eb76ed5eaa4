/** `check` prefers the plugin that the project has installed, so that it agrees with ESLint. */
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { installRuntime } from '../../support/installed-runtime.ts';
import { lockproof, root, type CheckJson } from './lockproof.ts';
import { LINTER, project, WRONG } from './project.ts';

const MODEL = JSON.stringify(pathToFileURL(join(root, 'eslint-plugin/dist/project.js')).href);

function checkWithPlugin(code: string): ReturnType<typeof lockproof> {
  const cwd = project([], {
    'a.ts': WRONG,
    'node_modules/eslint-plugin-lockproof/package.json': JSON.stringify({
      type: 'module',
      exports: { './project': './project.js' },
    }),
    'node_modules/eslint-plugin-lockproof/project.js': code,
  });
  return lockproof(['check', '--json'], { cwd });
}

test("the project's plugin is used if it has all that the command needs", async () => {
  const { code, stderr } = await checkWithPlugin(`
    import * as model from ${MODEL};
    export * from ${MODEL};
    export const createProject = (options) => (console.error('own plugin'), model.createProject(options));`);
  expect(stderr).toContain('own plugin');
  expect(code).toBe(1);
});

test("the plugin of an earlier release is passed over for the command's own", async () => {
  const { code, stdout } = await checkWithPlugin(
    "export const createProject = () => { throw new Error('earlier release'); };",
  );
  expect((JSON.parse(stdout) as CheckJson).summary.wrong).toBe(1);
  expect(code).toBe(1);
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
