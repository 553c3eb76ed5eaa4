/** A rolling deployment: this runtime shares a lock with the previous release. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import * as current from 'lockproof';
import { beforeEach, expect, test, vi } from 'vitest';
import { ownRedis } from '../../support/redis.ts';
import { loadReleasedRuntime, PREVIOUS_RELEASE } from '../../support/released-runtime.ts';
import { until } from '../../support/until.ts';

const { redis, connect } = await ownRedis();
const runtimes = { previous: loadReleasedRuntime(PREVIOUS_RELEASE), current };
type Version = keyof typeof runtimes;
/** A waiter that sleeps for the TTL outlasts the test. */
const OPTIONS = { ttlMs: 1_800_000, waitMs: 1_800_000, fence: true };
const TURNS = 120;

beforeEach(() => redis.flushall());

/** Runs one client for each entry of `versions`, and returns the holder's version and fencing token of each turn. */
async function compete(key: string, versions: Version[]) {
  const turns: { version: Version; fence: number }[] = [];
  const errors: string[] = [];
  let holders = 0;
  const run = async (version: Version): Promise<void> => {
    const locks = runtimes[version].createLocks(connect(), OPTIONS);
    const work = async ({ fence }: current.LockLease): Promise<void> => {
      if (++holders > 1) errors.push('overlap');
      if (turns.some((turn) => turn.fence >= fence)) errors.push('the fencing token did not rise');
      turns.push({ version, fence });
      await sleep(5);
      holders -= 1;
    };
    while (turns.length < TURNS) {
      await locks.withLock(key, work).catch(async (error: unknown) => {
        errors.push(`${version}: ${String(error)}`);
        await sleep(20);
      });
    }
    await locks.close();
  };
  await Promise.all(versions.map(run));
  const shareOf = (version: Version): number =>
    turns.filter((turn) => turn.version === version).length / turns.length;
  return { errors, smallestShare: Math.min(...versions.map(shareOf)) };
}

test.each<[string, Version[]]>([
  ['job', ['previous', 'previous', 'previous', 'current']],
  ['job:{1}', ['previous', 'current', 'current', 'current']],
])('%s is shared by %j', async (key, versions) => {
  const { errors, smallestShare } = await compete(key, versions);
  expect(errors).toEqual([]);
  // A fair share is a quarter.
  expect(smallestShare).toBeGreaterThan(1 / 10);
});

const ORDERS: [Version, Version][] = [
  ['previous', 'current'],
  ['current', 'previous'],
];

test.each(ORDERS)(
  'without a fence, a lease of %s excludes %s, which can resume it',
  async (first, second) => {
    const create = (version: Version) => runtimes[version].createLocks(connect(), { ttlMs: OPTIONS.ttlMs });
    const [holder, other] = [create(first), create(second)];
    const { token } = await holder.acquire('job');
    expect(await other.tryAcquire('job')).toBeNull();
    expect(await (await other.resume('job', token))?.release()).toEqual({ released: true });
  },
);

test.each(ORDERS)('a release of %s wakes the waiter of %s', async (first, second) => {
  const lease = await runtimes[first].createLocks(connect(), OPTIONS).acquire('job');
  const waiting = runtimes[second].createLocks(connect(), OPTIONS).acquire('job');
  const queue = 'job{job}:lockproof:v3:queue';
  await until('it waits', async () => (await redis.type(queue)) === 'zset');
  const [channel = ''] = await redis.zrange(queue, '0', '0');
  const listener = connect();
  await listener.subscribe(channel);
  const woken = once(listener, 'message');
  // A release draws a random number, and wakes no waiter if that is small beside its hold time.
  const random = vi.spyOn(Math, 'random').mockReturnValue(Infinity);
  const released = lease.release();
  random.mockRestore();
  await released;
  expect(await woken).toEqual([channel, 'job']);
  expect((await waiting).fence).toBeGreaterThan(lease.fence);
});

test.each(ORDERS)(
  'the receipt of %s outlasts a turn of %s before the release is resent',
  async (first, second) => {
    const other = runtimes[second].createLocks(connect(), { ttlMs: OPTIONS.ttlMs });
    let beforeResend = (): Promise<unknown> => Promise.resolve();
    const twice = {
      async eval(text: string, count: number, ...args: string[]): Promise<unknown> {
        await redis.eval(text, count, ...args);
        await beforeResend();
        return redis.eval(text, count, ...args);
      },
    };
    const lease = await runtimes[first].createLocks(twice, { ttlMs: OPTIONS.ttlMs }).acquire('job');
    beforeResend = () => other.withLock('job', () => undefined);
    expect(await lease.release()).toEqual({ released: true });
  },
);
