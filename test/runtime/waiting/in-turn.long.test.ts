/** The order in which waiters get a lock. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, Redis } from 'ioredis';
import { acquireLease, createLocks, type AcquireOptions } from 'lockproof';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startOtherProcess } from '../../support/other-process.ts';
import { startTopology, type Topology, type TopologyName } from '../../support/topologies.ts';
import { until } from '../../support/until.ts';

/** A waiter that waited for the TTL would outlast the test. */
const HALF_AN_HOUR = 1_800_000;
const WAIT: AcquireOptions = { ttlMs: HALF_AN_HOUR, waitMs: HALF_AN_HOUR };

describe.each<TopologyName>(['one server', 'Cluster'])('%s', (name) => {
  let topology: Topology;
  beforeAll(async () => {
    topology = await startTopology[name]('Redis 7.0');
  });
  afterAll(() => topology.stop());

  const connect = (): Redis | Cluster => {
    const redis = topology.connect();
    onTestFinished(() => {
      redis.disconnect();
    });
    return redis;
  };
  const queued = (redis: Redis | Cluster, key: string): Promise<number> =>
    redis.zcard(`${key}{${key}}:lockproof:v3:queue`);

  test.each(['stand still', 'were killed'])(
    'a free lock is not kept for processes that %s, however many were first',
    async (what) => {
      const key = `dead:${what}`;
      const redis = connect();
      const others = await Promise.all(
        Array.from({ length: 4 }, () => startOtherProcess(topology.url, name)),
      );
      const holder = await acquireLease(redis, key, WAIT);
      for (const other of others) void other.acquire(key, WAIT).catch(() => undefined);
      await until('all wait', async () => (await queued(redis, key)) === others.length);
      for (const other of others) other[what === 'stand still' ? 'stop' : 'kill']();
      const next = acquireLease(connect(), key, WAIT);
      await until('we wait behind them', async () => (await queued(redis, key)) > others.length);
      await holder.release();
      expect((await next).held).toBe(true);
    },
  );

  test('a waiter that acquires an expired lock leaves the queue', async () => {
    const redis = connect();
    await acquireLease(redis, 'expired', WAIT);
    const waiting = acquireLease(connect(), 'expired', WAIT);
    await until('it waits', async () => (await queued(redis, 'expired')) === 1);
    await redis.del('expired');
    await waiting;
    expect(await queued(redis, 'expired')).toBe(0);
  });

  test('a client that reacquires at once does not starve the others', async () => {
    const turns = [0, 0, 0, 0];
    const total = (): number => turns.reduce((sum, count) => sum + count, 0);
    const work = async (_: number, i: number): Promise<void> => {
      const locks = createLocks(connect(), WAIT);
      while (total() < 200) {
        await locks.withLock('shared', () => sleep(2));
        turns[i] = (turns[i] ?? 0) + 1;
      }
    };
    await Promise.all(turns.map(work));
    // A fair share is a quarter.
    for (const count of turns) expect(count / total()).toBeGreaterThan(1 / 8);
  });
});

test('a process that was passed over does not believe that it holds, and gets its turn later', async () => {
  const topology = await startTopology['one server']('Redis 7.0');
  const redis = new Redis(topology.url);
  onTestFinished(async () => {
    redis.disconnect();
    await topology.stop();
  });
  const other = await startOtherProcess(topology.url);
  const holder = await acquireLease(redis, 'late', WAIT);
  let isTaken = false;
  const late = other.acquire('late', WAIT).then(() => (isTaken = true));
  await until('it waits', async () => (await redis.exists('late{late}:lockproof:v3:queue')) === 1);
  other.stop();
  const next = acquireLease(redis, 'late', WAIT);
  await holder.release();
  const lease = await next;
  other.goOn();
  await until('it waits again', async () => (await redis.exists('late{late}:lockproof:v3:queue')) === 1);
  expect(isTaken).toBe(false);
  await lease.release();
  expect(await late).toBe(true);
});
