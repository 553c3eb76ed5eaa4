/** Two entries run in sequence to show a lock that one takes and the other ends. The second one's other keys are not that lock. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { reportsEach, START } from './judge.ts';

const TAKE = `export async function tryLock(key, token) { return (await redis.set(key, token, 'PX', 8000, 'NX')) === 'OK'; }\n`;
const RELEASE = "if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');";

describe('a record beside the lock', () => {
  const lowering = (name: string, whenBusy: string, release = RELEASE) => ({
    'a.js': `${START}${TAKE}export async function ${name}(ship, noteKey) {
  const key = 'lock:ship:' + ship, token = crypto.randomUUID();
  if (!(await tryLock(key, token))) { ${whenBusy}; return; }
  try { await moor(ship); } finally { ${release} }
}`,
  });
  const ending = (name: string, release: string) => ({
    'a.js': `${START}export async function acquireShip(ship, token) { return !!(await redis.set('lock:ship:' + ship, token, 'PX', 8000, 'NX')); }
export async function ${name}(ship, token, log) {
  const key = 'lock:ship:' + ship;
  await redis.set(log.key, JSON.stringify(log), 'EX', 600);
  ${release}
}`,
  });
  const REWRITE =
    "const log = JSON.parse(await redis.get('log:' + ship)); await redis.set('log:' + ship, JSON.stringify({ ...log, ship }), 'EX', 600)";
  reportsEach({
    'rewritten in a function that is named like a release': [lowering('dropAnchor', REWRITE), []],
    'rewritten in a function that is named like a renewal': [lowering('refreshBerth', REWRITE), []],
    'with a key that the caller passes': [lowering('dropAnchor', 'await redis.expire(noteKey, 600)'), []],
    'in a function with a blind release': [
      lowering('dropAnchor', REWRITE, 'await redis.del(key);'),
      ['blindDelete'],
    ],
    'in a release that compares in the client': [
      ending('freeShip', 'if ((await redis.get(key)) === token) await redis.del(key);'),
      ['compareInClient'],
    ],
  });
});

describe('a release that gets its key from another acquire', () => {
  const yard = (visit: string, other = '') => ({
    'yard.js': `${START}class Yard {
  async weigh(id) {
    const key = 'scale:lock:' + id, token = crypto.randomUUID();
    if (!(await this.lock(key, token))) return;
    try { await lift(id); } finally { await this.unlock(key, token); }
  }
  async lock(key, token) { return !!(await redis.set(key, token, 'EX', 20, 'NX')); }
  async unlock(key, token) { ${RELEASE} }
  async enterSlip(id) {
    const key = 'slip:lock:' + id;
    if (!(await redis.set(key, crypto.randomUUID(), 'EX', 40, 'NX'))) return { isFree: false, key };
    return { isFree: true, key };
  }
  async leaveSlip(key) { await redis.del(key); }
}
export const yard = new Yard();`,
    'visit.js': `import { yard } from './yard.js';\nexport async function visit(id) { ${visit} }\n${other}`,
  });
  const BY_MEMBER =
    'const slip = await yard.enterSlip(id); if (!slip.isFree) return; try { await paint(id); } finally { await yard.leaveSlip(slip.key); }';
  const BY_PATTERN =
    'const { isFree, key } = await yard.enterSlip(id); if (!isFree) return; try { await paint(id); } finally { await yard.leaveSlip(key); }';
  test.each([
    ['as a member', yard(BY_MEMBER), 'pass'],
    ['by destructuring', yard(BY_PATTERN), 'pass'],
    [
      'and from a caller of the helper',
      yard(BY_MEMBER, "export const end = (id) => yard.leaveSlip('scale:lock:' + id);"),
      'wrong',
    ],
  ])('%s', async (_, files, ofHelper) => {
    const locks = await setUp(files).locks();
    expect(Object.fromEntries(locks.map(({ keyPattern, verdict }) => [keyPattern, verdict]))).toEqual({
      'scale:lock:*': ofHelper,
      'slip:lock:*': 'wrong',
    });
  });
});

test.each([
  ['a handle', 'lock', 'lock.key', 'lock.owner'],
  ['a destructured handle', '{ key, owner }', 'key', 'owner'],
])('a lock whose release takes %s is listed once', async (_, parameter, key, owner) => {
  const locks = await setUp({
    'locks.js': `${START}export async function acquireLock(name) {
  const lock = { key: 'lock:' + name, owner: crypto.randomUUID() };
  return (await redis.set(lock.key, lock.owner, 'PX', 8000, 'NX')) ? lock : null;
}
export async function releaseLock(${parameter}) { if ((await redis.get(${key})) === ${owner}) await redis.del(${key}); }`,
    'ship.js': `import { acquireLock, releaseLock } from './locks.js';
export async function ship(id) {
  const lock = await acquireLock('dock:' + id);
  if (!lock) return;
  try { await load(id); } finally { await releaseLock(lock); }
}`,
  }).locks();
  expect(locks.map(({ keyPattern, verdict }) => `${keyPattern} ${verdict}`)).toEqual(['lock:dock:* wrong']);
});
