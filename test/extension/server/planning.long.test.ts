/** Reading during a plan, what restarts a plan, and what a plan says when it ends. */
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import {
  CancellationTokenSource,
  CodeActionTriggerKind,
  LSPErrorCodes,
  TextDocumentEdit,
} from 'vscode-languageserver/node';
import {
  FixRequest,
  FixWorkspaceRequest,
  ProgressNotification,
  RaceRequest,
  ScanRequest,
  type FindingParams,
} from '../../../extension/src/protocol/messages.ts';
import { withFileName } from '../../../extension/src/server/analysis/messages.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { addPlanGate, holdPlans } from '../support/plan-gate.ts';
import { MUTEX, mutexCaller, READ_MUTEX, REDIS } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true, trusted: true });
const { connection } = server;
const progress: string[] = [];
connection.onNotification(ProgressNotification, ({ message }) => {
  progress.push(message);
});
beforeEach(() => {
  progress.length = 0;
});

const JOBS = { 'mutex.js': MUTEX, 'backup.js': mutexCaller('backup'), 'sweep.js': mutexCaller('sweep') };
const CALL = "unlock('cron";
const READER = `${REDIS}export const isBusy = async () => (await redis.get('order:lock:7')) === 'locked';\n`;

const at = (document: OpenDocument, part: string): FindingParams => ({
  textDocument: { uri: document.uri },
  position: document.rangeOf(part).start,
});

function createGatedWorkspace(files: Record<string, string>) {
  const workspace = createWorkspace(server, files);
  addPlanGate(workspace);
  return workspace;
}

it('answers hovers, races, menus, scans and other documents while a plan runs', async () => {
  const workspace = createGatedWorkspace(JOBS);
  const caller = await workspace.open('backup.js');
  const scan = () => connection.sendRequest(ScanRequest, { uris: Object.keys(JOBS).map(workspace.uriOf) });
  const { findings } = await scan();
  const hover = await caller.hover(CALL);
  const gate = holdPlans(workspace);
  const plan = connection.sendRequest(FixRequest, at(caller, CALL));
  await gate.reached();

  expect(await caller.hover(CALL)).toEqual(hover);
  expect(await connection.sendRequest(RaceRequest, at(caller, CALL))).toMatchObject({
    key: 'cron:backup',
    isPlanned: false,
  });
  expect((await caller.codeActions(caller.rangeOf(CALL)))[0]?.title).toBe('Fix no-blind-release…');
  expect(await scan()).toMatchObject({ findings });
  expect(await (await workspace.open('stock.ts')).diagnostics()).toHaveLength(2);
  await caller.change(`\n${caller.text}`);
  expect((await caller.hover(CALL))?.range?.start).toEqual(caller.rangeOf(CALL).start);

  gate.release();
  const edit = (await plan)?.edit?.documentChanges?.find(
    (change) => TextDocumentEdit.is(change) && change.textDocument.uri === caller.uri,
  );
  expect(edit).toMatchObject({ textDocument: { version: 2 } });
});

type Workspace = ReturnType<typeof createWorkspace>;
const type = async (workspace: Workspace, name: string, text: string) =>
  (await workspace.open(name)).change(workspace.read(name) + text);

it.each<[string, (workspace: Workspace) => Promise<unknown>, number, boolean]>([
  ['typing in another file', (workspace) => type(workspace, 'notes.js', 'export const size = ('), 1, true],
  ['saving another file', (workspace) => workspace.changeOnDisk('notes.js', 'export {};\n'), 1, true],
  ['opening the fixed file', (workspace) => workspace.open('stock.ts'), 1, true],
  ['closing a file', async (workspace) => (await workspace.open('notes.js')).close(), 1, true],
  ['typing in the fixed file', (workspace) => type(workspace, 'stock.ts', '// More.\n'), 2, true],
  ['typing a reader of the key', (workspace) => type(workspace, 'notes.js', READER), 2, false],
  ['saving a reader of the key', (workspace) => workspace.changeOnDisk('notes.js', READER), 2, false],
])('restarts Fix All only for a change that it depends on: %s', async (_name, disturb, starts, isFixed) => {
  const workspace = createGatedWorkspace({ 'notes.js': '' });
  await connection.sendRequest(ScanRequest, { uris: ['stock.ts', 'notes.js'].map(workspace.uriOf) });
  const gate = holdPlans(workspace);
  const plan = connection.sendRequest(FixWorkspaceRequest);
  await gate.reached();
  const steps = progress.length;
  await disturb(workspace);
  // The server has handled the change once it answers a later request.
  await connection.sendRequest(RaceRequest, {
    textDocument: { uri: 'untitled:0' },
    position: { line: 0, character: 0 },
  });
  gate.release();
  expect((await plan) !== null).toBe(isFixed);
  expect(progress[0]).toBe('0 so far, now in stock.ts');
  expect(progress.length > steps ? 2 : 1).toBe(starts);
});

it('plans again after lines have moved in a caller that the fix of a helper edits', async () => {
  const workspace = createGatedWorkspace(JOBS);
  const [helper, caller] = [await workspace.open('mutex.js'), await workspace.open('sweep.js')];
  const gate = holdPlans(workspace);
  const plan = connection.sendRequest(FixRequest, at(helper, 'redis.del'));
  await gate.reached();
  await caller.change(caller.text.replace('export', 'function unrelated() {}\n\nexport'));
  await helper.hover('redis.del');
  gate.release();
  const { edit } = (await plan) ?? {};
  workspace.write('sweep.js', caller.text);
  workspace.apply(edit);
  expect(workspace.read('sweep.js')).toContain("await unlock('cron:sweep', token);");
});

it('gives up a cancelled plan at once', async () => {
  const workspace = createGatedWorkspace({});
  const document = await workspace.open('stock.ts');
  const gate = holdPlans(workspace);
  const source = new CancellationTokenSource();
  const plan = connection.sendRequest(FixRequest, at(document, 'redis.del'), source.token);
  await gate.reached();
  source.cancel();
  await expect(plan).rejects.toMatchObject({ code: LSPErrorCodes.RequestCancelled });
});

it('leaves a plan that parses much code to a click, also in a small repository', async () => {
  const padding = `// ${'-'.repeat(80_000)}\n`;
  const { open } = createWorkspace(server, {
    ...JOBS,
    'sweep.js': padding + mutexCaller('sweep'),
    'purge.js': padding + mutexCaller('purge'),
  });
  const helper = await open('mutex.js');
  const list = (only?: string[]) =>
    helper.codeActions(helper.rangeOf('redis.del'), only, CodeActionTriggerKind.Invoked);
  expect((await list())[0]?.command?.command).toBe('lockproof.chooseFix');
  expect((await list(['source']))[0]?.command?.command).toBe('lockproof.fixAll');
  expect((await connection.sendRequest(FixRequest, at(helper, 'redis.del')))?.edit).toBeDefined();
});

it("replays the race of a caller's own lock on its fixed lines", async () => {
  const workspace = createWorkspace(server, JOBS);
  const caller = await workspace.open('sweep.js');
  await connection.sendRequest(FixRequest, at(caller, CALL));
  const race = await connection.sendRequest(RaceRequest, at(caller, CALL));
  expect(race).toMatchObject({ isPlanned: true, advice: 'Fix all 2 locks' });
  expect(race?.fixed?.race?.steps.filter(({ code }) => code)).toMatchObject([
    { who: 'A', uri: caller.uri, code: "unlock('cron:sweep', token)", holder: 'B' },
  ]);
  await caller.change(`\n${caller.text}`);
  expect(await connection.sendRequest(RaceRequest, at(caller, CALL))).toMatchObject({
    isPlanned: false,
  });
});

it.each(['backup.js', 'mutex.js'] as const)('names %s while it does not parse', async (name) => {
  const { open } = createWorkspace(server, JOBS);
  const documents = { 'mutex.js': await open('mutex.js'), 'backup.js': await open('backup.js') };
  const caller = documents['backup.js'];
  await caller.diagnostics();
  await documents[name].change(`${JOBS[name]}export function extend(`);
  expect(await caller.diagnostics()).toHaveLength(2);
  const named = expect.stringContaining(`syntax error in ${name}:${JOBS[name].split('\n').length}`) as string;
  expect(await connection.sendRequest(FixRequest, at(caller, CALL))).toMatchObject({ title: named });
  expect(await caller.codeActions(caller.rangeOf(CALL))).toContainEqual(
    expect.objectContaining({ title: named }),
  );
  expect(await caller.fixAll()).toEqual([]);
  expect(server.messages).toEqual([named]);
});

it("keeps a caller's findings if the first text that it sees of the helper does not parse", async () => {
  const { open, folder } = createWorkspace(server, JOBS);
  const caller = await open('backup.js');
  await caller.diagnostics();
  const helper = await server.open(folder, 'mutex.js', 'javascript', `${JOBS['mutex.js']}export *`);
  onTestFinished(() => helper.close());
  expect(await caller.diagnostics()).toHaveLength(2);
  await helper.change(`${JOBS['mutex.js']}export * *`);
  expect(await caller.diagnostics()).toHaveLength(2);
  expect(await connection.sendRequest(FixRequest, at(caller, CALL))).toMatchObject({
    title: expect.stringContaining('syntax error in mutex.js:') as string,
  });
});

it("says how many locks Fix All has left and why, with the helper's name beside its line", async () => {
  const workspace = createWorkspace(server, { ...JOBS, 'mutex.js': READ_MUTEX });
  const reason = /(?:because|;) other code .* \(mutex\.js:12\)/;
  const caller = await workspace.open('backup.js');
  expect((await connection.sendRequest(FixRequest, at(caller, CALL)))?.title).toMatch(reason);
  expect(await caller.fixAll()).toEqual([]);
  await connection.sendRequest(ScanRequest, {
    uris: [...Object.keys(JOBS), 'stock.ts'].map(workspace.uriOf),
  });
  expect(workspace.apply(await connection.sendRequest(FixWorkspaceRequest))).toEqual(['stock.ts']);
  expect(server.messages.map((message) => message.split('.')[0])).toEqual([
    '1 lock has no safe fix',
    '2 locks have no safe fix',
  ]);
  for (const message of server.messages) expect(message).toMatch(reason);
});

it.each([
  ['it is read (line 3)', 'it is read (mutex.js:3)'],
  ['值被读取（第 3 行）', '值被读取（mutex.js:3）'],
  ['it is read (pay.js:3)', 'it is read (pay.js:3)'],
])('names the file of a line: %s', (text, named) => {
  expect(withFileName(text, '/app/mutex.js')).toBe(named);
});
