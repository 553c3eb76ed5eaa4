/** Work that cannot change a result is left out, and no other. */
import { basename } from 'node:path';
import { Linter } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { createProject } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { recordWork, sumWork } from '../../support/work.ts';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT, WRONG } from './samples.ts';

test.each([
  [false, 'fills a record', "await redis.multi().hsetnx(id, 'state', 'new').hsetnx(id, 'size', 0).exec();"],
  [false, 'supplies a missing field', "await redis.hsetnx(id, 'state', 'new');"],
  [
    false,
    'gets or creates a value',
    "let seed = crypto.randomUUID(); if (!(await redis.setnx('seed', seed))) seed = await redis.get('seed'); return seed;",
  ],
  [
    false,
    'registers a route',
    "id.route({ async handler() { if (await redis.set('quay', 1, 'EX', 9, 'NX')) await lift(); } });",
  ],
  [true, 'returns the reply', "return redis.hsetnx(id, 'state', 'new');"],
  [true, 'sets a TTL', "return redis.multi().hsetnx(id, 'by', 1).hsetnx(id, 'at', 0).expire(id, 9).exec();"],
  [
    true,
    'can refuse',
    "let seed = await redis.get('seed'); if (seed) return null; seed = crypto.randomUUID(); await redis.setnx('seed', seed); return seed;",
  ],
])('a caller is run (%s) if the function %s', async (isRun, _, body) => {
  const { summarize } = setUp({
    'docks.js': `${CLIENT}export async function prepare(id) { ${body} }`,
    'load.js':
      "import { prepare } from './docks.js'; export async function load(id) { if (await prepare(id)) await lift(id); }",
  });
  const work = await recordWork(() => summarize('load.js'));
  expect(work.some(({ path, runs }) => runs > 0 && basename(path) === 'load.js')).toBe(isRun);
});

test.each([
  [false, 'builds', 'return words;'],
  [true, 'sends', 'return redis.sendCommand(words);'],
])('a function is run (%s) if it %s a command word by word', async (isRun, _, end) => {
  const { summarize } = setUp({
    'words.js': `${CLIENT}export function lock(words, key) {
      words.push('SET'); words.push(key, '1'); words.push('NX'); ${end} }`,
  });
  const work = await recordWork(() => summarize('words.js'));
  expect(work.some(({ runs }) => runs > 0)).toBe(isRun);
});

test('an edit of an import that is not executed keeps the result, until the import becomes worth executing', async () => {
  const { project, at, summarize } = setUp({
    'size.js': 'export const size = () => 20;',
    'docks.js': `${CLIENT}export const lock = (key, token) => redis.set(key, token, 'EX', 9, 'NX');
      export const unlock = (key) => redis.del(key);`,
    'load.js': `import { lock, unlock } from './docks.js'; import { size } from './size.js';
      export async function load(id) { if (await lock('dock:' + id, crypto.randomUUID())) try { await lift(size()); } finally { await unlock('dock:' + id); } }`,
  });
  const summary = await summarize('load.js');
  expect(summary.dependencies).toContain(at('size.js'));
  project.setText(at('size.js'), 'export const size = () => 250;');
  expect(await summarize('load.js')).toBe(summary);
  project.setText(at('size.js'), "export const size = () => 'large';");
  expect(await summarize('load.js')).not.toBe(summary);
});

const TOW = blindLock("'tug:lock:' + id").replace('load', 'tow');

test.each([
  [false, 'is unrelated', WRONG + TOW],
  [true, 'calls the fixed function', WRONG + TOW.replace('work()', 'load(id, work)')],
  [true, 'is called by it', WRONG.replace('work()', 'tow(id, work)') + TOW],
  [true, 'assigns to shared state', `${WRONG + TOW.replace('await work()', 'last = await work()')}let last;`],
])("a fix's verification reads another lock (%s) if that %s", async (isRead, _, text) => {
  const { project, summarize } = setUp({ 'a.js': text });
  const [original] = await recordWork(() => summarize('a.js'));
  const finding = (await summarize('a.js')).findings.find(({ within }) => within === 'load');
  const work = await recordWork(() => finding && project.planFix(finding));
  const fixed = work.find(({ purpose, parses }) => purpose === 'verify' && parses > 0);
  expect(fixed).toBeDefined();
  // The fix adds fewer calls than the other lock has.
  expect(Number(fixed?.parsedCalls) >= Number(original?.parsedCalls)).toBe(isRead);
});

const CLOSED = `${CLIENT}export async function load(id, ttl = 9) {
  const token = crypto.randomUUID();
  if (!(await redis.set('dock:lock:' + id, token, 'EX', ttl, 'NX'))) return;
  try {
    if (await isHeavy(id)) await lift(id);
  } finally {
    await redis.del('dock:lock:' + id);
  }
}`;

async function analyze(text: string, others: Record<string, string> = {}) {
  const { summarize } = setUp({ 'load.js': text, ...others });
  const work = await recordWork(() => summarize('load.js'));
  const { findings } = await summarize('load.js');
  const runsOf = (kind: string): number => work.filter(({ purpose }) => purpose === kind).length;
  return { ids: findings.map(({ messageId }) => messageId), runsOf, steps: sumWork(work).steps };
}

const fields = (count: number, value: string): string =>
  Array.from({ length: count }, (_, index) => `f${index}: ${value}`).join();

test('the callers of a closed function repeat neither its branches nor its overlap', async () => {
  const callers = ['north', 'south', 'east'].map(
    (name) => `export async function ${name}(id) { await load(id); }`,
  );
  const [alone, called] = [await analyze(CLOSED), await analyze([CLOSED, ...callers].join('\n'))];
  expect(called.ids).toEqual(['blindDelete']);
  for (const kind of ['branchOverrides', 'overlap']) {
    expect(alone.runsOf(kind), kind).toBeGreaterThan(0);
    expect(called.runsOf(kind), kind).toBe(alone.runsOf(kind));
  }
});

test('a caller of a closed function is still reported for the key that it passes', async () => {
  const { ids } = await analyze(
    `${CLOSED} export async function anew() { await load(crypto.randomUUID()); }`,
  );
  expect(ids).toContain('privateKey');
});

test.each([
  [false, 'await redis.del(key);'],
  [true, 'if (isDone) await redis.del(key);'],
  [true, 'await release();'],
])('the work is made to fail (%s) before `finally { %s }`', async (isReplayed, release) => {
  const { runsOf } = await analyze(`${CLIENT}export async function load(id) {
    const key = 'dock:lock:' + id;
    let isDone = false;
    const release = async () => { if (isDone) await redis.del(key); };
    if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return;
    try { await lift(id); isDone = true; } finally { ${release} }
  }`);
  expect(runsOf('failingCall') > 0).toBe(isReplayed);
});

test.each([
  ['added one by one', 'exports.prefix = prefix; module.exports.table = table;'],
  ['listed beside a getter', 'module.exports = { get prefix() { return prefix; }, table };'],
])('CommonJS exports that are %s are evaluated only if they are read', async (_, exported) => {
  const run = (size: number) =>
    analyze(`const { prefix, redis } = require('./keys.js'); ${blindLock('prefix + id')}`, {
      'keys.js': `const Redis = require('ioredis'); const redis = new Redis();
        const prefix = 'dock:lock:'; const table = [${'1,'.repeat(size)}]; ${exported} module.exports.redis = redis;`,
    });
  const [small, large] = [await run(1), await run(200)];
  expect(large.ids).toContain('blindDelete');
  expect(large.steps).toBe(small.steps);
});

test.each([
  ['a table of constants', (size: number) => `{ ${fields(size, "'x'")} }`],
  ['a schema', (size: number) => `z.object({ ${fields(size, 'z.string().min(1).optional()')} })`],
])('the size of %s adds no step to its importers', async (_, write) => {
  const run = (size: number) =>
    analyze(`import { table } from './table.js'; ${CLOSED.replace('lift(id)', 'lift(table)')}`, {
      'table.js': `import { z } from 'zod'; const lockTable = ${write(size)}; export { lockTable as table };`,
    });
  const [small, large] = [await run(1), await run(200)];
  expect(large.ids).toEqual(['blindDelete']);
  expect(large.steps).toBe(small.steps);
});

test('an immutable export is evaluated once, also behind a module that each run loads again', async () => {
  const run = (size: number) =>
    analyze(`import { keys } from './keys.js'; ${CLOSED.replaceAll("'dock:lock:'", 'keys.prefix')}`, {
      'keys.js': "import { prefix } from './prefix.js'; export const keys = { prefix };",
      'prefix.js': `export const prefix = ['dock:lock:'${', 1'.repeat(size)}][0];`,
    });
  const [small, large] = [await run(0), await run(200)];
  expect(large.ids).toEqual(['blindDelete']);
  expect(large.steps - small.steps).toBe(200);
});

test('ESLint runs the replays of the enabled rules only', async () => {
  const text = CLOSED.replace(/try \{(.*)\} finally/s, '$1');
  const failsWork = async (rule: string): Promise<boolean> => {
    const config: Linter.Config = {
      plugins: { lockproof: plugin },
      rules: { [`lockproof/${rule}`]: 'error' },
      settings: { lockproof: { fixes: 'none', cache: false } },
    };
    const work = await recordWork(() => Promise.resolve(new Linter().verify(text, config, `${rule}.js`)));
    return work.some(({ purpose }) => purpose === 'failingCall');
  };
  expect(await failsWork('no-blind-release')).toBe(false);
  expect(await failsWork('require-release')).toBe(true);
});

test('the branches of a critical section are explored for a caller that passes it a stored record', async () => {
  const text = `import Redlock from 'redlock'; import { db } from 'harbour';${CLIENT} const locks = new Redlock([redis]);
    const findBerth = (id) => db.from('berths').where({ id }).first();
    async function charge(seen) {
      const lock = await locks.acquire(['berth:' + seen.id], 8000);
      try {
        let berth = seen;
        if (lock.attempts.length > 1) berth = await findBerth(seen.id);
        await db.from('berths').where({ id: seen.id }).update({ fees: berth.fees + 5 });
      } finally { await lock.release(); }
    }
    export async function moor(id) { await charge(await findBerth(id)); }`;
  const { findings } = await setUp({ 'a.js': text }, { preset: 'strict' }).summarize('a.js');
  expect(findings.map(({ messageId }) => messageId)).toContain('staleRead');
});

test("the verdict of one caller needs no run of the helper's other callers", async () => {
  const caller = (prefix: string): string => `import { lock, unlock } from './docks.js';
    export async function load(id) {
      const token = crypto.randomUUID();
      if (await lock('${prefix}:lock:' + id, token)) try { await lift(id); } finally { await unlock('${prefix}:lock:' + id, token); }
    }`;
  const { locks } = setUp({
    'docks.js': `${CLIENT}import { releaseLease } from 'lockproof';
      export const lock = (key, token) => redis.set(key, token, 'EX', 9, 'NX');
      export const unlock = (key, token) => releaseLease(redis, key, token);`,
    'load.js': caller('dock'),
    'moor.js': caller('quay'),
  });
  const listRun = async (name: string): Promise<string[]> =>
    (await recordWork(() => locks([name]))).flatMap(({ path, runs }) => (runs > 0 ? basename(path) : []));
  expect(await listRun('load.js')).not.toContain('moor.js');
  expect(await locks(['load.js'])).toMatchObject([{ verdict: 'pass' }]);
  expect(await listRun('docks.js')).toContain('moor.js');
});

test.each([
  ['a new comment', (text: string) => `// The cranes.\n\n${text}`],
  ['an edit of another function', (text: string) => text.replace("'dock'", "\n'the old dock'")],
])("the race at a helper's call outlives %s, and moves with its lines", async (_, edit) => {
  const caller = `import { lock, unlock } from './docks.js';
    export function name() { return ['dock'].join(); }
    export async function load(id) {
      if (!(await lock('dock:' + id, crypto.randomUUID()))) return;
      try { await lift(id); } finally { await unlock('dock:' + id); }
    }`;
  const helper = `${CLIENT}export const lock = (key, token) => redis.set(key, token, 'EX', 9, 'NX');
    export const unlock = (key) => redis.del(key);`;
  const { project, root, at } = setUp({ 'docks.js': helper, 'load.js': caller });
  const call = "unlock('dock:' + id)";
  const raceIn = (asked: typeof project, text: string) => {
    asked.setText(at('load.js'), text);
    const start = text.indexOf(call);
    return asked.callerRace({ path: at('load.js'), range: [start, start + call.length] }, 'blindDelete');
  };
  const before = await raceIn(project, caller);
  expect(await recordWork(() => raceIn(project, edit(caller)))).not.toContainEqual(
    expect.objectContaining({ runs: 1 }),
  );
  const after = await raceIn(project, edit(caller));
  expect(after).not.toEqual(before);
  expect(after).toEqual(await raceIn(createProject({ root }), edit(caller)));
});
