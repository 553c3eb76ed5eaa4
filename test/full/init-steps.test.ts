/** The steps of `npm run init` that follow the packing of the clone, with a script in place of pnpm. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { INSTALL, installFakePnpm } from '../support/fake-pnpm.ts';
import { project } from '../support/hosts/command-line.ts';
import { root } from '../support/project.ts';
import { INIT } from './support.ts';

test.each([
  ['install', 'kill -TERM $SCRIPT; exec sleep 600', ['package.json', 'pnpm-workspace.yaml']],
  [
    'set-up',
    `if [ $1 = exec ]; then kill -TERM $SCRIPT; exec sleep 600; fi; ${INSTALL}`,
    expect.arrayContaining(['vendor']) as string[],
  ],
])('SIGTERM during the %s ends the script and the program that it runs', (_, script, files) => {
  const folder = project([], { 'package.json': '{"name":"shop"}', 'pnpm-workspace.yaml': '' });
  const env = { ...process.env, PATH: installFakePnpm(script) };
  // The output stays open for as long as any of the programs runs.
  const args = ['-c', 'export SCRIPT=$$; exec "$@"', 'sh', process.execPath, ...INIT, folder, '--yes'];
  expect(spawnSync('sh', args, { cwd: root, env }).status).toBe(143);
  expect(readdirSync(folder)).toEqual(files);
});

test('only an upgrade names the page with its steps', () => {
  const folder = project([], { 'package.json': '{"name":"shop"}', 'pnpm-workspace.yaml': '' });
  const env = { ...process.env, PATH: installFakePnpm(INSTALL) };
  const init = (): string =>
    spawnSync(process.execPath, [...INIT, folder, '--yes'], { cwd: root, env, encoding: 'utf8' }).stdout;
  expect(init()).toMatch(/Lockproof is installed\..*\n$/);
  expect(existsSync(/See (.*upgrading\.md)/.exec(init())?.[1] ?? '')).toBe(true);
});
