/** Locks in a process that does more: requests beside each other, tests that fake the time, changes of the system time. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { execFile } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { createLocks, type LockLease } from 'lockproof';
import { channelOf, type LockEvent } from 'lockproof/events';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { sleepProof } from '../../runtime/src/clock.ts';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { server, redis } = await ownRedis();

test('renewals, losses and aborts run in the context of the request that took the lock', async () => {
  const requests = new AsyncLocalStorage<string>();
  const heard: string[] = [];
  const hear = (event: unknown): void => {
    const { type, key } = event as LockEvent;
    heard.push(`${type} of ${key} in ${String(requests.getStore())}`);
  };
  const channels = [channelOf('renewed'), channelOf('lost')];
  for (const channel of channels) subscribe(channel, hear);
  onTestFinished(() => {
    for (const channel of channels) unsubscribe(channel, hear);
  });
  const locks = createLocks(redis, { ttlMs: 3_000, renew: true });
  const names = ['a', 'b', 'c', 'd'];
  const serve = (name: string) => async (): Promise<void> => {
    const { signal } = await locks.acquire(name);
    const aborted = new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => {
        heard.push(`abort of ${name} in ${String(requests.getStore())}`);
        resolve();
      });
    });
    await until('it was renewed', () => heard.some((line) => line.startsWith(`renewed of ${name} `)));
    await redis.del(name);
    await aborted;
  };
  await Promise.all(names.map((name) => requests.run(name, serve(name))));
  const expected = names.flatMap((name) =>
    ['renewed', 'lost', 'abort'].map((what) => `${what} of ${name} in ${name}`),
  );
  expect([...new Set(heard)].sort()).toEqual(expected.sort());
});

test('a loss is published in the context of the acquire, not of the renewal', async () => {
  const requests = new AsyncLocalStorage<string>();
  const heard: unknown[] = [];
  const hear = (): void => void heard.push(requests.getStore());
  subscribe(channelOf('lost'), hear);
  onTestFinished(() => {
    unsubscribe(channelOf('lost'), hear);
  });
  const locks = createLocks(redis, { ttlMs: 1_000 });
  const lease = await requests.run('request', () => locks.acquire('heartbeat'));
  await requests.run('heartbeat of all requests', () => lease.renew());
  await until('it was lost', () => heard.length > 0);
  expect(heard).toEqual(['request']);
});

test('abort listeners run in the context of the work, not of the release', async () => {
  const requests = new AsyncLocalStorage<string>();
  const heard: unknown[] = [];
  const locks = createLocks(redis, { ttlMs: 10_000 });
  const listen = async (key: string): Promise<LockLease> => {
    const lease = await locks.acquire(key);
    lease.signal.addEventListener('abort', () => heard.push(requests.getStore()));
    return lease;
  };
  const released = await requests.run('first', () => listen('released:elsewhere'));
  const closed = await requests.run('second', () => listen('closed:elsewhere'));
  await requests.run('third', () => released.release());
  await requests.run('shutdown', () => locks.close());
  expect(heard).toEqual(['first', 'second']);
  // Otherwise its loss would be a warning in a later test.
  await closed.release();
});

test('an acquire while a test fakes process.nextTick does not block the client', async () => {
  const client = new Redis(server.url);
  onTestFinished(() => {
    client.disconnect();
  });
  await client.ping();
  const nextTick = vi.spyOn(process, 'nextTick').mockImplementation(() => undefined);
  const asked = createLocks(client, { ttlMs: 10_000 }).withLock('faked:tick', () => 'done');
  nextTick.mockRestore();
  expect(await asked).toBe('done');
});

test('after a test has faked the time while it used a lock, leases are renewed and waits end', async () => {
  const locks = createLocks(redis, { ttlMs: 3_000 });
  await locks.withLock('warm', () => undefined);
  vi.useFakeTimers();
  vi.setSystemTime(new Date('2040-01-01'));
  try {
    await locks.withLock('faked', () => undefined);
  } finally {
    vi.useRealTimers();
  }
  const lease = await locks.acquire('after', { renew: true });
  await expect(locks.acquire('after', { waitMs: 3_500 })).rejects.toMatchObject({ code: 'LOCKPROOF_BUSY' });
  expect(lease.held).toBe(true);
  expect(locks.stats().acquired).toBe(3);
});

test('a test that advances fake timers while a command is on its way causes no timeout', async () => {
  const locks = createLocks(redis, { ttlMs: 600_000 });
  vi.useFakeTimers();
  try {
    const acquiring = locks.acquire('advanced');
    vi.advanceTimersByTime(10_000);
    const releasing = (await acquiring).release();
    vi.advanceTimersByTime(10_000);
    expect(await releasing).toEqual({ released: true });
  } finally {
    vi.useRealTimers();
  }
});

describe('a change of the system time', () => {
  test('loses no lease', async () => {
    const now = Date.now.bind(Date);
    const result = await createLocks(redis, { ttlMs: 8_000 }).withLock('clock', async ({ held, signal }) => {
      vi.spyOn(Date, 'now').mockImplementation(() => now() + 3_600_000);
      await sleep(20);
      return [held, signal.aborted];
    });
    vi.restoreAllMocks();
    expect(result).toEqual([true, false]);
  });

  test('is distinguished from system sleep, which counts', () => {
    const time = { monotonic: 1_000, wall: 5_000_000, uptime: 90_000 };
    const clock = sleepProof({
      monotonic: () => time.monotonic,
      wall: () => time.wall,
      uptime: () => time.uptime,
    });
    const pass = (ms: Partial<typeof time>): number => {
      const before = clock();
      time.monotonic += ms.monotonic ?? 0;
      time.wall += ms.wall ?? 0;
      time.uptime += ms.uptime ?? 0;
      return clock() - before;
    };
    expect(pass({ monotonic: 10, wall: 10, uptime: 10 })).toBe(10);
    expect(pass({ monotonic: 10, wall: 3_600_010, uptime: 10 })).toBe(10);
    expect(pass({ monotonic: 10, wall: -7_200_000, uptime: 10 })).toBe(10);
    expect(pass({ monotonic: 10, wall: 60_010, uptime: 60_010 })).toBe(60_010);
    expect(pass({ monotonic: 10, wall: 10, uptime: 10 })).toBe(10);
  });
});

test.each([
  [
    'reading the uptime is forbidden, as in Deno',
    "process.getBuiltinModule('node:os').uptime = () => { throw new Error('Requires sys access'); };",
  ],
])('the package loads and locks where %s', async (_place, setUp) => {
  const program = `
    ${setUp}
    const { withLock } = await import('lockproof');
    const redis = new (await import('ioredis')).Redis(process.argv[1]);
    console.log(await withLock(redis, 'sandboxed', { ttlMs: 600_000 }, (lease) => lease.signal.aborted || 'locked'));
    redis.disconnect();`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--input-type=module',
    '-e',
    program,
    server.url,
  ]);
  expect(stdout.trim()).toBe('locked');
});

test('many waits under one signal are no leak', async () => {
  const warnings: unknown[] = [];
  const warn = (warning: unknown): void => void warnings.push(warning);
  process.on('warning', warn);
  onTestFinished(() => {
    process.off('warning', warn);
  });
  const { signal } = new AbortController();
  const client = new Redis(server.url);
  onTestFinished(() => {
    client.disconnect();
  });
  const locks = createLocks(client, { ttlMs: 5_000, waitMs: 15_000, signal });
  await Promise.all(Array.from({ length: 12 }, () => locks.withLock('one:signal', () => undefined)));
  await sleep(0);
  expect(warnings).toEqual([]);
});
