/** Findings do not vanish without a word. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ScanRequest } from '../../../extension/src/protocol/messages.ts';
import { until } from '../../support/until.ts';
import { LanguageServer } from '../support/language-server.ts';
import { createProject, wrongLock } from '../support/project.ts';
import { MUTEX, mutexCaller, REDIS } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true });

it('underlines a mistake in the configuration until it is corrected', async () => {
  const config = 'lockproof.config.json';
  const workspace = createWorkspace(server, { [config]: '{ "rules": {\n"no-such-rule": "off" } }' });
  const shown = () => server.published.get(workspace.uriOf(config));
  await (await workspace.open('stock.ts')).diagnostics();
  expect(shown()).toMatchObject([{ range: { start: { line: 1, character: 0 }, end: { character: 14 } } }]);
  expect(shown()?.[0]?.message).toContain('"rules.no-such-rule" is not a known setting');
  await workspace.changeOnDisk(config, '{}');
  await until('the diagnostic is gone', () => shown()?.length === 0);
});

it('keeps the results of the scan and of a caller while a line of the helper is half typed', async () => {
  const workspace = createWorkspace(server, { 'mutex.js': MUTEX, 'backup.js': mutexCaller('backup') });
  const [helper, caller] = [await workspace.open('mutex.js'), await workspace.open('backup.js')];
  const before = await caller.diagnostics();
  expect(before).toHaveLength(2);
  await helper.change(`${MUTEX}export const isHeld = (key) => redis.exists(`);
  expect(await caller.diagnostics()).toEqual(before);
  const scan = await server.connection.sendRequest(ScanRequest, { uris: [helper.uri, caller.uri] });
  expect(scan).toMatchObject({ findings: 2, unchecked: 0 });
  await helper.change('export const lock = () => true, unlock = () => {};');
  expect(await caller.diagnostics()).toEqual([]);
});

it('searches the package around an open subfolder, outside git too', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  project.write('jobs/stock.ts', wrongLock);
  project.write(
    'stock.ts',
    `${REDIS}export const isTaken = async (id) => (await redis.get(\`order:lock:\${id}\`)) === 'locked';`,
  );
  const folder = join(project.folder, 'jobs');
  const own = await LanguageServer.start(folder, { isExtension: true });
  onTestFinished(async () => {
    await own.stop();
  });
  const document = await own.open(folder, 'stock.ts', 'typescript', wrongLock);
  expect(await document.diagnostics()).toHaveLength(2);
  expect(await document.fixAll()).toEqual([]);
});
