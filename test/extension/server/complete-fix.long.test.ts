/** The first fix of a finding gives the code of `check --fix`, however many steps that takes. */
import { expect, it } from 'vitest';
import {
  ApplyWorkspaceEditRequest,
  ExecuteCommandRequest,
  TextDocumentEdit,
  type CodeAction,
  type TextEdit,
  type WorkspaceEdit,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { FixRequest, RaceRequest } from '../../../extension/src/protocol/messages.ts';
import { lockproof } from '../../support/hosts/command-line.ts';
import { HANDED_OVER, LOCK_SERVICE, MUTEX, mutexCaller, REDIS } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

type Files = Record<string, string>;
type Workspace = ReturnType<typeof createWorkspace>;

const server = await shareServer({ isExtension: true });

const JOBS = { 'mutex.js': MUTEX, 'backup.js': mutexCaller('backup'), 'sweep.js': mutexCaller('sweep') };

const twoFaults = (name: string): string => `
export async function ${name}(work) {
  if (!(await redis.setnx('${name}:lock', '1'))) return;
  await redis.expire('${name}:lock', 30);
  try {
    await work();
  } finally {
    await redis.del('${name}:lock');
  }
}
`;

async function fixByCommandLine(files: Files, ...flags: string[]): Promise<Files> {
  const { folder, read } = createWorkspace(server, files);
  await lockproof(['check', '--fix', '--no-cache', ...flags], { cwd: folder });
  const fixed = Object.fromEntries(Object.keys(files).map((name) => [name, read(name)]));
  expect(fixed).not.toEqual(files);
  return fixed;
}

/** The edit of an action, or the one that the server sends for its command. */
async function editOf(action: CodeAction | null | undefined): Promise<WorkspaceEdit | undefined> {
  if (action?.command?.command !== 'lockproof.fixLocksOfHelper') return action?.edit;
  let sent: WorkspaceEdit | undefined;
  server.connection.onRequest(ApplyWorkspaceEditRequest.type, ({ edit }) => {
    sent = edit;
    return { applied: true };
  });
  await server.connection.sendRequest(ExecuteCommandRequest.type, action.command);
  return sent;
}

function textsAfter({ uriOf }: Workspace, files: Files, edit: WorkspaceEdit | undefined): Files {
  const changes = edit?.documentChanges?.filter((change) => TextDocumentEdit.is(change)) ?? [];
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => {
      const edits = changes.find(({ textDocument }) => textDocument.uri === uriOf(name))?.edits ?? [];
      return [name, TextDocument.applyEdits(TextDocument.create('', '', 0, text), edits as TextEdit[])];
    }),
  );
}

it.each<[string, Files, string[]]>([
  ['a service behind an interface', LOCK_SERVICE, ['redis-locker.ts']],
  ['a helper with several callers', JOBS, ['mutex.js', 'sweep.js']],
  ['a helper with a caller that cannot move', { ...JOBS, ...HANDED_OVER }, ['mutex.js', 'sweep.js']],
  [
    'a helper with several locks in its own file',
    { 'mutex.js': MUTEX + ['backup', 'sweep'].map((name) => mutexCaller(name).replace(/.*/, '')).join('') },
    ['mutex.js'],
  ],
  ['a lock with two faults', { 'report.js': REDIS + twoFaults('report') }, ['report.js']],
])('each finding of %s has the fix of the command line', async (_, files, names) => {
  const expected = await fixByCommandLine(files);
  const workspace = createWorkspace(server, files);
  for (const name of names) {
    const document = await workspace.open(name);
    const diagnostics = await document.diagnostics();
    expect(diagnostics).not.toEqual([]);
    for (const { range } of diagnostics) {
      const [first] = await document.codeActions(range);
      expect(textsAfter(workspace, files, await editOf(first)), first?.title).toEqual(expected);
    }
    expect(await document.diagnostics()).toEqual(diagnostics);
  }
});

it('requires the token after Fix in the hover and Fix All, and replays the race on that code', async () => {
  const expected = await fixByCommandLine(LOCK_SERVICE);
  expect(expected['locker.ts']).toContain('free(name: string, token: string)');
  const workspace = createWorkspace(server, LOCK_SERVICE);
  const document = await workspace.open('redis-locker.ts');
  const params = {
    textDocument: { uri: document.uri },
    position: document.rangeOf('this.store.delete').start,
  };
  const action = await server.connection.sendRequest(FixRequest, params);
  expect(textsAfter(workspace, LOCK_SERVICE, await editOf(action))).toEqual(expected);
  const race = await server.connection.sendRequest(RaceRequest, params);
  expect(race?.fixed?.texts[document.uri]).toBe(expected['redis-locker.ts']);
  expect(textsAfter(workspace, LOCK_SERVICE, (await document.fixAll())[0]?.edit)).toEqual(expected);
});

it('fixes the unsaved texts, and keeps them afterwards', async () => {
  const unsaved = {
    'locker.ts': `// Not saved yet.\n${LOCK_SERVICE['locker.ts']}`,
    'redis-locker.ts': LOCK_SERVICE['redis-locker.ts'].replace("'busy'", "'try again'"),
  };
  const files = { ...LOCK_SERVICE, ...unsaved };
  const expected = await fixByCommandLine(files);
  const workspace = createWorkspace(server, LOCK_SERVICE);
  await workspace.open('locker.ts', unsaved['locker.ts']);
  const document = await workspace.open('redis-locker.ts', unsaved['redis-locker.ts']);
  for (const command of ['this.store.delete', 'this.store.set']) {
    const [first] = await document.codeActions(document.rangeOf(command));
    expect(textsAfter(workspace, files, await editOf(first))).toEqual(expected);
  }
});

it('moves the remaining callers of a helper that already takes a token, and then requires it', async () => {
  const files = { ...JOBS, 'prune.js': mutexCaller('prune') };
  const workspace = createWorkspace(server, files);
  const first = await workspace.open('backup.js');
  const alone = (await first.codeActions(first.rangeOf("unlock('"))).find(({ title }) =>
    title.startsWith('Fix this lock'),
  );
  const halfway = textsAfter(workspace, files, alone?.edit);
  expect(halfway['mutex.js']).toContain('optional token');
  const expected = await fixByCommandLine(halfway);
  expect(expected['mutex.js']).not.toContain('optional token');

  const later = createWorkspace(server, halfway);
  const document = await later.open('sweep.js');
  const [all] = await document.codeActions(document.rangeOf("unlock('"));
  expect(textsAfter(later, halfway, await editOf(all))).toEqual(expected);
});

it('gives the result of --unsafe-fixes for a fix that needs a review, and says why it does', async () => {
  const files = { ...JOBS, ...HANDED_OVER, 'lockproof.config.json': '{ "fixes": "suggest-only" }' };
  const expected = await fixByCommandLine(files, '--unsafe-fixes');
  const workspace = createWorkspace(server, files);
  const document = await workspace.open('mutex.js');
  const [first] = await document.codeActions(document.rangeOf('redis.del'));
  const edit = await editOf(first);
  expect(textsAfter(workspace, files, edit)).toEqual(expected);
  expect(edit?.changeAnnotations?.fix?.label).toContain('asks for a review');
});

it('leaves another lock of the file as it is', async () => {
  const files = { 'jobs.js': REDIS + twoFaults('report') + twoFaults('digest') };
  const workspace = createWorkspace(server, files);
  const document = await workspace.open('jobs.js');
  const [first] = await document.codeActions(document.rangeOf("redis.del('report"));
  const { 'jobs.js': fixed } = textsAfter(workspace, files, await editOf(first));
  expect(fixed).not.toMatch(/redis\.\w+\('report/);
  expect(fixed).toContain(twoFaults('digest'));
});
