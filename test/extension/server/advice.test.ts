/** What the editor says and offers where the cause of a finding stands elsewhere. */
import { expect, it } from 'vitest';
import { CodeActionTriggerKind, DiagnosticSeverity } from 'vscode-languageserver/node';
import { RaceRequest } from '../../../extension/src/protocol/messages.ts';
import { FINISH, MUTEX, mutexCaller, REDIS, START } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true });

it('reports the calls of a wrong helper, with its fix and race and a link to it', async () => {
  const { open, apply, uriOf } = createWorkspace(server, {
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
  });
  const caller = await open('backup.js');
  const calls = await caller.diagnostics();
  expect(calls.map(({ range }) => caller.textAt(range))).toEqual([
    "lock('cron:backup')",
    "unlock('cron:backup')",
  ]);
  expect(calls[1]).toMatchObject({
    severity: DiagnosticSeverity.Error,
    code: 'lockproof/no-blind-release',
    relatedInformation: [{ location: { uri: uriOf('mutex.js'), range: { start: { line: 8 } } } }],
  });
  expect(server.statusOf(caller)).toMatchObject({ state: 'inconclusive', findings: 0 });
  expect(await caller.codeActions(caller.rangeOf(''), ['source.fixAll.lockproof'])).toEqual([]);
  expect(JSON.stringify(await caller.hover("unlock('cron"))).toContain(
    `[Open the helper](${uriOf('mutex.js')}#L9)`,
  );
  const actions = await caller.codeActions(caller.rangeOf("unlock('cron"));
  expect(actions.map(({ title }) => title)).toContain('Show the race');
  expect(actions.filter(({ title }) => title.includes('for this'))).toEqual([]);
  expect(apply(actions[0]?.edit)).toEqual(expect.arrayContaining(['backup.js', 'mutex.js']));
});

it.each(["lock('cron", "unlock('cron"])("shows the caller's own key, TTL and lines at %s", async (call) => {
  const { open } = createWorkspace(server, {
    'mutex.js': MUTEX.replace('lock(key)', 'lock(key, seconds)').replace('60', 'seconds'),
    'backup.js': mutexCaller('backup').replace("backup')", "backup', 7)"),
  });
  const caller = await open('backup.js');
  const params = { textDocument: { uri: caller.uri }, position: caller.rangeOf(call).start };
  const race = await server.connection.sendRequest(RaceRequest, params);
  expect(race?.key).toBe('cron:backup');
  expect(race?.steps.map(({ uri, range }) => uri === caller.uri && range && caller.textAt(range))).toEqual([
    "lock('cron:backup', 7)",
    'work()',
    "lock('cron:backup', 7)",
    "unlock('cron:backup')",
  ]);
  expect(JSON.stringify(await caller.hover(call))).toMatch(/7\ss TTL/);
});

it('reports no call for a finding that the helper disables', async () => {
  const files = { 'mutex.js': `// lockproof-disable\n${MUTEX}`, 'backup.js': mutexCaller('backup') };
  expect(await (await createWorkspace(server, files).open('backup.js')).diagnostics()).toEqual([]);
});

it('shows the same race from both halves of a lock', async () => {
  const files = { 'start.js': START.replace('crypto.randomUUID()', "'1'"), 'finish.js': FINISH };
  const { open } = createWorkspace(server, files);
  const stepsAt = async (name: string, call: string) => {
    const document = await open(name);
    const params = { textDocument: { uri: document.uri }, position: document.rangeOf(call).start };
    return (await server.connection.sendRequest(RaceRequest, params))?.steps;
  };
  const steps = await stepsAt('start.js', 'redis.set');
  expect(steps?.at(-1)?.text).toBe("A deletes B's lock");
  expect(steps).toEqual(await stepsAt('finish.js', 'redis.del'));
});

it('offers NX from the release, if the acquire lacks it', async () => {
  const text = `${REDIS}export async function sweep(work) {
  if (await redis.exists('sweep:lock')) return;
  await redis.set('sweep:lock', 'on', 'PX', 8000);
  try { await work(); } finally { await redis.del('sweep:lock'); }
}`;
  const document = await createWorkspace(server, { 'sweep.js': text }).open('sweep.js');
  const [action] = await document.codeActions(document.rangeOf('redis.del'));
  if (action) await document.apply(action);
  expect(document.text).toContain("tryAcquireLease(redis, 'sweep:lock'");
});

it('plans a declined fix again on save only after its lock or another file has changed', async () => {
  const lock = `${REDIS}export async function sweep(work) {
  if (!(await redis.set('sweep:lock', 'on', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del('sweep:lock'); }
}\n`;
  const reader = "export const isOn = async () => (await redis.mget('sweep:lock', 'mode')).includes('on');\n";
  const { open, changeOnDisk } = createWorkspace(server, { 'sweep.js': lock + reader, 'status.js': '' });
  const document = await open('sweep.js');
  const save = () =>
    document.codeActions(document.rangeOf(''), ['source.fixAll.lockproof'], CodeActionTriggerKind.Automatic);
  const expectFix = () => expect.poll(save, { timeout: 60_000 }).toHaveLength(1);
  expect(await document.fixAll()).toEqual([]);
  await document.change(lock);
  await expectFix();
  await changeOnDisk('status.js', REDIS + reader);
  expect(await document.fixAll()).toEqual([]);
  await changeOnDisk('status.js', '');
  await expectFix();
});
