/** Calls of the runtime that always throw, and tests of its results that never fail. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const START = `${CLIENT}import { acquireLease, createLocks, keepLease, releaseLease, renewLease, trackLease, tryAcquireLease, withLock } from 'lockproof';
import { alert, settings } from 'yard';
`;

async function listFindings(files: Record<string, string>): Promise<string[]> {
  const project = setUp({ ...files, 'package.json': '{ "dependencies": { "lockproof": "*" } }' });
  const summaries = await Promise.all(Object.keys(files).map(project.summarize));
  return summaries.flatMap(({ findings }) => findings.map(({ messageId }) => messageId));
}

const request = (body: string, head = ''): string => `${START}${head}
export async function load(id, work, options) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  ${body}
}`;

const section = (release: string, head = '', work = 'await work();'): string =>
  request(
    `if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
    try { ${work} } finally { ${release} }`,
    head,
  );

const leased = (acquire: string, release = 'await lease.release();'): string =>
  `const lease = await ${acquire}; if (!lease) return; try { await work(); } finally { ${release} }`;

describe('a call without a TTL', () => {
  const BARE = 'const locks = createLocks(redis);';

  test.each([
    request('await locks.withLock(key, work);', BARE),
    request('await locks.withLock(key, { waitMs: 500 }, () => work(id));', BARE),
    request('await locks.withLock(key, work);', 'const locks = createLocks(redis, { waitMs: 500 });'),
    request('await createLocks(redis).withLock(key, work);'),
    request('await withLock(redis, key, {}, work);'),
    request('await withLock(redis, key, work);'),
    request('await withLock(redis, key, WAIT, work);', 'const WAIT = { waitMs: 500 };'),
    request(leased('locks.tryAcquire(key)'), BARE),
    request(leased('acquireLease(redis, key, { renew: true })')),
    request(
      'await locked(key, work);',
      'const locked = (key, work, ttlMs) => withLock(redis, key, { ttlMs }, work);',
    ),
    section(
      'await releaseLease(redis, key, token);',
      '',
      'if (!(await renewLease(redis, key, token))) return; await work();',
    ),
  ])('is reported: case %#', async (code) => {
    expect(await listFindings({ 'load.js': code })).toEqual(['missingTtl']);
  });

  test('is reported if another file creates the locks', async () => {
    const load = request('await locks.withLock(key, work);', "import { locks } from './locks.js';");
    expect(await listFindings({ 'locks.js': `${START}export ${BARE}`, 'load.js': load })).toEqual([
      'missingTtl',
    ]);
  });

  test.each([
    request('await locks.withLock(key, { ttlMs: 8000 }, work);', BARE),
    request('await locks.withLock(key, options, work);', BARE),
    request('await locks.withLock(key, { ...options }, work);', BARE),
    request('await locks.withLock(key, { ...settings.lock, waitMs: 500 }, work);', BARE),
    request('await locks.withLock(key, { ttlMs: options?.ttlMs }, work);', BARE),
    request('await locks.withLock(key, options ?? {}, work);', BARE),
    request('await locks.withLock(key, Object.assign({}, options), work);', BARE),
    request('await locks.withLock(key, ...options);', BARE),
    request(
      'await locks.withLock(key, { ttlMs: undefined }, work);',
      'const locks = createLocks(redis, { ttlMs: 8000 });',
    ),
    request('await locks.withLock(key, work);', 'const locks = createLocks(redis, settings);'),
    request('const own = {}; settings.fill(own); await locks.withLock(key, own, work);', BARE),
    request(
      'await withLock(redis, key, own, work);',
      'const own = {}; export const configure = (ms) => { own.ttlMs = ms; };',
    ),
    request(
      'await withLock(redis, key, { ttlMs }, work);',
      'let ttlMs; export const configure = (ms) => { ttlMs = ms; };',
    ),
    `${START}export const locked = (key, work, options = {}) => withLock(redis, key, options, work);`,
    `${START}export const locked = (key, work, { ttlMs } = {}) => withLock(redis, key, { ttlMs }, work);`,
    `${START}export class Yard {
      constructor(options = {}) { this.locks = createLocks(redis, options); }
      load(id, work) { return this.locks.withLock('dock:lock:' + id, work); }
    }`,
    request(
      leased('tryAcquireLease(redis, key, { ttlMs: 8000 })').replace(
        'await work',
        'if (await renewLease(lease)) await work',
      ),
    ),
  ])('is not reported where a TTL may arrive: case %#', async (code) => {
    expect(await listFindings({ 'load.js': code })).toEqual([]);
  });
});

describe("a test of a release's result", () => {
  const RELEASE = 'releaseLease(redis, key, token)';
  const HELPER = 'export async function free(key, token) { return releaseLease(redis, key, token); }';

  test.each([
    section(`const released = await ${RELEASE}; if (!released) alert(id);`),
    section(`const released = await ${RELEASE}; if (!released) console.warn('lost', { key, released });`),
    section(`if (await ${RELEASE}) console.info('done'); else alert(id);`),
    section(`(await ${RELEASE}) || alert(id);`),
    section(`alert((await ${RELEASE}) ? 'done' : 'lost');`),
    section(`alert(Boolean(await ${RELEASE}));`),
    section(`if ((await ${RELEASE}) === false) alert(id);`),
    section(`if (1 !== (await ${RELEASE})) alert(id);`),
    section(`const count = await ${RELEASE}; if (count < 1) alert(count);`),
    section(`await ${RELEASE}.then((ok) => { if (!ok) alert(id); });`),
    section(`if (!(await ${RELEASE}.catch(() => false))) alert(id);`),
    section(`const sent = ${RELEASE}; if (!(await sent)) alert(id);`),
    section(
      `let ok = false; try { ok = await releaseLease(redis, key, token, { throws: true }); } catch {} if (!ok) alert(id);`,
    ),
    section('if (!(await free(key, token))) alert(id);', HELPER),
    request(
      leased('tryAcquireLease(redis, key, { ttlMs: 8000 })', 'if (!(await lease.release())) alert(id);'),
    ),
    request(
      leased('tryAcquireLease(redis, key, { ttlMs: 8000 })', 'if (!(await lease?.release())) alert(id);'),
    ),
    request(
      leased('tryAcquireLease(redis, key, { ttlMs: 8000 })', 'if (!(await releaseLease(lease))) alert(id);'),
    ),
    `${START}export const free = async (key, token) => (await ${RELEASE}) === 1;`,
    `${START}export const free = async (key, token) => !!(await ${RELEASE});`,
  ])('is reported: case %#', async (code) => {
    expect(await listFindings({ 'load.js': code })).toEqual(['testedOutcome']);
  });

  test('is reported if a helper of another file returns the result', async () => {
    const load = section('if (!(await free(key, token))) alert(id);', "import { free } from './free.js';");
    expect(await listFindings({ 'free.js': START + HELPER, 'load.js': load })).toEqual(['testedOutcome']);
  });

  test.each([
    section(`const { released } = await ${RELEASE}; if (!released) alert(id);`),
    section(`if (!(await ${RELEASE}).released) alert(id);`),
    section(`const outcome = await ${RELEASE}; if (outcome && !outcome.released) alert(id);`),
    section(`const outcome = await ${RELEASE}; if (outcome) alert(outcome);`),
    section(`if (!(await releaseLease(redis, key, token, { throws: true }).catch(() => null))) alert(id);`),
    section(
      `let outcome; try { outcome = await releaseLease(redis, key, token, { throws: true }); } catch {} if (!outcome) alert(id);`,
    ),
    section(
      'if (!(await free(key, token))) alert(id);',
      `const free = async (key, token) => (await ${RELEASE}).released;`,
    ),
  ])('is not reported if it reads the property, or asks whether there is a result: case %#', async (code) => {
    expect(await listFindings({ 'load.js': code })).toEqual([]);
  });
});

test.each([
  ['token', ['missingKey']],
  ['token, undefined, { maxHoldMs: 60000 }', ['missingKey']],
  ['token, key', []],
])('keepLease(%s) gets %j', async (args, expected) => {
  const code = request(`trackLease(redis, key, token, 8000);
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
    const lease = keepLease(${args});
    try { await work(); } finally { lease?.letExpire(); await releaseLease(redis, key, token); }`);
  expect(await listFindings({ 'load.js': code })).toEqual(expected);
});
