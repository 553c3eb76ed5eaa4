/** A key is undecided only while there is a real doubt, and is left out only on evidence. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const PROVIDER = `${CLIENT}export async function lock(key, ttl) { return !!(await redis.set(key, '1', 'EX', ttl, 'NX')); }
export async function waitForLock(key, ttl) { while (!(await lock(key, ttl))) await sleep(50); }
export async function unlock(key) { await redis.del(key); }`;

async function verdictsOf(code: string): Promise<string[]> {
  const { locks } = setUp({
    'provider.js': PROVIDER,
    'use.js': `${CLIENT}import { lock, unlock, waitForLock } from './provider.js';\n${code}`,
  });
  return (await locks()).flatMap(({ keyPattern, verdict }) => (keyPattern ? `${verdict} ${keyPattern}` : []));
}

const touch = (key: string, after = '', name = 'touch'): string =>
  `export async function ${name}(id) { const key = '${key}:' + id; if (!(await lock(key, 60))) return; await save(id); ${after} }`;

test.each([
  ['a cooldown through a lock helper', touch('visit')],
  [
    'a cooldown for each item',
    "export const touch = (ids) => Promise.all(ids.map(async (id) => { if (await lock('visit:' + id, 60)) await save(id); }));",
  ],
  [
    'a named cooldown that a failure lifts',
    touch('retry-cooldown', 'if (!(await verify(id))) await unlock(key);'),
  ],
  ['a generated setting', "export const seed = () => redis.setnx('settings:secret', crypto.randomUUID());"],
  [
    'the TTL of data, set beside that of a lock',
    "const keep = (id) => redis.expire('export:' + id, 60); export async function extendLease(job) { await job.extend(); await keep(job.id); }",
  ],
])('%s is no lock', async (_, code) => {
  expect(await verdictsOf(code)).toEqual([]);
});

test.each([
  ['its key is named as a lock', 'visit:lock:*', touch('visit:lock')],
  ['its function is named for locking', 'visit:*', touch('visit', '', 'runExclusively')],
  ['its key is handed on', 'visit:*', touch('visit', 'await queue.add({ key });')],
  [
    'a refused request waits for a short TTL',
    'visit:*',
    "export async function touch(id) { await waitForLock('visit:' + id, 2); await save(id); }",
  ],
  [
    'only its renewal is known',
    'export:*',
    "export const renewLock = (id) => redis.expire('export:' + id, 60);",
  ],
  [
    'only a failure handler releases it',
    'lock:claim:*',
    `import { attempt } from 'resilience';
    export const claim = (id) => attempt({
      run: async () => { if (await redis.set('lock:claim:' + id, '1', 'EX', 60, 'NX')) return save(id); },
      fallback: () => redis.del('lock:claim:' + id),
    });`,
  ],
])('a key stays undecided if %s', async (_, pattern, code) => {
  expect(await verdictsOf(code)).toEqual([`undecided ${pattern}`]);
});

test('a key that requests wait a minute for, and never release, is a wrong lock', async () => {
  const code = "export async function touch(id) { await waitForLock('visit:' + id, 60); await save(id); }";
  expect(await verdictsOf(code)).toEqual(['wrong visit:*']);
});

test('data that one DEL removes together with a lock is no lock', async () => {
  const code = `export const approve = (id, record) => redis.set('approval:' + id, JSON.stringify(record), 'PX', 5000);
    export const acquire = (id) => redis.set('mint:lock:' + id, '1', 'PX', 9000, 'NX');
    export const release = (id) => redis.del('mint:lock:' + id);
    export const complete = (id) => redis.del('approval:' + id, 'mint:lock:' + id);`;
  expect(await verdictsOf(code)).toEqual(['wrong mint:lock:*']);
});

const RELEASE = `if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost');`;
const ACQUIRE = "ok = await redis.set(key, token, 'PX', 8000, 'NX');";
const LOG = "if (!ok) logger.warn('proceeding without the lock');";
const update = (body: string): string =>
  `${CLIENT}export async function update(id) { const key = 'account:lock:' + id, token = crypto.randomUUID(); let ok;\n${body} }`;

test('a request that tests its refusal, logs it and skips the release is undecided, not wrong', async () => {
  const { locks } = setUp({
    'a.js': update(`${ACQUIRE} ${LOG} try { await save(id); } finally { if (ok) { ${RELEASE} } }`).concat(
      'export async function retry(id) { try { await probe(id); } catch { await update(id); } }',
    ),
  });
  expect(await locks()).toMatchObject([{ verdict: 'undecided', gaps: [{ kind: 'refusalOnlyLogged' }] }]);
});

test.each([
  ['pass', 'const bytes = crypto.getRandomValues(new Uint8Array(21));'],
  ['undecided', 'const bytes = await loadSeed();'],
])('a token that is spelt from an alphabet is as good as its bytes: %s', async (verdict, bytes) => {
  const { locks } = setUp({
    'a.js': `${CLIENT}export async function run(key) {
      ${bytes} let token = '';
      for (let i = 0; i < 21; i++) token += 'abcdefghijklmnopqrstuvwxyz012345'[bytes[i] & 31];
      if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
      try { await save(); } finally { ${RELEASE} }
    }`,
  });
  expect(await locks()).toMatchObject([{ verdict }]);
});

test('one character of a UUID is no token that passes', async () => {
  const { locks } = setUp({
    'a.js': `${CLIENT}export async function run(key) {
      const token = 'v' + crypto.randomUUID()[14];
      if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
      try { await save(); } finally { ${RELEASE} }
    }`,
  });
  expect(await locks()).toMatchObject([{ verdict: 'undecided' }]);
});

test.each([
  ['analysed', "db.query('SELECT pg_advisory_lock($1)', [name])"],
  ['partial', "redis.set(name, '1', 'EX', 9, 'NX')"],
])('a file with an unreached call of its own lock function is %s', async (status, acquire) => {
  const { summarize } = setUp({
    'a.js': `${CLIENT}const acquireRunLock = (name) => ${acquire};
      export async function main() { await redis.setnx('seen', '1'); if (false) await acquireRunLock('run'); }`,
  });
  expect((await summarize('a.js')).outcome.status).toBe(status);
});

test.each([
  ['releases regardless', `${ACQUIRE} ${LOG} try { await save(id); } finally { ${RELEASE} }`],
  ['says nothing', `${ACQUIRE} try { await save(id); } finally { if (ok) { ${RELEASE} } }`],
  [
    'logs only afterwards',
    `${ACQUIRE} try { await save(id); } finally { if (ok) { ${RELEASE} } else logger.warn('no lock'); }`,
  ],
  [
    'needs the guard of its release anyway',
    `try { ${ACQUIRE} ${LOG} await save(id); } finally { if (ok) { ${RELEASE} } }`,
  ],
])('a refused request that works and %s is reported', async (_, body) => {
  expect(await setUp({ 'a.js': update(body) }).findings('a.js')).toEqual(['3 uncheckedAcquire']);
});

test('a release that offers only the first piece of its token does not pass', async () => {
  const { locks } = setUp({
    'a.js': `${CLIENT}export async function ship(id) {
      const token = process.pid + ':' + crypto.randomUUID();
      if (!(await redis.set('dock:lock:' + id, token, 'PX', 8000, 'NX'))) return;
      const script = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
      try { await load(id); } finally { if (!(await redis.eval(script, 1, 'dock:lock:' + id, token.split(':')[0]))) console.warn('lost'); }
    }`,
  });
  expect(await locks()).toMatchObject([
    { verdict: 'wrong', findings: [{ messageId: 'otherValueCompared' }] },
  ]);
});

test('helpers that hand the token to their caller and take it back pass', async () => {
  const { locks } = setUp({
    'locks.js': `${CLIENT}const script = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
      export async function lock(key) { const id = crypto.randomUUID(); return (await redis.set(key, id, 'EX', 30, 'NX')) ? id : null; }
      export const unlock = async (key, id) => (await redis.eval(script, 1, key, id)) === 1;`,
    'a.js': `import { lock, unlock } from './locks.js';
      export async function ship(no) {
        const id = await lock('dock:' + no);
        if (!id) return;
        try { await load(no); } finally { if (!(await unlock('dock:' + no, id))) console.warn('lost'); }
      }`,
  });
  expect(await locks()).toMatchObject([{ verdict: 'pass' }]);
});
