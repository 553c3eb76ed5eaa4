/** Correct locks that only the rest of their project shows to be correct, each beside a wrong twin. */
import { basename } from 'node:path';
import { groupDefects } from 'eslint-plugin-lockproof/project';
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const SCRIPT = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const EVAL = `redis.eval("${SCRIPT}", 1, key, token)`;

const section = (token: string, release = EVAL): string => `
  const key = 'lock:ferry', token = ${token};
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  try { await sail(); } finally { if (!(await ${release})) console.warn('lost'); }`;

/** The findings of each lock, or else its verdict. */
async function judge(files: Record<string, string>): Promise<string> {
  const locks = await setUp(files).locks();
  return locks
    .map(({ verdict, findings }) => findings.map(({ messageId }) => messageId).join() || verdict)
    .join();
}

describe('one token for all runs of a task', () => {
  const task = `${CLIENT} import { Base } from './base.js';
    export class Ferry extends Base { id = crypto.randomUUID(); async cross() { ${section('this.id')} } }`;
  const AFTERWARDS = 'async tick() { try { await traced(() => this.cross()); } finally { this.plan(); } }';
  const PLAN = 'plan() { setTimeout(() => this.tick(), 50); }';

  test.each([
    ['pass', `${AFTERWARDS} ${PLAN}`],
    ['pass', `${AFTERWARDS} ${PLAN} forTests() { return this.cross(); }`],
    ['pass', 'plan() { setTimeout(async () => { await this.cross(); this.plan(); }, 50); }'],
    ['pass', 'async loop() { while (this.isOn) { await this.cross(); await sleep(50); } }'],
    ['sharedToken', `async tick() { this.plan(); await this.cross(); } ${PLAN}`],
    ['sharedToken', `async tick() { this.cross(); this.plan(); } ${PLAN}`],
    ['sharedToken', 'plan() { setInterval(() => this.cross(), 50); }'],
    ['sharedToken', `${AFTERWARDS} ${PLAN} serve(app) { app.post('/now', () => this.cross()); }`],
    ['sharedToken', `${AFTERWARDS} ${PLAN} serve(app) { app.post('/now', () => this.tick()); }`],
  ])('%s: %s', async (expected, methods) => {
    expect(await judge({ 'ferry.ts': task, 'base.ts': `export class Base { ${methods} }` })).toBe(expected);
  });
});

describe('a script in a file of its own', () => {
  const READ = "import { readFileSync } from 'node:fs'; import { join } from 'node:path';";
  const main = (release: string): string =>
    `${CLIENT} import { FREE } from './texts.js'; export async function cross() { ${section('crypto.randomUUID()', release)} }`;

  test.each([
    `${READ} function load(name) { const path = join(__dirname, 'lua', name + '.lua'); return readFileSync(path, 'utf8'); }
      export const FREE = load('free');`,
    `${READ} export const FREE = readFileSync(new URL('./lua/free.lua', import.meta.url)).toString();`,
    "import text from './lua/free.lua?raw'; export const FREE = text;",
  ])('%s', async (texts) => {
    const files = { 'main.ts': main('redis.eval(FREE, 1, key, token)'), 'texts.ts': texts };
    expect(await judge({ ...files, 'lua/free.lua': SCRIPT })).toBe('pass');
    expect(await judge({ ...files, 'lua/free.lua': "return redis.call('del', KEYS[1])" })).not.toBe('pass');
    expect(await judge(files)).toBe('undecided');
  });

  test.each([
    ['no-unguarded-script', "return redis.call('del', KEYS[1])"],
    ['no-invalid-script', SCRIPT.replace('ARGV[1]', 'owner')],
  ])('is one defect with its call, and its comment disables both: %s', async (rule, script) => {
    const listDefects = async (text: string): Promise<string[][]> => {
      const { summarize } = setUp({
        'main.ts': main('redis.eval(FREE, 1, key, token)'),
        'texts.ts': "import text from './unlock.lua'; export const FREE = text;",
        'unlock.lua': text,
      });
      const found = [await summarize('main.ts'), await summarize('unlock.lua')].flatMap(({ findings }) =>
        findings.filter((finding) => finding.rule === `lockproof/${rule}`),
      );
      return groupDefects(found, []).map(({ findings }) => findings.map(({ path }) => basename(path)));
    };
    expect(await listDefects(script)).toEqual([['unlock.lua', 'main.ts']]);
    expect(await listDefects(`-- lockproof-disable-next-line ${rule}\n${script}`)).toEqual([]);
  });

  test('behind a command that an unrelated file defines', async () => {
    const setup = `import lua from './free.lua'; export const prepare = (client) => client.defineCommand('dropOwnLock', { numberOfKeys: 1, lua });`;
    expect(
      await judge({
        'main.ts': main('redis.dropOwnLock(key, token)'),
        'setup.ts': setup,
        'free.lua': SCRIPT,
      }),
    ).toBe('pass');
  });
});

test.each([
  ['pass', 'JSON.stringify({ id: crypto.randomUUID(), at: Date.now() })'],
  ['pass', 'JSON.stringify({ by: { ...req.user, id: crypto.randomUUID() }, at: new Date().toISOString() })'],
  ['pass', 'globalThis.crypto?.randomUUID?.() ?? String(Date.now())'],
  ['pass', "typeof crypto !== 'undefined' && crypto.randomUUID ? crypto.randomUUID() : `${Date.now()}`"],
  ['pass', '(() => { try { return crypto.randomUUID(); } catch { return String(Date.now()); } })()'],
  ['pass', 'req.id'],
  ['pass', 'req.requestId || `at-${Date.now()}`'],
  ['pass', 'requestId ?? String(Date.now())'],
  ['undecided', '`${Date.now()}-${Ids.hex(8)}`'],
  ['pass', 'requestId ? requestId : String(Date.now())'],
  ['pass', '(requestId ||= String(Date.now()))'],
  ['pass', 'requestId || (() => `at-${Date.now()}`)()'],
  ['pass', '(() => { if (requestId === undefined) requestId = `${Date.now()}`; return requestId; })()'],
  ['pass', '(() => { if (req.id) return req.id; return `at-${Date.now()}`; })()'],
  ['undecided', 'JSON.stringify({ ...Ids.describe(), at: Date.now() })'],
  ['weakToken', 'req.isUrgent ? `a${Date.now()}` : `b${Date.now()}`'],
  ['weakToken', '(() => { if (!requestId) throw new Error(); return `${Date.now()}`; })()'],
  ['businessValue', 'req.params.id'],
  ['weakToken', 'JSON.stringify({ at: Date.now() })'],
])('%s: the token %s', async (expected, token) => {
  const main = `${CLIENT} import { Ids } from 'ids'; export async function cross(req, requestId) { ${section(token)} }`;
  expect(await judge({ 'main.ts': main })).toBe(expected);
});

test.each([
  ['pass', "{ mark = 'busy' }", '{ mark: job.token }'],
  ['pass', "mark = 'busy'", 'job.token'],
  ['businessValue', 'mark = crypto.randomUUID()', 'job.userId'],
  ['fixedValue', "{ mark = 'busy' }", '{ id: job.id }'],
])('%s: (%s) is given %s', async (expected, parameter, argument) => {
  const main = `${CLIENT} async function guard(${parameter}) { ${section('mark')} }
    export const cross = (job) => guard(${argument});`;
  expect(await judge({ 'main.ts': main })).toBe(expected);
});

test.each([
  ['pass', 'if (ttl < 1) ttl = 1;'],
  ['pass', 'if (!Number.isFinite(ttl) || ttl < 5) ttl = 5;'],
  ['wrongUnit', 'ttl = 5;'],
])('%s: the TTL after %s', async (expected, statement) => {
  const main = `${CLIENT} export async function cross(ttl) { ${statement} ${section('crypto.randomUUID()').replace('8000', 'ttl')} }`;
  expect(await judge({ 'main.ts': main })).toBe(expected);
});

test('an unknown key that a function deletes is not the marker that it sets', async () => {
  const main = `${CLIENT} export async function finalizeLock(trip, ticket) {
      await deleteLockTicket(ticket);
      if (await redis.set('signal:' + trip, '1', 'EX', 30, 'NX')) await notify(trip);
    }
    const deleteLockTicket = (ticket) => redis.del(ticket);`;
  expect(await setUp({ 'main.ts': main }).findings('main.ts')).toEqual([]);
});

test('a client that its module may turn off still sends commands', async () => {
  const client = `import { Redis } from 'ioredis'; export * from './keys.js';
    function connect() { let made; if (process.env.BUILD) made = undefined; else made = new Redis(); return { made }; }
    export const redis = connect().made;`;
  const main = `import { redis } from './client.js'; export async function cross() { ${section("'1'").replaceAll('await redis.', 'await redis?.')} }`;
  expect(await judge({ 'main.ts': main, 'client.ts': client })).toBe('fixedValue');
});

test.each([
  ['seat', 'guest', ['2 compareInClient']],
  ['login', 'code', []],
])('a %s that another file deletes after comparing its %s', async (name, value, expected) => {
  const { findings } = setUp({
    'pick.ts': `${CLIENT} export const pick = (id, ${value}) => redis.set('${name}:' + id, ${value}, 'EX', 90, 'NX');`,
    'undo.ts': `${CLIENT} export async function undo(id, ${value}) { const key = '${name}:' + id; if ((await redis.get(key)) === ${value}) await redis.del(key); }`,
  });
  expect(await findings('undo.ts')).toEqual(expected);
  expect(await findings('pick.ts')).toEqual([]);
});

test('a token that one line makes for several locks is one defect', async () => {
  const user = (name: string): string =>
    `import { Lock } from './lock.js'; const lock = new Lock('lock:${name}'); setInterval(() => lock.withLock(() => ${name}()), 50);`;
  const locks = await setUp({
    'lock.ts': `${CLIENT} export class Lock { id = crypto.randomUUID(); constructor(key) { this.key = key; }
      async withLock(sail) { ${section('this.id').replace("'lock:ferry'", 'this.key')} } }`,
    'north.ts': user('north'),
    'south.ts': user('south'),
  }).locks();
  const defects = groupDefects(
    locks.flatMap(({ findings }) => findings),
    locks,
  );
  expect(defects.map((defect) => defect.locks.map(({ id }) => id))).toEqual([['lock:north', 'lock:south']]);
});

describe('a helper that stops its renewal in a function of its own', () => {
  // In a small module that makes tokens, every function is entered.
  const OTHER_CODE = `export const NOTICE = '${'x'.repeat(4000)}';`;
  const files = (stop: string, exit = '') => ({
    'mutex.js': `${CLIENT} ${OTHER_CODE}
      const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0";
      export async function acquire(key, onLost) {
        const token = crypto.randomUUID(), state = {};
        if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return null;
        const tidy = () => { if (state.timer) ${stop}; state.timer = null; clearTimeout(state.limit); };
        state.limit = setTimeout(() => { console.warn('held too long', token); tidy(); }, 60_000);
        state.timer = setInterval(async () => { if (!(await redis.eval(RENEW, 1, key, token))) { tidy(); onLost(); } }, 2000);
        return async () => { tidy(); if (!(await ${EVAL})) console.warn('lost'); };
      }`,
    'ferry.js': `import { acquire } from './mutex.js';
      export async function cross(id) {
        const lost = new AbortController();
        const release = await acquire('lock:ferry:' + id, () => lost.abort());
        if (!release) return;
        ${exit}
        try { await sail(id, lost.signal); } finally { await release(); }
      }`,
  });

  test.each([
    ['pass', 'clearInterval(state.timer)'],
    ['undecided', 'schedule.drop(state.timer)'],
  ])('%s: %s', async (expected, stop) => {
    expect(await judge(files(stop))).toBe(expected);
  });

  test('a timer that calls this function does not excuse a leak', async () => {
    const leaking = files('clearInterval(state.timer)', 'if (await isCancelled(id)) return;');
    expect(await judge(leaking)).toContain('leavesLocked');
  });
});

describe("a store's SET with an optional TTL", () => {
  const files = (parameter: string, passed: string, condition = parameter, ttl = parameter) => ({
    'store.js': `${CLIENT} export async function setNx(key, value, ${parameter}) {
      if (${condition}) return (await redis.set(key, value, 'EX', ${ttl}, 'NX')) === 'OK';
      return (await redis.set(key, value, 'NX')) === 'OK';
    }`,
    'ferry.js': `${CLIENT} import { setNx } from './store.js';
      export async function cross(id, limit) {
        const key = 'lock:ferry:' + id, token = crypto.randomUUID();
        if (!(await setNx(key, token${passed}))) return;
        try { await sail(); } finally { if (!(await ${EVAL})) console.warn('lost'); }
      }`,
  });

  test.each([
    ['pass', 'ttl', ', limit'],
    ['pass', 'expirySeconds', ', limit'],
    ['missingExpiry', 'ttl', ''],
    ['missingExpiry', 'ttl', ', 0'],
  ])('%s: %s gets "%s"', async (expected, parameter, passed) => {
    expect(await judge(files(parameter, passed))).toBe(expected);
  });

  test.each([
    ['pass', 'given', 'given', ', limit'],
    ['pass', 'given !== undefined', 'given', ', limit'],
    ['pass', 'given > 0', 'Math.ceil(given / 1000)', ', limit'],
    ['pass', "typeof given === 'number' && given > 0", 'given', ', limit'],
    ['pass', 'given.ttl', 'given.ttl', ', { ttl: limit }'],
    ['pass', 'given?.ttl', 'given.ttl', ', limit'],
    ['missingExpiry', 'given.ttl', 'given.ttl', ', {}'],
    ['missingExpiry', 'given !== undefined', 'given', ''],
    ['missingExpiry', 'given', 'given', ', Math.max(0, limit)'],
    ['missingExpiry', 'given', '30', ', limit'],
    ['missingExpiry', 'given.isShort', 'given.ttl', ', limit'],
  ])('%s: if (%s), with the TTL %s, gets "%s"', async (expected, condition, ttl, passed) => {
    expect(await judge(files('given', passed, condition, ttl))).toBe(expected);
  });

  test.each(['return', 'else return'])('is reported in a helper without a caller: %s', async (otherwise) => {
    const gate = `${CLIENT}
      export async function lock(key, token, ttl) {
        if (ttl) return redis.set(key, token, 'PX', ttl, 'NX');
        ${otherwise} redis.set(key, token, 'NX');
      }
      export const unlock = (key, token) => ${EVAL};`;
    expect(await judge({ 'gate.js': gate })).toContain('missingExpiry');
  });
});

test('a marker against duplicates stays one if its key is made from a record', async () => {
  const inbox = `${CLIENT} import { createHash } from 'node:crypto'; import { db, ids } from 'harbour';
    const digest = (text) => createHash('sha256').update(text).digest('hex');
    export class Inbox {
      async #record({ port, hash }) {
        const key = 'gate:' + port.id + ':' + hash, { name } = ids.generate();
        if ((await redis.set(key, name, 'EX', 60, 'NX')) !== 'OK') return { duplicateOf: await redis.get(key) };
        try { await db.letter.create({ name }); } catch (error) { await redis.del(key); return { error }; }
        await redis.set(key, name, 'EX', 86400);
        return { name };
      }
      async receive(input) {
        const port = await this.db.port.findFirst({ where: { slug: input.slug } });
        return this.#record({ port, hash: digest(digest(input.body) + ' letter') });
      }
    }`;
  expect(await judge({ 'inbox.js': inbox })).toBe('');
});

test.each([
  ['pass', '${os.hostname()}.${process.pid}.${Date.now()}.${++Ferry.count}'],
  ['pass', '${os.hostname().split(".")[0]}.${process.pid}.${Date.now()}.${++count}'],
  ['weakToken', '${os.hostname()}.${process.pid}.${Date.now()}.${Ferry.count}'],
  ['weakToken', '${process.pid}.${Date.now()}.${++Ferry.count}'],
  ['weakToken', '${++Ferry.count}'],
])('%s: a counter in the token %s', async (expected, token) => {
  const ferry = `${CLIENT} import os from 'node:os'; let count = 0;
    export class Ferry { static count = 0; async cross(id) { ${section(`\`${token}\``).replace("ferry'", "ferry:' + id")} } }`;
  expect(await judge({ 'ferry.js': ferry })).toBe(expected);
});

describe('work that reaches the step limit', () => {
  const steps = Array.from({ length: 700 }, (_, index) => `await db.step${index}(id, id.a + id.b, id.c.d);`);
  const files = (onSuccess: string) => ({
    'ferry.js': `${CLIENT} import { db } from 'harbour';
      async function sail(id) { ${steps.join('\n')} }
      async function free(key) { await redis.del(key); }
      export async function cross(id) {
        const key = 'ferry:' + id;
        if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;
        try { await sail(id); ${onSuccess} } catch { await free(key); }
      }`,
  });

  test('does not make a lock of a marker that only its catch deletes', async () => {
    expect(await judge(files(''))).toBe('undecided');
  });

  test.each(['await redis.del(key);', 'await free(key);'])(
    'hides no lock that goes on with %s',
    async (release) => {
      expect(await judge(files(release))).toContain('blindDelete');
    },
  );
});

test.each([
  ['pass', 'key, token'],
  ['blindDelete', 'key'],
])('%s: a helper over a store falls back on DEL, and its only caller passes %s', async (expected, passed) => {
  const files = {
    'store.js': `${CLIENT}
      export async function set(key, value, ...options) { return redis.set(key, value, ...options); }
      export async function del(key) { return redis.del(key); }
      export async function delIfOwner(key, token) { return ${EVAL}; }`,
    'gate.js': `import { set, del, delIfOwner } from './store.js';
      export async function acquireLock(key, token = '1') { return (await set(key, token, 'EX', 30, 'NX')) === 'OK'; }
      export async function releaseLock(key, token) {
        if (token !== undefined) return (await delIfOwner(key, token)) === 1;
        return (await del(key)) === 1;
      }`,
    'ferry.js': `import { acquireLock, releaseLock } from './gate.js';
      export async function cross(id) {
        const key = 'ferry:' + id, token = crypto.randomUUID();
        if (!(await acquireLock(key, token))) return;
        try { await sail(); } finally { if (!(await releaseLock(${passed}))) console.warn('lost'); }
      }`,
  };
  expect(new Set((await judge(files)).split(','))).toEqual(new Set([expected]));
});

test.each(["['ferry', id]", '{ id }', "'ferry'"])(
  'a builder that asks %s for its constructor hides no lock',
  async (parts) => {
    const files = {
      'keys.js': `export function buildKey(parts) {
      const kind = parts.constructor.name;
      return 'lock:' + kind + ':' + JSON.stringify(parts);
    }`,
      'ferry.js': `${CLIENT} import { buildKey } from './keys.js';
      export async function cross(id) { ${section("'1'").replace("'lock:ferry'", `buildKey(${parts})`)} }`,
    };
    expect(await judge(files)).toBe('fixedValue');
  },
);
