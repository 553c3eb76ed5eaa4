/** Fix All in File, Fix All in Workspace, and the project's formatter. */
import { check, format } from 'prettier';
import { expect, it } from 'vitest';
import {
  ApplyWorkspaceEditRequest,
  CodeActionTriggerKind,
  ExecuteCommandRequest,
  TextDocumentEdit,
  type WorkspaceEdit,
} from 'vscode-languageserver/node';
import {
  FixesRequest,
  FixWorkspaceRequest,
  ScanRequest,
  ScanUpdateNotification,
  type FindingParams,
  type ScanUpdate,
} from '../../../extension/src/protocol/messages.ts';
import { createProject, repairedLock } from '../support/project.ts';
import { createFillers, HANDED_OVER, MUTEX, mutexCaller } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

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
    (await trusted.connection.sendRequest(ScanRequest, { uris: names.map(workspace.uriOf) })).findings;
  expect(await scan()).toBe(4);
  const edit = await trusted.connection.sendRequest(FixWorkspaceRequest);
  expect(await scan()).toBe(4);
  expect(workspace.apply(edit)).toEqual(names);
  expect(workspace.read('stock.ts')).toBe(repairedLock);
  expect(await scan()).toBe(0);
  expect(await trusted.connection.sendRequest(FixWorkspaceRequest)).toBeNull();
});

it('keeps one copy of a script that several files need', async () => {
  const job = (name: string) => `import { redis } from './store.js';
export async function ${name}(work) {
  if (!(await redis.set('lock:${name}', '1', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del('lock:${name}'); }
}
`;
  const files = {
    'backup.js': job('backup'),
    'store.js': "import { Redis } from 'ioredis';\nexport const redis = new Redis();\n",
    'sweep.js': job('sweep'),
  };
  const names = Object.keys(files);
  const workspace = createWorkspace(trusted, { ...files, '.nvmrc': '18' });
  const scan = () => trusted.connection.sendRequest(ScanRequest, { uris: names.map(workspace.uriOf) });
  await scan();
  expect(workspace.apply(await trusted.connection.sendRequest(FixWorkspaceRequest))).toEqual(names);
  expect(names.filter((name) => workspace.read(name).includes('KEYS[1]'))).toEqual(['store.js']);
  expect((await scan()).findings).toBe(0);
});

it.each([
  ['trusted', trusted, true],
  ['restricted', restricted, false],
])("runs the project's Prettier only if the workspace is trusted: %s", async (_name, server, isFormatted) => {
  const options = { parser: 'typescript', printWidth: 30 };
  const workspace = createWorkspace(
    server,
    // Only running this file shows its width.
    {
      'prettier.config.cjs':
        "require('fs').writeFileSync(__dirname + '/ran', 'true');\nmodule.exports = { printWidth: Number('30') };\n",
      ran: 'false',
    },
    createProject(['prettier']),
  );
  const document = await workspace.open('stock.ts', await format(workspace.read('stock.ts'), options));
  const [fix] = await document.codeActions(document.rangeOf('redis.del'));
  if (fix) await document.apply(fix);
  expect(document.text).toContain('releaseLease');
  expect(await check(document.text, options)).toBe(isFormatted);
  expect(workspace.read('ran')).toBe(String(isFormatted));
});

it.each([
  [{}, ['Fix all 2 locks (3 files)', 'Fix this lock (2 files)']],
  [HANDED_OVER, ['Fix all 2 locks', 'Fix this lock (2 files)']],
])('fixes only the lock of a caller: case %#', async (others, titles) => {
  const workspace = createWorkspace(trusted, { ...JOBS, ...others });
  const caller = await workspace.open('sweep.js');
  const fixes = (await caller.codeActions(caller.rangeOf("unlock('"))).filter(({ title }) =>
    title.startsWith('Fix'),
  );
  expect(fixes.map(({ title }) => title)).toEqual(titles);
  expect(workspace.apply(fixes[1]?.edit).filter((name) => name in JOBS)).toEqual(['mutex.js', 'sweep.js']);
});

it("fixes a helper's locks one after another, beside one that has no fix", async () => {
  const workspace = createWorkspace(trusted, { ...JOBS, ...HANDED_OVER });
  const helper = await workspace.open('mutex.js');
  const [{ title, command = { command: '' } } = {}] = await helper.codeActions(helper.rangeOf('redis.del'));
  expect(title).toMatch(/^Fix all \d locks$/);
  const sent = new Promise<WorkspaceEdit>((resolve) => {
    trusted.connection.onRequest(ApplyWorkspaceEditRequest.type, ({ edit }) => {
      resolve(edit);
      return { applied: true };
    });
  });
  await trusted.connection.sendRequest(ExecuteCommandRequest.type, command);
  expect(workspace.apply(await sent)).toEqual(['backup.js', 'mutex.js', 'sweep.js']);
});

it("lists a helper's defect once for all of its locks", async () => {
  const { uriOf } = createWorkspace(restricted, JOBS);
  const update = new Promise<ScanUpdate>((resolve) => {
    restricted.connection.onNotification(ScanUpdateNotification, resolve);
  });
  await restricted.connection.sendRequest(ScanRequest, { uris: Object.keys(JOBS).map(uriOf) });
  const [backup, sweep] = (await update).locks;
  expect(backup).toMatchObject({
    helperDefect: { label: 'unlock', uri: uriOf('mutex.js') },
    otherFindings: [],
  });
  expect(sweep?.helperDefect).toEqual(backup?.helperDefect);
});

it('plans no fix for the menu of a large repository, but on a click', async () => {
  const workspace = createWorkspace(trusted, { ...JOBS, ...createFillers(1_000) });
  const caller = await workspace.open('sweep.js');
  const range = caller.rangeOf("unlock('");
  const [deferred, ...others] = await caller.codeActions(range);
  expect(deferred).toMatchObject({
    title: 'Fix no-blind-release…',
    command: { command: 'lockproof.chooseFix' },
  });
  expect(others.map(({ title }) => title)).toEqual([
    'Show the race',
    'Disable lockproof/no-blind-release in mutex.js:9, for all its callers',
  ]);

  const chosen = await trusted.connection.sendRequest(
    FixesRequest,
    deferred?.command?.arguments?.[0] as FindingParams,
  );
  expect(chosen.map(({ title }) => title)).toEqual(['Fix all 2 locks (3 files)', 'Fix this lock (2 files)']);
  // VS Code also marks the request of a hover as invoked.
  expect((await caller.codeActions(range, undefined, CodeActionTriggerKind.Invoked))[0]).toEqual(deferred);
});
