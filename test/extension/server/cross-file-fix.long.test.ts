/** Fixes that depend on other files, or change them. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CodeActionResolveRequest, ExecuteCommandRequest, type CodeAction } from 'vscode-languageserver/node';
import type { Project } from '../../support/project.ts';
import { until } from '../../support/until.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { createShop } from '../support/project.ts';
import { MUTEX, mutexCaller, REDIS } from '../support/samples.ts';
import { splitLocks, tryShop } from '../support/shop.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true });

const actionsAtRelease = (document: OpenDocument) => document.codeActions(document.rangeOf('redis.del('));
const asksForPreview = (action?: CodeAction): boolean =>
  Object.values(action?.edit?.changeAnnotations ?? {}).some(({ needsConfirmation }) => needsConfirmation);

async function fixShop(folder: Project): Promise<string[]> {
  const shop = createWorkspace(server, {}, folder);
  shop.write('package.json', shop.read('package.json').replace('"ioredis"', '"lockproof": "*", "ioredis"'));
  const [fix] = await actionsAtRelease(await shop.open('src/locks.ts'));
  expect(asksForPreview(fix)).toBe(true);
  return shop.apply(fix?.edit);
}

const SHOP_SOURCES = ['src/locks.ts', 'src/orders.ts', 'src/refunds.ts', 'src/shipping.ts'];

it('changes both helpers and every caller: the project compiles, its tests pass, and the lock survives the race', async () => {
  const shop = createShop();
  rmSync(join(shop.folder, 'test/locks.test.ts'));
  expect(await fixShop(shop)).toEqual([...SHOP_SOURCES, 'test/locks.race.test.ts']);
  await tryShop(shop);
});

it('leaves a test that calls the helpers as it is, and that test passes', async () => {
  const shop = createShop();
  expect(await fixShop(shop)).toEqual(SHOP_SOURCES);
  await tryShop(shop);
});

it('does the same where the helpers are in two files', async () => {
  const shop = createWorkspace(server, {}, createShop());
  splitLocks(shop);
  const unlock = await shop.open('src/unlock.ts');
  const [fix] = await actionsAtRelease(unlock);
  expect(shop.apply(fix?.edit)).toEqual(
    expect.arrayContaining(['src/locks.ts', 'src/orders.ts', 'src/unlock.ts']),
  );
  await unlock.change(shop.read('src/unlock.ts'));
  await unlock.save();
  expect(await unlock.diagnostics()).toEqual([]);
});

it('fixes CommonJS helpers that several files destructure, with a preview and never on save', async () => {
  const toCommonJs = (text: string, names: string): string =>
    `${text.replace(/import (.*) from (.*);/, 'const $1 = require($2);').replaceAll('export ', '')}module.exports = { ${names} };\n`;
  const { open, apply, read } = createWorkspace(server, {
    'package.json': '{ "name": "jobs" }',
    'mutex.js': toCommonJs(MUTEX, 'lock, unlock'),
    'backup.js': toCommonJs(mutexCaller('backup'), 'backup'),
    'digest.js': toCommonJs(mutexCaller('digest'), 'digest'),
  });
  const mutex = await open('mutex.js');
  const [fix, ...others] = await actionsAtRelease(mutex);
  expect(await mutex.codeActions(mutex.rangeOf(''), ['source.fixAll.lockproof'])).toEqual([]);
  expect(asksForPreview(fix)).toBe(true);
  expect(others.filter(({ title, edit }) => edit && !title.startsWith('Disable'))).toEqual([]);
  expect(apply(fix?.edit)).toEqual(['backup.js', 'digest.js', 'mutex.js']);
  expect(read('mutex.js')).not.toMatch(/new Map|lockproof|redis\.del/);
});

it('plans on unsaved buffers, and on the disk as it is now', async () => {
  const { open, write, apply, read } = createWorkspace(server, {
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
  });
  const mutex = await open('mutex.js');
  await actionsAtRelease(mutex);
  const backup = await open('backup.js', `\n\n${mutexCaller('backup')}`);
  write('digest.js', mutexCaller('digest'));
  const [fix] = await actionsAtRelease(mutex);
  write('backup.js', backup.text);
  expect(apply(fix?.edit)).toEqual(expect.arrayContaining(['backup.js', 'digest.js']));
  expect(read('backup.js')).toBe(`\n\n${read('digest.js').replaceAll('digest', 'backup')}`);
});

it('edits no closed file that the editor would decode wrongly', async () => {
  const { open, folder } = createWorkspace(server, { 'mutex.js': MUTEX });
  writeFileSync(join(folder, 'backup.js'), `// größer\n${mutexCaller('backup')}`, 'latin1');
  const [action] = await actionsAtRelease(await open('mutex.js'));
  expect(action?.title).toMatch(/is not UTF-8.*backup\.js/);
  expect(action?.edit).toBeUndefined();
});

it('names the repair, and opens the line in the way only when the action is chosen', async () => {
  const { open, uriOf } = createWorkspace(server, {
    'mutex.js': MUTEX,
    'batch.js': "import { lock } from './mutex.js';\nexport const all = ['1', '2'].map(lock);\n",
  });
  const [action] = await actionsAtRelease(await open('mutex.js'));
  if (!action?.command) throw new Error(`Unexpected action: ${JSON.stringify(action)}`);
  expect(action.title).toMatch(/^Repair by hand: store a new random token/);
  expect(await server.connection.sendRequest(CodeActionResolveRequest.type, action)).toEqual(action);
  expect([...server.messages, ...server.shown]).toEqual([]);
  await server.connection.sendRequest(ExecuteCommandRequest.type, action.command);
  await until('the line is opened', () => server.shown.length > 0);
  expect(server.shown).toMatchObject([{ uri: uriOf('batch.js'), selection: { start: { line: 1 } } }]);
});

it('does not fix on save while another file reads the value, and names that reader', async () => {
  const reader = `${REDIS}export const isBusy = async (id) => (await redis.mget(\`order:lock:\${id}\`))[0] === 'locked';\n`;
  const { open } = createWorkspace(server, { 'busy.js': reader });
  const stock = await open('stock.ts');
  expect(await stock.fixAll()).toEqual([]);
  const [action] = await actionsAtRelease(stock);
  expect(action?.isPreferred).toBe(false);
  expect(action?.title).toContain('busy.js:3');
  await open('busy.js', REDIS);
  expect(await stock.fixAll()).toHaveLength(1);
});

describe('without the runtime in production, the first fix needs no package', () => {
  const plan = async (manifest: object) => {
    const workspace = createWorkspace(server, {
      'package.json': JSON.stringify({ name: 'shop', type: 'module', ...manifest }),
    });
    const [first, ...others] = await actionsAtRelease(await workspace.open('stock.ts'));
    expect(first?.isPreferred).toBe(true);
    expect(JSON.stringify(first?.edit)).not.toContain("'lockproof'");
    return { ...workspace, offer: others.find(({ title }) => title.includes('lockproof runtime')) };
  };

  it('and another adds it from the source that the project declares', async () => {
    const dependencies = { lockproof: 'file:vendor/lockproof.tgz' };
    const { offer, apply, read } = await plan({ devDependencies: dependencies });
    expect(asksForPreview(offer)).toBe(true);
    expect(apply(offer?.edit)).toEqual(['package.json', 'stock.ts']);
    expect(JSON.parse(read('package.json'))).toMatchObject({ dependencies });
    expect(read('stock.ts')).toContain("from 'lockproof'");
  });

  it('and another installs the runtime if no source is declared', async () => {
    const { offer } = await plan({});
    expect(offer?.edit).toBeUndefined();
    expect(offer?.command?.command).toBe('lockproof.addRuntime');
  });
});
