/** The action that installs the bundled runtime, without a registry: with the real npm, and with a script in place of pnpm. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-languageserver/node';
import {
  AddRuntimeRequest,
  FixRequest,
  type FindingParams,
} from '../../../extension/src/protocol/messages.ts';
import { ADD_RUNTIME } from '../../../extension/src/protocol/names.ts';
import { isUncPath } from '../../../eslint-plugin/src/cli/install/manager.ts';
import { projectForSuite } from '../../support/project.ts';
import { until } from '../../support/until.ts';
import { repairedLock, wrongLock } from '../support/project.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const { folder: tools } = projectForSuite();
writeFileSync(join(tools, 'pnpm'), '#!/bin/sh\n. ./install.sh\n', { mode: 0o755 });

// `npm test` passes its own project on to other runs of npm.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
const trusted = await shareServer({
  isExtension: true,
  trusted: true,
  env: { ...env, PATH: `${tools}${delimiter}${env.PATH ?? ''}` },
});
const restricted = await shareServer({ isExtension: true, env: { ...env, PATH: tools } });

const MANIFEST = '{ "name": "api", "type": "module" }';
const UNPACK = `mkdir -p node_modules/lockproof
tar -xzf ../*/lockproof-*.tgz -C node_modules/lockproof --strip-components=1
`;
const LOCK = 'echo "lockproof: 1" >> ../pnpm-lock.yaml\n';
const WAIT = 'sleep 600 & echo "Resolving $!"\nwait\nexit 1\n';

const pnpm = (script: string) => ({ 'pnpm-lock.yaml': '# Before.\n', 'api/install.sh': script });

async function openProject(files: Record<string, string> = {}, server = trusted) {
  const workspace = createWorkspace(server, {
    '.npmrc': 'offline=true\naudit=false\nfund=false\nupdate-notifier=false\n',
    'package.json': '{ "name": "shop", "workspaces": ["api"] }',
    'api/package.json': MANIFEST,
    'api/stock.ts': wrongLock,
    ...files,
  });
  for (const name of ['node_modules', 'stock.ts']) rmSync(join(workspace.folder, name), { recursive: true });
  const git = (...args: string[]) => execFileSync('git', args, { cwd: workspace.folder, encoding: 'utf8' });
  git('init', '--quiet');
  const document = await workspace.open('api/stock.ts');
  const range = document.rangeOf('redis.del');
  const finding: FindingParams = { textDocument: { uri: document.uri }, position: range.start };
  const source = new CancellationTokenSource();
  server.log.length = 0;
  return {
    ...workspace,
    git,
    finding,
    isOffered: async () =>
      (await document.codeActions(range)).some(({ command }) => command?.command === ADD_RUNTIME),
    install: () => server.connection.sendRequest(AddRuntimeRequest, finding, source.token),
    cancel: () => {
      source.cancel();
    },
  };
}

/** The id of the process that `WAIT` has started, from the output of the running install. */
async function waitForChild(): Promise<number> {
  const find = () => trusted.log.find((line) => line.startsWith('Resolving'));
  await until('the install prints its first line', () => find() !== undefined);
  return Number(find()?.split(' ')[1]);
}

it("adds the runtime to the file's own package, after which the fix uses it", async () => {
  const project = await openProject({
    Dockerfile: 'FROM node:26\nCOPY package*.json ./\nRUN npm ci\n',
  });
  expect(await project.isOffered()).toBe(true);
  expect(await project.install()).toBeNull();
  expect(project.read('api/package.json')).toMatch(/"lockproof":"file:\.\.\/vendor\/lockproof-[\d.]+tgz"/);
  expect(project.read('node_modules/lockproof/dist/esm/index.js')).toContain('releaseLease');
  expect(trusted.messages).toEqual([
    expect.stringMatching(/is installed\. Commit \S+\.tgz, \S+api\/package\.json, \S+package-lock\.json\.$/),
    expect.stringMatching(/Dockerfile:3 .* “COPY vendor\/lockproof-\*\.tgz vendor\/”/),
  ]);
  project.apply((await trusted.connection.sendRequest(FixRequest, project.finding))?.edit);
  expect(project.read('api/stock.ts')).toBe(repairedLock);
});

it.each([
  [{ '.gitignore': '*.tgz\n' }, 'vendor'],
  [{ 'vendor/.gitignore': '*' }, 'vendor'],
  [{ '.gitignore': '*.tgz\nvendor/\n' }, 'third_party'],
  [{ '.gitattributes': '* text eol=lf\n' }, 'vendor'],
])('puts the tarball where Git keeps it whole: %j', async (files, folder) => {
  const { install, git, read } = await openProject({ ...pnpm(UNPACK + LOCK), ...files });
  expect(await install()).toBeNull();
  const tarball = /file:\.\.\/([^"]+)/.exec(read('api/package.json'))?.[1] ?? '';
  expect(tarball.split('/')[0]).toBe(folder);
  git('add', tarball);
  expect(git('rev-parse', `:${tarball}`)).toBe(git('hash-object', '--no-filters', tarball));
  expect(git('check-attr', 'text', tarball)).not.toContain(': set');
  expect(trusted.messages).toHaveLength(1);
});

it('warns of a tarball that Git ignores everywhere, and of a lock file without it', async () => {
  const { install } = await openProject({ ...pnpm(UNPACK), '.gitignore': '/*\n!/api\n' });
  expect(await install()).toBeNull();
  expect(trusted.messages.slice(1)).toEqual([
    expect.stringMatching(/git add --force \S*vendor\/lockproof-/),
    expect.stringContaining('pnpm-lock.yaml does not list the runtime'),
  ]);
});

it.each([
  [
    'a failed install',
    { 'api/package.json': '{ "dependencies": { "gone": "file:gone.tgz" } }' },
    trusted,
    /npm install: .*gone\.tgz/,
  ],
  [
    'an unanswered question',
    pnpm('echo "Rebuild? (Y/n)"\nread answer\nexit 0'),
    trusted,
    /without installing.*Rebuild/,
  ],
  ['a restricted workspace', pnpm(UNPACK), restricted, /needs your trust/],
])('changes nothing and says why: %s', async (_name, files, server, reason) => {
  const { install, git, read } = await openProject({ ...files, '.gitignore': '*.tgz\n' }, server);
  const describe = () => [git('status', '--porcelain', '--ignored'), read('api/package.json')];
  const before = describe();
  expect(await install()).toMatch(reason);
  expect(describe()).toEqual(before);
});

it.each([
  ['an old Node.js in `engines`', { 'api/package.json': '{ "name": "api", "engines": { "node": ">=18" } }' }],
  ['an old Node.js in `.nvmrc`', { '.nvmrc': '16\n' }],
  ['a package manager that is not installed', { 'yarn.lock': '' }],
  ['an invalid manifest', { 'api/package.json': '{ "name": "api", }' }],
])('is not offered with %s', async (_name, files) => {
  const manager = 'yarn.lock' in files ? {} : pnpm(UNPACK);
  expect(await (await openProject({ ...manager, ...files }, restricted)).isOffered()).toBe(false);
});

it('says why, if it is asked for although Node.js is too old', async () => {
  const { install, read } = await openProject({ '.nvmrc': '18\n' });
  expect(await install()).toMatch(/Node\.js 26/);
  expect(read('api/package.json')).toBe(MANIFEST);
});

it("ends the package manager's children on Cancel, and restores the files", async () => {
  const project = await openProject(pnpm(LOCK + WAIT));
  const installing = project.install();
  const child = await waitForChild();
  expect(await project.install()).toMatch(/still running/);
  project.cancel();
  expect(await installing).toMatch(/cancelled/);
  expect(spawnSync('ps', ['-o', 'stat=', '-p', String(child)], { encoding: 'utf8' }).stdout).not.toMatch(
    /^[^Z]/,
  );
  expect([project.read('api/package.json'), project.read('pnpm-lock.yaml')]).toEqual([
    MANIFEST,
    '# Before.\n',
  ]);
  expect(existsSync(join(project.folder, 'vendor'))).toBe(false);
});

it('keeps what the user has saved during a failed install', async () => {
  const { install, read, write, folder } = await openProject(pnpm(WAIT));
  const installing = install();
  const child = await waitForChild();
  write('api/package.json', read('api/package.json').replace('"lockproof"', '"zod": "4", "lockproof"'));
  write('pnpm-lock.yaml', '# Pulled.\n');
  write('vendor/notes.txt', '');
  process.kill(child);
  expect(await installing).toMatch(/pnpm install: /);
  expect(JSON.parse(read('api/package.json'))).toEqual({
    name: 'api',
    type: 'module',
    dependencies: { zod: '4' },
  });
  expect(read('pnpm-lock.yaml')).toBe('# Pulled.\n');
  expect(readdirSync(join(folder, 'vendor'))).toEqual(['notes.txt']);
});

it('knows the network folders of Windows', () => {
  const windows = { platform: 'win32' } as const;
  const paths = ['\\\\wsl$\\Ubuntu\\shop\\package.json', 'Z:\\shop\\package.json'];
  expect(paths.map((path) => isUncPath(path, windows))).toEqual([true, false]);
});
