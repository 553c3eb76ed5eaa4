/** A lock is reached through imports, whatever words its caller contains. */
import { describe, expect, test } from 'vitest';
import { BERTHS, COMPARE, leak, rulesOf } from './berths.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

describe('a caller without a lock word', () => {
  const layers = Object.fromEntries(
    [1, 2, 3, 4, 5].map((n) => [
      `layer${n}.ts`,
      `import { run${n - 1} } from './layer${n - 1}'; export const run${n} = (name, job) => run${n - 1}(name, job);`,
    ]),
  );
  const section = `${CLIENT}export async function run0(name, job) {
    const token = crypto.randomUUID();
    if (!(await redis.set('job:' + name, token, 'PX', 60000, 'NX'))) return;
    try { await job(); } finally { if (!(await redis.eval(${COMPARE}, 1, 'job:' + name, token))) console.warn('lost'); }
  }`;
  const main =
    "import { run5 } from './layer5'; run5('tidy', async () => { await tidy(); process.exit(0); });";

  test('is analysed however many wrappers lie between', async () => {
    expect(await rulesOf({ ...layers, 'layer0.ts': section, 'main.ts': main })).toEqual(['require-release']);
  });

  test('is analysed once an edit makes its import a helper', async () => {
    const { project, at, findings } = setUp({
      ...layers,
      'layer0.ts': 'export const run0 = (_, job) => job();',
      'main.ts': main,
    });
    expect(await findings('main.ts')).toEqual([]);
    project.setText(at('layer0.ts'), section);
    expect(await findings('main.ts')).toHaveLength(1);
  });
});

test.each([
  ['a barrel file', "require('./steps.cjs')"],
  ['an object of its own', "{ begin: require('./begin.cjs'), end: require('./end.cjs') }"],
])('a caller reaches anonymous CommonJS functions through %s', async (_, steps) => {
  const client = "const Redis = require('ioredis'); const redis = new Redis();";
  const files = {
    'begin.cjs': `${client} module.exports = (id) => redis.set('berth:' + id, '1', 'EX', 9, 'NX');`,
    'end.cjs': `${client} module.exports = (id) => redis.del('berth:' + id);`,
    'steps.cjs': "module.exports = { begin: require('./begin.cjs'), end: require('./end.cjs') };",
    'main.cjs': `const steps = ${steps};
      exports.load = async (id) => { if (!(await steps.begin(id))) return; try { await lift(id); } finally { await steps.end(id); } };`,
  };
  // Nothing in end.cjs shows that it releases a lock, so its DEL is reported at the call.
  expect(await rulesOf(files, 'end.cjs')).toEqual([]);
  expect(await rulesOf(files, 'main.cjs')).toEqual(['require-unique-token', 'no-blind-release']);
});

test('a caller joins the halves of a lock that two modules hold', async () => {
  const files = {
    'take.ts': `${CLIENT}export async function takeLock(key) { if (!(await redis.set(key, crypto.randomUUID(), 'EX', 9, 'NX'))) throw new Error('taken'); }`,
    'free.ts': `${CLIENT}export async function freeLock(key) { await redis.del(key); }`,
    'main.ts': `import { takeLock } from './take'; import { freeLock } from './free';
      export async function load(id) { await takeLock('berth:' + id); try { await lift(id); } finally { await freeLock('berth:' + id); } }`,
  };
  expect(await rulesOf(files, 'free.ts')).toEqual(['no-blind-release']);
  expect(await rulesOf(files, 'take.ts')).toEqual([]);
});

test("a helper's fixed value is reported in the helper, not at its callers", async () => {
  const files = {
    'berths.ts': `${CLIENT}export class Berths {
      async acquire(key, ttlMs) { return (await redis.set(key, 'mine', 'PX', ttlMs, 'NX')) !== null; }
      async release(key) { await redis.del(key); }
    }`,
    'main.ts': `import { Berths } from './berths';
      export async function load(id, b: Berths) {
        if (!(await b.acquire('lock:berth:' + id, 9000))) return;
        try { await lift(id); } finally { await b.release('lock:berth:' + id); }
      }`,
  };
  expect(await rulesOf(files)).not.toContain('require-unique-token');
  expect(await rulesOf(files, 'berths.ts')).toContain('require-unique-token');
  // With other names the helper's file may not pair its halves, and the value must not go unreported.
  const renamed = Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, text.replaceAll('release', 'vacate')]),
  );
  const rules = [...(await rulesOf(renamed)), ...(await rulesOf(renamed, 'berths.ts'))];
  expect(rules.filter((rule) => rule === 'require-unique-token')).toHaveLength(1);
});

test('the other half of a lock is found among any number of files that name its key', async () => {
  const readers = Array.from({ length: 20 }, (_, n): [string, string] => [
    `a/read${n}.ts`,
    `${CLIENT}export const isLocked = (id) => redis.exists('berth:lock:' + id);`,
  ]);
  const files = {
    ...Object.fromEntries(readers),
    'a/main.ts': `${CLIENT}export const lock = (id) => redis.set('berth:lock:' + id, '1', 'EX', 9, 'NX');`,
    'z/end.ts': `${CLIENT}export const unlock = (id) => redis.del('berth:lock:' + id);`,
  };
  expect(await rulesOf(files, 'a/main.ts')).toEqual(['require-unique-token']);
});

describe('a file that receives its lock from its importer', () => {
  const OBJECT = `{
    async acquire(name) {
      const token = crypto.randomUUID();
      if (!(await redis.set('gate:' + name, token, 'PX', 9000, 'NX'))) throw new Error('taken');
      return { async release() { if (!(await redis.eval(${COMPARE}, 1, 'gate:' + name, token))) console.warn('lost'); } };
    },
  }`;
  const user = (gates: string): string => `const held = await ${gates}.acquire(id);
    if (await isEmpty(id)) return;
    try { await lift(id); } finally { await held.release(); }`;

  test.each([
    [
      'an object made in a function',
      `interface Gates { acquire(name: string): Promise<Held> }
      export class Crane { constructor(private gates: Gates) {} async load(id) { ${user('this.gates')} } }`,
      `function start() { const gates = ${OBJECT}; return new Crane(gates); }`,
    ],
    [
      'an instance, without any type',
      `export async function Crane(id, deps) { ${user('deps.gates')} }`,
      `class Gates ${OBJECT.replace(/,\s*\}$/, '}')} Crane(1, { gates: new Gates() });`,
    ],
  ])('is analysed with %s', async (_, main, wiring) => {
    const files = { 'main.ts': main, 'start.ts': `${CLIENT}import { Crane } from './main'; ${wiring}` };
    expect(await rulesOf(files)).toEqual(['require-release']);
  });

  test('is not analysed with an object of a file that does not import it', async () => {
    const main = `export async function load(id, deps) { ${user('deps.pool')} }`;
    expect(await rulesOf({ 'main.ts': main, 'other.ts': `${CLIENT}const gates = ${OBJECT};` })).toEqual([]);
  });
});

test('of two implementations of an interface, the one that reaches Redis is followed', async () => {
  const files = {
    'port.ts': 'export interface Port { occupy(key: string, ms: number): Promise<string> }',
    'berths.ts': `import type { Port } from './port';${BERTHS.replace('class Berths', 'class Berths implements Port')}`,
    'memory.ts': `import type { Port } from './port';
      export class Memory implements Port { async occupy(key: string) { return this.tryLock(key); } }`,
    'main.ts': `import type { Port } from './port';
      export async function load(id, locks: Port) { ${leak('locks')} }`.replaceAll('vacate', 'unlock'),
  };
  const named = Object.entries(files).map(
    ([name, text]) => [name, text.replaceAll('occupy', 'lock').replaceAll('vacate', 'unlock')] as const,
  );
  expect(await rulesOf(Object.fromEntries(named))).toEqual(['require-release']);
});

describe('a helper is reached', () => {
  const IMPORT = "import { Berths } from './berths';\n";

  test.each([
    ['in an exported table', `${IMPORT}export const docks = { north: new Berths() };`, 'docks.north'],
    [
      'behind a registry',
      `${IMPORT}const known = new Map();
      export function docks() { let one = known.get(1); if (!one) known.set(1, (one = new Berths())); return one; }`,
      'docks()',
    ],
    [
      'among the exports of a CommonJS module',
      `const { Berths } = require('./berths'); const north = new Berths(); const broken = null.size;
      const docks = { north }; module.exports = { broken, docks };`,
      'docks.north',
    ],
  ])('%s', async (_, docks, receiver) => {
    const main = `import { docks } from './docks'; export async function load(id) { const b = ${receiver}; ${leak('b')} }`;
    expect(await rulesOf({ 'berths.ts': BERTHS, 'docks.ts': docks, 'main.ts': main })).toEqual([
      'require-release',
    ]);
  });

  test('behind a decorator function', async () => {
    const berths = `${CLIENT}const twice = (fn) => async (...args) => { try { return await fn(...args); } catch { return fn(...args); } };
      export const occupy = twice(async (key, ms) => {
        const token = crypto.randomUUID();
        if (!(await redis.set(key, token, 'PX', ms, 'NX'))) throw new Error('taken');
        return token;
      });
      export const vacate = twice(async (key, token) => { if (!(await redis.eval(${COMPARE}, 1, key, token))) console.warn('lost'); });`;
    const main = `import * as b from './berths'; export async function load(id) { ${leak('b')} }`;
    expect(await rulesOf({ 'berths.ts': berths, 'main.ts': main })).toEqual(['require-release']);
  });

  test('although no manifest lists a Redis client', async () => {
    const files = {
      'package.json': '{ "dependencies": { "express": "5" } }',
      'berths.ts': BERTHS,
      'main.ts': `${IMPORT}export async function load(id, b: Berths) { ${leak('b')} }`,
    };
    expect(await rulesOf(files)).toEqual(['require-release']);
  });
});

test("a wrapper's inner callback runs the caller's work, in which lodash's `get` is no command", async () => {
  const jobs = `${CLIENT}async function guard(key, job) {
    const token = crypto.randomUUID();
    if (!(await redis.set(key, token, 'PX', 60000, 'NX'))) return;
    try { await job(); } finally { if (!(await redis.eval(${COMPARE}, 1, key, token))) console.warn('lost'); }
  }
  export const schedule = (name, job) => guard('job:' + name, async () => { console.time(name); await job(); console.timeEnd(name); });`;
  const main = `import { get } from 'lodash'; import { schedule } from './jobs';
    async function tidy() { await sweep(get(settings, 'rooms').length); process.exit(0); }
    schedule('tidy', tidy);`;
  expect(await rulesOf({ 'jobs.ts': jobs, 'main.ts': main })).toEqual(['require-release']);
});

test('an exit is found behind a branch that the default path of a long job does not take', async () => {
  const jobs = `${CLIENT}export async function guard(key, job) {
    const token = crypto.randomUUID();
    if (!(await redis.set(key, token, 'PX', 60000, 'NX'))) return;
    try { await job(); } finally { if (!(await redis.eval(${COMPARE}, 1, key, token))) console.warn('lost'); }
  }`;
  const main = `import { guard } from './jobs';
    async function tidy() {
      ${'await sweep(rooms.next(), broom.size, 1);'.repeat(40)}
      if (await isLate()) return;
      if (await isDone()) process.exit(0);
    }
    guard('job:tidy', tidy);`;
  expect(await rulesOf({ 'jobs.ts': jobs, 'main.ts': main })).toEqual(['require-release']);
});

describe("another file's whole critical section", () => {
  const berths = `${CLIENT}export async function unload(id) {
    const token = crypto.randomUUID();
    if (!(await redis.set('berth:' + id, token, 'PX', 9000, 'NX'))) throw new Error('taken');
    try { await lift(id); } finally { if (!(await redis.eval(${COMPARE}, 1, 'berth:' + id, token))) console.warn('lost'); }
  }`;
  const IMPORT = "import { unload } from './berths';";

  test('is no lock of its caller', async () => {
    const main = `${CLIENT}${IMPORT} export async function arrive(id) { if (await redis.exists('ship:' + id)) await redis.del('ship:' + id); await unload(id); }`;
    const { locks } = await setUp({ 'berths.ts': berths, 'main.ts': main }).summarize('main.ts');
    expect(locks).toEqual([]);
  });

  test('is no lock of its caller if it lies on a cycle of calls', async () => {
    const cycle = `${berths.replace('lift(id)', 'retry(id)')} async function retry(id) { if (await isStuck(id)) await unload(id + 1); }`;
    const main = `${CLIENT}${IMPORT} export async function arrive(id) { if (await redis.exists('ship:' + id)) await redis.del('ship:' + id); await unload(id); }`;
    const { locks } = await setUp({ 'berths.ts': cycle, 'main.ts': main }).summarize('main.ts');
    expect(locks).toEqual([]);
  });

  test('is entered while the caller holds a lock', async () => {
    const main =
      IMPORT + berths.replace('function unload', 'function arrive').replace('lift(id)', 'unload(id)');
    const { findings } = setUp(
      { 'berths.ts': berths, 'main.ts': main },
      { onlyRules: ['no-nested-acquire'] },
    );
    expect(await findings('main.ts')).toEqual(['5 nestedAcquire']);
  });
});

test('a token that is drawn from an alphabet is no fixed value', async () => {
  const ids = `export function shortId() {
    const bytes = new Uint8Array(9);
    crypto.getRandomValues(bytes);
    let id = '';
    for (let at = 0; at < 9; at++) id += 'abcdefgh'[bytes[at] & 7];
    return id;
  }`;
  const main = `${CLIENT}import { shortId } from './ids';
    export async function load(id) {
      const token = shortId();
      if (!(await redis.set('berth:' + id, token, 'PX', 9000, 'NX'))) return;
      try { await lift(id); } finally { if (!(await redis.eval(${COMPARE}, 1, 'berth:' + id, token))) console.warn('lost'); }
    }`;
  expect(await rulesOf({ 'ids.ts': ids, 'main.ts': main })).toEqual([]);
});

test('a SET may get its NX from another file', async () => {
  const main = `${CLIENT}import { ONCE } from './flags';
    export async function load(id) {
      if (!(await redis.set('berth:' + id, crypto.randomUUID(), 'PX', 9000, ONCE))) return;
      try { await lift(id); } finally { await redis.del('berth:' + id); }
    }`;
  expect(await rulesOf({ 'flags.ts': "export const ONCE = 'NX';", 'main.ts': main })).toEqual([
    'no-blind-release',
  ]);
});

describe('a file that only deletes a key', () => {
  const files = (holder: string): Record<string, string> => ({
    'locks.ts': `${CLIENT}export const keyOf = (id) => 'berth:lock:' + id;
      export const lock = (key) => redis.set(key, '1', 'PX', 9000, 'NX');
      export const unlock = (key) => redis.del(key);`,
    'crane.ts': `import { keyOf, lock, unlock } from './locks'; ${holder.includes('onDone') ? "import { onDone } from './main';" : ''}
      export async function load(id) { if (!(await lock(keyOf(id)))) return; ${holder} }`,
    'main.ts': `import { keyOf, unlock } from './locks'; export async function onDone(id) { await record(id); await unlock(keyOf(id)); }`,
  });

  test('is no holder if the holders in other files release it themselves', async () => {
    const { findings } = await setUp(
      files('try { await lift(id); } finally { await unlock(keyOf(id)); }'),
    ).summarize('main.ts');
    expect(findings).toMatchObject([
      { messageId: 'releaseByNonHolder', harm: expect.stringContaining('in crane.ts') as string },
    ]);
  });

  test.each([
    ['leaves the key held on success', 'if (await isEmpty(id)) return unlock(keyOf(id)); await enqueue(id);'],
    ['releases through it', 'try { await lift(id); } finally { await onDone(id); }'],
  ])('may act for a holder that %s', async (_, holder) => {
    expect(await rulesOf(files(holder))).not.toContain('no-release-without-acquire');
  });
});

test('a helper that starts a renewal is no whole critical section', async () => {
  const RENEW = COMPARE.replace("'del', KEYS[1]", "'pexpire', KEYS[1], 9000");
  const berths = BERTHS.replace(
    'return token;',
    'this.timer = setInterval(() => this.renew(key, token), 3000); return token;',
  )
    .replace('ttlMs, ', '9000, ')
    .replace(
      'async vacate',
      `async renew(key, token) { await redis.eval(${RENEW}, 1, key, token); } async vacate`,
    );
  const main = `import { Berths } from './berths'; export async function load(id, b: Berths) { ${leak('b')} }`;
  expect(await rulesOf({ 'berths.ts': berths, 'main.ts': main })).toEqual(['require-release']);
});

describe('the callers of a helper are analysed', () => {
  const SET = "await redis.set(key, token, 'PX', 9000, 'NX')";
  const SCRIPT = `"return redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', 9000)"`;

  test.each([
    [
      'clears a stale key',
      '',
      `if ((await redis.pttl(key)) === -1) await redis.del(key); return (${SET}) && token;`,
    ],
    [
      'backs out',
      '',
      `if (!(${SET})) return null; if (await isShut()) { await vacate(key, token); return null; } return token;`,
    ],
    [
      'has its options in a variable',
      '',
      'const once = { NX: true, PX: 9000 }; return (await redis.set(key, token, once)) && token;',
    ],
    [
      'acquires by a script',
      `const TAKE = ${SCRIPT};`,
      'return (await redis.eval(TAKE, 1, key, token)) && token;',
    ],
    [
      'acquires by a custom command',
      `redis.defineCommand('moor', { numberOfKeys: 1, lua: ${SCRIPT} });`,
      'return (await redis.moor(key, token)) && token;',
    ],
    [
      'acquires by a custom command whose name is a constant',
      `const MOOR = 'moor'; redis.defineCommand(MOOR, { numberOfKeys: 1, lua: ${SCRIPT} });`,
      'return (await redis.moor(key, token)) && token;',
    ],
  ])('if it %s', async (_, head, body) => {
    const berths = `${CLIENT}${head}
      export async function occupy(key) { const token = crypto.randomUUID(); ${body} }
      export async function vacate(key, token) { if (!(await redis.eval(${COMPARE}, 1, key, token))) console.warn('lost'); }`;
    const main = `import * as b from './berths';
      export async function load(id) { ${leak('b').replace(';', '; if (!token) return;')} }`;
    expect(await rulesOf({ 'berths.ts': berths, 'main.ts': main })).toEqual(['require-release']);
  });
});

describe('an outcome that other code wraps', () => {
  const main = (source: string, test: string): string => `${CLIENT}import { ok, err } from '${source}';
    async function lock(id) { return (await redis.set('lock:' + id, '1', 'PX', 60000, 'NX')) ? ok() : err(); }
    export async function run(id) {
      const outcome = await lock(id);
      if (${test}) return outcome;
      try { await work(); } finally { await redis.del('lock:' + id); }
    }`;
  const result = 'export const ok = () => ({ ok: true }); export const err = () => ({ ok: false });';

  test.each([
    ['a module', { 'result.ts': result, 'main.ts': main('./result', '!outcome.ok') }],
    ['a package', { 'main.ts': main('neverthrow', 'outcome.isErr()') }],
  ])('is no leak on the refused side, in %s', async (_, files) => {
    expect((await rulesOf(files)).toSorted()).toEqual(['no-blind-release', 'require-unique-token']);
  });
});

test('a script call whose arguments are one list is not named after its callback', async () => {
  const { locks } = setUp({
    'main.ts': `${CLIENT}const send = (args, done) => redis.eval(${COMPARE}, args, (error, reply) => done(error, reply));
      export function unlock(lockKey, token, done) { send([1, lockKey, token], done); }`,
  });
  expect((await locks()).map(({ key }) => key)).toEqual(['*']);
});

describe.each([
  ['lines that are joined', `["local reply = redis.call('del', KEYS[1])", 'return reply'].join('\\n')`],
  ['a text that is trimmed', "`\n return redis.call('del', KEYS[1])\n`.trim()"],
  ['two texts that are added', `"return redis.call('del'," + ' KEYS[1])'`],
])('an imported script is read from %s', (_, script) => {
  const section = `export async function run(id, work) {
    const token = crypto.randomUUID();
    if (!(await redis.set('lock:' + id, token, 'PX', 8000, 'NX'))) return;
    try { await work(); } finally { if (!(await redis.eval(scripts.FREE, 1, 'lock:' + id, token))) console.warn('lost'); }
  }`;

  test.each([
    ['an ES module', `export const FREE = ${script};`, "import * as scripts from './scripts.js';"],
    ['CommonJS', `exports.FREE = ${script};`, "const scripts = require('./scripts.js');"],
  ])('in %s', async (_, scripts, load) => {
    const files = { 'scripts.js': scripts, 'main.js': `${CLIENT}${load} ${section}` };
    expect(await rulesOf(files, 'main.js')).toEqual(['no-unguarded-script']);
  });
});

test.each([
  ['once for a service', 'const gate = new Gate();', '', ['require-unique-token']],
  ['for each request', '', 'const gate = new Gate();', []],
])('an object with an id from Math.random() is made %s', async (_, once, each, rules) => {
  const files = {
    'gate.ts': `${CLIENT}export class Gate {
      id = Math.random().toString(36);
      async acquire() { return !!(await redis.set('lock:gate', this.id, 'PX', 8000, 'NX')); }
      async release() { if (!(await redis.eval(${COMPARE}, 1, 'lock:gate', this.id))) console.warn('lost'); }
    }`,
    'main.ts': `import { Gate } from './gate'; ${once}
      export async function run() { ${each} if (!(await gate.acquire())) return; try { await work(); } finally { await gate.release(); } }`,
  };
  expect([...(await rulesOf(files)), ...(await rulesOf(files, 'gate.ts'))]).toEqual(rules);
});
