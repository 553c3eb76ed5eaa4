/** Requests that never release their lock, each beside a twin that does, or whose key is meant to expire. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { ACQUIRE, HELPERS, judgeEach, project, reportsEach, START } from './judge.ts';

const REDLOCK = `${START}import Redlock from 'redlock'; const redlock = new Redlock([redis]);\n`;
const TAKE = "redlock.acquire(['dock:lock:' + id], 8000)";
const EARLY_RETURN = 'if (await isClosed(id)) return;';
const PASSES = 'pass; sparesSuccessor assumes lockLibrary';
const LEAKS = /^wrong;.* exits refuted by leavesLocked/;
const EXPIRES = /^pass; releases assumes leftToExpire/;

const ship = (body: string, head = REDLOCK): Files => ({
  'ship.js': `${head}export async function ship(id, given) { ${body} }`,
});

const guarded = (release: string): string => `try { await load(id); } finally { ${release} }`;

describe('a release by key and token', () => {
  const head = `${START}import { IoredisAdapter, createLock } from 'redlock-universal'; const adapter = new IoredisAdapter(redis);`;
  const acquire = `const key = 'dock:lock:' + id, lock = createLock({ adapter, key, ttl: 8000 });
const { value } = await lock.acquire();`;
  describe.each(['adapter.delIfMatch(key, value)', 'lock.release({ key, value })'])('%s', (call) => {
    const work = guarded(`if (!(await ${call})) console.warn('lost');`);
    judgeEach({
      'is skipped': [ship(`${acquire} ${EARLY_RETURN} ${work}`, head), LEAKS],
      'is always sent': [ship(`${acquire} ${work}`, head), PASSES],
    });
  });
});

describe.each(['given', 'given.stopped', 'Promise.withResolvers().promise'])('a race with %s', (rival) => {
  const acquire = `const held = await Promise.race([${TAKE}.catch(() => null), ${rival}]); if (!held) return;`;
  const work = guarded('await held.release();');
  judgeEach({
    'keeps the handle, whose release is skipped': [ship(`${acquire} ${EARLY_RETURN} ${work}`), LEAKS],
    'keeps the handle, which is released': [ship(`${acquire} ${work}`), PASSES],
  });
});

describe('a handle that code uses is not meant to expire', () => {
  const unfollowed = /^undecided;.* releases notShown by handleNotFollowed/;
  const later = (release: string): string => `const leave = () => ${release}; await load(id, () => 0);`;
  judgeEach({
    'an alias is released': [
      ship(`const first = await ${TAKE}; const held = first; ${later('held.release()')}`),
      /^(?:undecided|wrong)/,
    ],
    'the parameter of a callback is released': [
      ship(
        `redlock.lock('dock:lock:' + id, 8000, (error, held) => { ${later('redlock.unlock(held)').replace('await', '')} });`,
      ),
      unfollowed,
    ],
    'a map keeps it': [
      ship(`kept.set(id, await ${TAKE}); await load(id);`, `${REDLOCK}const kept = new Map();`),
      unfollowed,
    ],
    'unread code gets it': [
      ship(`const held = await ${TAKE}; ${guarded('await dispose(held);')}`),
      /^undecided; exits notShown by handoverNotFollowed/,
    ],
    'a cool-down drops it': [ship(`await ${TAKE}; await load(id);`), EXPIRES],
    'a cool-down only tests it': [
      ship("redlock.lock('dock:lock:' + id, 8000, (error, held) => { if (held) load(id); });"),
      EXPIRES,
    ],
  });
});

describe('a lease that is left to expire is kept on purpose', () => {
  const head = `${START}import { releaseLease, tryAcquireLease } from 'lockproof';\n`;
  const take = "const lease = await tryAcquireLease(redis, 'dock:lock:1', { ttlMs: 8000 });";
  const free = 'export const free = (key, token) => releaseLease(redis, key, token);';
  judgeEach({
    'on one path': [
      ship(
        `${take} if (!lease) return; if (await isBusy(id)) { lease.letExpire(); return; } ${guarded('await lease.release();')}`,
        head,
      ),
      /^pass/,
    ],
    'beside the release of other keys': [
      { 'ship.js': `${head}${take} lease?.letExpire(); ${free}` },
      /^pass/,
    ],
  });
});

describe.each([
  ['returns the handle', 'return held;'],
  ['gives key and token to unread code', "await schedule('dock:lock:' + id, held.value);"],
])('a request that %s', (_, handover) => {
  judgeEach({
    'on each path': [ship(`const held = await ${TAKE}; ${handover}`), /^pass;.*callerReleases/],
    'on one path only': [ship(`const held = await ${TAKE}; ${EARLY_RETURN} ${handover}`), /^undecided/],
  });
});

describe('a callback that is given the release', () => {
  const section = (callback: string): Files => ({
    'locks.js': `${HELPERS}export async function inTurn(key, work) {
  const token = crypto.randomUUID();
  if (await take(key, token)) work(() => free(key, token));
}`,
    'ship.js': `import { inTurn } from './locks.js'; export function ship(id, reply) { inTurn('dock:lock:' + id, ${callback}); }`,
  });
  reportsEach({
    'never calls it': [section('(leave) => { db.load(id, reply); }'), ['neverReleased']],
    'skips it after an error': [
      section('(leave) => { db.load(id, (error) => { if (error) return reply(error); leave(); }); }'),
      ['leavesLocked'],
    ],
    'calls it': [section('(leave) => { db.load(id, (error) => { leave(); reply(error); }); }'), []],
    'passes it on': [section('(leave) => { db.load(id, leave); }'), []],
    'omits it, as a cool-down does': [section('() => { db.load(id, reply); }'), []],
    'marks it as unused': [section('(_leave) => { db.load(id, reply); }'), []],
  });
});

describe('a callback that is given the holder by the function that spells the key', () => {
  const moored = (callback: string): Files => ({
    'berth.js': `${REDLOCK}export class Berth {
  constructor(key) { this.key = key; }
  acquire(done) { redlock.lock(this.key, 8000, (error, held) => { if (error) return done(error); this.held = held; done(null); }); }
  release(done) { this.held.unlock(done); }
}`,
    'ship.js': `import { Berth } from './berth.js';
function moor(id, done) { const berth = new Berth('dock:lock:' + id); berth.acquire((error) => done(error, berth)); }
export function ship(id, reply) { moor(id, ${callback}); }`,
  });
  const loads = (end: string): string =>
    `{ if (busy) return reply(busy); db.load(id, (error) => { ${end} }); }`;
  reportsEach({
    'drops it': [moored(`(busy) => ${loads('reply(error);')}`), ['neverReleased']],
    'only names it': [moored(`(busy, berth) => ${loads('reply(error);')}`), ['neverReleased']],
    'releases on success only': [
      moored(`(busy, berth) => ${loads('if (error) return reply(error); berth.release(reply);')}`),
      ['leavesLocked'],
    ],
    releases: [moored(`(busy, berth) => ${loads('berth.release((lost) => reply(error ?? lost));')}`), []],
    'hands it to its caller': [moored(`(busy, berth) => ${loads('reply(error, berth);')}`), []],
  });
});

describe('a key of its own that a request waits for', () => {
  const WAIT = `export async function queueFor(key, ttl) {
  const token = crypto.randomUUID();
  while (!(await redis.set(key, token, 'PX', ttl, 'NX'))) await new Promise((resolve) => setTimeout(resolve, 50));
  return token;
}`;
  const waiting = (body: string, helpers = HELPERS): Files => ({
    'locks.js': helpers + WAIT,
    ...ship(body, "import { queueFor, free } from './locks.js';"),
  });
  const undone = (ttl: number, end = ''): Files =>
    waiting(`const key = 'dock:' + id, token = await queueFor(key, ${ttl});
try { await db.load(id); } catch (error) { await free(key, token); throw error; } ${end}`);
  const forgets = "await queueFor('dock:' + id, 30000); await db.load(id);";
  const unread = ship(
    `const key = 'dock:lock:' + id, token = crypto.randomUUID(); await waitFor(key, token);
${guarded("if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');")}`,
    `${START}import * as kit from 'kit';
async function waitFor(key, token) {
  while (!(await redis.set(kit.same(key), token, 'PX', 30000, 'NX'))) await new Promise((resolve) => setTimeout(resolve, 50));
}`,
  );
  const withoutRelease = START.slice(0, START.indexOf('const UNLOCK'));
  reportsEach({
    'is never released': [waiting(forgets), ['neverReleased']],
    'is never released, unlike the key of another caller': [
      {
        'locks.js': withoutRelease + WAIT,
        'ship.js': `${START}import { queueFor } from './locks.js'; export async function ship(id) { ${forgets} }
export async function sail(id) { const key = 'lane:' + id, token = await queueFor(key, 30000);
  ${guarded("if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');")} }`,
      },
      ['neverReleased'],
    ],
    'is released, but unread code has computed the key of the acquire': [unread, []],
    'has a helper that is not made for releasing': [waiting(forgets, withoutRelease), []],
    'spaces calls by a second': [waiting(forgets.replace('30000', '1000')), []],
    'is named as a throttle': [waiting(forgets.replace('dock:', 'throttle:')), []],
    'is released only after a failure': [undone(30000), ['neverReleased']],
    'is released only after a failure, and spaces calls': [undone(1000), []],
    'is released after a failure, and by its caller': [undone(30000, 'return token;'), []],
    'is a marker, which nobody waits for': [
      project('try { await db.load(id); } catch (error) { await free(key, token); throw error; }'),
      [],
    ],
  });
});

describe('a release that cannot offer the token', () => {
  const offering = (value: string): Files =>
    ship(
      `${ACQUIRE} ${guarded(`await free(key, ${value});`)}`,
      `import { randomUUID } from 'node:crypto'; ${HELPERS}`,
    );
  reportsEach({
    'a UUID as a number': [offering('Number(token)'), ['otherValueCompared']],
    'the generator itself': [offering('randomUUID'), ['otherValueCompared']],
    'the token as text': [offering('String(token)'), []],
  });
});
