/** The action that installs the bundled runtime, with the real npm and without a registry. */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { AddRuntimeRequest, FixRequest, type FindingParams } from '../../extension/src/protocol/messages.js';
import { ADD_RUNTIME } from '../../extension/src/protocol/names.js';
import { repairedLock, wrongLock } from './support/project.js';
import { createWorkspace, shareServer } from './support/workspace.js';

// `npm test` passes its own project on to other runs of npm.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
const trusted = await shareServer({ isExtension: true, trusted: true, env });
const restricted = await shareServer({ isExtension: true, env });

async function chooseAction(manifest: object, server = trusted) {
  const workspace = createWorkspace(server, {
    '.npmrc': 'offline=true\naudit=false\nfund=false\nupdate-notifier=false\n',
    'package.json': '{ "name": "shop", "workspaces": ["api"] }',
    'api/package.json': JSON.stringify({ name: 'api', type: 'module', ...manifest }),
    'api/stock.ts': wrongLock,
  });
  for (const name of ['node_modules', 'stock.ts']) rmSync(join(workspace.folder, name), { recursive: true });
  const document = await workspace.open('api/stock.ts');
  const actions = await document.codeActions(document.rangeOf('redis.del'));
  const finding = actions.find(({ command }) => command?.command === ADD_RUNTIME)?.command
    ?.arguments?.[0] as FindingParams;
  return {
    workspace,
    finding,
    failure: await server.connection.sendRequest(AddRuntimeRequest.type, finding),
  };
}

it("adds the runtime to the file's own package, after which the fix uses it", async () => {
  const { workspace, finding, failure } = await chooseAction({});
  expect(failure).toBeNull();
  expect(workspace.read('api/package.json')).toMatch(/"lockproof":"file:\.\.\/vendor\/lockproof-[\d.]+tgz"/);
  expect(workspace.read('node_modules/lockproof/dist/esm/index.js')).toContain('releaseLease');
  workspace.apply((await trusted.connection.sendRequest(FixRequest.type, finding))?.edit);
  expect(workspace.read('api/stock.ts')).toBe(repairedLock);
});

it.each([
  ['a failed install', { dependencies: { gone: 'file:gone.tgz' } }, trusted, /npm install: .*gone\.tgz/],
  ['an old Node.js', { engines: { node: '>=16' } }, trusted, /Node\.js 20/],
  ['a restricted workspace', {}, restricted, /needs your trust/],
])('changes nothing and says why: %s', async (_name, manifest, server, reason) => {
  const { workspace, failure } = await chooseAction(manifest, server);
  expect(failure).toMatch(reason);
  expect(workspace.read('api/package.json')).not.toContain('lockproof');
  expect(readdirSync(workspace.folder).sort()).toEqual(['.npmrc', 'api', 'package.json']);
});
