/** A rolling deployment: this runtime shares a lock with the released ones. */
import { setTimeout as sleep } from 'node:timers/promises';
import * as current from 'lockproof';
import { beforeEach, expect, test } from 'vitest';
import { ownRedis } from '../../support/redis.ts';
import { loadReleasedRuntime, RELEASES } from '../../support/released-runtime.ts';
import { until } from '../../support/until.ts';

const { redis, connect } = await ownRedis();
const runtimes = {
  v1: loadReleasedRuntime(RELEASES.v1),
  v2: loadReleasedRuntime(RELEASES.v2),
  v3: loadReleasedRuntime(RELEASES.v3),
  plainSet: loadReleasedRuntime(RELEASES.plainSet),
  receipts: loadReleasedRuntime(RELEASES.receipts),
  hiddenReceipts: loadReleasedRuntime(RELEASES.hiddenReceipts),
  sameFormats: loadReleasedRuntime(RELEASES.sameFormats),
  older: loadReleasedRuntime(RELEASES.older),
  previous: loadReleasedRuntime(RELEASES.previous),
  latest: loadReleasedRuntime(RELEASES.latest),
  current,
};
type Version = keyof typeof runtimes;
/** A waiter that sleeps for the TTL outlasts the test. */
const OPTIONS = { ttlMs: 1_800_000, waitMs: 1_800_000, fence: true };
const TURNS = 120;

beforeEach(() => redis.flushall());

/** Runs one client for each entry of `versions`, and returns the holder's version and fencing token of each turn. */
async function compete(key: string, versions: Version[], ttlMs = OPTIONS.ttlMs) {
  const turns: { version: Version; fence: number }[] = [];
  const errors: string[] = [];
  let holders = 0;
  const run = async (version: Version): Promise<void> => {
    const locks = runtimes[version].createLocks(connect(), { ...OPTIONS, ttlMs });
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
  ['job', ['v1', 'v1', 'v1', 'current']],
  ['job:{1}', ['v1', 'current', 'current', 'current']],
  ['job:{2}', ['v2', 'v2', 'v2', 'current']],
  ['job:{3}', ['v3', 'v3', 'v3', 'current']],
  ['job:{4}', ['plainSet', 'plainSet', 'current', 'current']],
  ['job:{5}', ['receipts', 'receipts', 'current', 'current']],
  ['job:{6}', ['hiddenReceipts', 'hiddenReceipts', 'current', 'current']],
  ['job:{7}', ['sameFormats', 'sameFormats', 'current', 'current']],
  ['job:{8}', ['older', 'older', 'current', 'current']],
  ['job:{9}', ['previous', 'previous', 'current', 'current']],
  ['job:{10}', ['latest', 'latest', 'current', 'current']],
  ['report', ['v2', 'current', 'current', 'current']],
])('%s is shared by %j', async (key, versions) => {
  const { errors, smallestShare } = await compete(key, versions);
  expect(errors).toEqual([]);
  // A fair share is a quarter.
  expect(smallestShare).toBeGreaterThan(1 / 10);
});

test.each<[Version, Version]>([
  ['plainSet', 'current'],
  ['current', 'plainSet'],
  ['receipts', 'current'],
  ['current', 'receipts'],
  ['hiddenReceipts', 'current'],
  ['current', 'hiddenReceipts'],
  ['sameFormats', 'current'],
  ['current', 'sameFormats'],
  ['older', 'current'],
  ['current', 'older'],
  ['previous', 'current'],
  ['current', 'previous'],
  ['latest', 'current'],
  ['current', 'latest'],
])('without a fence, a lease of %s excludes %s, which can resume it', async (first, second) => {
  const create = (version: Version) => runtimes[version].createLocks(connect(), { ttlMs: OPTIONS.ttlMs });
  const [holder, other] = [create(first), create(second)];
  // A client's first acquire is always a script.
  for (const locks of [holder, other]) await locks.withLock('job', () => undefined);
  const { token } = await holder.acquire('job');
  expect(await other.tryAcquire('job')).toBeNull();
  expect(await (await other.resume('job', token))?.release()).toEqual({ released: true });
});

test('all three versions exclude each other and get turns', async () => {
  const { errors, smallestShare } = await compete('all', ['v1', 'v2', 'current'], 5_000);
  // The scripts of v1 fail on the queue entries of v2, with or without this runtime.
  expect(errors.filter((error) => !error.startsWith('v1:'))).toEqual([]);
  expect(smallestShare).toBeGreaterThan(0);
});

test('a v1 waiter gets the lock although the waiter before it has crashed', async () => {
  const queue = 'crash:{1}:queue';
  const holder = await current.acquireLease(redis, 'crash:{1}', OPTIONS);
  await redis.zadd(queue, 1, 'lockproof:crashed~ 1 1 token~');
  const client = connect();
  const waiting = runtimes.v1.createLocks(client, OPTIONS).acquire('crash:{1}');
  await until('it waits', async () => (await redis.zcard(queue)) === 2);
  // A v1 waiter loses a retry notice that arrives before the reply to its acquire, so the release waits for that reply.
  const [entry = ''] = await redis.zrange(queue, 1, 1);
  await until('it listens', async () => (await redis.pubsub('NUMSUB', entry.split(' ')[0] ?? ''))[1] === 1);
  await sleep(50);
  await client.ping();
  await sleep(50);
  await holder.release();
  expect(await (await waiting).release()).toEqual({ released: true });
});

test("a v1 waiter is woken by the release of an application's own token", async () => {
  await redis.set('own:{1}', 'token', 'PX', OPTIONS.ttlMs);
  const waiting = runtimes.v1.createLocks(connect(), OPTIONS).acquire('own:{1}');
  await until('it waits', async () => (await redis.exists('own:{1}:queue')) === 1);
  expect(await current.releaseLease(redis, 'own:{1}', 'token')).toEqual({ released: true });
  expect(await (await waiting).release()).toEqual({ released: true });
});

test.each<[Version, Version]>([
  ['receipts', 'current'],
  ['current', 'receipts'],
  ['hiddenReceipts', 'current'],
  ['current', 'hiddenReceipts'],
  ['sameFormats', 'current'],
  ['current', 'sameFormats'],
  ['older', 'current'],
  ['current', 'older'],
  ['previous', 'current'],
  ['current', 'previous'],
  ['latest', 'current'],
  ['current', 'latest'],
])('the receipt of %s outlasts a turn of %s before the release is resent', async (first, second) => {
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
});
