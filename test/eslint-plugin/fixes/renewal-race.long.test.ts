/** The result of the renewal fix on a real Redis: the lock is renewed, and a holder that has lost it sells no seat. */
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import * as runtime from 'lockproof';
import { expect, test } from 'vitest';
import { hear } from '../../support/hear.ts';
import { ownRedis } from '../../support/redis.ts';
import { until } from '../../support/until.ts';
import { fixProject } from './fix-project.ts';

const { redis } = await ownRedis();

const program = (
  acquire: string,
  release: string,
  helpers = '',
  setup = '',
): string => `const { Redis } = require('ioredis');
const { db } = require('shop');

const redis = new Redis();
${helpers}
async function takeSeat() {
  const free = await db.countSeats();
  if (free > 0) await db.setSeats(free - 1);
}

exports.book = async (show) => {
  const key = \`seat:lock:\${show}\`;
  ${setup}
  if (!(await ${acquire})) return 'busy';
  try {
    await takeSeat();
    return 'done';
  } finally {
    await ${release};
  }
};
`;

const SET = "redis.set(key, '1', 'PX', 2400, 'NX')";
const HELPERS = `
async function lock(key) {
  return (await ${SET}) === 'OK';
}

async function unlock(key) {
  await redis.del(key);
}
`;

const LOCK_CLASS = `
class Lock {
  #token = crypto.randomUUID();

  async acquire(key) {
    return (await redis.set(key, this.#token, 'PX', 2400, 'NX')) === 'OK';
  }

  async release(key) {
    await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, this.#token);
  }
}
`;

const LEASE_HELPER = `
const { tryAcquireLease } = require('lockproof');

function lock(key) {
  return tryAcquireLease(redis, key, { ttlMs: 2400 });
}
`;

const UNLOCK = `redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token)`;
const COUNTED = program(
  SET.replace("'1'", 'token'),
  UNLOCK,
  '',
  "const token = await redis.incr('tickets');",
);

type Book = (show: string) => Promise<string>;

/** The program's `new Redis()` gives it the client of this test's server. */
function load(code: string, db: object): Book {
  const modules: Record<string, unknown> = {
    ioredis: {
      Redis: function () {
        return redis;
      },
    },
    lockproof: runtime,
    shop: { db },
  };
  const exports = {} as { book: Book };
  const require = (name: string): unknown => modules[name] ?? createRequire(import.meta.url)(name);
  Reflect.apply(compileFunction(code, ['require', 'exports']), null, [require, exports]);
  return exports.book;
}

test.each([
  ['inline', program(SET, 'redis.del(key)')],
  ['helpers', program('lock(key)', 'unlock(key)', HELPERS)],
  [
    'private token',
    program('lock.acquire(key)', 'lock.release(key)', LOCK_CLASS, 'const lock = new Lock();'),
  ],
  [
    'lease of a helper',
    program('held', 'held.release()', LEASE_HELPER, 'const held = await lock(key);').replace(
      '(await held)',
      'held',
    ),
  ],
  ['counter', COUNTED],
])('%s', async (show, code) => {
  const { files, left } = await fixProject(
    { 'lockproof.config.json': '{ "preset": "strict" }', 'run.js': code },
    { apply: 'unsafe', only: ['require-renewal'] },
  );
  expect(left).toEqual([]);
  const [renewals, losses] = [hear('renewed'), hear('lost')];
  const key = `seat:lock:${show}`;
  const sales: number[] = [];
  let resumeA: ((free: number) => void) | undefined;
  const book = load(files['run.js'] ?? '', {
    countSeats: () => (resumeA ? 1 : new Promise((resolve) => (resumeA = resolve))),
    setSeats: (free: number) => sales.push(free),
  });

  const a = book(show);
  await until('A has renewed', () => renewals.some((event) => event.key === key));
  expect(await book(show)).toBe('busy');
  await redis.del(key);
  expect(await book(show)).toBe('done');
  await until('A knows of its loss', () => losses.some((event) => event.key === key));
  resumeA?.(1);

  await expect(a).rejects.toThrow(runtime.LeaseLostError);
  expect(sales).toEqual([0]);
  expect(await redis.exists(key)).toBe(0);
});

/** Fixes a lock around this work, and returns the fixed text with the message ids that are left. */
async function fixWork(work: string, code = COUNTED): Promise<{ text: string; left: string[] }> {
  const { files, left } = await fixProject(
    { 'lockproof.config.json': '{ "preset": "strict" }', 'run.js': code.replace('await takeSeat();', work) },
    { apply: 'unsafe', only: ['require-renewal'] },
  );
  return { text: files['run.js'] ?? '', left: left.map(({ messageId }) => messageId) };
}

test.each([
  {
    name: 'a payment is recorded',
    work: 'await db.findShow(show);\n    await db.pay();\n    await db.savePayment();',
    lostIn: 'pay',
    calls: ['findShow', 'pay', 'savePayment'],
    outcome: 'done',
  },
  {
    name: 'nothing is refunded',
    work: 'try {\n      await db.findShow(show);\n      await db.pay();\n    } catch {\n      await db.refund();\n    }',
    lostIn: 'findShow',
    calls: ['findShow', 'pay'],
    outcome: 'done',
  },
  {
    name: 'a batch completes its pass and starts no other',
    work: `for (const seat of [1, 2, 3]) {
      try {
        await db.pay(seat);
        await db.savePayment(seat);
      } catch {
        await db.markFailed(seat);
      }
    }`,
    lostIn: 'pay',
    calls: ['pay', 'savePayment'],
    outcome: 'LeaseLostError',
  },
])('after a loss, $name', async ({ name, work, lostIn, calls, outcome }) => {
  const { text, left } = await fixWork(work, COUNTED.replace('2400', '900'));
  expect(left).toEqual(['uncheckedWrite']);
  const key = `seat:lock:${name}`;
  const losses = hear('lost');
  const seen: string[] = [];
  const step = (method: string) => async () => {
    seen.push(method);
    if (method !== lostIn) return;
    await redis.del(key);
    await until('the holder knows of its loss', () => losses.some((event) => event.key === key));
  };
  const book = load(text, new Proxy({}, { get: (_, method: string) => step(method) }));

  const result = await book(name).catch((error: unknown) => (error as Error).name);

  expect({ result, seen }).toEqual({ result: outcome, seen: calls });
});

test('work that hangs gives up its lock at the limit', async () => {
  const { text } = await fixWork('await takeSeat();', COUNTED.replace('2400', '150'));
  let resume: ((free: number) => void) | undefined;
  const book = load(text, { countSeats: () => new Promise((resolve) => (resume = resolve)) });

  const hung = book('hung');
  await until('the work has started', () => !!resume);
  await until('the lock is free', async () => (await redis.exists('seat:lock:hung')) === 0);
  resume?.(1);

  await expect(hung).rejects.toThrow(runtime.LeaseLostError);
});
