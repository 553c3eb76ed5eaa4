/** Broken locks in which no single command is wrong at first sight. None may pass, and none may drop off the list. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const HEAD = `${CLIENT}import { randomUUID } from 'node:crypto';
import { releaseLease, renewLease, tryAcquireLease } from 'lockproof';
import { db } from 'shop';
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";\n`;

const locksOf = (code: string) => setUp({ 'a.ts': HEAD + code }).locks();

const sell = (body: string): string =>
  `export async function sell(id) { const key = 'stock:lock:' + id, token = randomUUID();\n${body} }`;

const LEASE = 'await tryAcquireLease(redis, key, { ttlMs: 5000, renew: true, maxHoldMs: 50000 })';
const SET = "await redis.set(key, token, 'PX', 5000, 'NX')";
const RELEASE = 'finally { await releaseLease(redis, key, token); }';

test.each([
  [
    'a method of its missing lease',
    `const lease = ${LEASE}; try { await db.read(id); lease.throwIfLost(); await db.write(id); } finally { await releaseLease(lease); }`,
  ],
  [
    'a TypeError that it catches',
    `const lease = ${LEASE}; try { await db.read(id); const { held } = lease; if (held) await db.write(id); } catch (error) { console.error(error); } finally { await releaseLease(lease); }`,
  ],
  [
    'a check of the owner in the middle of the work',
    `${SET}; try { await db.pack(id); if ((await redis.get(key)) !== token) return; await db.ship(id); } ${RELEASE}`,
  ],
  [
    'such a check, after it has logged the reply',
    `const ok = ${SET}; console.log(ok); try { await db.pack(id); if ((await redis.get(key)) !== token) return; await db.ship(id); } ${RELEASE}`,
  ],
  [
    'such a check, after it has stored the reply',
    `const state = { held: (${SET}) === 'OK' }; try { await db.pack(id); if ((await redis.get(key)) === token) await db.ship(id); } ${RELEASE}`,
  ],
])('a refused request does not show exclusion if it is stopped only by %s', async (_, body) => {
  expect(await locksOf(sell(body))).toMatchObject([
    { verdict: 'undecided', gaps: [{ kind: 'refusalNotTested' }] },
  ]);
});

test.each([
  [
    'reads the key back before the work',
    `${SET}; if ((await redis.get(key)) !== token) return; try { await db.ship(id); } ${RELEASE}`,
  ],
  [
    'tests the reply after another call',
    `const ok = ${SET}; try { await db.count(id); if (!ok) return; await db.ship(id); } ${RELEASE}`,
  ],
])('a request that %s passes', async (_, body) => {
  expect(await locksOf(sell(body))).toMatchObject([{ verdict: 'pass' }]);
});

test.each([
  "if redis.call('get', KEYS[1]) then return redis.call('del', KEYS[1]) end return 0",
  "return redis.call('del', KEYS[1])",
  "return redis.call('pexpire', KEYS[1], 1)",
])('a check in the client does not excuse the script "%s"', async (script) => {
  const body = `if (!(${SET})) return; try { await db.ship(id); } finally {
    if ((await redis.get(key)) === token && !(await redis.eval("${script}", 1, key, token))) console.warn('lost'); }`;
  expect(await locksOf(sell(body))).toMatchObject([{ verdict: 'wrong' }]);
});

const berth = (decorator: string, made: string): string => `${made}
${decorator} export class Berth {
  constructor(key) { this.key = key; }
  async board() {
    if (!(await redis.set(this.key, OWNER, 'PX', 5000, 'NX'))) return;
    try { await db.load(); } finally { await releaseLease(redis, this.key, OWNER); }
  }
}`;

test.each([
  ['@Injectable({ scope: Scope.REQUEST })', 'const OWNER = randomUUID();'],
  ['@Provide()', 'const OWNER = `worker-${randomUUID()}`;'],
  ['@Injectable({ scope: Scope.REQUEST })', 'const make = () => randomUUID(); const OWNER = make();'],
  ['@Provide()', 'class Ids { next() { return randomUUID(); } } const OWNER = new Ids().next();'],
  ['@Provide()', 'class Host { static id = randomUUID(); } const OWNER = Host.id;'],
])('an object for each request, by %s, does not excuse a token of the module', async (decorator, made) => {
  const [lock] = await locksOf(berth(decorator, made));
  expect(lock?.verdict).toMatch(/^(?:wrong|undecided)$/);
});

test.each(['owner = randomUUID();', 'owner = make();'])(
  'an object for each request may hold its token as %s',
  async (field) => {
    const code = berth('@Provide()', 'const make = () => randomUUID();')
      .replace('constructor', `${field} constructor`)
      .replaceAll('OWNER', 'this.owner');
    expect(await locksOf(code)).toMatchObject([{ verdict: 'pass' }]);
  },
);

const PER_REQUEST = '@Injectable({ scope: Scope.REQUEST })';

const dock = (state: string, stored: string, released = 'token'): string => `${state}
${PER_REQUEST} export class Dock {
  async board(id) {
    const key = 'dock:lock:' + id, token = ${stored};
    if (!(await redis.set(key, token, 'PX', 5000, 'NX'))) return;
    try { await db.load(); } finally { await releaseLease(redis, key, ${released}); }
  }
}`;

test.each<[string, string, string?]>([
  ['let made; const owner = () => (made ??= randomUUID());', 'owner()'],
  ['let made; function owner() { if (!made) made = randomUUID(); return made; }', 'owner()'],
  [
    'const once = (make) => { let v; return () => (v ??= make()); }, owner = once(() => randomUUID());',
    'owner()',
  ],
  ['const state = {};', '(state.owner ??= randomUUID())'],
  ['let current;', '(current = randomUUID())', 'current'],
  ['', '(Dock.current = randomUUID())', 'Dock.current'],
  [
    'const held = new Map(), keep = (k, t) => { held.set(k, t); return t; };',
    'keep(key, randomUUID())',
    'held.get(key)',
  ],
])('an object for each request does not excuse a token that is kept outside it: %s %s', async (...parts) => {
  expect(await locksOf(dock(...parts))).toMatchObject([{ verdict: 'wrong' }]);
});

test.each<[string, string, string?]>([
  ['', '(this.owner ??= randomUUID())'],
  ['let count = 0;', '(count++, this.owner = randomUUID())', 'this.owner'],
])('an object for each request may keep its own token: %s %s', async (...parts) => {
  expect(await locksOf(dock(...parts))).toMatchObject([{ verdict: 'pass' }]);
});

test('a token that is kept both in the object and in the module leaves the lock undecided', async () => {
  const code = dock('let last;', '(last = this.owner = randomUUID())', 'this.owner');
  expect(await locksOf(code)).toMatchObject([
    { verdict: 'undecided', gaps: [{ kind: 'overlapNotFollowed' }] },
  ]);
});

test.each([
  ['wrong', 'let owner;', ''],
  ['pass', '', 'let owner;'],
  ['pass', 'let stop;', 'let owner; stop = () => owner;'],
])(
  'a closure for one key is %s with "%s" in its module and "%s" in itself',
  async (verdict, outside, inside) => {
    const code = `${outside} export function createLock(key) { ${inside} return { async run() { owner = randomUUID();
    if (!(await redis.set(key, owner, 'PX', 5000, 'NX'))) return;
    try { await db.load(); } finally { await releaseLease(redis, key, owner); } } }; }`;
    expect(await locksOf(code)).toMatchObject([{ verdict }]);
  },
);

test.each([
  ['wrong', '@Injectable()'],
  ['pass', PER_REQUEST],
  ['pass', '@Injectable({ scope: Scope.TRANSIENT })'],
])('an object for each request is %s if a dependency with %s keeps its token', async (verdict, decorator) => {
  const code = `${decorator} class Locks {
  async acquire(key) { this.owner = randomUUID(); return (await redis.set(key, this.owner, 'PX', 5000, 'NX')) === 'OK'; }
  async release(key) { await releaseLease(redis, key, this.owner); }
}
${PER_REQUEST} export class Dock {
  constructor(private locks: Locks) {}
  async board(id) {
    const key = 'dock:lock:' + id;
    if (!(await this.locks.acquire(key))) return;
    try { await db.load(); } finally { await this.locks.release(key); }
  }
}`;
  expect(await locksOf(code)).toMatchObject([{ verdict }]);
});

const LEAVE = `export async function leave(key, token) { if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }`;

test.each([
  ['undecided', "export const enter = (key, token) => redis.set(key, token, 'EX', 30);"],
  [
    'undecided',
    'export async function enter(key, token) { return (await redis.set(key, token, { EX: 30 })) ? token : null; }',
  ],
  [
    'undecided',
    "export async function enter(key, token) { if (!key) throw new Error('key'); return (await redis.set(key, token, 'EX', 30)) === 'OK'; }",
  ],
  [
    'wrong',
    "export async function enter(key, token) { if (redis.status !== 'ready' || !token) return false; return (await redis.set(key, token, 'NX')) === 'OK'; }",
  ],
  ['wrong', "export const enter = async (key, token) => (await redis.set(key, token, 'NX')) === 'OK';"],
])(
  'a compare-and-delete keeps its acquire on the list as %s, whatever both are called',
  async (verdict, enter) => {
    expect(await locksOf(`${enter}\n${LEAVE}`)).toMatchObject([{ verdict }]);
  },
);

test.each([
  ['drops its reply', "export async function enter(key, id) { await redis.set(key, id, 'EX', 30); }"],
  ['only forwards SET', "export const set = (key, value) => redis.set(key, value, 'EX', 30);"],
])('a write that %s is no acquire', async (_, enter) => {
  expect(await locksOf(`${enter}\n${LEAVE}`)).toEqual([]);
});

test('a helper whose release names another key stays on the list', async () => {
  const enter = "export const enter = (key, token) => redis.set(key, token, 'EX', 30, 'NX');";
  const leave = LEAVE.replace('1, key,', "1, 'old:' + key,");
  expect(await locksOf(`${enter}\n${leave}`)).toMatchObject([{ verdict: 'undecided' }]);
});

test('a key whose release no value can reach stays on the list', async () => {
  const code = `export async function crawl(id) {
    if (!(await redis.set('crawl:' + id, 'on', 'EX', 80, 'NX'))) return;
    try { await db.sync(id); } finally {
      if ((await redis.get('crawl:' + id)) === randomUUID()) await redis.eval(UNLOCK, 1, 'crawl:' + id, 'on');
    }
  }`;
  const [lock] = await locksOf(code);
  expect(lock?.verdict).toMatch(/^(?:wrong|undecided)$/);
});

const JSON_STORE = `${HEAD}export const kv = {
  insert: async (key, data) => (await redis.set(key, JSON.stringify(data), 'EX', 20, 'NX')) === 'OK',
  async get(key) { const json = await redis.get(key); return json === null ? undefined : JSON.parse(json); },
  getText: (key) => redis.get(key),
  async delIfOwner(key, text) { await releaseLease(redis, key, text, { throws: true }); },
};`;

test.each([
  ['(await kv.get(key)) === token', 'pass'],
  ['(await kv.getText(key)) === JSON.stringify(token)', 'pass'],
  ['(await kv.get(key)) === JSON.stringify(token)', 'wrong'],
  ['token === (await kv.getText(key))', 'wrong'],
  ['(await kv.get(key)) === `by-${token}`', 'wrong'],
])('behind a wrapper that stores JSON, the check %s makes the lock %s', async (check, verdict) => {
  const { locks } = setUp({
    'kv.ts': JSON_STORE,
    'a.ts': `import { randomUUID } from 'node:crypto';\nimport { db } from 'shop';\nimport { kv } from './kv';\n${sell(`
      if (!(await kv.insert(key, token))) return;
      try { await db.ship(id); } finally {
        if (${check}) await kv.delIfOwner(key, JSON.stringify(token)); else console.warn('lost');
      }`)}`,
  });
  expect((await locks()).filter(({ keyPattern }) => keyPattern)).toMatchObject([{ verdict }]);
});

test('a general wrapper whose TTL is optional is no lock without a TTL', async () => {
  const code = `export async function setIfAbsent(key, value, ttl) {
      if (ttl) return (await redis.set(key, value, 'EX', ttl, 'NX')) === 'OK';
      return (await redis.set(key, value, 'NX')) === 'OK';
    }
    export const run = (script, keys, args) => redis.eval(script, keys.length, ...keys, ...args);
    ${LEAVE}`;
  expect((await locksOf(code)).flatMap(({ findings }) => findings)).toEqual([]);
});
