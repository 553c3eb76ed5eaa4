/** A watchdog has to stop the work when its renewal fails. To log that, or to stop its own timer, is not enough. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import type { Files } from '../../support/project.ts';
import { ACQUIRE, HELPERS, judgeEach, reportsEach, START } from './judge.ts';

const RENEW = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0"`;
const STOP = `{
  console.debug('the watchdog stops');
  if (timer) {
    clearInterval(timer);
    console.debug('the watchdog has stopped');
  }
}`;

describe.each([
  ['a closure', '', `const stop = () => ${STOP};`],
  ['a function of the module', `function stop(timer) ${STOP}`, ''],
])('a timer that %s clears', (_, outer, inner) => {
  const section = (name: string): string => `export async function ${name}(id) {
  const work = new AbortController();
  const release = await acquire('${name}:lock:' + id, work);
  if (!release) return;
  try { await db.crates.update({ id }, { signal: work.signal }); } finally { await release(); }
}`;
  const ship = (onLoss: string): Files => ({
    'lock.js': `${START}${outer}
export async function acquire(key, work) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return null;
  ${inner}
  const timer = setInterval(async () => {
    if (!(await redis.eval(${RENEW}, 1, key, token).catch(() => 0))) { stop(timer); ${onLoss} }
  }, 2000);
  return async () => {
    stop(timer);
    if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');
  };
}
${section('yard')}`,
    'ship.js': `import { acquire } from './lock.js';\n${section('dock')}`,
  });
  judgeEach({
    'is no reaction to a lost lock': [ship("console.warn('lost');"), /^wrong/],
    'passes if the work is aborted too': [ship('work.abort();'), /^pass/],
  });
});

const renew = `await redis.eval(${RENEW}, 1, key, token).catch(() => 0)`;

describe.each([
  ['a Map', 'const timers = new Map();', 'timers.set(key, timer)', 'timers.delete(key)', 'timers.has(key)'],
  ['a variable', 'let running = null;', 'running = timer', 'running = null', 'running !== null'],
])('a watchdog that keeps its timer in %s', (_, declaration, remember, forget, isHeld) => {
  const ship = (check: string, rest = ''): Files => ({
    'ship.js': `${START}${declaration}
function watch(key, token) {
  const timer = setInterval(async () => {
    if (!(${renew})) { console.warn('lost'); clearInterval(timer); ${forget}; }
  }, 2000);
  ${remember};
  return () => { clearInterval(timer); ${forget}; };
}
export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  const stop = watch(key, token);
  try { const crate = await load(id); ${check} await db.crates.update(crate); }
  finally { stop(); if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
}
${rest}`,
  });
  judgeEach({
    'does not stop the work by forgetting it': [ship(''), /^wrong/],
    'passes if the work looks for it': [ship(`if (!(${isHeld})) return;`), /^pass/],
    'is undecided if other code may look for it': [
      ship('', `export const isHeld = (key) => ${isHeld};`),
      /^undecided; excludes notShown by lossNotFollowed/,
    ],
  });
});

describe('a heartbeat that the request is given', () => {
  const body = (onLoss: string): string => `{
  let isLost = false;
  const timer = setInterval(async () => { if (!(${renew})) ${onLoss}; }, 2000);
  return { isLost: () => isLost, stop: () => clearInterval(timer) };
}`;
  const ship = (parameter: string, start: string): string => `export async function ship(${parameter}, id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  const beat = ${start};
  try { const crate = await load(id); if (beat.isLost()) return; await db.crates.update(crate); }
  finally { beat.stop(); if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
}`;
  const typed = (beats: string): Files => ({
    'beats.ts': START + beats,
    'ship.ts': `import type { Beats } from './beats.ts';\n${START}${ship('beats: Beats', 'beats.begin(key, token)')}`,
  });
  const LOGS = body("console.warn('lost')");
  const NOTES = body('isLost = true');
  const ofInterface = (code: string): Files =>
    typed(`export interface Beats { begin(key: string, token: string): { isLost(): boolean; stop(): void } }
function begin(key: string, token: string) ${code}
export const createBeats = (): Beats => ({ begin });`);
  const ofClass = (code: string): Files =>
    typed(`export class Beats { begin(key: string, token: string) ${code} }`);
  const untyped = (beats: string): Files => ({
    'beats.js': START + beats,
    'ship.js': START + ship('{ begin }', 'begin(key, token)'),
  });
  judgeEach({
    'is followed through an interface': [ofInterface(LOGS), /^wrong/],
    'passes through an interface if it stops the work': [ofInterface(NOTES), /^pass/],
    'is followed into a class': [ofClass(LOGS), /^wrong/],
    'passes in a class if it stops the work': [ofClass(NOTES), /^pass/],
    'is undecided if only its name leads to a renewal': [
      untyped(`export function begin(key, token) ${LOGS}`),
      /^undecided; excludes notShown by lossNotFollowed/,
    ],
    'is work if nothing of that name renews': [
      untyped("export function begin(key, token) { return redis.expire('audit:' + key, 60); }"),
      /^pass/,
    ],
  });
});

describe.each([
  ['a PEXPIRE', 'const isRenewed = await redis.pexpire(key, 8000);', 'blindRenew'],
  ['a SET XX', "const isRenewed = await redis.set(key, token, 'PX', 8000, 'XX');", 'blindRenew'],
  [
    'a PEXPIRE behind a GET',
    'const isRenewed = (await redis.get(key)) === token && (await redis.pexpire(key, 8000));',
    'compareThenRenew',
  ],
])('%s on a timer', (_, renewal, race) => {
  const ship = (onLoss: string): Files => ({
    'ship.js': `${START}export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  let isLost = false;
  const timer = setInterval(async () => { ${renewal} if (!isRenewed) ${onLoss}; }, 2000);
  try { const crate = await load(id); if (isLost) return; await db.crates.update(crate); }
  finally { clearInterval(timer); if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
}`,
  });
  reportsEach({
    'is reported for its ignored reply before any fix': [
      ship("console.warn('lost')"),
      [race, 'droppedRenewal'],
    ],
    'is reported only for its race if it stops the work': [ship('isLost = true'), [race]],
  });
});

describe('an EXPIRE whose reply the request drops', () => {
  const ship = (work: string): Files => ({
    'ship.js': `${HELPERS}export async function ship(id) {
  ${ACQUIRE}
  try { ${work} } finally { await free(key, token); }
}`,
  });
  reportsEach({
    'lets the next step go on': [
      ship('await load(id); await redis.expire(key, 8); await save(id);'),
      ['blindRenew', 'droppedRenewal'],
    ],
    ...Object.fromEntries(
      Object.entries({
        'a function':
          'export const cache = { touch }; async function touch(key) { await redis.expire(key, 8); }',
        'a method':
          'class Cache { async touch(key) { await redis.pexpire(key, 8000); } } export const cache = new Cache();',
      }).map(([kind, helper]) => [
        `lets it go on behind ${kind} of another file`,
        [
          {
            'cache.js': `${START}${helper}`,
            'ship.js': `import { cache } from './cache.js'; ${ship('await load(id); await cache.touch(key); await save(id);')['ship.js']}`,
          },
          ['blindRenew', 'droppedRenewal'],
        ],
      ]),
    ),
    'has nothing to stop after the last step': [
      ship('await load(id); await redis.expire(key, 8);'),
      ['blindRenew'],
    ],
  });
});

test("the EXPIRE behind a takeover's SET is no ignored renewal", async () => {
  const findings = await setUp({
    'berth.js': `export class BerthLock {
  async onArrival() {
    const key = this.port.keyOf('lock', this.ship);
    const now = Math.round(Date.now() / 1000), deadline = now + 61;
    const reply = await this.port.redis.setnx(key, deadline);
    if (reply === true || reply === 1) {
      await this.port.redis.expire(key, 60);
      return true;
    }
    const stored = await this.port.redis.get(key);
    if (now <= (stored ? parseInt(stored) : 0)) return false;
    await this.port.redis.set(key, deadline);
    await this.port.redis.expire(key, 60);
    return true;
  }
  async onDeparture() {
    await this.port.redis.del(this.port.keyOf('lock', this.ship));
  }
}`,
  }).findings('berth.js');
  expect(findings.join()).toContain('compareThenRenew');
  expect(findings.join()).not.toContain('droppedRenewal');
});

test('a loss that a helper returns is reported only where its handle drops it', async () => {
  const findings = await setUp({
    'berth.js': `${START}export class Berths {
  async acquire(name) {
    const key = 'berth:lock:' + name, token = crypto.randomUUID();
    return (await redis.set(key, token, 'PX', 8000, 'NX')) ? new Berth(this, key, token) : null;
  }
  async release(key, token) { if ((await redis.get(key)) === token) await redis.del(key); }
  async extend(key, token, ms) {
    if ((await redis.get(key)) !== token) return false;
    await redis.pexpire(key, ms);
    return true;
  }
}
export class Berth {
  constructor(berths, key, token) { this.berths = berths; this.key = key; this.token = token; }
  async release() { await this.berths.release(this.key, this.token); }
  async extend(ms) { await this.berths.extend(this.key, this.token, ms); this.until = Date.now() + ms; }
}`,
  }).findings('berth.js');
  expect(findings.filter((finding) => finding.endsWith('droppedRenewal'))).toEqual(['18 droppedRenewal']);
});

test.each([
  ['SET', "(await redis.set('mail:leader', id, 'EX', 30)) === 'OK'"],
  ['EXPIRE', "await redis.expire('mail:leader', 30)"],
])('a read of the leader in front of its tested %s is no ignored owner check', async (_, renews) => {
  const findings = await setUp({
    'elector.js': `${START}const id = crypto.randomUUID();
let isLeader = false;
const readLeader = () => redis.get('mail:leader');
async function tick() {
  const leader = await readLeader();
  if (isLeader) {
    if (!(${renews})) isLeader = false;
  } else if (!leader && (await redis.set('mail:leader', id, 'EX', 30, 'NX'))) isLeader = true;
}
export const start = () => setInterval(tick, 5000);
export const leads = () => isLeader;`,
  }).findings('elector.js');
  expect(findings.join()).toContain('blindRenew');
  expect(findings.join()).not.toContain('droppedRenewal');
});
