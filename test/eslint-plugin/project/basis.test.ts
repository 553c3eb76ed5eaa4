/** A pass names what it rests on, and a lock that depends on code which was not followed does not pass. */
import { expect, test } from 'vitest';
import { CLIENT, CORRECT, setUp } from './support.js';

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
    'a token from a caller that is not analysed',
    {
      'dock.js': HELPER,
      'b.js': "import { ship } from './dock.js';\nexport const run = (id) => ship(id, 'b');",
    },
    'undecided callerNotFollowed',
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
