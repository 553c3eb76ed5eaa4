/** What the editor says at the calls of a helper, and of the open files' locks. */
import { expect, it } from 'vitest';
import { AnnotateRequest, OpenLocksRequest } from '../../../extension/src/protocol/messages.ts';
import { MUTEX, mutexCaller } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true });
const listOpenLocks = () => server.connection.sendRequest(OpenLocksRequest);

const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

const WIDENED = `${CLIENT}
export async function lock(key, token = 'busy') {
  return (await redis.set(key, token, 'EX', 60, 'NX')) !== null;
}

export async function unlock(key, token) {
  if (token === undefined) await redis.del(key);
  else if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost');
}
`;

const MOVED = `export async function restore(work) {
  const token = crypto.randomUUID();
  if (!(await lock('cron:backup', token))) return;
  try {
    await work();
  } finally {
    await unlock('cron:backup', token);
  }
}
`;

it.each([
  ['beside it', { 'backup.js': mutexCaller('backup'), 'restore.js': mutexCaller('backup') + MOVED }],
  [
    'in another file',
    {
      'backup.js': mutexCaller('backup'),
      'restore.js': `import { lock, unlock } from './mutex.js';\n${MOVED}`,
    },
  ],
])('marks no call that passes a new token, although a caller %s passes none', async (_, files) => {
  const { open } = createWorkspace(server, { 'mutex.js': WIDENED, ...files });
  const document = await open('restore.js');
  const marked = (await document.diagnostics()).map(({ range }) => document.textAt(range));
  expect(marked.filter((text) => text.includes('token'))).toEqual([]);
  expect(await (await open('backup.js')).diagnostics()).toHaveLength(2);
  const uses = (await listOpenLocks()).flatMap((lock) => lock.uses);
  const { line } = document.rangeOf('export async function restore').start;
  const moved = uses.filter(({ uri, range }) => uri === document.uri && range.start.line > line);
  expect(moved.map(({ problems }) => problems)).toEqual([[], []]);
});

it("starts a caller's message with the fault, and disables it in the helper", async () => {
  const { open, apply, read, changeOnDisk } = createWorkspace(server, {
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
  });
  const caller = await open('backup.js');
  const release = (await caller.diagnostics()).at(-1);
  expect(release?.message).toMatch(
    /^Can delete .* The fault is in mutex\.js:9, which “cron:backup” goes through\.$/,
  );

  const actions = await caller.codeActions(caller.rangeOf("unlock('cron"));
  const disable = actions.find(({ title }) => title.startsWith('Disable'));
  expect(disable?.title).toBe('Disable lockproof/no-blind-release in mutex.js:9, for all its callers');
  expect(apply(disable?.edit)).toEqual(['mutex.js']);
  await changeOnDisk('mutex.js', read('mutex.js'));
  expect((await caller.diagnostics()).map(({ code }) => code)).not.toContain('lockproof/no-blind-release');
});

it('tells of the certain bug at a release that also has a rare one', async () => {
  const { open } = createWorkspace(server, {
    'sweep.js': `${CLIENT}export async function sweep(work) {
  try {
    if (!(await redis.set('sweep:lock', 'on', 'EX', 90, 'NX'))) return;
    await work();
  } finally {
    await redis.del('sweep:lock');
  }
}`,
  });
  const document = await open('sweep.js');
  const hover = JSON.stringify(await document.hover('redis.del'));
  expect(hover).toContain('no-release-without-acquire');
  expect(hover).not.toContain('90 s');
  expect((await listOpenLocks())[0]?.mainFinding?.message).toContain('also runs when the acquire');
});

it('calls an unsafe fix unsafe, and a safe one not', async () => {
  const { open } = createWorkspace(server, {
    'sweep.js': `${CLIENT}export async function sweep(work) {
  if (!(await redis.setnx('sweep:lock', 'on'))) return;
  try { await work(); } finally { await redis.del('sweep:lock'); }
}`,
  });
  const [unsafe, safe] = [await open('sweep.js'), await open('stock.ts')];
  const titles = (await unsafe.codeActions(unsafe.rangeOf('redis.setnx'))).map(({ title }) => title);
  expect(titles).toContainEqual(expect.stringMatching(/^Unsafe: .*The lock now expires/));
  const [preferred] = await safe.codeActions(safe.rangeOf('redis.del'));
  expect(preferred?.isPreferred).toBe(true);
  expect(preferred?.title).not.toContain('Unsafe');
});

it('lists and annotates the locks of the open files without a scan', async () => {
  const { open } = createWorkspace(server, {
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
    'sweep.js': mutexCaller('sweep'),
  });
  expect(await listOpenLocks()).toEqual([]);
  await open('backup.js');
  const locks = await listOpenLocks();
  expect(locks.map(({ label, verdict }) => `${label} ${verdict}`)).toEqual(['cron:backup wrong']);
  const params = { lockId: locks[0]?.id ?? '', annotation: 'not-a-lock' } as const;
  const edit = await server.connection.sendRequest(AnnotateRequest, params);
  expect(JSON.stringify(edit)).toContain('lockproof: not-a-lock');
});
