/** `observe`: which commands of real clients hit another request's lock, and which only look so. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { observe, startRedisServer, type ForeignLockError, type RedisServer } from 'lockproof/testing';
import { createClient as createClient5, createClientPool } from 'redis-5';
import { createClient as createClient4 } from 'redis-4';
import { createClient as createClient6 } from 'redis';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { until } from '../../support/until.ts';

/** A lease that a test waits for, and one that never ends within a test. */
const SHORT_MS = 20;
const LONG_MS = 600_000;
const KEY = 'order:lock:1';

let server: RedisServer;
let cleaner: Redis;
beforeAll(async () => {
  server = await startRedisServer();
  cleaner = new Redis(server.url);
});
afterAll(async () => {
  cleaner.disconnect();
  await server.stop();
});

/** A client as a service uses it. */
interface Service {
  readonly client: object;
  acquire(ttlMs: number): Promise<unknown>;
  del(): Promise<unknown>;
  extend(): Promise<unknown>;
}

function ioredis(enableAutoPipelining = false): Service {
  const redis = new Redis(server.url, { enableAutoPipelining });
  onTestFinished(() => {
    redis.disconnect();
  });
  return {
    client: redis,
    acquire: (ttlMs) => redis.set(KEY, 'locked', 'PX', ttlMs, 'NX'),
    del: () => redis.del(KEY),
    extend: () => redis.expire(KEY, 900),
  };
}

const nodeRedis = (createClient: typeof createClient5) => async (): Promise<Service> => {
  const redis = createClient({ url: server.url });
  await redis.connect();
  onTestFinished(async () => {
    await redis.quit();
  });
  return {
    client: redis,
    acquire: (ttlMs) => redis.sendCommand(['SET', KEY, 'locked', 'PX', String(ttlMs), 'NX']),
    del: () => redis.del(KEY),
    extend: () => redis.expire(KEY, 900),
  };
};

const LIBRARIES: Readonly<Record<string, () => Service | Promise<Service>>> = {
  ioredis,
  'ioredis with auto-pipelining': () => ioredis(true),
  'node-redis 4': nodeRedis(createClient4 as unknown as typeof createClient5),
  'node-redis 5': nodeRedis(createClient5),
  'node-redis 6': nodeRedis(createClient6 as unknown as typeof createClient5),
};

const reported: ForeignLockError[] = [];
afterEach(async () => {
  reported.length = 0;
  await cleaner.flushall();
});

function watch({ client }: Service): void {
  // A set-up may run before each test: the last one counts.
  observe(client, { fail: true });
  onTestFinished(observe(client, { report: (error) => reported.push(error) }));
}

const gone = (): Promise<void> => until('the lease has ended', async () => (await cleaner.exists(KEY)) === 0);

/** Works, then deletes the key without comparing. */
async function order(service: Service, ttlMs: number, work: () => Promise<unknown>): Promise<void> {
  try {
    if (await service.acquire(ttlMs)) await work();
  } finally {
    await service.del();
  }
}

test.each(Object.entries(LIBRARIES))(
  '%s: two requests share a client, and the late one deletes the lock',
  async (_name, connect) => {
    const service = await connect();
    watch(service);
    let next: Promise<void> | undefined;
    const late = order(service, SHORT_MS, async () => {
      await gone();
      next = order(service, LONG_MS, () => late);
    });
    await late;
    await next;
    expect(reported.map(({ key }) => key)).toEqual([KEY]);
    const [error] = reported;
    expect(error?.message).toMatch(
      /^two requests sent DEL order:lock:1 from here, .* its lease had ended\. Change a lock only/,
    );
    expect(error?.stack?.split('\n')[1]).toContain('observe.test.ts');
  },
);

test('a refused request deletes the lock in a finally', async () => {
  const service = ioredis();
  watch(service);
  await order(service, LONG_MS, () => order(service, LONG_MS, () => Promise.resolve()));
  expect(reported.map(({ message }) => message)).toEqual([
    expect.stringContaining('was refused the lock at'),
  ]);
});

test('two services: the DEL and the EXPIRE that hit the lock of the other one', async () => {
  const [orders, stock] = [ioredis(), ioredis()];
  watch(orders);
  watch(stock);
  await orders.acquire(SHORT_MS);
  await gone();
  await stock.acquire(LONG_MS);
  await orders.extend();
  await orders.acquire(LONG_MS);
  await (orders.client as Redis).getdel(KEY);
  expect(reported.map(({ message }) => message)).toEqual([
    expect.stringMatching(/^EXPIRE order:lock:1 hit the lock that was taken at .* its lease had ended/),
    expect.stringMatching(/^GETDEL order:lock:1 hit the lock that was taken at .* was refused the lock/),
  ]);
});

test('right locks, and a test that cleans up after itself, give no alarm', async () => {
  const service = ioredis();
  watch(service);
  const clean = (): Promise<unknown> => service.del();
  // Before the client has connected; no other holder is hit.
  await service.acquire(LONG_MS);
  for (let times = 0; times < 2; times += 1) await service.del();
  await createLocks(service.client as Redis).withLock(KEY, { ttlMs: LONG_MS }, () => Promise.resolve());
  // One gets it; the test releases it, and cleans up twice.
  await Promise.all([service.acquire(LONG_MS), service.acquire(LONG_MS)]);
  await service.del();
  await clean();
  await clean();
  // It runs out, and is taken and released anew.
  await service.acquire(SHORT_MS);
  await gone();
  await service.acquire(LONG_MS);
  await service.extend();
  await service.del();
  expect(reported).toEqual([]);
});

test('a pipeline gets its errors, and they reach no other command', async () => {
  const redis = new Redis(server.url);
  onTestFinished(() => {
    redis.disconnect();
  });
  onTestFinished(observe(redis));
  const [[error] = []] = (await redis.pipeline().set(KEY, 'locked', 'PX', 'soon', 'NX').exec()) ?? [];
  expect(error?.message).toMatch(/not an integer/);
});

test('{ fail: true } makes the test of a team fail, and names the line', async () => {
  const file = join(import.meta.dirname, '../fixtures/observed.mjs');
  const { code, output } = await new Promise<{ code: unknown; output: string }>((resolve) => {
    const env = { ...process.env, REDIS_URL: server.url, NODE_OPTIONS: '' };
    execFile(process.execPath, ['--test', '--test-reporter=tap', file], { env }, (error, stdout) => {
      resolve({ code: error?.code, output: stdout });
    });
  });
  expect(code).toBe(1);
  expect(output).toMatch(/not ok 1 - orders[^]*two requests sent DEL order:lock:1[^]*observed\.mjs:14:/);
});

test('another client is refused', () => {
  expect(() => observe(new Map())).toThrow('observe takes a client of ioredis or node-redis');
});

type NodeRedis = ReturnType<typeof createClient5>;

const BATCHED_DELETES: Readonly<Record<string, (client: object) => Promise<unknown>>> = {
  MULTI: (client) => (client as Redis).multi().set('result', '1').del(KEY).exec(),
  'a pipeline': (client) =>
    client instanceof Redis
      ? client.pipeline().del(KEY).exec()
      : (client as NodeRedis).multi().del(KEY).execAsPipeline(),
  'a DEL of several keys': (client) => (client as Redis).del(['absent', KEY]),
};

test.each(
  Object.entries(LIBRARIES).flatMap(([library, connect]) =>
    Object.entries(BATCHED_DELETES).map(([batch, del]) => ({ library, connect, batch, del })),
  ),
)('$library: sees $batch', async ({ connect, del }) => {
  const [holder, other] = [ioredis(), await connect()];
  watch(holder);
  watch(other);
  await holder.acquire(LONG_MS);
  await other.acquire(LONG_MS);
  await del(other.client);
  expect(reported.map(({ takenAt }) => takenAt)).toEqual([expect.stringContaining('observe.test.ts')]);
});

test('sees a pool of node-redis', async () => {
  const [holder, pool] = [ioredis(), createClientPool({ url: server.url })];
  await pool.connect();
  onTestFinished(() => pool.close());
  watch(holder);
  observe(pool, { report: (error) => reported.push(error) });
  await holder.acquire(LONG_MS);
  await pool.setNX(KEY, 'locked');
  await pool.del(KEY);
  expect(reported).toHaveLength(1);
});

test.each(['release', 'acquire'])(
  'a holder is not blamed when the reply to an earlier %s is read late',
  async (delayed) => {
    const [slow, fast] = [ioredis(), ioredis()];
    watch(slow);
    watch(fast);
    const redis = slow.client as Redis;
    await (delayed === 'release' ? slow.acquire(LONG_MS) : redis.ping());
    redis.stream.pause();
    const pending = delayed === 'release' ? slow.del() : slow.acquire(SHORT_MS);
    await until('the reply is buffered', () => redis.stream.readableLength > 0);
    await gone();
    await fast.acquire(LONG_MS);
    redis.stream.resume();
    await pending;
    expect(await fast.del()).toBe(1);
    expect(reported).toEqual([]);
  },
);

test('a holder is not blamed for a late release that deletes nothing', async () => {
  const [late, holder] = [ioredis(), ioredis()];
  watch(late);
  watch(holder);
  await order(late, SHORT_MS, async () => {
    await gone();
    await order(holder, LONG_MS, () => Promise.resolve());
  });
  expect(reported).toEqual([]);
});

test('an aborted transaction and a takeover by script are not blamed', async () => {
  const [first, second] = [ioredis(), ioredis()];
  watch(first);
  watch(second);
  const redis = second.client as Redis;
  await redis.watch(KEY);
  await first.acquire(LONG_MS);
  await second.acquire(LONG_MS);
  expect(await redis.multi().del(KEY).exec()).toBeNull();
  await redis.eval("return redis.call('set', KEYS[1], 'mine')", 1, KEY);
  await second.del();
  expect(reported).toEqual([]);
});
