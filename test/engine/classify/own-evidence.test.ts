/** A key is judged by what belongs to it: its own commands, the value of its own acquire, its own names, and a store that is Redis. */
import { describe, expect, test } from 'vitest';
import { BASES, type AnalysisResult } from '../../../eslint-plugin/engine/index.ts';
import { expectMarked, judged, START } from '../checkers/analyzed.ts';
import { analyzeFiles } from '../project.ts';

const listKeys = ({ locks, undecided }: AnalysisResult): string[] => [
  ...new Set([...locks, ...undecided].map(({ keyState }) => keyState.pattern)),
];

const SECTION = `${START}
  async function guarded(id, work) {
    const key = 'map:lock:' + id, token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 9000, 'NX'))) throw new Error('taken');
    try { return await work(); } finally { await redis.eval(UNLOCK, 1, key, token); }
  }`;

const store = (prefix: string, method: string): string => `${START}
  export class Shelf {
    async acquireLock(key) {
      const token = randomUUID();
      if (!(await redis.set(${prefix}key, token, 'PX', 9000, 'NX'))) return null;
      setInterval(() => redis.eval(EXTEND, 1, ${prefix}key, token, 9000), 3000);
      return token;
    }
    releaseLock(key, token) { return redis.eval(UNLOCK, 1, ${prefix}key, token); }
    ${method}
  }`;

expectMarked(['blindDelete', 'blindRenew', 'compareInClient', 'businessValue'], {
  'a general DEL beside a lock': store('', 'del(key) { return redis.del(key); }'),
  'a general DEL with a fallback': store(
    '',
    'del(key) { if (!this.isRemote) return this.local.drop(key); return redis.del(key); }',
  ),
  'a general EXPIRE beside a lock': store('', 'expire(key, ttl) { return redis.expire(key, ttl); }'),
  'a cache with the same prefix': store(
    "'app:' + ",
    "remember(key, text) { return redis.set('app:' + key, text, 'EX', 60); }",
  ),
  'a second release of the lock': store(
    "'app:' + ",
    "unlock(key) { return redis.del('app:' + key); } // ! blindDelete",
  ),
  'a caller that passes its lock to the general DEL': store(
    '',
    `del(key) { return redis.del(key); }
    async sort(id) {
      if (!(await this.acquireLock('row:' + id))) return;
      try { await rows.sort(id); } finally { await this.del('row:' + id); } // ! blindDelete
    }`,
  ),
  'a key that no caller passes to the release': store(
    '',
    `async sort(id) {
      const token = await this.acquireLock('row:lock:' + id);
      if (token) try { await rows.sort(id); } finally { await this.releaseLock('row:lock:' + id, token); }
    }
    async label(box) { return !!(await redis.set('label:' + box.id, box.rowId, 'EX', 900, 'NX')); }`,
  ),
});

const sealed = (token: string, mark = ''): string => `${START}
  const SEAL = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], 'sent', 'EX', 9000) return 1";
  export async function lockMail(id) {
    const token = ${token};
    return (await redis.set('mail:lock:' + id, token, 'EX', 60, 'NX')) && token; ${mark}
  }
  export const sealLock = (id, token) => redis.eval(SEAL, 1, 'mail:lock:' + id, token);
  export const unlockMail = (id, token) => redis.eval(UNLOCK, 1, 'mail:lock:' + id, token);`;

const leader = (id: string): string => `${START}
  export class Rooms {
    constructor(options) { this.id = ${id}; }
    claimLock(room) { return redis.set('room:lock:' + room, this.id, 'PX', 9000, 'NX'); }
    releaseLock(room) { return redis.eval(UNLOCK, 1, 'room:lock:' + room, this.id); }
    async becomeLeader(room) {
      if (await this.claimLock(room)) setInterval(() => redis.eval(EXTEND, 1, 'room:lock:' + room, this.id, 9000), 3000);
    }
  }`;

expectMarked(['fixedValue', 'sharedToken', 'businessValue', 'weakToken'], {
  'a mark that replaces a random token': sealed('randomUUID()'),
  'a mark that replaces a fixed token': sealed("'busy'", '// ! fixedValue'),
  'a leader with the id of its server': leader('options.serverId'),
  'a leader with an id from the environment': leader('process.env.SERVER_ID'),
  'a leader with a generated id': leader('randomUUID()'),
});

test.each(
  Object.entries({
    'a time of the first change': `
    export const drawWithLock = (id) => guarded(id, async () => { await redis.set('map:changed:' + id, Date.now(), 'NX'); await tiles.draw(id); });
    export const flushWithLock = (id) => guarded(id, async () => { await tiles.save(id); await redis.del('map:changed:' + id); });`,
    'an MSET of an object':
      "export const fillWithLock = (id) => guarded(id, () => redis.mset({ ['map:a:' + id]: 1, ['map:b:' + id]: 2 }));",
    'a deleted file':
      "import { unlink } from 'node:fs/promises'; export const releaseLockFile = (lockPath) => unlink(lockPath);",
    'a version that a script advances': `
    export const advance = (id, from) => redis.eval("local v = redis.call('get', KEYS[1]) if v and v ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[1] + 1) return 1", 1, 'map:v:' + id, from);
    export const retire = (id, at) => redis.eval(UNLOCK, 1, 'map:v:' + id, at);`,
    'a notice whose caller throws': `
    async function tell(id) {
      if (!(await redis.set('map:told:' + id, Date.now(), 'EX', 9000, 'NX'))) return;
      try { await post.send(id); } catch { await redis.del('map:told:' + id); }
    }
    export async function refuse(id) { await tell(id); throw new Error('over the limit'); }`,
    'a key in Deno KV': `export async function print(kv, id) {
      if ((await kv.get(['lock', id])).value) return;
      await kv.set(['lock', id], 1, { expireIn: 9000 });
      try { await press.run(id); } finally { await kv.delete(['lock', id]); }
    }`,
    'a key in Memcached': `import { Client } from 'memjs';
    const cache = Client.create();
    export async function print(id) {
      if (await cache.get('lock:' + id)) return;
      await cache.set('lock:' + id, '1', { expires: 9 });
      try { await press.run(id); } finally { await cache.delete('lock:' + id); }
    }`,
  }),
)('%s is no Redis lock', (_, code) => {
  expect(listKeys(judged(SECTION + code))).toEqual(['map:lock:*']);
});

test.each([
  ['ttl', ''],
  ['expireIn', ''],
  ['ttlMs', 'PX'],
  ['ttlSeconds', 'EX'],
])('the option %s has the unit "%s"', (option, unit) => {
  const { locks } = judged(`export async function print(store) {
    if (!(await store.set('lock', '1', { nx: true, ${option}: 9000 }))) return;
    try { await press.run(); } finally { await store.del('lock'); }
  }`);
  expect(locks[0]?.keyState.ttl?.unit).toBe(unit);
});

describe('a lock with callbacks in another file', () => {
  const gate = `${START}
    import { promisify } from 'node:util';
    import { keys } from 'settings';
    export function takeLock(id, done) {
      if (done == null) done = () => {};
      const token = randomUUID();
      redis.set(keys.gate({ id }), token, 'PX', 9000, 'NX', (error, reply) => {
        if (error) return done(error);
        done(null, reply && token);
      });
    }
    export function freeLock(id, token, done) { redis.eval(UNLOCK, 1, keys.gate({ id }), token, done); }
    export const promises = { takeLock: promisify(takeLock), freeLock: promisify(freeLock) };`;
  const analyzeCaller = (check: string): AnalysisResult =>
    analyzeFiles({
      gate,
      main: `import { promises as gate } from './gate';
    export async function admit(id) {
      const token = await gate.takeLock(id);
      ${check}
      try { await guests.save(id); } finally { await gate.freeLock(id, token); }
    }`,
    });

  test('is followed through promisify', () => {
    const names = analyzeCaller('if (!token) return;').bases.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(['refusalStops', 'released', 'exitsReleased']));
    expect(names.filter((name) => BASES[name].kind === 'gap')).toEqual([]);
  });

  test('shows an ignored refusal', () => {
    expect(analyzeCaller('').sightings.map(({ defect }) => defect)).toContain('uncheckedAcquire');
  });
});

test('a hook that releases a kept handle is no general wrapper, although it also deletes by its argument', () => {
  const { locks } = judged(`import Redlock from 'redlock';
    export class Hooks {
      held = new Map();
      draftStore = new Map();
      redlock = new Redlock([]);
      async beforeSave(name) { this.held.set(name, await this.redlock.acquire(['page:' + name], 9000)); }
      async afterSave(name) {
        const lock = this.held.get(name);
        if (!lock) return;
        await lock.release();
        this.draftStore.delete(name);
      }
    }`);
  expect(locks.flatMap(({ uses }) => uses.map(({ command }) => command.name))).toContain('release');
});
