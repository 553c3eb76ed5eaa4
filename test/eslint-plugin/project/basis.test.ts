/** A pass names what it rests on, and a lock that depends on code which was not followed does not pass. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT, CORRECT, WRONG } from './samples.ts';

const UNLOCK = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;

const HELPER = `${CLIENT}export async function ship(id, token) {
  if (!(await redis.set('dock:lock:' + id, token, 'PX', 8000, 'NX'))) return;
  try { await load(id); } finally { if (!(await redis.eval(${UNLOCK}, 1, 'dock:lock:' + id, token))) console.warn('lost'); }
}`;

const MUTEX = `${CLIENT}export class Mutex {
  id = crypto.randomUUID();
  constructor(key) { this.key = key; }
  async acquire() { return (await redis.set(this.key, this.id, 'PX', 8000, 'NX')) === 'OK'; }
  async release() { return (await redis.eval(${UNLOCK}, 1, this.key, this.id)) === 1; }
}`;

const callerOf = (outside: string, inside: string): string => `import { Mutex } from './mutex.js';
${outside}
export async function ship(id) {
  ${inside}
  if (!(await mutex.acquire())) return;
  try { await load(id); } finally { if (!(await mutex.release())) console.warn('lost'); }
}`;
const CREATE = "const mutex = new Mutex('dock:lock');";

const JOB = HELPER.replace(
  'export async function ship(id, token) {',
  'export class Job { token = crypto.randomUUID(); async ship(id) {',
)
  .replaceAll(', token', ', this.token')
  .concat('}');

const jobCaller = (job: string): string =>
  `import { Job } from './job.js';\nconst JOB = new Job();\nexport const run = (id) => ${job}.ship(id);`;

const HALVES = `${CLIENT}const ME = crypto.randomUUID();
export const lock = () => redis.set('dock:lock', ME, 'PX', 8000, 'NX');
export const unlock = () => redis.eval(${UNLOCK}, 1, 'dock:lock', ME);`;

const withLoop = (start: string): Record<string, string> => ({
  'worker.js': `${CLIENT}const ME = crypto.randomUUID();
export async function work() {
  while (isUp()) {
    if (!(await redis.set('dock:lock', ME, 'PX', 8000, 'NX'))) continue;
    try { await load(); } finally { if (!(await redis.eval(${UNLOCK}, 1, 'dock:lock', ME))) console.warn('lost'); }
  }
}`,
  'main.js': `import { work } from './worker.js';\n${start}`,
});

const withTokenFrom = (body: string): Record<string, string> => ({
  'ids.js': `let kept;\nexport function getToken() { count('token'); ${body} }`,
  'a.js': `import { getToken } from './ids.js';\n${CORRECT.replace('crypto.randomUUID()', 'getToken()')}`,
});

async function verdictsOf(files: Readonly<Record<string, string>>): Promise<string[]> {
  return (await setUp(files).locks()).map(({ verdict, basis, gaps, findings }) =>
    [
      verdict,
      ...(verdict === 'pass' ? basis : gaps).map(({ kind }) => kind),
      ...findings.map(({ messageId }) => messageId),
    ].join(' '),
  );
}

test.each<[string, Readonly<Record<string, string>>, string]>([
  ['a token for each call', { 'a.js': CORRECT }, 'pass twoRequests'],
  ['a token from callers that are not here', { 'dock.js': HELPER }, 'pass twoRequests callerToken'],
  [
    'a fixed token from a caller in another file',
    {
      'dock.js': HELPER,
      'b.js': "import { ship } from './dock.js';\nexport const run = (id) => ship(id, 'b');",
    },
    'wrong fixedValue',
  ],
  [
    'a token from a caller that is not followed',
    {
      'dock.js': HELPER,
      'b.js': "import * as dock from './dock.js';\nexport const run = (id) => traced(dock).ship(id, 'b');",
    },
    'undecided callerNotFollowed',
  ],
  [
    'an NX from another file, which node-redis ignores among positional options',
    {
      'package.json': '{ "dependencies": { "redis": "^4.6.0" } }',
      'words.js': "export const IF_FREE = 'NX';",
      'a.js': `import { IF_FREE } from './words.js'; import { createClient } from 'redis'; const redis = createClient();
export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, IF_FREE, 'PX', 8000))) return;
  try { await load(id); } finally {
    if (!(await redis.eval(${UNLOCK}, { keys: [key], arguments: [token] }))) console.warn('lost');
  }
}`,
    },
    'wrong optionsUnsure otherDialect',
  ],
  [
    'a token that another file binds',
    {
      'dock.js': HELPER.replace('ship(id, token)', 'ship(token, id)'),
      'b.js': "import { ship } from './dock.js';\nexport const run = ship.bind(null, crypto.randomUUID());",
    },
    'wrong sharedToken',
  ],
  ['two halves without a caller', { 'gate.js': HALVES }, 'undecided overlapNotFollowed'],
  [
    'two halves that a process calls once',
    {
      'gate.js': HALVES,
      'a.js': `import { lock, unlock } from './gate.js';
async function prepare() { if (await lock()) try { await load(); } finally { if (!(await unlock())) console.warn('lost'); } }
prepare();`,
    },
    'pass singleHolder',
  ],
  [
    'a blind release in a file that knows no lock',
    {
      'keys.js': `${CLIENT}export const release = (key) => redis.del(key);`,
      'a.js': `import { release } from './keys.js';\n${WRONG.replace('redis.del(key)', 'release(key)')}`,
    },
    'wrong blindDelete',
  ],
  [
    'a script whose second condition cannot be evaluated',
    { 'a.js': CORRECT.replace('== ARGV[1]', "== ARGV[1] or redis.call('pttl', KEYS[1]) > 0") },
    'undecided guardNotFollowed',
  ],
  [
    'a script that reads a UUID as a number, which is nil for every holder',
    {
      'a.js': CORRECT.replace(
        /(redis\.call\('get', KEYS\[1\]\)) == ARGV\[1\]/,
        'tonumber($1) == tonumber(ARGV[1])',
      ),
    },
    'wrong unguardedScript',
  ],
  [
    'a client that is required, and work that fails',
    {
      'client.js': "const Redis = require('ioredis'); const redis = new Redis(); module.exports = { redis };",
      'a.js': CORRECT.replace(CLIENT, "const { redis } = require('./client.js');")
        .replace('export ', '')
        .replace(
          "redis.set(key, token, 'PX', 8000, 'NX')",
          `redis.eval("return redis.call('set', KEYS[1], ARGV[1], 'PX', 8000, 'NX')", 1, key, token)`,
        ),
    },
    'pass twoRequests',
  ],
  ["a worker's loop that another file starts once", withLoop('void work();'), 'pass singleHolder'],
  [
    "a worker's loop that another file starts several times",
    withLoop('for (let each = 0; each < size; each++) void work();'),
    'undecided overlapNotFollowed',
  ],
  [
    "a blind release in a helper that calls a third file's DEL",
    {
      'store.js': `${CLIENT}export const store = {
        add: async (key, value) => (await redis.set(key, JSON.stringify(value), 'PX', 8000, 'NX')) === 'OK',
        del: (key) => redis.del(key),
      };`,
      'free.js': "import { store } from './store.js';\nexport const releaseLock = (key) => store.del(key);",
      'a.js': `import { store } from './store.js'; import { releaseLock } from './free.js';
export async function ship(id) {
  if (!(await store.add('dock:' + id, { token: crypto.randomUUID() }))) return;
  try { await load(id); } finally { await releaseLock('dock:' + id); }
}`,
    },
    'wrong blindDelete',
  ],
  [
    'an unchecked release after the work, in a file that names no lock',
    {
      'steps.js': `${CLIENT}const SCRIPT = ${UNLOCK};
export async function finish(key, token, work) { try { await work(); } finally { await redis.eval(SCRIPT, 1, key, token); } }`,
      'a.js': `${CLIENT}import { finish } from './steps.js';
export async function ship(id, work) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (await redis.set(key, token, 'PX', 8000, 'NX')) return finish(key, token, work);
}`,
    },
    'wrong uncheckedRelease',
  ],
  ['a job that each request creates', { 'job.js': JOB, 'a.js': jobCaller('new Job()') }, 'pass twoRequests'],
  ['one job for all requests', { 'job.js': JOB, 'a.js': jobCaller('JOB') }, 'wrong sharedToken'],
  ['a module that makes a new token', withTokenFrom('return crypto.randomUUID();'), 'pass twoRequests'],
  [
    'a module that keeps its token',
    withTokenFrom('return (kept ??= crypto.randomUUID());'),
    'wrong sharedToken',
  ],
  [
    'a forced release in another file',
    {
      'a.js': CORRECT,
      'admin.js': `${CLIENT}export const forceUnlock = (id) => redis.del('dock:lock:' + id);`,
    },
    'pass twoRequests forcedChange',
  ],
  [
    'a token from code that is not read',
    { 'a.js': CORRECT.replace('crypto.randomUUID()', 'await registry.issue()') },
    'undecided tokenNotFollowed',
  ],
  [
    'a token that a release in another file takes from a table',
    {
      'take.js': `${CLIENT}export const lock = (id) => redis.set('dock:lock:' + id, remember(id, crypto.randomUUID()), 'PX', 8000, 'NX');`,
      'free.js': `${CLIENT}export const unlock = (id) => redis.eval(${UNLOCK}, 1, 'dock:lock:' + id, recall(id));`,
    },
    'undecided releaseNotFollowed',
  ],
  ['a lock object for each request', { 'mutex.js': MUTEX, 'a.js': callerOf('', CREATE) }, 'pass twoRequests'],
  ['one lock object for all', { 'mutex.js': MUTEX, 'a.js': callerOf(CREATE, '') }, 'wrong sharedToken'],
  [
    'a blind script from another file',
    {
      'scripts.js': `export const FREE = "return redis.call('del', KEYS[1])";`,
      'a.js': `import { FREE } from './scripts.js';\n${CORRECT.replace(UNLOCK, 'FREE')}`,
    },
    'wrong unguardedScript',
  ],
])('%s', async (_, files, expected) => {
  expect(await verdictsOf(files)).toEqual([expected]);
});

const STORE = `${CLIENT}export const store = {
  setNx: async (key, value) => (await redis.set(key, value, 'PX', 8000, 'NX')) === 'OK',
  del: (key) => redis.del(key),
};`;

test("a helper's weak token is not repeated at a caller, although a third file sends the command", async () => {
  const { findings } = setUp({
    'store.js': STORE,
    'gate.js': `import { store } from './store.js';
export async function acquire() {
  const stamp = Date.now();
  if (!(await store.setNx('dock:lock', stamp))) throw new Error('busy');
  return { release: () => store.del('dock:lock') };
}`,
    'a.js': `import { acquire } from './gate.js';
export async function ship(id) { const held = await acquire(); try { await load(id); } finally { await held.release(); } }`,
  });
  expect(await findings('gate.js')).toContain('4 weakToken');
  expect(await findings('a.js')).toEqual([]);
});

test('a shared token names the line that makes it, also in another file', async () => {
  const { findings } = await setUp({ 'mutex.js': MUTEX, 'a.js': callerOf(CREATE, '') }).summarize('a.js');
  expect(findings[0]?.message).toContain('created once in `mutex.js:3`');
  expect(findings[0]?.race?.steps.map(({ who, deed }) => `${who} ${deed}`)).toEqual([
    'A takes',
    'A outlives',
    'B takesAlike',
    'A deletes',
  ]);
});

test("a refused request's release is reported at its call, although a third file sends the command", async () => {
  const { findings } = setUp({
    'store.js': STORE,
    'locking.js': `import { store } from './store.js';
export async function acquireLock(key) { if (!(await store.setNx(key, '1'))) throw new Error('busy'); }
export async function releaseLock(key) { await store.del(key); }`,
    'a.js': `import { acquireLock, releaseLock } from './locking.js';
export async function ship(id) {
  try { await acquireLock('dock:' + id); await load(id); } finally { await releaseLock('dock:' + id); }
}`,
  });
  expect(await findings('a.js')).toEqual(['3 releaseWithoutAcquire']);
});
