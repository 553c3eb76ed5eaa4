/** The packages, the fixes and the CI job agree on the oldest Node.js. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MIN_NODE_MAJOR } from '../eslint-plugin/src/support/node-version.ts';
import { fixProject, manifest } from './eslint-plugin/fixes/fix-project.ts';
import { lockproofHere, project } from './support/hosts/command-line.ts';
import { WRONG } from './eslint-plugin/cli/samples.ts';
import type { Files } from './support/project.ts';

const ROOT = join(import.meta.dirname, '..');
const OLDER = MIN_NODE_MAJOR - 1;

test.each(
  globSync('{.,runtime,eslint-plugin,extension/language-server,examples/*}/package.json', { cwd: ROOT }),
)('%s requires it', (path) => {
  const { engines } = JSON.parse(readFileSync(join(ROOT, path), 'utf8')) as { engines?: { node: string } };
  expect(engines?.node).toBe(`>=${MIN_NODE_MAJOR}`);
});

test.each<[Files, boolean]>([
  [{ 'package.json': manifest(true, { engines: { node: `>=${MIN_NODE_MAJOR}` } }) }, true],
  [{ '.nvmrc': 'lts/*', Dockerfile: 'FROM node:lts-alpine' }, true],
  [{ 'package.json': manifest(true, { engines: { node: `${OLDER}.x` } }) }, false],
  [{ 'package.json': manifest(true, { volta: { node: `${OLDER}.1.0` } }) }, false],
  [
    { 'package.json': manifest(true, { devEngines: { runtime: { name: 'node', version: `^${OLDER}` } } }) },
    false,
  ],
  [{ '.nvmrc': '# ours\nlts/krypton\n' }, false],
  [{ '.tool-versions': `node ${OLDER}.1.0` }, false],
  [{ Dockerfile: `FROM node:${MIN_NODE_MAJOR} AS build\nFROM node:jod-slim` }, false],
  [{ Dockerfile: `ARG NODE_VERSION=${OLDER}\nFROM node:\${NODE_VERSION}` }, false],
])('with %j, a fix imports the runtime: %s', async (given, isImported) => {
  const { files, left } = await fixProject({ ...given, 'a.js': WRONG });
  expect(left).toEqual([]);
  expect(files['a.js']?.includes("from 'lockproof'")).toBe(isImported);
});

test.each([
  [MIN_NODE_MAJOR, 'dependencies'],
  [OLDER, 'devDependencies'],
])('on Node %i, init leaves the runtime in %s', async (major, section) => {
  const runtime = { lockproof: 'file:lockproof.tgz' };
  const cwd = project([], {
    'package.json': JSON.stringify({ private: true, devDependencies: runtime }),
    '.nvmrc': String(major),
  });
  expect(await lockproofHere(['init', '--yes'], { cwd })).toMatchObject({ code: 0 });
  expect(JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8'))).toHaveProperty(section, runtime);
});
