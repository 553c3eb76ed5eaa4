import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import {
  functionsOfSection,
  InMemoryRedis,
  proveLock,
  type LockFunctions,
  startFaultProxy,
  timelines,
  type Timeline,
  type ProofReport,
} from 'lockproof/testing';
import { describe, expect, test } from 'vitest';
import { ownRedis } from '../../support/redis.ts';

/** Waited for by standing still, which stops all that runs in this process: such a test runs alone. */
const TTL_MS = 1_500;
/** Expired early by the observer: such tests run side by side. */
const LONG_MS = 60_000;
const { server, redis } = await ownRedis();

const COMPARE_AND = (act: string): string =>
  `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(${act}) end return 0`;

const compareAndDelete = (key: string, token: string): Promise<unknown> =>
  redis.eval(COMPARE_AND("'del', KEYS[1]"), 1, key, token);

const lockOf = (ttlMs: number): LockFunctions<string> => ({
  async acquire(key) {
    const token = randomUUID();
    return (await redis.set(key, token, 'PX', ttlMs, 'NX')) === 'OK' && token;
  },
  release: compareAndDelete,
  renew: (key, token) => redis.eval(COMPARE_AND("'pexpire', KEYS[1], ARGV[2]"), 1, key, token, ttlMs),
});
/** Right, and what each wrong lock is made from. */
const right = lockOf(TTL_MS);
const lasting = lockOf(LONG_MS);

const named = (wanted: string): Timeline[] => timelines.filter(({ name }) => name === wanted);
const verdicts = (report: ProofReport, verdict: string): string[] =>
  report.timelines.filter((proof) => proof.verdict === verdict).map(({ timeline }) => timeline.name);

const proofOn = (lock: LockFunctions<string>): Promise<ProofReport> =>
  proveLock(lock, { observer: redis, ttlMs: TTL_MS });
const proofAhead = (lock: LockFunctions<string>): Promise<ProofReport> =>
  proveLock(lock, { observer: redis, ttlMs: LONG_MS, early: true });

describe('a hand-written lock', () => {
  test('that compares holds every timeline, and leaves no key', async () => {
    const report = await proofOn(right);
    expect(verdicts(report, 'held').length).toBeGreaterThan(9);
    expect(verdicts(report, 'not applicable')).toEqual(['overtaken-release']);
    expect(report.held).toBe(true);
    expect(await redis.keys('lockproof:*')).toEqual([]);
  });

  test.concurrent.each<{ name: string; wrong: Partial<LockFunctions<string>>; broken: string[] }>([
    {
      name: 'with one value for all and a plain DEL',
      wrong: {
        acquire: async (key) => (await redis.set(key, 'locked', 'PX', LONG_MS, 'NX')) === 'OK' && 'locked',
        release: (key) => redis.del(key),
      },
      broken: ['founding', 'own-value', 'late-release', 'late-renewal'],
    },
    {
      name: 'with a token of its own and a plain DEL',
      wrong: { release: (key) => redis.del(key) },
      broken: ['founding', 'late-release'],
    },
    {
      name: 'without a TTL',
      wrong: {
        async acquire(key) {
          const token = randomUUID();
          return (await redis.set(key, token, 'NX')) === 'OK' && token;
        },
      },
      broken: ['founding', 'late-release', 'ttl', 'own-renewal', 'late-renewal', 'revival'],
    },
    {
      name: 'with a renewal that does not compare',
      wrong: { renew: (key) => redis.pexpire(key, LONG_MS) },
      broken: ['late-renewal'],
    },
    {
      name: 'with a renewal that sets the key again',
      wrong: { renew: (key, token) => redis.set(key, token, 'PX', LONG_MS) },
      broken: ['late-renewal', 'revival'],
    },
    {
      name: 'that asks before it takes',
      wrong: {
        async acquire(key) {
          const token = randomUUID();
          if ((await redis.get(key)) !== null) return null;
          await redis.set(key, token, 'PX', LONG_MS);
          return token;
        },
      },
      broken: ['two-at-once'],
    },
    {
      name: 'whose release always answers success',
      wrong: { release: (key, token) => compareAndDelete(key, token).then(() => true) },
      broken: ['late-release'],
    },
  ])('$name is broken', async ({ wrong, broken }) => {
    const report = await proofAhead({ ...lasting, ...wrong });
    expect(verdicts(report, 'broken')).toEqual(broken);
    expect(report.held).toBe(false);
  });

  test.concurrent('says which steps broke it', async () => {
    const report = await proofAhead({ ...lasting, release: (key) => redis.del(key) });
    expect(report.timelines[0]).toMatchObject({
      verdict: 'broken',
      brokenBy: [{ step: { who: 'redis', what: 'check', expected: 'B' }, observed: 'nobody' }],
    });
  });

  test('is not asked for what it does not have', async () => {
    const acquire: LockFunctions<string>['acquire'] = (key) => right.acquire(key);
    const release = async (key: string, token: string): Promise<void> => {
      await compareAndDelete(key, token);
    };
    const report = await proveLock(
      { acquire, release },
      {
        observer: { get: (key) => redis.get(key) },
        ttlMs: TTL_MS,
      },
    );
    const reasons = report.timelines.flatMap((proof) =>
      proof.verdict === 'not applicable' ? [[proof.timeline.name, proof.reason]] : [],
    );
    expect(Object.fromEntries(reasons)).toEqual({
      'late-release': 'release returns nothing, so its caller cannot detect a lost lock',
      'overtaken-release':
        'the release awaited no reply through a fault proxy, so it could not be paused between two commands',
      ttl: 'the observer has no pttl to read the TTL',
      'own-renewal': 'no renew was given',
      'late-renewal': 'no renew was given',
      revival: 'no renew was given',
    });
    expect(report.held).toBe(true);
  });

  test.concurrent('that throws is reported with its error', async () => {
    const error = new Error('no connection');
    const report = await proofAhead({ ...lasting, acquire: () => Promise.reject(error) });
    expect(report.timelines[0]).toMatchObject({ verdict: 'broken', errors: [error, error] });
  });
});

test.concurrent('between two commands of a release the next holder takes the lock', async () => {
  const proxy = await startFaultProxy(server);
  const through = new Redis(proxy.url);
  const acquire: LockFunctions<string>['acquire'] = async (key) => {
    const token = randomUUID();
    return (await through.set(key, token, 'PX', LONG_MS, 'NX')) === 'OK' && token;
  };
  const options = { observer: redis, ttlMs: LONG_MS, proxy, early: true };
  try {
    const atomic = await proveLock(
      { acquire, release: (key, token) => through.eval(COMPARE_AND("'del', KEYS[1]"), 1, key, token) },
      options,
    );
    expect(verdicts(atomic, 'held')).toContain('overtaken-release');
    const inTwoSteps = await proveLock(
      { acquire, release: async (key, token) => (await through.get(key)) === token && through.del(key) },
      options,
    );
    expect(verdicts(inTwoSteps, 'broken')).toEqual(['overtaken-release']);
  } finally {
    through.disconnect();
    await proxy.stop();
  }
});

test('a release that takes longer than the TTL does not pass for one that deletes', async () => {
  const slow: LockFunctions<string>['release'] = async (key, token) => {
    const reply = await compareAndDelete(key, token);
    if (reply === 0) await sleep(2 * TTL_MS);
    return reply;
  };
  const report = await proveLock(
    { ...right, release: slow },
    { observer: redis, ttlMs: TTL_MS, timelines: named('late-release') },
  );
  expect(verdicts(report, 'held')).toEqual(['late-release']);
});

test('a machine that is held up past the TTL breaks no right lock', async () => {
  const memory = new InMemoryRedis();
  const locks = createLocks(memory, { ttlMs: TTL_MS });
  let asked = 0;
  const report = await proveLock(
    {
      acquire(key) {
        // B's first attempt.
        if ((asked += 1) === 2) memory.clock.standStill(TTL_MS);
        return locks.tryAcquire(key);
      },
      release: (_key, lease) => lease.release(),
    },
    { observer: memory, ttlMs: TTL_MS, clock: memory.clock, timelines: named('busy') },
  );
  expect(verdicts(report, 'held')).toEqual(['busy']);
});

describe('locks of other kinds', () => {
  test.concurrent('one that waits until the lock is free is as busy as one that says so', async () => {
    const waiting: LockFunctions<string>['acquire'] = async (key) => {
      for (;;) {
        const token = await lasting.acquire(key);
        if (token) return token;
        await sleep(20);
      }
    };
    const report = await proofAhead({ ...lasting, acquire: waiting });
    expect(verdicts(report, 'broken')).toEqual([]);
  });

  test('one that renews itself expires when its holder pauses', async () => {
    const locks = createLocks(redis, { ttlMs: TTL_MS, renew: true });
    const report = await proveLock(
      { acquire: (key) => locks.tryAcquire(key), release: (_key, lease) => lease.release() },
      { observer: redis, ttlMs: TTL_MS },
    );
    expect(verdicts(report, 'broken')).toEqual([]);
    expect(verdicts(report, 'held')).toContain('founding');
  });

  test.concurrent(
    'a section that says nothing about its lock is not asked about a late release',
    async () => {
      const section = functionsOfSection(async (key, work) => {
        const token = await lasting.acquire(key);
        if (!token) return;
        await work();
        await lasting.release(key, token);
      });
      const report = await proveLock(section, { observer: redis, ttlMs: LONG_MS, early: true });
      expect(verdicts(report, 'broken')).toEqual([]);
      expect(report.timelines).toContainEqual(
        expect.objectContaining({ verdict: 'not applicable', code: 'mute-release' }),
      );
    },
  );

  test.concurrent('one with a long TTL needs no patience', async () => {
    const hour = 3_600_000;
    const acquire: LockFunctions<string>['acquire'] = async (key) => {
      const token = randomUUID();
      return (await redis.set(key, token, 'PX', hour, 'NX')) === 'OK' && token;
    };
    const report = await proveLock(
      { acquire, release: (key) => redis.del(key) },
      { observer: redis, ttlMs: hour, early: true },
    );
    expect(verdicts(report, 'broken')).toEqual(['founding', 'late-release']);
  });
});

describe('the runtime holds every timeline', () => {
  test('on Redis', async () => {
    const locks = createLocks(redis, { ttlMs: TTL_MS });
    const report = await proveLock(
      {
        acquire: (key) => locks.tryAcquire(key),
        release: (_key, lease) => lease.release(),
        renew: (_key, lease) => lease.renew(),
      },
      { observer: redis, ttlMs: TTL_MS },
    );
    expect(verdicts(report, 'held')).toHaveLength(report.timelines.length - 1);
  });

  test('on the store in memory, without waiting', async () => {
    const memory = new InMemoryRedis();
    const locks = createLocks(memory, { ttlMs: 60_000 });
    const report = await proveLock(
      {
        acquire: (key) => locks.tryAcquire(key),
        release: (_key, lease) => lease.release(),
        renew: (_key, lease) => lease.renew(),
      },
      { observer: memory, ttlMs: 60_000, clock: memory.clock },
    );
    expect(verdicts(report, 'held')).toHaveLength(report.timelines.length - 1);
    expect(memory.clock.nowMs).toBeGreaterThan(4 * 60_000);
  });
});

test.each([
  [{ release: compareAndDelete }, { ttlMs: TTL_MS }, /acquire must be a function, got undefined/],
  [right, { ttlMs: TTL_MS }, /observer must be a client with get/],
  [right, { observer: { get: () => Promise.resolve(null) } }, /ttlMs is missing/],
])('bad input is named', async (lock, options, message) => {
  await expect(proveLock(lock as never, options as never)).rejects.toThrow(message);
});
