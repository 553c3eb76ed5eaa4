/** A shutdown leaves nothing behind that its work does not need. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { InMemoryRedis, startFaultProxy } from 'lockproof/testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { server, redis } = await ownRedis();

function connect(): Redis {
  const client = new Redis(server.url);
  onTestFinished(() => {
    client.disconnect();
  });
  return client;
}

test('work that ends after close() releases its lock', async () => {
  const locks = createLocks(connect(), { ttlMs: 60_000 });
  let finish: () => void = () => undefined;
  const running = new Promise<void>((resolve) => (finish = resolve));
  let isAtWork = false;
  const work = locks.withLock('job', async () => {
    isAtWork = true;
    await running;
    return 'done';
  });
  await until('it is at work', () => isAtWork);
  await locks.close();
  expect(await redis.exists('job')).toBe(1);
  finish();
  expect(await work).toBe('done');
  expect(await redis.exists('job')).toBe(0);
});

describe('work that ignores its signal', () => {
  const ttlMs = 3_000;

  async function setUp(isBorrowed: boolean) {
    const store = new InMemoryRedis();
    const locks = createLocks(store, { ttlMs, renew: true });
    const reentrant = isBorrowed && (await locks.acquire('job'));
    let finish: () => void = () => undefined;
    const work = locks.withLock(
      'job',
      { reentrant },
      () => new Promise<void>((resolve) => (finish = resolve)),
    );
    await locks.acquire('plain');
    await store.clock.advance(0);
    return { store, locks, work, finish };
  }

  test.each([false, true])(
    'keeps its lock after close() until it ends (borrowed: %s)',
    async (isBorrowed) => {
      const { store, locks, work, finish } = await setUp(isBorrowed);
      await locks.close();
      await store.clock.advance(5 * ttlMs);
      expect(await store.keys()).toEqual(['job']);
      finish();
      await work;
      await store.clock.advance(ttlMs);
      expect(await store.keys()).toEqual([]);
    },
  );

  test.each([0, 10_000])('loses it after a graceMs of %i', async (graceMs) => {
    const { store, locks, work, finish } = await setUp(false);
    const closing = locks.close({ graceMs });
    await store.clock.advance(graceMs + 2 * ttlMs);
    await closing;
    expect(await store.keys()).toEqual([]);
    finish();
    await expect(work).rejects.toMatchObject({ code: 'LOCKPROOF_LOST' });
  });

  test('never starts without renewal, whenever close() comes', async () => {
    const ends = new Set<string>();
    for (let ticks = 0; ticks < 40; ticks++) {
      const store = new InMemoryRedis();
      const locks = createLocks(store, { ttlMs });
      const work = locks
        .withLock('job', () => store.clock.advance(2 * ttlMs).then(() => 'done'))
        .catch((error: unknown) => (error as { code: string }).code);
      for (let tick = 0; tick < ticks; tick++) await Promise.resolve();
      await locks.close();
      ends.add(await work);
    }
    expect([...ends]).toEqual(['LOCKPROOF_CLOSED', 'done']);
  });
});

test.each(['waited', 'still wait'])('close() ends the connection of requests that %s', async (what) => {
  const locks = createLocks(connect(), { ttlMs: 60_000, waitMs: 1_800_000 });
  const subscribers = async (): Promise<number> =>
    ((await redis.pubsub('CHANNELS', 'lockproof:*')) as string[]).length;
  const holder = await createLocks(redis, { ttlMs: 60_000 }).acquire(what);
  const next = locks.acquire(what).then(
    (lease) => lease.release(),
    () => undefined,
  );
  await until('it can be woken', async () => (await subscribers()) === 1);
  if (what === 'waited') {
    await holder.release();
    await next;
  }
  await locks.close();
  await until('it has ended', async () => (await subscribers()) === 0);
});

test('a second connection that never opens keeps no process alive', async () => {
  const proxy = await startFaultProxy(server);
  onTestFinished(() => proxy.stop());
  void proxy
    .nextConnection()
    .then(() => proxy.nextConnection())
    .then(() => {
      proxy.silence();
    });
  await redis.set('held', 'somebody-else~', 'PX', 1_800_000);
  const script = `
    import { Redis } from 'ioredis';
    import { createLocks } from 'lockproof';
    const redis = new Redis(${JSON.stringify(proxy.url)});
    await createLocks(redis, { ttlMs: 10_000 }).tryAcquire('held', { waitMs: 500 }).catch(() => undefined);
    redis.disconnect();
  `;
  const args = ['--input-type=module', '--eval', script];
  await expect(promisify(execFile)(process.execPath, args, { timeout: 120_000 })).resolves.toBeDefined();
});

test('a second connection that the server has ended leaves no timer behind', async () => {
  await redis.set('cut', 'somebody-else~', 'PX', 1_800_000);
  const script = `
    import { setTimeout as sleep } from 'node:timers/promises';
    import { Redis } from 'ioredis';
    import { createLocks } from 'lockproof';
    const redis = new Redis(process.argv[1]);
    let subscriber;
    redis.duplicate = (options) => (subscriber = Redis.prototype.duplicate.call(redis, options));
    const closed = (client) => new Promise((resolve) => client.once('close', resolve));
    const locks = createLocks(redis, { ttlMs: 60_000, waitMs: 1_800_000 });
    const waiting = locks.acquire('cut').catch(() => undefined);
    while ((await redis.pubsub('CHANNELS', 'lockproof:*')).length === 0) await sleep(5);
    await Promise.all([closed(subscriber), redis.client('KILL', 'TYPE', 'PUBSUB')]);
    await locks.close();
    await waiting;
    await Promise.all([closed(redis), redis.quit()]);
    // Timers fire in the order in which they are due, so only a longer one outlasts this.
    await sleep(1);
    await new Promise(setImmediate);
    console.log(process.getActiveResourcesInfo().join());`;
  const args = ['--input-type=module', '-e', script, server.url];
  expect((await promisify(execFile)(process.execPath, args)).stdout).not.toContain('Timeout');
});
