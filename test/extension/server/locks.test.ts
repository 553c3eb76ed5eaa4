/** The locks of a scan, and how its results follow the project. */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  AnnotateRequest,
  FixWorkspaceRequest,
  ScanFilesNotification,
  ScanRequest,
  ScanUpdateNotification,
  type ScanUpdate,
} from '../../../extension/src/protocol/messages.ts';
import type { Settings } from '../../../extension/src/protocol/settings.ts';
import { until } from '../../support/until.ts';
import { BLIND_KV, FINISH, GUARDED_KV, KV_CALLER, MUTEX, mutexCaller, START } from '../support/samples.ts';
import { wrongLock } from '../support/project.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer();
const { connection } = server;
const updates: ScanUpdate[] = [];
connection.onNotification(ScanUpdateNotification, (update) => {
  updates.push(update);
});

async function updateAfter(act: () => Promise<unknown>): Promise<ScanUpdate> {
  updates.length = 0;
  await act();
  await until('the scan is updated', () => updates.length > 0);
  return updates.reduce((_, last) => last);
}

async function scan(files: Record<string, string>) {
  const workspace = createWorkspace(server, files);
  const uris = Object.keys(files).map(workspace.uriOf);
  return {
    ...workspace,
    ...(await updateAfter(() => connection.sendRequest(ScanRequest, { uris }))),
    setFiles: (...names: string[]) =>
      updateAfter(() =>
        connection.sendNotification(ScanFilesNotification, { uris: names.map(workspace.uriOf) }),
      ),
  };
}

it('gives each lock its own id, a label and a verdict, which includes that of its helpers', async () => {
  const { locks, unchecked, uriOf } = await scan({
    'mutex.js': MUTEX,
    'seats.js': MUTEX.replaceAll('lock(', 'lockSeat('),
    'backup.js': mutexCaller('backup'),
    'kv.js': GUARDED_KV,
    'payout.js': KV_CALLER,
    'finish.js': FINISH,
    'broken.js': `${MUTEX}const x =`,
  });
  expect(locks.map(({ label, verdict }) => `${label} ${verdict}`)).toEqual([
    'cron:backup wrong',
    'lockSeat(key) wrong',
    'job:lock:* undecided',
    'payout:lock:* pass',
  ]);
  expect(new Set(locks.map(({ id }) => id)).size).toBe(locks.length);
  expect(locks[0]?.uses.map(({ role, problems }) => [role, problems.length])).toEqual([
    ['acquire', 1],
    ['release', 1],
  ]);
  expect(locks[0]?.otherFindings.map(({ uri, range }) => [uri, range.start.line])).toEqual([
    [uriOf('mutex.js'), 4],
    [uriOf('mutex.js'), 8],
  ]);
  expect(locks[1]?.otherFindings).toEqual([]);
  expect(unchecked).toMatchObject([{ uri: uriOf('broken.js'), range: { start: { line: 10 } } }]);
});

it('calls a lock with only warnings not wrong, and points its actions at the most severe finding', async () => {
  const { locks, uriOf } = await scan({
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
    'kv.js': GUARDED_KV,
    'payout.js': KV_CALLER.replace(/if \(!\(await remove.*/, 'await remove(lockKey, token);'),
  });
  expect(locks).toMatchObject([
    { verdict: 'wrong', mainFinding: { uri: uriOf('mutex.js'), hasRace: true } },
    { verdict: 'warning', mainFinding: { uri: uriOf('payout.js') } },
  ]);
});

it('says what a pass rests on, in the view and in the status', async () => {
  const { locks, open } = await scan({
    'kv.js': GUARDED_KV,
    'payout.js': KV_CALLER,
    'refund.js': KV_CALLER.replace('payout:', 'refund:')
      .replace(/ *const token.*\n/, '')
      .replace('transfer) {', 'transfer, token) {'),
  });
  expect(
    locks.map(({ label, verdict, basis }) => [
      label,
      verdict,
      basis.some(({ isAssumption }) => isAssumption),
    ]),
  ).toEqual([
    ['payout:lock:*', 'pass', false],
    ['refund:lock:*', 'pass', true],
  ]);
  const document = await open('payout.js');
  await document.diagnostics();
  expect(server.statusOf(document)).toMatchObject({ state: 'clean', reason: locks[0]?.basis[0]?.message });
});

it('does not pass a lock whose findings are disabled', async () => {
  const { locks, open } = await scan({ 'mutex.js': `/* eslint-disable */\n${MUTEX}` });
  expect(locks.map(({ verdict }) => verdict)).toEqual(['suppressed']);
  const document = await open('mutex.js');
  expect(await document.diagnostics()).toEqual([]);
  expect(server.statusOf(document)).toMatchObject({
    state: 'inconclusive',
    reason: 'A comment suppresses the finding in mutex.js:6.',
  });
});

async function configure(settings: Partial<Settings>): Promise<void> {
  onTestFinished(() => server.configure({}));
  await connection.sendRequest(ScanRequest, { uris: [] });
  await server.configure(settings);
}

const OFF = { 'require-unique-token': 'off', 'no-blind-release': 'off' } as const;
const GO_LOCK = `package jobs

func Run(ctx context.Context, rdb *redis.Client, token string, work func()) {
	if ok, _ := rdb.SetNX(ctx, "job:lock", uuid.NewString(), 8*time.Second).Result(); !ok {
		return
	}
	defer rdb.Del(context.Background(), "job:lock")
	work()
}
`;

it.each<[string, Record<string, string>, Partial<Settings>]>([
  ['the settings', { 'stock.ts': wrongLock }, { rules: OFF }],
  [
    'lockproof.config.json',
    { 'stock.ts': wrongLock, 'lockproof.config.json': JSON.stringify({ rules: OFF }) },
    {},
  ],
  [
    'a comment',
    {
      'stock.ts': `/* eslint lockproof/require-unique-token: 0, lockproof/no-blind-release: 0 */\n${wrongLock}`,
    },
    {},
  ],
  [
    'the settings, behind a helper',
    { 'backup.js': mutexCaller('backup'), 'mutex.js': MUTEX },
    { rules: OFF },
  ],
  ['the settings, in Go', { 'run.go': GO_LOCK }, { rules: OFF }],
])('calls a wrong lock suppressed whose rules are off in %s', async (_, files, settings) => {
  await configure(settings);
  const { locks, open } = await scan(files);
  expect(locks.map(({ verdict }) => verdict)).toEqual(['suppressed']);
  const document = await open(Object.keys(files)[0] ?? '');
  expect(await document.diagnostics()).toEqual([]);
  expect(server.statusOf(document)?.state).toBe('inconclusive');
  expect(server.statusOf(document)?.reason).toMatch(
    /^The finding in \S+ is suppressed, because \S+ is off\.$/,
  );
});

it('passes a right lock whose rules are off', async () => {
  await configure({ rules: OFF });
  const { locks } = await scan({ 'kv.js': GUARDED_KV, 'payout.js': KV_CALLER });
  expect(locks).toMatchObject([{ verdict: 'pass', suppressed: [] }]);
});

it('gives no all-clear to a script whose finding is hidden, and counts that finding', async () => {
  const script = "return redis.call('del', KEYS[1])\n";
  const { open, uriOf } = createWorkspace(server, {
    'unlock.lua': script,
    'release-lock.lua': `-- lockproof-disable\n${script}`,
  });
  expect(await (await open('unlock.lua')).diagnostics()).toHaveLength(1);
  const document = await open('release-lock.lua');
  expect(await document.diagnostics()).toEqual([]);
  expect(server.statusOf(document)?.state).toBe('inconclusive');
  const result = await connection.sendRequest(ScanRequest, { uris: [uriOf('release-lock.lua')] });
  expect(result).toMatchObject({ findings: 0, suppressed: 1 });
});

it('says that nothing was checked while Lockproof is switched off, also for Fix All', async () => {
  await configure({ enable: false });
  const reason = 'Lockproof is switched off here.';
  const { open, ...update } = await scan({ 'mutex.js': MUTEX, 'backup.js': mutexCaller('backup') });
  expect(update).toMatchObject({ locks: [], hasChecked: false, skipped: [{ reason, count: 2 }] });
  expect(await connection.sendRequest(FixWorkspaceRequest)).toBeNull();
  await until('the message', () => server.messages.length > 0);
  expect(server.messages).toEqual([reason]);
  const document = await open('mutex.js');
  await document.diagnostics();
  expect(server.statusOf(document)).toMatchObject({ state: 'skipped', reason });
});

it('counts the skipped files by their reason', async () => {
  await configure({ go: false });
  const { skipped, hasChecked } = await scan({
    'lockproof.config.json': '{ "exclude": ["old/"] }',
    'old/mutex.js': MUTEX,
    'mutex.test.js': MUTEX,
    'run.go': GO_LOCK,
    'plain.js': 'export {};',
  });
  expect(hasChecked).toBe(true);
  expect(skipped).toEqual(
    expect.arrayContaining([
      { reason: 'Excluded by lockproof.config.json.', count: 1 },
      { reason: 'Tests are not checked unless the “tests” setting is on.', count: 1 },
      { reason: 'Lockproof is switched off here.', count: 1 },
    ]),
  );
});

it('settles an undecided lock with a comment, and replaces that comment later', async () => {
  const { locks, apply, read, changeOnDisk } = await scan({ 'start.js': START });
  expect(locks).toMatchObject([{ confidence: 'undecided' }]);
  expect(locks[0]?.advice).toContain('lockproof: not-a-lock');
  const mark = async (annotation: 'lock' | 'not-a-lock') => {
    apply(await connection.sendRequest(AnnotateRequest, { lockId: locks[0]?.id ?? '', annotation }));
    expect(read('start.js')).toBe(START.replace('export', `// lockproof: ${annotation}\nexport`));
    return (await updateAfter(() => changeOnDisk('start.js', read('start.js')))).locks;
  };
  expect(await mark('lock')).toMatchObject([{ confidence: 'confirmed' }]);
  expect(await mark('not-a-lock')).toEqual([]);
});

it('updates a closed caller when its helper changes, on disk or in a buffer', async () => {
  const { changeOnDisk, open, uriOf } = await scan({ 'kv.js': GUARDED_KV, 'payout.js': KV_CALLER });
  expect(await updateAfter(() => changeOnDisk('kv.js', BLIND_KV))).toMatchObject({
    results: [{ uri: uriOf('payout.js'), diagnostics: [{ code: 'lockproof/no-blind-release' }] }],
    locks: [{ verdict: 'wrong' }],
  });
  expect(await updateAfter(() => open('kv.js', GUARDED_KV))).toMatchObject({
    results: [{ uri: uriOf('payout.js'), diagnostics: [] }],
    locks: [{ verdict: 'pass' }],
  });
});

it('follows the other half of a lock as it is created, moved and deleted', async () => {
  const { write, folder, uriOf, setFiles } = await scan({ 'finish.js': FINISH });
  const acquiredIn = (name: string) => ({
    results: [
      {
        uri: uriOf('finish.js'),
        diagnostics: [{ relatedInformation: [{ location: { uri: uriOf(name) } }] }],
      },
    ],
    locks: [{ label: 'job:lock:*', ttlMs: 8000, verdict: 'wrong' }],
  });
  write('jobs.v1/start.js', START);
  expect(await setFiles('finish.js', 'jobs.v1/start.js')).toMatchObject(acquiredIn('jobs.v1/start.js'));
  renameSync(join(folder, 'jobs.v1'), join(folder, 'jobs.v2'));
  expect(await setFiles('finish.js', 'jobs.v2/start.js')).toMatchObject(acquiredIn('jobs.v2/start.js'));
  rmSync(join(folder, 'jobs.v2'), { recursive: true });
  expect((await setFiles('finish.js')).results).toEqual([{ uri: uriOf('finish.js'), diagnostics: [] }]);
});

it('joins a key that Go acquires and Node deletes, and offers no fix that would leave Go as it is', async () => {
  const { locks, open, uriOf } = await scan({
    'finish.js': FINISH,
    'start.go': `package jobs

func Start(ctx context.Context, rdb *redis.Client, id, token string) (bool, error) {
	return rdb.SetNX(ctx, fmt.Sprintf("job:lock:%s", id), token, 8*time.Second).Result()
}
`,
  });
  const uses = [
    { role: 'acquire', uri: uriOf('start.go'), range: { start: { line: 3 } } },
    { role: 'release', uri: uriOf('finish.js') },
  ];
  expect(locks).toMatchObject([{ label: 'job:lock:*', ttlMs: 8000, verdict: 'wrong', uses }]);
  const finish = await open('finish.js');
  const actions = await finish.codeActions(finish.rangeOf('redis.del('));
  expect(actions.map(({ title }) => title.replace(/(,| lockproof).*/, ''))).toEqual([
    'Repair by hand: store a new random token at each acquire',
    'Disable',
    'Disable',
  ]);
});
