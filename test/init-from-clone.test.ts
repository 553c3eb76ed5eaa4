/** `npm run init`, with a script in place of pnpm. test/full/package-managers.test.ts runs the real package managers. */
import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { localize } from 'eslint-plugin-lockproof/text';
import { afterEach, expect, test, vi } from 'vitest';
import { version } from '../runtime/src/cli/installation.js';
import { installTarballs } from '../scripts/init/install.js';
import { readTarget } from '../scripts/init/manifests.js';
import { catalog } from '../scripts/init/texts.js';
import { INIT, root } from './full/support.js';
import { project } from './runtime/cli/project.js';

const PLUGIN = 'eslint-plugin-lockproof';
const INSTALL = `mkdir -p node_modules/lockproof; echo '"${version}"' >node_modules/lockproof/package.json; echo lockproof >pnpm-lock.yaml`;
const WORKSPACE = {
  'package.json': '{"name":"shop"}',
  'pnpm-workspace.yaml': '',
  'api/package.json': '{"name":"api"}',
};

afterEach(() => {
  vi.unstubAllEnvs();
});

function install(folder: string, { script = INSTALL, build = 'first' } = {}): Promise<string> {
  const tools = project([], {
    pnpm: `#!/bin/sh\n${script}`,
    'lockproof-2.0.0.tgz': build,
    [`${PLUGIN}-2.0.0.tgz`]: '',
  });
  chmodSync(join(tools, 'pnpm'), 0o755);
  vi.stubEnv('PATH', [tools, process.env.PATH].join(delimiter));
  const packed = {
    lockproof: join(tools, 'lockproof-2.0.0.tgz'),
    [PLUGIN]: join(tools, `${PLUGIN}-2.0.0.tgz`),
  };
  const { signal } = new AbortController();
  return installTarballs(readTarget(folder), packed, {
    texts: localize(catalog, 'en'),
    signal,
    onLine: String,
  });
}

const readAll = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => [
      name,
      statSync(join(folder, name)).isFile() ? readFileSync(join(folder, name), 'utf8') : 'a folder',
    ]),
  );
const readManifest = (...folder: string[]): unknown =>
  JSON.parse(readFileSync(join(...folder, 'package.json'), 'utf8'));

test("one package gets both tarballs, and the package of ESLint's configuration gets the plugin", async () => {
  const folder = project([], {
    ...WORKSPACE,
    'package.json': '{"devDependencies":{"eslint":"9"}}',
    'eslint.config.js': '',
  });
  await install(join(folder, 'api'));
  expect(readManifest(folder)).toEqual({
    devDependencies: { eslint: '9', [PLUGIN]: `file:vendor/${PLUGIN}-2.0.0.tgz` },
  });
  expect(readManifest(folder, 'api')).toEqual({
    name: 'api',
    dependencies: { lockproof: 'file:../vendor/lockproof-2.0.0.tgz' },
    devDependencies: { [PLUGIN]: `file:../vendor/${PLUGIN}-2.0.0.tgz` },
  });
});

const OLD = '{"dependencies":{"lockproof":"file:../vendor/lockproof-1.0.0.tgz"}}';
const INSTALLED = { ...WORKSPACE, 'api/package.json': OLD, 'vendor/lockproof-1.0.0.tgz': 'old' };

test.each([
  ['removes the old tarball', {}, undefined],
  ['keeps it for a package with its own lock file', { 'cli/package.json': OLD, 'cli/yarn.lock': '' }, 'old'],
])('an upgrade reaches all packages, and %s', async (_name, files, left) => {
  const folder = project([], { ...INSTALLED, ...files });
  await install(folder);
  expect(readManifest(folder, 'api')).toEqual({
    dependencies: { lockproof: 'file:../vendor/lockproof-2.0.0.tgz' },
  });
  expect(readAll(folder)['vendor/lockproof-1.0.0.tgz']).toBe(left);
});

test('the same build changes nothing, and another one of that version gets a new name', async () => {
  const folder = project([], WORKSPACE);
  await install(folder);
  const first = readAll(folder);
  await install(folder);
  expect(readAll(folder)).toEqual(first);
  await install(folder, { build: 'second' });
  const tarballs = Object.entries(readAll(folder)).filter(([name]) => name.startsWith('vendor/lockproof'));
  expect(tarballs).toEqual([[expect.stringMatching(/2\.0\.0-\w{8}\.tgz$/), 'second']]);
});

test.each([
  ['install', WORKSPACE],
  ['upgrade', { ...INSTALLED, 'pnpm-lock.yaml': 'lockproof 1' }],
])('a failed %s leaves every file as it was', async (_name, files) => {
  const folder = project([], files);
  const before = readAll(folder);
  await expect(install(folder, { script: `${INSTALL}; echo ERROR no space; exit 1` })).rejects.toThrow(
    /taken back.*no space/,
  );
  expect(readAll(folder)).toEqual(before);
});

test.each([
  [
    'without a terminal to ask in',
    '{}',
    /npm install[^]*file:vendor\/lockproof-[^]*npm run init -- .* --yes/,
  ],
  ['for an invalid manifest', '{,}', /not valid JSON/],
  [
    'after an install from git',
    '{"dependencies":{"lockproof":"git+file:///clone"}}',
    /installs Lockproof from git/,
  ],
])('nothing is written %s', (_name, manifest, message) => {
  const folder = project([], { 'package.json': manifest });
  const { status, stdout, stderr } = spawnSync(process.execPath, [...INIT, folder], {
    cwd: root,
    encoding: 'utf8',
  });
  expect(stdout + stderr).toMatch(message);
  expect([status, readAll(folder)]).toEqual([2, { 'package.json': manifest }]);
});
