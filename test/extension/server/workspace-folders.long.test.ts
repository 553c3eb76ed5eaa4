/** All folders of a window, and the repositories around them, are one project. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  ScanRequest,
  ScanUpdateNotification,
  type ScanUpdate,
} from '../../../extension/src/protocol/messages.ts';
import { LanguageServer } from '../support/language-server.ts';
import { FINISH, MUTEX, mutexCaller, REDIS, START } from '../support/samples.ts';
import { createProject } from '../support/project.ts';
import { createWorkspace } from '../../support/hosts/language-server.ts';

const RESTOCK = `${REDIS}export async function restock(work) {
  if (!(await redis.set('restock:lock', 'running', 'EX', 60, 'NX'))) return;
  try { await work(); } finally { await redis.del('restock:lock'); }
}
`;
const READER = `${REDIS}export const isRunning = async () => (await redis.get('restock:lock')) === 'running';\n`;

async function openWindow(folders: string[], files: Record<string, string>) {
  const project = createProject();
  const server = await LanguageServer.start(
    folders.map((name) => join(project.folder, name)),
    { settings: (folder) => (folder?.endsWith('web') ? { clients: ['kv'] } : {}) },
  );
  onTestFinished(async () => {
    await server.stop();
  });
  const manifests = { 'jobs/package.json': '{}', 'web/package.json': '{}' };
  return { server, ...createWorkspace(server, { ...manifests, ...files }, project) };
}

it.each<[string, string[], Record<string, string>]>([
  ['another folder', ['jobs', 'web'], {}],
  ['the repository around the folder', ['jobs'], { '.git/HEAD': '' }],
  ['the repository around another folder', ['jobs', 'web/src'], { 'web/.git/HEAD': '' }],
  ['a folder that the repository ignores', ['jobs', 'web'], { '.git/HEAD': '', '.gitignore': 'web' }],
  ['the folder around a nested repository', ['.'], { 'jobs/.git/HEAD': '' }],
])('applies no fix that breaks a reader in %s', async (_, folders, layout) => {
  const files = { ...layout, 'jobs/restock.js': RESTOCK, 'web/status.js': READER, 'web/src/a.js': '' };
  const { open, changeOnDisk } = await openWindow(folders, files);
  const document = await open('jobs/restock.js');
  expect(await document.diagnostics()).not.toEqual([]);
  expect(await document.fixAll()).toEqual([]);
  await changeOnDisk('web/status.js', '');
  expect(await document.fixAll()).toHaveLength(1);
});

it('joins the halves of a lock in two folders with different settings', async () => {
  const files = { 'jobs/start.js': START, 'web/finish.js': FINISH };
  const { server, uriOf, open } = await openWindow(['jobs', 'web'], files);
  const update = new Promise<ScanUpdate>((resolve) =>
    server.connection.onNotification(ScanUpdateNotification, resolve),
  );
  await server.connection.sendRequest(ScanRequest, { uris: Object.keys(files).map(uriOf) });
  expect((await update).locks).toMatchObject([
    { label: 'job:lock:*', verdict: 'wrong', uses: [{ role: 'acquire' }, { role: 'release' }] },
  ]);
  expect(await (await open('web/finish.js')).diagnostics()).toMatchObject([
    { code: 'lockproof/no-blind-release' },
  ]);
});

it('fixes every caller in a folder that was opened through a link, and edits each under that link', async () => {
  const project = createProject();
  project.write('real/.git/HEAD', '');
  symlinkSync(join(project.folder, 'real'), join(project.folder, 'link'), 'junction');
  const server = await LanguageServer.start(join(project.folder, 'link'), { isExtension: true });
  onTestFinished(async () => {
    await server.stop();
  });
  const files = {
    'real/locks/package.json': '{ "name": "locks", "private": true, "type": "module" }',
    'real/locks/mutex.js': MUTEX,
    'real/locks/backup.js': mutexCaller('backup'),
    'real/jobs/digest.js': mutexCaller('digest').replace('./mutex', 'locks/mutex'),
  };
  const { open, apply } = createWorkspace(server, files, project);
  symlinkSync(join(project.folder, 'real/locks'), join(project.folder, 'node_modules/locks'), 'junction');
  const mutex = await open('link/locks/mutex.js');
  const [fix] = await mutex.codeActions(mutex.rangeOf('redis.del('));
  expect(apply(fix?.edit)).toEqual([
    'link/jobs/digest.js',
    'link/locks/backup.js',
    'link/locks/mutex.js',
    'link/locks/mutex.race.test.js',
  ]);
});
