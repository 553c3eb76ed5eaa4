/** Fix All in File, Fix All in Workspace, and the project's formatter. */
import { check, format } from 'prettier';
import { expect, it } from 'vitest';
import { TextDocumentEdit } from 'vscode-languageserver/node';
import { FixWorkspaceRequest, ScanRequest } from '../../extension/src/protocol/messages.js';
import { createProject, repairedLock } from './support/project.js';
import { MUTEX, mutexCaller } from './support/samples.js';
import { createWorkspace, shareServer } from './support/workspace.js';

const trusted = await shareServer({ isExtension: true, trusted: true });
const restricted = await shareServer({ isExtension: true });

const JOBS = { 'mutex.js': MUTEX, 'backup.js': mutexCaller('backup'), 'sweep.js': mutexCaller('sweep') };

it.each(['mutex.js', 'backup.js'])(
  'Fix All in %s previews a fix across files, without an empty edit',
  async (name) => {
    const workspace = createWorkspace(trusted, JOBS);
    const [{ edit } = {}] = await (await workspace.open(name)).fixAll();
    const edits = edit?.documentChanges?.flatMap((change) =>
      TextDocumentEdit.is(change) ? change.edits : [],
    );
    expect(new Set(edits?.map((each) => 'annotationId' in each && each.annotationId))).toEqual(
      new Set(['fix']),
    );
    expect(edit?.changeAnnotations).toMatchObject({ optional: { needsConfirmation: true } });
    expect(workspace.apply(edit)).toEqual(['backup.js', 'mutex.js', 'sweep.js']);
  },
);

it('fixes the workspace as one edit, and keeps its findings until that is applied', async () => {
  const workspace = createWorkspace(trusted, JOBS);
  const names = [...Object.keys(JOBS), 'stock.ts'].sort();
  const scan = async (): Promise<number> =>
    (await trusted.connection.sendRequest(ScanRequest.type, { uris: names.map(workspace.uriOf) })).findings;
  expect(await scan()).toBe(4);
  const edit = await trusted.connection.sendRequest(FixWorkspaceRequest.type);
  expect(await scan()).toBe(4);
  expect(workspace.apply(edit)).toEqual(names);
  expect(workspace.read('stock.ts')).toBe(repairedLock);
  expect(await scan()).toBe(0);
  expect(await trusted.connection.sendRequest(FixWorkspaceRequest.type)).toBeNull();
});

it.each([
  ['trusted', trusted, true],
  ['restricted', restricted, false],
])("runs the project's Prettier only if the workspace is trusted: %s", async (_name, server, isFormatted) => {
  const options = { parser: 'typescript', printWidth: 30 };
  const workspace = createWorkspace(
    server,
    { '.prettierrc': JSON.stringify(options) },
    createProject(['prettier']),
  );
  const document = await workspace.open('stock.ts', await format(workspace.read('stock.ts'), options));
  const [fix] = await document.codeActions(document.rangeOf('redis.del'));
  if (fix) await document.apply(fix);
  expect(document.text).toContain('releaseLease');
  expect(await check(document.text, options)).toBe(isFormatted);
});
