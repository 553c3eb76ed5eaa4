/** Lock records: every use of a key in the repository, or a gap where one cannot be explained. */
import { createProject } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT, CORRECT, WRONG } from './samples.ts';

const KEY = '`dock:lock:${id}`';
const using = (code: string, name = 'show'): string => `${CLIENT}export const ${name} = (id) => ${code};`;

/** What the record of the lock in `a.js` knows beyond its own acquire and release. */
async function crossCheck(files: Record<string, string>): Promise<string[]> {
  const { locks, place } = setUp({ 'a.js': CORRECT, ...files });
  return (await locks(['a.js'])).flatMap(({ uses, gaps }) => [
    ...uses.map((use) => `${use.role} ${place(use)}`).filter((use) => !use.includes('a.js')),
    ...gaps.map((gap) => `${gap.kind} ${place(gap)}`),
  ]);
}

test('a record has its key, TTL, evidence, uses and verdict', async () => {
  const [pass, wrong] = await setUp({ 'a.js': CORRECT, 'b.js': CLIENT + blindLock("'crane:' + id") }).locks();
  const uses = [
    { role: 'acquire', line: 4 },
    { role: 'release', line: 5 },
  ];
  expect(pass).toMatchObject({
    keyPattern: 'dock:lock:*',
    ttlMs: 8000,
    confidence: 'confirmed',
    verdict: 'pass',
    uses,
    gaps: [],
  });
  expect(wrong).toMatchObject({ verdict: 'wrong', uses, findings: [{ lockId: wrong?.id }] });
  expect(wrong?.evidence[0]?.message).toMatch(/\w/);
});

test('a record locates its commands and their operands', async () => {
  const [lock] = await setUp({ 'a.js': WRONG }).locks();
  const quote = (place?: { range: readonly [number, number] } | null) => place && WRONG.slice(...place.range);
  expect(
    lock?.written.map(({ role, operands: { client, key, ttl } }) => [role, ...[client, key, ttl].map(quote)]),
  ).toEqual([
    ['acquire', 'redis', 'key', '8000'],
    ['release', 'redis', 'key', null],
  ]);
  expect(lock?.findings.map(({ written }) => quote(written?.command))).toContain('redis.del(key)');
});

test.each<[string, Record<string, string>, string[]]>([
  ['a reader', { 'b.js': using(`redis.get(${KEY})`) }, ['readValue b.js:2']],
  [
    'a reader that joins segments',
    { 'b.js': using("redis.get(['dock', 'lock', id].join(':'))") },
    ['readValue b.js:2'],
  ],
  ['an existence test', { 'b.js': using("redis.exists('dock:lock:' + id)") }, ['testExists b.js:2']],
  ['a forced release', { 'b.js': using(`redis.del(${KEY})`, 'forceUnlock') }, ['forceRelease b.js:2']],
  [
    'a reader in Python',
    { 'b.py': 'def show(redis, id):\n    return redis.get(f"dock:lock:{id}")\n' },
    ['readValue b.py:2'],
  ],
  [
    'a key that another file passes on',
    { 'b.js': using(`queue.add({ name: ${KEY} })`) },
    ['keyEscapes b.js:2'],
  ],
  ['a file that does not parse', { 'b.js': using(`redis.get(${KEY}`) }, ['keyMentioned b.js:2']],
  [
    'a key and a token that leave',
    { 'a.js': CORRECT.replace('work()', 'work(key), audit([token])') },
    ['keyEscapes a.js:5', 'valueEscapes a.js:5'],
  ],
  ['other keys and log lines', { 'b.js': using(`redis.get(${KEY} + ':count') && console.log(${KEY})`) }, []],
  ['tests and ignored files', { 'b.test.js': WRONG, 'api/.gitignore': 'gen', 'api/gen/b.js': WRONG }, []],
  [
    'a folder that an inner .gitignore includes again',
    { '.gitignore': 'gen', 'api/.gitignore': '!gen', 'api/gen/b.js': using(`redis.get(${KEY})`) },
    ['readValue api/gen/b.js:2'],
  ],
  [
    'a key builder behind a prefix and a barrel',
    {
      'keys/dock.js': "const APP = 'dock'; export const Keys = { berth: (id) => `${APP}:lock:${id}` };",
      'keys/index.js': "export * from './dock.js';",
      'a.js': `import { Keys } from './keys/dock.js';${CORRECT.replace(KEY, 'Keys.berth(id)')}`,
      'b.js': `import { Keys as K } from './keys';${using('redis.get(K.berth(id))')}`,
      'c.js': `import { Keys } from 'other';${using('redis.get(Keys.berth(id))')}`,
    },
    ['readValue b.js:2'],
  ],
])('the cross-check of %s', async (_, files, expected) => {
  expect(await crossCheck(files)).toEqual(expected);
});

test.each([
  ['the token of the first attempt', 'token', []],
  ['another value', 'spare', ['commandNotReached']],
])('a second attempt to release, which no run reaches, with %s', async (_, value, expected) => {
  const script = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;
  const code = `${CLIENT}
    export async function lock(id) {
      const token = crypto.randomUUID();
      return (await redis.set(${KEY}, token, 'EX', 8, 'NX')) ? token : null;
    }
    export async function unlock(id, token, spare) {
      try {
        return await redis.eval(${script}, 1, ${KEY}, token);
      } catch {
        return await redis.eval(${script}, 1, ${KEY}, ${value});
      }
    }`;
  const [lock] = await setUp({ 'a.js': code }).locks();
  expect(lock?.gaps.map(({ kind }) => kind)).toEqual(expected);
});

test.each(['set', 'put'])('a cache with a prefix and a plain %s is no second lock', async (name) => {
  const locks = await setUp({
    'cache.js': `${CLIENT}export class Cache {
      static async ${name}(key, text, ttl) { await redis.set('v2:' + key, text, 'EX', ttl); }
      static async add(key, text, ttl) { return (await redis.set('v2:' + key, text, 'EX', ttl, 'NX')) === 'OK'; }
      static async del(key) { await redis.del('v2:' + key); }
      static delIfOwner(key, token) {
        return redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, 'v2:' + key, token);
      }
    }`,
    'a.js': `import { Cache } from './cache.js';
      export const note = (id) => Cache.${name}('note:' + id, 'seen', 60);
      export async function ship(id) {
        const token = crypto.randomUUID();
        if (!(await Cache.add(${KEY}, token, 8))) return;
        try { await work(); } finally { if (!(await Cache.delIfOwner(${KEY}, token))) console.warn('lost'); }
      }`,
  }).locks();
  expect(locks.map(({ verdict }) => verdict)).not.toContain('undecided');
  expect(locks).toContainEqual(expect.objectContaining({ keyPattern: 'v2:dock:lock:*', verdict: 'pass' }));
});

test.each(['start.py', 'end.js'])(
  'both halves of a lock are found from %s, across languages',
  async (name) => {
    const { locks, place } = setUp({
      'start.py':
        'def lock(redis, id, token):\n    return redis.set(f"dock:lock:{id}", token, nx=True, ex=8)\n',
      'end.js': using(`redis.del(${KEY})`, 'finish'),
    });
    const [lock] = await locks([name]);
    expect(lock?.uses.map((use) => `${use.role} ${place(use)}`)).toEqual([
      'acquire start.py:2',
      'release end.js:2',
    ]);
    expect(lock?.findings.map(place)).toEqual(['end.js:2']);
  },
);

test('readers are found among more keys and files than a scan serves', async () => {
  const names = Array.from({ length: 16 }, (_, index) => `码头${index}`);
  const files = names.flatMap(
    (name) =>
      [
        [`${name}.js`, CLIENT + blindLock(`'${name}:lock'`)],
        [`${name}-status.js`, using(`redis.get('${name}:lock')`)],
      ] as const,
  );
  const locks = await setUp(Object.fromEntries(files)).locks();
  expect(locks.map(({ uses }) => uses.map(({ role }) => role).sort())).toEqual(
    names.map(() => ['acquire', 'readValue', 'release']),
  );
});

test('an acquire without a lock name leads to the finding at its release', async () => {
  const { locks } = setUp({
    'start.js': using(`redis.set(${KEY}, crypto.randomUUID(), 'EX', 8, 'NX')`, 'start'),
    'end.js': using(`redis.del(${KEY})`, 'finish'),
  });
  expect(await locks(['start.js'])).toMatchObject([{ verdict: 'wrong', ttlMs: 8000 }]);
});

test('a lock does not pass while another file changes its key unchecked', async () => {
  const { locks } = setUp({ 'a.js': CORRECT, 'b.js': using(`redis.set(${KEY}, 'x')`) });
  expect(await locks(['a.js'])).toMatchObject([{ verdict: 'undecided', gaps: [{ line: 2 }] }]);
});

test('a helper is followed although neither file has a lock word', async () => {
  const { locks } = setUp({
    'chair.js': `${CLIENT}export const sit = (id) => redis.set('chair:' + id, 1, 'EX', 8, 'NX');
export const stand = (id) => redis.del('chair:' + id);`,
    'guest.js': `import { sit, stand } from './chair.js';
export async function dine(id, eat) { if (!(await sit(id))) return; try { await eat(); } finally { await stand(id); } }`,
  });
  expect(await locks(['guest.js'])).toMatchObject([
    { keyPattern: 'chair:*', confidence: 'confirmed', verdict: 'wrong' },
  ]);
});

test('an unresolved lock helper leaves its caller partly analysed', async () => {
  const text = `import { acquireLock } from '@/gone';${WRONG.replace(/redis\.set.*?\)/, 'acquireLock(key, token)')}`;
  const { outcome } = await setUp({ 'a.js': text }).summarize('a.js');
  expect(outcome).toMatchObject({ status: 'partial', reason: 'unresolvedImport', line: 4 });
});

test('the acquire is found beyond many nearer files with the key', async () => {
  const readers = Array.from(
    { length: 15 },
    (_, index) => [`jobs/${index}.js`, using(`redis.get(${KEY})`)] as const,
  );
  const { findings } = setUp({
    ...Object.fromEntries(readers),
    'jobs/end.js': using(`redis.del(${KEY})`, 'finish'),
    'web/a.js': CORRECT,
  });
  expect(await findings('jobs/end.js')).toEqual(['2 releaseByNonHolder']);
});

test('summaries from another thread join to the same record', async () => {
  const { root, summarize, locks } = setUp({ 'a.js': WRONG, 'b.js': using(`redis.get(${KEY})`) });
  const posted = structuredClone(await summarize('a.js'));
  expect(await createProject({ root }).locks([posted])).toEqual(await locks());
});

test('a lock does not pass if its blind release is left to a helper that reports nothing', async () => {
  const { locks } = setUp({
    'drop.js': using('redis.del(id)', 'drop'),
    'a.js': `import { drop } from './drop.js';${WRONG.replace('redis.del', 'drop')}`,
  });
  expect((await locks()).map(({ verdict }) => verdict)).toEqual([expect.stringMatching(/undecided|wrong/)]);
});

const throughHelper = (helper: string) =>
  setUp({
    'helper.js': helper.replace(KEY, 'id').replace('load', 'withLock'),
    'ship.js':
      "import { withLock } from './helper.js';\nexport const ship = (id, work) => withLock(`ship:lock:${id}`, work);",
  });

test('a lock is wrong if its helper is', async () => {
  const { locks, place } = throughHelper(WRONG);
  const [lock] = await locks(['ship.js']);
  expect(lock).toMatchObject({ keyPattern: 'ship:lock:*', verdict: 'wrong' });
  expect(lock?.findings.map(place)).toEqual(['helper.js:5']);
});

test('a correct helper is not counted beside the locks of its callers', async () => {
  expect(await throughHelper(CORRECT).locks()).toMatchObject([
    { keyPattern: 'ship:lock:*', verdict: 'pass' },
  ]);
});

test('a wrong helper is counted once, with the lock of its caller', async () => {
  expect(await throughHelper(WRONG).locks()).toMatchObject([
    { keyPattern: 'ship:lock:*', verdict: 'wrong', findings: [{ line: 5 }] },
  ]);
});

test('a lock whose defect only `strict` reports does not pass', async () => {
  const files = {
    'a.js': `import { Redis } from 'ioredis';
const redis = new Redis();
export async function moor(id, work) {
  if (!(await redis.set('dock:lock:' + id, crypto.randomUUID(), 'EX', 60, 'NX'))) return;
  if (!(await work())) await redis.del('dock:lock:' + id);
}`,
  };
  expect(await setUp(files).locks()).toMatchObject([
    {
      verdict: 'undecided',
      gaps: [{ kind: 'releaseSkipped' }, { kind: 'unconfirmed' }, { kind: 'unconfirmed' }],
    },
  ]);
  expect(await setUp(files, { preset: 'strict' }).locks()).toMatchObject([
    { verdict: 'wrong', gaps: [{ kind: 'releaseSkipped' }] },
  ]);
});

test.each([
  [
    'helperNotRead',
    `import { unlock } from '@dock/locks';${CORRECT.replace(/redis\.eval.*key, token/, 'unlock(key, token')}`,
  ],
  ['scriptNotRead', CORRECT.replace(/eval\(".*"/, 'evalsha(process.env.RELEASE_SHA')],
])('a release that cannot be read gives the gap %s, until a comment accepts it', async (kind, text) => {
  expect(await setUp({ 'a.js': text }).locks()).toMatchObject([
    { verdict: 'undecided', gaps: [{ kind, line: 5 }] },
  ]);
  const accepted = text.replace('  if (', '  // lockproof: lock\n  if (');
  expect(await setUp({ 'a.js': accepted }).locks()).toMatchObject([{ verdict: 'pass' }]);
});

test('a lock does not pass while a file with its key cannot be parsed', async () => {
  const { locks } = setUp({ 'a.js': CORRECT, 'b.js': using(`redis.del(${KEY}`) });
  expect(await locks(['a.js'])).toMatchObject([{ verdict: 'undecided' }]);
});

test('a comment that declares a lock where none is recognised leaves the file partly analysed', async () => {
  const text = "import { put } from 'kv';\n// lockproof: lock\nexport const enter = (id) => put(id);";
  const { outcome } = await setUp({ 'a.js': text }).summarize('a.js');
  expect(outcome).toMatchObject({ status: 'partial', reason: 'annotationUnused', line: 2 });
});

test('`lockKeys` applies to an imported key, and accepts the pattern that `check` prints', async () => {
  const { locks } = setUp({
    'lockproof.config.json': '{ "lockKeys": ["berth:*"] }',
    'keys.js': "export const berth = (id) => 'berth:' + id;",
    'a.js': `import { berth } from './keys.js';${CLIENT}export async function moor(id, work) {
      if (await redis.get(berth(id))) return;
      await redis.set(berth(id), '1'); await work(); await redis.del(berth(id));
    }`,
  });
  expect(await locks()).toMatchObject([{ confidence: 'confirmed', verdict: 'wrong' }]);
});

test('a shutdown hook that releases every held key without its token harms the callers that pass one', async () => {
  const { locks } = setUp({
    'gate.js': `import { releaseLease } from 'lockproof';${CLIENT}export class Gate {
      held = new Set();
      async acquire(key, token) {
        const reply = await redis.set(key, token, 'EX', 8, 'NX');
        if (reply) this.held.add(key);
        return reply === 'OK';
      }
      async release(key, token) {
        this.held.delete(key);
        if (token === undefined) await redis.del(key);
        else await releaseLease(redis, key, token);
      }
      async onModuleDestroy() { for (const key of this.held) await this.release(key); }
    }`,
    'a.js': `import { Gate } from './gate.js'; const gate = new Gate();
    export async function load(work) {
      const token = crypto.randomUUID();
      if (!(await gate.acquire('dock:lock', token))) return;
      try { await work(); } finally { await gate.release('dock:lock', token); }
    }`,
  });
  expect(await locks()).toMatchObject([{ keyPattern: 'dock:lock', verdict: 'wrong' }]);
});

test('a fixed default is reported if an export hands on the options of callers that are out of sight', async () => {
  const { summarize } = setUp({
    'a.js': `import { releaseLease } from 'lockproof'; import { work } from 'cargo';${CLIENT}
    async function load({ mark = 'busy' }) {
      if (!(await redis.set('dock:lock', mark, 'EX', 8, 'NX'))) return;
      try { await work(); } finally { await releaseLease(redis, 'dock:lock', mark); }
    }
    export const onJob = (job) => load(job);`,
  });
  expect((await summarize('a.js')).findings).toMatchObject([{ messageId: 'fixedValue' }]);
});

test.each([
  ['key, token', 'pass'],
  ['key', 'wrong'],
])(
  'the fallback of a release helper in a file of its own is no undecided lock: %s',
  async (args, verdict) => {
    const { locks } = setUp({
      'redis.js': `${CLIENT}export { redis }; redis.defineCommand('dropOwned', { numberOfKeys: 1,
      lua: "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0" });`,
      'clear.js': `import { redis } from './redis.js'; export async function clearLock(lockKey, token) {
      if (!token) await redis.del(lockKey);
      else if (!(await redis.dropOwned(lockKey, token))) console.warn('The lock has expired');
    }`,
      'a.js': `import { clearLock } from './clear.js';${CLIENT}export async function load(work) {
      const [key, token] = ['dock:lock', crypto.randomUUID()];
      if (!(await redis.set(key, token, 'EX', 8, 'NX'))) return;
      try { await work(); } finally { await clearLock(${args}); }
    }`,
    });
    const all = await locks();
    expect(all[0]).toMatchObject({ keyPattern: 'dock:lock', verdict });
    expect(all.map((lock) => lock.verdict)).not.toContain('undecided');
  },
);
