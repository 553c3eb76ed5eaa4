/** A finding needs the lock's own key. Each group has look-alikes that stay silent, and a lock that is still reported. */
import { describe } from 'vitest';
import { reportsEach, START } from './judge.ts';

describe('a handler that the acquire registers', () => {
  const connecting = (setUp: string) => ({
    'a.js': `import { Redis } from 'ioredis';
let client;
function open() { const made = new Redis(); ${setUp}; return made; }
export async function acquire(key, token) { return (await (client ??= open()).set(key, token, 'EX', 9, 'NX')) === 'OK'; }`,
  });
  reportsEach({
    'a setter on the client': [connecting('made.put = (key, text) => made.setex(key, 60, text)'), []],
    'a delete on the client': [connecting('made.forget = function (key) { return made.del(key); }'), []],
    'a listener': [connecting("bus.on('seen', (key) => made.expire(key, 60))"), []],
    'a listener that captures the key': [
      {
        'a.js': `${START}export async function acquire(key, token) {
  if (!(await redis.set(key, token, 'EX', 9, 'NX'))) return false;
  bus.on('progress', () => redis.expire(key, 9));
  return true;
}`,
      },
      ['blindRenew', 'droppedRenewal'],
    ],
  });
});

describe('a GET and a DEL without an acquire', () => {
  const reader = (
    key: string,
    test: string,
  ): string => `${START}export const show = (id, user) => readLockInfo(${key}, user);
export async function readLockInfo(name, user) {
  const info = JSON.parse(await redis.get(name));
  if (${test}) await redis.del(name);
}`;
  const writer = (write: string): string => `${START}export async function moor(id, user) {
  const token = crypto.randomUUID();
  if (!(await redis.set('quay:lock', token, 'EX', 9, 'NX'))) return;
  try { await redis.set(${write}, JSON.stringify({ user }), 'EX', 60); return token; }
  finally { if (!(await redis.eval(UNLOCK, 1, 'quay:lock', token))) console.warn('lost'); }
}`;
  const [OWNER, AGE] = ['info.user === user', 'Date.now() - info.since > 9000'];
  const receipt = { 'a.js': reader('`lock:receipt:${id}`', OWNER) };
  reportsEach({
    'an old record': [{ 'a.js': reader('`info:${id}`', AGE) }, []],
    'an old lock, which is swept': [{ 'a.js': reader('`lock:${id}`', AGE) }, []],
    'an old lock of its owner': [
      { 'a.js': reader('`lock:${id}`', `${OWNER} && ${AGE}`) },
      ['compareInClient'],
    ],
    'a record that is written under a lock': [
      { 'a.js': reader('`info:${id}`', OWNER), 'b.js': writer('`info:${id}`') },
      [],
    ],
    'a key with a random name': [{ ...receipt, 'b.js': writer('`lock:receipt:${token}`') }, []],
    'a key that a second request can write': [
      { ...receipt, 'b.js': writer('`lock:receipt:${id}`') },
      ['compareInClient'],
    ],
    'a key that the project never sets': [receipt, ['compareInClient']],
  });
});

describe('a compare-and-delete script without an acquire', () => {
  const closing = (key: string, result: string) => ({
    'a.js': `${START}export async function close(id, due) {
  await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then ${result} redis.call('del', KEYS[1]) end", 1, '${key}:' + id, due);
}`,
  });
  reportsEach({
    'one that replies': [closing('job', 'return'), ['uncheckedRelease']],
    'one that replies nothing': [closing('job', ''), []],
    'one that replies nothing of a lock': [closing('job:lock', ''), ['uncheckedRelease']],
  });
});

describe('a key that is set under a mutex, and deleted in another file', () => {
  const project = (
    value: string,
    test: string,
    before = '',
    write = `set('desk:' + id, ${value}, 'EX', 60)`,
  ) => ({
    'take.js': `${START}export async function takeDesk(id, user, db, team = 'staff') {
  const token = crypto.randomUUID();
  if (!(await redis.set('floor:lock', token, 'EX', 9, 'NX'))) return;
  try { ${before} await redis.${write}; }
  finally { if (!(await redis.eval(UNLOCK, 1, 'floor:lock', token))) console.warn('lost'); }
}`,
    'leave.js': `${START}export async function releaseDeskLock(id, user) {
  const stored = await redis.get('desk:' + id);
  if (${test}) await redis.del('desk:' + id);
}`,
  });
  const [RACE, RECORD] = [['compareInClient'], 'JSON.stringify({ user, since: Date.now() })'];
  const FIELD = 'JSON.parse(stored).user === user';
  reportsEach({
    'its owner is compared': [project('user', 'stored === user'), RACE],
    'its owner is a field of the request': [project('String(user.id)', 'stored === String(user.id)'), RACE],
    'its owner is looked up': [project('await db.sessionOf(user)', 'stored === user'), RACE],
    'its owner has a default': [project('team', 'stored === user'), RACE],
    'its owner is a token': [project('token', 'stored === user'), RACE],
    'its owner is followed by the time': [
      project('`${user}|${Date.now()}`', "stored?.split('|')[0] === user"),
      RACE,
    ],
    'it is set by SETEX': [project('', 'stored === user', '', "setex('desk:' + id, 60, user)"), RACE],
    'a record is written if the database allows it': [
      project(RECORD, FIELD, 'if (await db.isTaken(id)) return;'),
      RACE,
    ],
    'a record is written if another key allows it': [
      project(RECORD, FIELD, "if (await redis.exists('closed:' + id)) return;"),
      RACE,
    ],
    'a record is always written': [project(RECORD, FIELD), []],
    'a state is compared': [project("'done'", "stored === 'done'"), []],
    'its age is tested': [project('Date.now()', 'Date.now() - Number(stored) > 9000'), []],
    'its owner is not compared': [project('user', 'stored'), []],
  });
});

describe.each(['key', 'key.toLowerCase()', 'normalize(key)'])('a cache beside a lock, both on %s', (key) => {
  const store = (release: string) => ({
    'a.js': `${START}export function createStore(prefix) {
  const get = (key) => redis.get(${key});
  const put = (key, text) => redis.set(${key}, text, 'EX', 60);
  async function remove(key) { await redis.del(${key}); }
  async function discardEntry(key) { await redis.del(${key}); }
  async function acquire(key) {
    const token = crypto.randomUUID();
    return (await redis.set(${key}, token, 'EX', 9, 'NX')) ? token : null;
  }
  async function release(key, token) { return (await ${release}) === 1; }
  async function tryRelease(key, token) { return release(key, token).catch(() => false); }
  return { get, put, remove, discardEntry, acquire, release, tryRelease };
}`,
  });
  reportsEach({
    'a right release': [store(`redis.eval(UNLOCK, 1, ${key}, token)`), []],
    'a blind release': [store(`redis.del(${key})`), ['blindDelete']],
  });
});

describe('a wrapper that gives all keys an unknown prefix', () => {
  const store = (release: string) => ({
    'a.js': `${START}const prefixed = (key) => process.env.PREFIX + ':' + key;
export async function discardEntry(key) { await redis.del(prefixed(key)); }
export async function acquire(key, token) { return (await redis.set(prefixed(key), token, 'EX', 9, 'NX')) === 'OK'; }
export async function release(key, token) { return (await ${release}) === 1; }`,
  });
  reportsEach({
    'a right release': [store('redis.eval(UNLOCK, 1, prefixed(key), token)'), []],
    'a blind release': [store('redis.del(prefixed(key))'), ['blindDelete']],
  });
});

describe('a cached answer', () => {
  const caching = (write: string) => ({
    'a.js': `${START}async function mustLock(id) {
  const key = 'must-lock:' + id, cached = await redis.get(key);
  if (cached !== null) return cached === 'y';
  const isBig = (await db.count(id)) > 9;
  ${write};
  return isBig;
}
export async function resize(id) {
  await db.save(id, await mustLock(id));
  await redis.del('must-lock:' + id);
}`,
  });
  reportsEach({
    'chosen in the argument': [caching("await redis.set(key, isBig ? 'y' : 'n', 'EX', 60)"), []],
    'chosen by a statement': [
      caching("if (isBig) await redis.setex(key, 60, 'y'); else await redis.setex(key, 9, 'n')"),
      [],
    ],
    converted: [caching("await redis.set(key, String(isBig), 'EX', 60)"), []],
    'a flag that keeps a request from the work': [
      {
        'a.js': `${START}export async function resize(id) {
  if (await redis.get('resizing')) return;
  await redis.set('resizing', (await db.count(id)) > 9 ? 'big' : 'small', 'EX', 60);
  try { await db.save(id); } finally { await redis.del('resizing'); }
}`,
      },
      ['blindDelete', 'checkThenSet', 'fixedValue'],
    ],
  });
});
