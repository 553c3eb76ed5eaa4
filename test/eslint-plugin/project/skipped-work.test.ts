/** Work that cannot change a result is left out, and no other. */
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { recordWork } from '../../support/work.js';
import { blindLock, CLIENT, setUp, WRONG } from './support.js';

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
