/** Wrong programs, for a user who pastes the code of each printed step at its place. */
export type Scenario =
  'commits' | 'excludes' | 'expires' | 'frees' | 'renews' | 'spares' | 'sparesAtOnce' | 'stops';

export type App = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

export interface RepairCase {
  readonly name: string;
  /** The id of the printed repair. */
  readonly repair: string;
  readonly code: string;
  /** What the steps ask for in words, as replacements in the result. The example is added to that. */
  readonly inWords?: readonly (readonly [from: RegExp | string, to: string])[];
  /** Fails before the repair, and holds after it. */
  readonly scenario: Scenario;
  /** One life of the lock. Defaults to the export `run`. */
  readonly live?: (app: App, work: () => Promise<void>, user: string) => Promise<unknown>;
  readonly files?: Readonly<Record<string, string>>;
  readonly dependencies?: readonly string[];
  readonly flags?: readonly string[];
}

export const KEY = 'job:lock';

const IOREDIS = `import { Redis } from 'ioredis';
export const redis = new Redis(ADDRESS);
const key = '${KEY}';`;

const NODE_REDIS = `import { createClient } from 'redis';
export const redis = await createClient({ url: ADDRESS }).connect();
const key = '${KEY}';`;

/** A right release and renewal, for the cases that are about the code around them. */
const WITH_TOKEN = `${IOREDIS}
async function unlock(token) {
  const script = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
  if (!(await redis.eval(script, 1, key, token))) console.warn('expired');
}`;

const call = (app: App, name: string, ...args: unknown[]): Promise<unknown> =>
  app[name]?.(...args) ?? Promise.reject(new Error(`no export ${name}`));

const holdThenCancel: RepairCase['live'] = async (app, work, user) => {
  const booking = await call(app, 'hold', user, (row: unknown) => Promise.resolve(row));
  await work();
  await call(app, 'cancel', booking);
};

const leadOneTerm: RepairCase['live'] = async (app, work) => {
  if (!(await call(app, 'elect'))) return;
  await work();
  await call(app, 'renew');
  await call(app, 'resign');
};

/** Releases with the example's function. */
const unlockBy = (owner: string, old = 'await redis.del(key);') =>
  [old, `if (!(await unlock(key, ${owner}))) console.warn('expired');`] as const;

const BLIND_SECTION = `
export async function run(work) {
  if ((await ACQUIRE) !== 'OK') return;
  try {
    await work();
  } finally {
    await redis.del(key);
  }
}`;

export const CASES: readonly RepairCase[] = [
  {
    name: 'a literal',
    repair: 'newToken',
    scenario: 'spares',
    code: IOREDIS + BLIND_SECTION.replace('ACQUIRE', "redis.set(key, '1', 'EX', 30, 'NX')"),
  },
  {
    name: 'a literal with node-redis',
    repair: 'newToken',
    scenario: 'spares',
    dependencies: ['redis'],
    code: NODE_REDIS + BLIND_SECTION.replace('ACQUIRE', "redis.set(key, '1', { NX: true, EX: 30 })"),
  },
  {
    name: 'a literal in a project with the runtime',
    repair: 'newToken',
    scenario: 'spares',
    dependencies: ['ioredis', 'lockproof'],
    code: IOREDIS + BLIND_SECTION.replace('ACQUIRE', "redis.set(key, '1', 'EX', 30, 'NX')"),
  },
  {
    name: 'helpers without a token',
    repair: 'newToken',
    scenario: 'spares',
    inWords: [
      [/async function take[^}]*\}/, ''],
      ['if (!(await take()))', "const token = await lockDesk(key, 'job'); if (!token)"],
      [/give\(\)/g, 'give(token)'],
      unlockBy('token'),
    ],
    code: `${IOREDIS}
async function take() {
  return (await redis.set(key, '1', 'EX', 30, 'NX')) === 'OK';
}
async function give() {
  await redis.del(key);
}
export async function run(work) {
  if (!(await take())) return;
  try {
    await work();
  } finally {
    await give();
  }
}`,
  },
  {
    name: 'commands that are sent as words',
    repair: 'newToken',
    scenario: 'spares',
    dependencies: ['redis'],
    code:
      NODE_REDIS +
      BLIND_SECTION.replace('ACQUIRE', "redis.sendCommand(['SET', key, '1', 'EX', '30', 'NX'])").replace(
        'redis.del(key)',
        "redis.sendCommand(['DEL', key])",
      ),
  },
  {
    name: 'commands that are called by their names',
    repair: 'newToken',
    scenario: 'spares',
    files: { 'exec.js': 'export const exec = (client, name, ...args) => client[name](...args);' },
    code: `import { exec } from './exec.js';
${IOREDIS}${BLIND_SECTION.replace('ACQUIRE', "exec(redis, 'set', key, '1', 'EX', 30, 'NX')").replace(
      'redis.del(key)',
      "exec(redis, 'del', key)",
    )}`,
  },
  {
    name: 'a release with a callback',
    repair: 'newToken',
    scenario: 'spares',
    code: `${IOREDIS}
export async function run(work) {
  if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;
  try {
    await work();
  } finally {
    await new Promise((resolve) => {
      redis.del(key, () => resolve());
    });
  }
}`,
  },
  {
    name: 'a check and a SET through a general wrapper',
    inWords: [
      [/if \(await cache.get[^]*?30\);/, "const token = await lockDesk(key, 'busy'); if (!token) return;"],
      unlockBy('token', 'await cache.del(key);'),
    ],
    repair: 'newToken',
    scenario: 'excludes',
    code: `${IOREDIS}
const cache = {
  get: (name) => redis.get(name),
  async set(name, value, seconds) {
    await redis.set(name, value, 'EX', seconds);
  },
  async del(name) {
    await redis.del(name);
  },
};
export async function run(work) {
  if (await cache.get(key)) return;
  await cache.set(key, 'busy', 30);
  try {
    await work();
  } finally {
    await cache.del(key);
  }
}`,
  },
  {
    name: 'an acquire in a `try`, beside a variable named token',
    repair: 'newToken',
    scenario: 'spares',
    code: `${IOREDIS}
export async function run(work, token = 'session') {
  let isHeld = false;
  try {
    isHeld = (await redis.set(key, '1', 'EX', 30, 'NX')) === 'OK';
    if (isHeld) await work(token);
  } finally {
    if (isHeld) await redis.del(key);
  }
}`,
  },
  {
    name: 'promisified commands, with a TTL from a setting',
    repair: 'newToken',
    scenario: 'spares',
    inWords: [['await setLife(key, settings.seconds);', '']],
    code: `import { promisify } from 'node:util';
${IOREDIS}
const settings = { seconds: 30 };
const setIfFree = promisify(redis.setnx).bind(redis);
const setLife = promisify(redis.expire).bind(redis);
const remove = promisify(redis.del).bind(redis);
export async function run(work) {
  const created = await setIfFree(key, 'busy');
  if (created !== 1) return;
  await setLife(key, settings.seconds);
  try {
    await work();
  } finally {
    await remove(key);
  }
}`,
  },
  {
    name: 'a platform without EVAL',
    repair: 'newToken',
    scenario: 'spares',
    dependencies: ['@devvit/redis'],
    code: `import { redis } from '@devvit/redis';
export { redis };
const key = '${KEY}';
export async function run(work) {
  const expiration = new Date(Date.now() + 30_000);
  if (!(await redis.set(key, '1', { nx: true, expiration }))) return;
  try {
    await work();
  } finally {
    await redis.del(key);
  }
}`,
  },
  {
    name: 'a token that the client compares',
    repair: 'compareToken',
    scenario: 'sparesAtOnce',
    code: `${IOREDIS}
export async function run(work) {
  const mine = crypto.randomUUID();
  if (!(await redis.set(key, mine, 'EX', 30, 'NX'))) return;
  try {
    await work();
  } finally {
    if ((await redis.get(key)) === mine) await redis.del(key);
  }
}`,
  },
  {
    name: 'a hold with a fixed value',
    inWords: [
      ['create({ user })', 'create({ user, token })'],
      ['cancel({ user })', 'cancel({ user, token })'],
      ['hold(user) {', '$& const token = crypto.randomUUID();'],
      ["'held'", 'token'],
      unlockBy('token'),
    ],
    repair: 'savedToken',
    scenario: 'spares',
    live: holdThenCancel,
    code: `${IOREDIS}
const bookings = { create: async (row) => { await redis.hset('bookings', row.user, 'open'); return row; } };
export async function hold(user) {
  if (!(await redis.set(key, 'held', 'EX', 600, 'NX'))) throw new Error('taken');
  await redis.incr('holds');
  return await bookings.create({ user });
}
export async function cancel({ user }) {
  await redis.hset('bookings', user, 'cancelled');
  await redis.del(key);
}`,
  },
  {
    name: "a hold with its owner's id",
    inWords: [unlockBy('userId')],
    repair: 'compareOwnerId',
    scenario: 'spares',
    live: holdThenCancel,
    code: `${IOREDIS}
export async function hold(userId, save) {
  if (!(await redis.set(key, userId, 'EX', 600, 'NX'))) throw new Error('taken');
  return save({ userId });
}
export async function cancel({ userId }) {
  await redis.hset('bookings', userId, 'cancelled');
  await redis.del(key);
}`,
  },
  {
    name: 'a leader without an id',
    inWords: [
      ['export let', 'const id = crypto.randomUUID();\n$&'],
      ["'leader'", 'id'],
      ['await redis.expire(key, 5);', 'await renewLock(key, id).catch(() => { isLeader = false; });'],
      unlockBy('id'),
    ],
    repair: 'newLeaderId',
    scenario: 'spares',
    live: leadOneTerm,
    code: `${IOREDIS}
export let isLeader = false;
export async function elect() {
  isLeader = (await redis.set(key, 'leader', 'EX', 30, 'NX')) === 'OK';
  return isLeader;
}
export async function renew() {
  await redis.expire(key, 5);
}
export async function resign() {
  await redis.del(key);
}`,
  },
  {
    name: 'a leader that rewrites its record',
    repair: 'compareLeaderId',
    scenario: 'spares',
    live: async (app, work) => {
      if (!(await call(app, 'elect'))) return;
      await work();
      await call(app, 'renew');
    },
    code: `${IOREDIS}
const NODE_ID = crypto.randomUUID();
export let isLeader = false;
export async function elect() {
  isLeader = (await redis.set(key, JSON.stringify({ nodeId: NODE_ID, seen: Date.now() }), 'EX', 30, 'NX')) === 'OK';
  return isLeader;
}
export async function renew() {
  await redis.set(key, JSON.stringify({ nodeId: NODE_ID, seen: Date.now() }), 'EX', 30, 'XX');
}`,
  },
  {
    name: 'an acquire without a TTL',
    inWords: [['redis.setnx(key, token)', "redis.set(key, token, 'PX', 30_000, 'NX')"]],
    repair: 'atomicAcquire',
    scenario: 'expires',
    code: `${WITH_TOKEN}
export async function run(work) {
  const token = crypto.randomUUID();
  if (!(await redis.setnx(key, token))) return;
  try {
    await work();
  } finally {
    await unlock(token);
  }
}`,
  },
  {
    name: 'an acquire whose reply is dropped',
    repair: 'stopWhenRefused',
    scenario: 'excludes',
    code: `${WITH_TOKEN}
export async function run(work) {
  const token = crypto.randomUUID();
  await redis.set(key, token, 'EX', 30, 'NX');
  try {
    await work();
  } finally {
    await unlock(token);
  }
}`,
  },
  {
    name: 'work after the last retry',
    inWords: [['  return work();', "  throw new Error('busy');"]],
    repair: 'stopWhenRefused',
    scenario: 'excludes',
    code: `${WITH_TOKEN}
export async function run(work) {
  const token = crypto.randomUUID();
  for (let attempt = 0; attempt < 2; attempt++) {
    if (await redis.set(key, token, 'EX', 30, 'NX')) {
      try {
        return await work();
      } finally {
        await unlock(token);
      }
    }
  }
  return work();
}`,
  },
  {
    name: 'exits that skip the release',
    inWords: [[/\/\/ …([^]*?)(const result[^]*)await unlock\(token\);/, '$2$1']],
    repair: 'releaseOnEveryExit',
    scenario: 'frees',
    code: `${WITH_TOKEN}
export async function run(work) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return;
  const result = await work().catch(() => 'failed');
  if (result === 'failed') return;
  if (result === 'skipped') return;
  await redis.incr('done');
  await unlock(token);
}`,
  },
  {
    name: 'a release before the commit',
    inWords: [
      [/try \{\s+(await tx.*)\s+\} finally \{\s+await unlock\(token\);\s+\}/, '$1'],
      [/\/\/ …([^]*?)(await prisma[^]*\}\);)/, '$2$1'],
    ],
    repair: 'releaseAfterCommit',
    scenario: 'commits',
    live: (app, work) =>
      call(app, 'run', {
        account: { update: () => Promise.resolve() },
        async $transaction(body: (client: unknown) => Promise<void>) {
          await body(this);
          await work();
        },
      }),
    code: `${WITH_TOKEN}
export async function run(prisma) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return;
  await prisma.$transaction(async (tx) => {
    try {
      await tx.account.update({ where: { id: 1 }, data: { paid: true } });
    } finally {
      await unlock(token);
    }
  });
}`,
  },
  {
    name: 'a renewal whose failure is dropped',
    inWords: [["await redis.incr('writes');", 'lost.signal.throwIfAborted(); $&']],
    repair: 'stopOnLoss',
    scenario: 'stops',
    code: `${WITH_TOKEN}
const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 30000) end return 0";
export async function run(work) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return;
  const timer = setInterval(async () => {
    await redis.eval(RENEW, 1, key, token);
  }, 20);
  try {
    await work();
    await redis.incr('writes');
  } finally {
    clearInterval(timer);
    await unlock(token);
  }
}`,
  },
  {
    name: 'a leader that drops the reply of its renewal',
    repair: 'stopOnLoss',
    scenario: 'stops',
    live: async (app, work) => {
      if (!(await call(app, 'elect'))) return;
      await work();
      await call(app, 'tick');
      await call(app, 'resign');
    },
    code: `${WITH_TOKEN}
const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 30000) end return 0";
const id = crypto.randomUUID();
let isLeader = false;
let timer;
export async function elect() {
  isLeader = (await redis.set(key, id, 'EX', 30, 'NX')) === 'OK';
  if (isLeader) timer = setInterval(async () => {
    await redis.eval(RENEW, 1, key, id);
  }, 20);
  return isLeader;
}
export async function tick() {
  if (isLeader) await redis.incr('writes');
}
export async function resign() {
  clearInterval(timer);
  isLeader = false;
  await unlock(id);
}`,
  },
  {
    name: 'a lease that nothing renews',
    inWords: [
      [
        /\/\/ …([^]*?)if \(!\(await redis.set[^]*?(await prisma.*)\s+(await prisma.*)[^]*unlock\(token\);\s+\}/,
        '$2 lease.throwIfLost(); $3$1',
      ],
    ],
    repair: 'renewDuringWork',
    scenario: 'renews',
    dependencies: ['ioredis', 'lockproof'],
    flags: ['--rule', 'require-renewal'],
    live: (app, work) => call(app, 'run', { order: { findMany: work, update: () => Promise.resolve() } }),
    code: `${WITH_TOKEN}
export async function run(prisma) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 1500, 'NX'))) return;
  try {
    await prisma.order.findMany();
    await prisma.order.update({ where: { id: 1 }, data: { paid: true } });
  } finally {
    await unlock(token);
  }
}`,
  },
];

/** The Redis of Reddit's Devvit, as far as a lock uses it. */
export const DEVVIT = `import { Redis } from 'ioredis';
const client = new Redis(ADDRESS);
export const redis = {
  disconnect: () => client.disconnect(),
  get: (key) => client.get(key),
  del: (key) => client.del(key),
  set: (key, value, { expiration }) => client.set(key, value, 'PXAT', expiration.getTime(), 'NX'),
  async watch(key) {
    await client.watch(key);
    let queue;
    return {
      multi: async () => void (queue = client.multi()),
      del: async (name) => void queue.del(name),
      exec: () => queue.exec(),
      unwatch: () => client.unwatch(),
    };
  },
};`;
