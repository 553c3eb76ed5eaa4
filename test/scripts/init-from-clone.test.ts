/** `npm run init`, with a script in place of pnpm. test/full/package-managers.test.ts runs the real package managers. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { localize } from '../../eslint-plugin/src/support/text.ts';
import { afterEach, expect, test, vi } from 'vitest';
import { chooseManager } from '../../eslint-plugin/src/cli/install/choose-manager.ts';
import { CHOSEN_MANAGER, managerOf } from '../../eslint-plugin/src/cli/shared/project.ts';
import { installTarballs } from '../../scripts/init/install.ts';
import { findOldEslint, planManifests, readTarget } from '../../scripts/init/manifests.ts';
import { catalog } from '../../scripts/init/texts.ts';
import { INIT } from '../full/support.ts';
import { INSTALL, installFakePnpm } from '../support/fake-pnpm.ts';
import { project } from '../support/hosts/command-line.ts';
import { root } from '../support/project.ts';

const PLUGIN = 'eslint-plugin-lockproof';
const WORKSPACE = {
  'package.json': '{"name":"shop"}',
  'pnpm-workspace.yaml': '',
  'api/package.json': '{"name":"api"}',
};

afterEach(() => {
  vi.unstubAllEnvs();
});

function install(folder: string, { script = INSTALL, build = 'first' } = {}): Promise<string> {
  vi.stubEnv('PATH', installFakePnpm(script));
  const tarballs = project([], { 'lockproof-2.0.0.tgz': build, [`${PLUGIN}-2.0.0.tgz`]: '' });
  const packed = {
    lockproof: join(tarballs, 'lockproof-2.0.0.tgz'),
    [PLUGIN]: join(tarballs, `${PLUGIN}-2.0.0.tgz`),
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
    /^pnpm install: ERROR no space\n.*taken back/,
  );
  expect(readAll(folder)).toEqual(before);
});

test.each([
  [
    'without a terminal to ask in',
    '{}',
    /npm install[^]*file:vendor\/lockproof-[^]*npm run init -- .* --yes/,
  ],
  [
    'for an old ESLint',
    '{"devDependencies":{"eslint":"8.56.0"}}',
    /^lockproof: Lockproof needs ESLint 8\.57/,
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

test('a failed install restores a manifest that was formatted anew, and the lock files of all managers', async () => {
  const folder = project([], { ...WORKSPACE, 'npm-shrinkwrap.json': '{}', 'yarn.lock': '' });
  const before = readAll(folder);
  const script = 'echo >>package.json; echo lockproof | tee npm-shrinkwrap.json yarn.lock; exit 1';
  await expect(install(folder, { script })).rejects.toThrow('taken back');
  expect(readAll(folder)).toEqual(before);
});

function planRoot(manifest: object, files = {}): unknown {
  const folder = project([], { ...files, 'package.json': JSON.stringify({ name: 'shop', ...manifest }) });
  const [change] = planManifests(readTarget(folder), { lockproof: 'a.tgz', [PLUGIN]: 'b.tgz' });
  return JSON.parse(change?.after ?? '');
}

test.each([
  [{ files: ['lib'] }, 'devDependencies'],
  [{ exports: './a.js', scripts: { start: 'node demo' } }, 'devDependencies'],
  [{ scripts: { prepublishOnly: 'tsc' } }, 'devDependencies'],
  [{ main: 'a.js' }, 'devDependencies'],
  [{ main: 'a.js', scripts: { start: 'node .' } }, 'dependencies'],
  [{ files: ['lib'], private: true }, 'dependencies'],
])('the package %j gets the runtime in %s', (manifest, section) => {
  expect(planRoot(manifest)).toHaveProperty([section, 'lockproof']);
});

test('the `main` that `npm init` writes marks a published package only if that file exists', () => {
  const manifest = { main: 'index.js' };
  expect(planRoot(manifest)).toHaveProperty('dependencies.lockproof');
  expect(planRoot(manifest, { 'index.js': '' })).toHaveProperty('devDependencies.lockproof');
});

test.each([
  [{ devDependencies: { '@biomejs/biome': '2' } }, {}],
  [{ scripts: { lint: 'npx oxlint' } }, {}],
  [{ scripts: { lint: 'jshint .' } }, {}],
  [{ scripts: { 'test:lint': 'semistandard' } }, {}],
  [{}, { 'api/package.json': '{"scripts":{"lint:ts":"tslint -p ."}}' }],
  [{ dependencies: { next: '15' } }, {}],
  [{}, { 'api/biome.jsonc': '{}' }],
  [{}, { 'api/eslint.config.js': '' }],
])('the package %j with %j gets no ESLint', (manifest, files) => {
  expect(planRoot({})).toHaveProperty('devDependencies.eslint');
  expect(planRoot(manifest, files)).not.toHaveProperty('devDependencies.eslint');
});

test('a lint script that lacks its ESLint gets one', () => {
  const scripts = { lint: 'npm run lint:js', 'lint:js': 'eslint .' };
  expect(planRoot({ scripts })).toHaveProperty('devDependencies.eslint');
});

test.each([
  ['^8.0.0', '8.42.0', '8.42.0'],
  ['^8.0.0', '8.57.1', null],
  ['catalog:', '7.32.0', '7.32.0'],
])('ESLint %s, installed as %s, is too old: %s', (eslint, installed, old) => {
  const folder = project([], {
    'package.json': JSON.stringify({ devDependencies: { eslint } }),
    'node_modules/eslint/package.json': JSON.stringify({ version: installed }),
  });
  expect(findOldEslint(readTarget(folder))).toBe(old);
});

test('with two lock files, only the user chooses the package manager', async () => {
  vi.stubEnv(CHOSEN_MANAGER, '');
  const folder = project([], { 'yarn.lock': '', 'package-lock.json': '' });
  const choose = (answer: (question: string) => boolean | null) =>
    chooseManager(folder, { ask: (question) => Promise.resolve(answer(question)) }, localize(catalog, 'en'));
  await expect(choose(() => null)).rejects.toThrow('yarn.lock, package-lock.json');
  await choose((question) => question.endsWith('with npm?'));
  expect(managerOf(folder)).toBe('npm');
});
