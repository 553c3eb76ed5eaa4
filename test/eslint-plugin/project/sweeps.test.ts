/** Code that removes keys which it has found in a list or by age is no holder, and says nothing about what those keys are. */
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { judgeEach, reportsEach, START } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';

const LOCK = `export async function ship(id) {
  const token = crypto.randomUUID();
  if (!(await redis.set('dock:lock:' + id, token, 'PX', 8000, 'NX'))) return;
  try { await load(id); } finally { if (!(await redis.eval(UNLOCK, 1, 'dock:lock:' + id, token))) console.warn('lost'); }
}`;
const DEL = "await redis.del('dock:lock:' + id);";

describe.each(['ship.js', 'watch.js'])('a delete in %s', (file) => {
  const beside = (body: string, parameters = ''): Files => ({
    'ship.js': START + LOCK,
    [file]: `${START}${file === 'ship.js' ? LOCK : ''}
export async function inspect(${parameters}) { ${body} }`,
  });
  reportsEach({
    'sweeps the rows of a query': [beside(`for (const { id } of await db.listStuck()) ${DEL}`), []],
    'sweeps the members of a list': [
      beside(
        `const ids = await redis.lrange('active', 0, -1); await Promise.all(ids.map(async (id) => { ${DEL} }));`,
      ),
      [],
    ],
    'sweeps what a query has found by age': [
      beside(`for (const id of await redis.zrangebyscore(queue, 0, Date.now() - 60000)) ${DEL}`, 'queue'),
      [],
    ],
    'sweeps one overdue job': [
      beside(`const job = await db.find(id); if (Date.now() - job.startedAt > 60000) ${DEL}`, 'id'),
      [],
    ],
    'sweeps unless the job is young': [
      beside(`const job = await db.find(id); if (job.deadline >= Date.now()) return; ${DEL}`, 'id'),
      [],
    ],
    'is reported if it waits for no age': [
      beside(`const job = await db.find(id); if (Date.now() < job.deadline) ${DEL}`, 'id'),
      ['releaseByNonHolder'],
    ],
    'is reported if the age only decides on a log line': [
      beside(
        `const job = await db.find(id); if (Date.now() - job.startedAt > 60000) console.warn('slow'); ${DEL}`,
        'id',
      ),
      ['releaseByNonHolder'],
    ],
    "is reported on the items of its request's own list": [
      beside(`for (const { id } of await db.listItems(order)) ${DEL}`, 'order'),
      ['releaseByNonHolder'],
    ],
    'is reported in the finally of a worker': [
      beside(`for (const { id } of await db.listDue()) try { await load(id); } finally { ${DEL} }`),
      [file === 'ship.js' ? 'blindDelete' : 'releaseByNonHolder'],
    ],
  });
});

reportsEach({
  'a sweep stays one if a blind renewal has taken the key back before it': [
    {
      'ship.js': `${START}export async function lock(id) {
  const token = crypto.randomUUID();
  if (!(await redis.set('dock:lock:' + id, token, 'PX', 8000, 'NX'))) throw new Error('busy');
  const timer = setInterval(() => redis.set('dock:lock:' + id, token, 'PX', 8000, 'XX').catch(console.warn), 2000);
  return () => { clearInterval(timer); return redis.eval(UNLOCK, 1, 'dock:lock:' + id, token); };
}
export async function inspect(id) { const job = await db.find(id); if (Date.now() - job.startedAt > 60000) ${DEL} }`,
    },
    ['blindRenew', 'droppedRenewal'],
  ],
});

describe('a clean-up that reads a first choice', () => {
  const verdictsWith = async (body: string): Promise<string[]> => {
    const { locks } = setUp({
      'berths.js': `${START}export async function prefer(ship, berth) {
  return { isNew: (await redis.set('ship:' + ship + ':berth', berth, 'EX', 900, 'NX')) === 'OK' };
}
export async function dismiss(ship) {
  const key = 'ship:' + ship + ':berth', berth = await redis.get(key);
  ${body}
}`,
      'arrive.js': `import { prefer } from './berths.js';
export async function arrive(ship, berth) { if ((await prefer(ship, berth)).isNew) console.info('first'); await moor(ship); }`,
    });
    return (await locks()).map(({ verdict }) => verdict);
  };

  test.each([
    "const count = await redis.del(key), rest = await redis.srem('berth:' + berth, ship); return rest === count;",
    "if (typeof berth === 'string') await redis.srem('berth:' + berth, ship); await redis.del(key);",
  ])('makes no lock of it: %s', async (body) => {
    expect(await verdictsWith(body)).toEqual([]);
  });
});

describe('a script that requeues the jobs without a hold', () => {
  const requeue = (script: string, operands: string): Files => ({
    'dock.js': `${START}export async function book(id, userId) {
  if ((await redis.set('dock:lock:' + id, userId, 'PX', 8000, 'NX')) === 'OK') await db.add(id);
}
export async function cancel(id, userId) { return redis.eval(UNLOCK, 1, 'dock:lock:' + id, userId); }
export async function releaseStalled(id) { await redis.eval("${script}", ${operands}); }`,
  });
  const GAP = /^undecided;.* releaseNotFollowed dock.js:7/;
  judgeEach({
    'is a gap if it joins a prefix and an id': [
      requeue(
        "if redis.call('exists', ARGV[1] .. ARGV[2]) == 0 then redis.call('lpush', KEYS[1], ARGV[2]) end",
        "1, 'waiting', 'dock:lock:', id",
      ),
      GAP,
    ],
    'is a gap if it finds the ids itself': [
      requeue(
        "for _, id in ipairs(redis.call('smembers', KEYS[1])) do if not redis.call('get', ARGV[1] .. id) then redis.call('srem', KEYS[1], id) end end",
        "1, 'active', 'dock:lock:'",
      ),
      GAP,
    ],
    'is no release if it is given the key': [
      requeue(
        "if redis.call('exists', KEYS[1]) == 0 then redis.call('lpush', KEYS[2], ARGV[1]) end",
        "2, 'dock:lock:' + id, 'waiting', id",
      ),
      /^pass/,
    ],
  });
});
