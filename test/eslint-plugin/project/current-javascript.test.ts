/** Newer and rarer spellings get the verdict of the common ones. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { judgeEach, reportsEach, START } from './judge.ts';

const RELEASE = "if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost')";

const section = ({
  suffix = "''",
  token = 'crypto.randomUUID()',
  ttl = '8000',
  acquire = '',
  release = RELEASE,
}) => ({
  'a.js': `${START}import { randomUUIDv7 } from 'node:crypto';
const tokens = new Map();
export async function ship(id, options) {
  const key = \`dock:lock:\${id}:\${${suffix}}\`, token = ${token};
  if (!(await ${acquire || `redis.set(key, token, 'PX', ${ttl}, 'NX')`})) return;
  try { await load(id); } finally { ${release}; }
}`,
});

describe('randomUUIDv7', () => {
  reportsEach({ 'in a key': [section({ suffix: 'randomUUIDv7()' }), ['privateKey']] });
  judgeEach({
    'as a token': [section({ token: 'randomUUIDv7()' }), /^pass/],
    'cut to its random end': [section({ token: 'randomUUIDv7().slice(-12)' }), /^pass/],
    'cut to its time': [section({ token: 'randomUUIDv7().slice(0, 8)' }), /^undecided.*tokensMayCollide/],
  });
});

describe('Temporal', () => {
  const NOW = 'Temporal.Now.instant()';
  reportsEach({
    'milliseconds in a key': [section({ suffix: `${NOW}.epochMilliseconds` }), ['privateKey']],
    'a zoned time in a key': [section({ suffix: "Temporal.Now.zonedDateTimeISO('UTC')" }), ['privateKey']],
    'the day in a key': [section({ suffix: 'Temporal.Now.plainDateISO()' }), []],
    'a rounded time in a key': [section({ suffix: `${NOW}.round('hour').epochMilliseconds` }), []],
    'a shortened time in a key': [section({ suffix: `${NOW}.toString({ smallestUnit: 'minute' })` }), []],
    'a time as a token': [section({ token: `${NOW}.toString()` }), ['weakToken']],
    'a sum as a TTL': [section({ ttl: `${NOW}.epochMilliseconds + 8000` }), ['timestampTtl']],
    'a later time as a TTL': [
      section({ ttl: `${NOW}.add({ seconds: 8 }).epochMilliseconds` }),
      ['timestampTtl'],
    ],
    'a difference as a TTL': [
      section({ ttl: `options.end.epochMilliseconds - ${NOW}.epochMilliseconds` }),
      [],
    ],
  });
});

describe('a token that a Map inserts', () => {
  reportsEach({
    'by a callback': [
      section({ token: 'tokens.getOrInsertComputed(key, () => crypto.randomUUID())' }),
      ['sharedToken'],
    ],
    'as a value': [section({ token: 'tokens.getOrInsert(id, crypto.randomUUID())' }), ['sharedToken']],
    'for one request': [section({ token: 'new Map().getOrInsert(id, crypto.randomUUID())' }), []],
  });
});

describe('using', () => {
  const LEASE = "acquireLease(redis, 'dock:lock:' + id, { ttlMs: 8000 })";
  const OWN = "hold('dock:lock:' + id)";
  const declaring = (declaration: string) => ({
    'a.js': `${START}import { acquireLease } from 'lockproof';
async function hold(key) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) throw new Error('busy');
  return { async [Symbol.asyncDispose]() { ${RELEASE}; } };
}
export async function ship(id) { ${declaration}; await load(id); }`,
  });
  reportsEach({
    'a lease without the first await': [declaring(`using lock = await ${LEASE}`), ['missingAwait']],
    'a lease without the second await': [declaring(`await using lock = ${LEASE}`), ['missingAwait']],
    'a lease with both': [declaring(`await using lock = await ${LEASE}`), []],
    'a handle of the project without the first await': [
      declaring(`using lock = await ${OWN}`),
      ['missingAwait'],
    ],
    'a handle of the project with both': [declaring(`await using lock = await ${OWN}`), []],
  });
});

describe('a command that is sent through its function', () => {
  const WORDS = "key, token, 'PX', 8000, 'NX'";
  const blind = (acquire: string, release: string) =>
    [section({ acquire, release: `await ${release}` }), ['blindDelete']] as const;
  const SEND = '((name, ...words) => redis[name].apply(redis, words))';
  reportsEach({
    apply: blind(`redis.set.apply(redis, [${WORDS}])`, 'redis.del.apply(redis, [key])'),
    call: blind(`redis.set.call(redis, ${WORDS})`, 'redis.del.call(redis, key)'),
    'Reflect.apply': blind(
      `Reflect.apply(redis.set, redis, [${WORDS}])`,
      'Reflect.apply(redis.del, redis, [key])',
    ),
    'a function that sends any command': [
      {
        'a.js': `${START}const send = ${SEND};
export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(${WORDS}))) return;
  try { await load(id); } finally { await send('del', key); }
}`,
      },
      ['blindDelete'],
    ],
  });
  judgeEach({
    'a right lock': [
      section({
        acquire: `redis.set.apply(redis, [${WORDS}])`,
        release: RELEASE.replace('eval(', 'eval.call(redis, '),
      }),
      /^pass/,
    ],
    'options that are not known': [
      section({ acquire: 'redis.set.apply(redis, [key, token, ...options])' }),
      /^undecided.*optionsNotRead/,
    ],
  });
});

test.each(['Date.now()', 'Temporal.Now.instant().epochMilliseconds'])(
  'the lock of a job that is due at %s has one key on all paths',
  async (now) => {
    const findings = await setUp({
      'lanes.js': `import { Redis } from 'ioredis';
const redis = new Redis();
export class Lanes {
  async #claim() {
    for (const text of await redis.zrangebyscoreBuffer('due', 0, ${now})) {
      const [job, lane] = unpack(text);
      if (!(await redis.set('lane:lock:' + lane, 'busy', 'EX', 60, 'NX'))) continue;
      if ((await redis.zrem('due', text)) === 0) {
        await redis.del('lane:lock:' + lane);
        continue;
      }
      return { job, lane };
    }
  }
  async work(handle) {
    const claimed = await this.#claim();
    if (!claimed) return;
    try { await handle(claimed.job); } finally { await redis.del('lane:lock:' + claimed.lane); }
  }
}`,
    }).findings('lanes.js');
    expect(findings).toEqual(expect.arrayContaining(['9 blindDelete', '18 blindDelete']));
  },
);
