/** Code that resembles a fault, beside the fault that it resembles. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { reportsEach, START } from './judge.ts';

const ACQUIRE = "await redis.set(key, token, 'PX', 8000, 'NX')";
const RELEASE = "if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');";

describe('a SET without NX', () => {
  const TAKE = `return !!(${ACQUIRE});`;
  const OVERWRITE = "await redis.set(key, token, 'PX', 8000); return true;";
  const crane = (body: string) => ({
    'a.js': `${START}export async function acquireCrane(id, token, options) { const key = 'lock:crane:' + id; ${body} }
export async function releaseCrane(id, token) { return (await redis.eval(UNLOCK, 1, 'lock:crane:' + id, token)) === 1; }`,
  });
  reportsEach({
    'that the caller forces': [crane(`if (options.force) { ${OVERWRITE} } ${TAKE}`), []],
    'after a guard clause': [crane(`if (options?.steal !== true) { ${TAKE} } ${OVERWRITE}`), []],
    'in a mode of its own': [crane(`if (options.mode === 'force') { ${OVERWRITE} } ${TAKE}`), []],
    'after a refusal': [
      crane(`if (${ACQUIRE}) return true; if (!options.force) return false; ${OVERWRITE}`),
      [],
    ],
    'unless the caller forces it': [crane(`if (options.force) { ${TAKE} } ${OVERWRITE}`), ['setWithoutNx']],
    'whether or not it is forced': [
      crane(
        `if (options.force) await warn(id); const reply = await redis.set(key, token, 'PX', 8000); return !!reply;`,
      ),
      ['setWithoutNx'],
    ],
    'behind another option': [crane(`if (options.isFast) { ${OVERWRITE} } ${TAKE}`), ['setWithoutNx']],
  });
});

describe('the work and the release after a loop', () => {
  const waiting = (loop: string) => ({
    'a.js': `${START}export async function ship(id, options) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID(), end = Date.now() + 900;
  let isHeld = false, tries = 0;
  ${loop}
  try { await load(id); } finally { ${RELEASE} }
}`,
  });
  const PAUSE = 'await sleep(options.delay || 50);';
  const UNCHECKED = ['uncheckedAcquire'];
  reportsEach({
    'that tests a kept reply': [
      waiting(`while (!isHeld) { const reply = ${ACQUIRE}; isHeld = reply === 'OK'; ${PAUSE} }`),
      [],
    ],
    'that also breaks on success': [
      waiting(`while (!isHeld) { isHeld = ${ACQUIRE}; if (isHeld) break; ${PAUSE} }`),
      [],
    ],
    'that sets a flag': [waiting(`do { if (${ACQUIRE}) isHeld = true; else ${PAUSE} } while (!isHeld);`), []],
    'that throws when it is late': [
      waiting(`while (!(${ACQUIRE})) { if (Date.now() > end) throw new Error('busy'); ${PAUSE} }`),
      [],
    ],
    'that throws in its last round': [
      waiting(
        `for (; tries < 30; tries++) { if (${ACQUIRE}) break; if (tries === 29) throw new Error('busy'); await sleep(9); }`,
      ),
      [],
    ],
    'that would throw one round later': [
      waiting(
        `for (; tries < 30; tries++) { if (${ACQUIRE}) break; if (tries === 30) throw new Error('busy'); await sleep(9); }`,
      ),
      UNCHECKED,
    ],
    'that breaks when it is late': [
      waiting(`while (!(${ACQUIRE})) { if (Date.now() > end) break; ${PAUSE} }`),
      UNCHECKED,
    ],
    'that breaks after some tries': [
      waiting(`while (!(${ACQUIRE})) { if (++tries > 20) break; ${PAUSE} }`),
      UNCHECKED,
    ],
    'that also tests the time': [waiting(`while (Date.now() < end && !(${ACQUIRE})) ${PAUSE}`), UNCHECKED],
  });

  const releasing = (loop: string) => ({
    'a.js': `${START}export async function ship(id, options) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  try { ${loop} await load(id); } finally { await redis.del(key); }
}`,
  });
  reportsEach({
    'in a `finally`, if only the acquire ends it': [
      releasing(`let isBusy = true; while (isBusy) { isBusy = !(${ACQUIRE}); ${PAUSE} }`),
      ['blindDelete'],
    ],
    'in a `finally`, if it may return': [
      releasing(`while (!(${ACQUIRE})) { if (options.skips) return; ${PAUSE} }`),
      ['blindDelete', 'releaseWithoutAcquire'],
    ],
  });
});

describe("a `del` of the lock's key", () => {
  const shipping = (store: string) => `${START}export async function ship(id, notes) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(${ACQUIRE})) return;
  try { await load(id); } finally { await ${store}.del(key); ${RELEASE} }
}`;
  const noting = (definition: string) => ({
    'notes.js': definition,
    'a.js': `import { Notes } from './notes.js'; const cache = new Notes();\n${shipping('cache')}`,
  });
  const injecting = (store: string) => ({
    'a.js': shipping('notes'),
    'main.js': `${START}import { ship } from './a.js';
class Notes { #all = new Map(); del(key) { this.#all.delete(key); } }
await ship(7, ${store});`,
  });
  reportsEach({
    'in an object': [noting('export class Notes { all = {}; del(key) { this.all[key] = undefined; } }'), []],
    'in a list': [
      noting(
        'export class Notes { all = []; del(key) { this.all = this.all.filter((note) => note.key !== key); } }',
      ),
      [],
    ],
    'in a subclass of Map': [
      noting('export class Notes extends Map { del(key) { return this.delete(key); } }'),
      [],
    ],
    'that returns a promise': [
      noting(
        'export class Notes { all = new Map(); del(key) { return Promise.resolve(this.all.delete(key)); } }',
      ),
      [],
    ],
    'in a store that the caller passes': [injecting('new Notes()'), []],
  });
  test.each([
    ['a client that the caller passes', injecting('redis')],
    [
      'a store with a client',
      noting(
        `${START}export class Notes { all = {}; async del(key) { this.all[key] = undefined; await redis.del(key); } }`,
      ),
    ],
  ])('in %s', async (_, files) => {
    expect(await setUp(files).findings('a.js')).toContainEqual(expect.stringContaining('blindDelete'));
  });
});

describe('a middleware from a factory, beside a route with a lock of its own', () => {
  test.each([
    [
      'on one route',
      "app.post('/load', oneAtATime('load'), async (req, res) => { res.json(await load(req.body)); });",
    ],
    ['on all routes', "app.use(oneAtATime('load'));"],
  ])('passes %s', async (_, route) => {
    const locks = await setUp({
      'guard.js': `${START}export function oneAtATime(scope) { return async (req, res, next) => {
  const key = \`lock:\${scope}:\${req.user.id}\`, token = crypto.randomUUID();
  if (!(${ACQUIRE})) return res.sendStatus(429);
  res.on('finish', async () => { ${RELEASE} });
  next();
}; }`,
      'app.js': `${START}import { oneAtATime } from './guard.js';
${route}
app.post('/weigh', async (req) => {
  const key = 'scale:lock', token = crypto.randomUUID();
  if (!(${ACQUIRE})) return;
  try { await weigh(req.body); } finally { ${RELEASE} }
});`,
    }).locks();
    expect(locks.map(({ keyPattern, verdict }) => `${keyPattern} ${verdict}`).sort()).toEqual([
      'lock:load:* pass',
      'scale:lock pass',
    ]);
  });
});
