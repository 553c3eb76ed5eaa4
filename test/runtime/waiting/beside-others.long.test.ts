/** Pollers, such as other libraries and multi-key locks, compete with queued waiters. None may starve. */
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createLocks, tryAcquireLease, type AcquireOptions } from 'lockproof';
import { afterAll, expect, test } from 'vitest';
import { ownRedis } from '../../support/redis.ts';
import { until } from '../../support/until.ts';

/** Its types can't be found by ES modules. */
interface Redlock {
  using(keys: string[], ttlMs: number, work: () => Promise<unknown>): Promise<unknown>;
}
const { default: Redlock } = createRequire(import.meta.url)('redlock') as {
  default: new (clients: Redis[]) => Redlock;
};

const { server, redis: observer } = await ownRedis();
const WAIT: AcquireOptions = { ttlMs: 10_000, waitMs: 30_000 };
const WORK_MS = 10;

const clients: Redis[] = [];
afterAll(() => {
  for (const client of clients) client.disconnect();
});
function connect(): Redis {
  const client = new Redis(server.url);
  clients.push(client);
  return client;
}

test.each([
  { asksAgain: 'after a pause', pauseMs: WORK_MS, enough: 300 },
  // Each keeps the lock from the others then, until an attempt comes at the right moment.
  { asksAgain: 'at once', pauseMs: 0, enough: 1_500 },
])(
  'while a service moves from redlock to lockproof, old and new processes get their share: each asks again $asksAgain',
  async ({ asksAgain, pauseMs, enough }) => {
    const key = `moved ${asksAgain}`;
    const turns = { old: 0, new: 0 };
    let isNoticed = false;
    const work = () => sleep(WORK_MS);
    const takeTurns = async (kind: keyof typeof turns, take: () => Promise<unknown>): Promise<void> => {
      while (turns.old + turns.new < enough) {
        await take().then(
          () => (turns[kind] += isNoticed ? 1 : 0),
          () => undefined,
        );
        await sleep(pauseMs);
      }
    };
    const old = Array.from({ length: 3 }, () => {
      const redlock = new Redlock([connect()]);
      return takeTurns('old', () => redlock.using([key], 10_000, work));
    });
    await until('old code has the lock', async () => (await observer.exists(key)) === 1);
    const ours = Array.from({ length: 3 }, () => {
      const locks = createLocks(connect(), WAIT);
      return takeTurns('new', () => locks.withLock(key, work));
    });
    // Old code leaves no trace before one of us sees it with the lock, which takes a few turns.
    await until(
      'old code is noticed',
      async () => (await observer.type(`${key}{${key}}:lockproof:v3:queue`)) === 'string',
    );
    isNoticed = true;
    await Promise.all([...old, ...ours]);
    // A fair share is one half.
    expect(turns.old / (turns.old + turns.new)).toBeGreaterThan(1 / 8);
    expect(turns.new / (turns.old + turns.new)).toBeGreaterThan(1 / 8);
  },
);

/** Each polls in its own way, and returns whether it had a turn. */
const asking: { who: string; pauseMs: number; take: (redis: Redis, key: string) => Promise<boolean> }[] = [
  {
    who: 'other code that asks every 10 ms',
    pauseMs: 10,
    async take(redis, key) {
      if ((await redis.set(key, 'other code', 'PX', 10_000, 'NX')) === null) return false;
      await sleep(WORK_MS);
      await redis.del(key);
      return true;
    },
  },
  {
    who: 'code that asks with tryAcquire in a loop of its own',
    pauseMs: 50,
    async take(redis, key) {
      const lease = await tryAcquireLease(redis, key, { ttlMs: 10_000 });
      if (lease) await sleep(WORK_MS);
      await lease?.release();
      return lease !== null;
    },
  },
];

test.each(asking)('$who and queued waiters both get their share', async ({ who, pauseMs, take }) => {
  const turns = { loops: 0, waits: 0 };
  let isCounted = false;
  const isOver = (): boolean => turns.loops + turns.waits >= 200;
  const loops = Array.from({ length: 3 }, async () => {
    const redis = connect();
    while (!isOver()) {
      if ((await take(redis, who)) && isCounted) turns.loops += 1;
      await sleep(pauseMs);
    }
  });
  const waits = Array.from({ length: 3 }, async () => {
    const locks = createLocks(connect(), WAIT);
    while (!isOver()) {
      await locks.withLock(who, () => sleep(WORK_MS));
      if (isCounted) turns.waits += 1;
      await sleep(WORK_MS);
    }
  });
  await until(
    'they are noticed',
    async () => (await observer.type(`${who}{${who}}:lockproof:v3:queue`)) === 'string',
  );
  isCounted = true;
  await Promise.all([...loops, ...waits]);
  // A fair share is one half.
  expect(Math.min(turns.loops, turns.waits)).toBeGreaterThan(200 / 8);
});

test('a multi-key lock is acquired while its keys are contended', async () => {
  let isOver = false;
  const busy = ['a', 'a', 'a', 'b', 'b', 'b'].map(async (key) => {
    const locks = createLocks(connect(), WAIT);
    while (!isOver) await locks.withLock(key, () => sleep(WORK_MS));
  });
  const locks = createLocks(connect(), WAIT);
  const turns: boolean[] = [];
  while (turns.length < 5) turns.push(await locks.withLock(['a', 'b'], ({ held }) => held));
  isOver = true;
  await Promise.all(busy);
  expect(turns).toEqual([true, true, true, true, true]);
});
