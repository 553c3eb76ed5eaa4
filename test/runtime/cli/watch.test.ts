/** `lockproof watch`: what it finds in real traffic of several programs, and where it stays silent. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { startRedisServer, type RedisServer } from 'lockproof/testing';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { until } from '../../support/until.ts';
import { lockproof, lockproofHere, project } from '../../support/hosts/command-line.ts';
import { outliveLock, releaseLate, runWatch, watched, type Watched } from './watched.ts';

/** What it exports has no types for ES modules. */
const { default: Redlock } = createRequire(import.meta.url)('redlock') as {
  default: new (
    clients: Redis[],
    settings: { retryCount: number; retryDelay: number },
  ) => { acquire(keys: string[], ttlMs: number): Promise<{ release(): Promise<unknown> }> };
};

let server: RedisServer;
beforeAll(async () => {
  server = await startRedisServer();
});
afterAll(() => server.stop());

/** A TTL that ends within a test, and one that never does. */
const SHORT_MS = 60;
const LONG_MS = 600_000;

const acquire = (redis: Redis, key: string, ms = LONG_MS, value = 'locked'): Promise<string | null> =>
  redis.set(key, value, 'PX', ms, 'NX');

const COMPARE_AND_DELETE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

/** As many releases as it takes to know that these keys are locks, and who releases them. */
async function warmUp(kind: string, ...programs: readonly Redis[]): Promise<void> {
  for (let count = 0; count < 24; count += 1) {
    const redis = programs[count % programs.length];
    if (!redis) continue;
    await acquire(redis, `${kind}:${count % 2}`);
    await redis.del(`${kind}:${count % 2}`);
  }
}

const describeFindings = ({ findings }: Watched): string[] =>
  findings.map(
    ({ fault, isSure, key, by, holder }) =>
      `${isSure ? 'surely' : 'probably'} ${fault} ${key} ${by} ${holder}`,
  );

test('a release that comes too late deletes the lock of another program', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const [orders, stock] = [connect('orders-1'), connect('stock-2')];
    await warmUp('lock', orders, stock);
    await outliveLock(stock, 'lock:1');
    await acquire(orders, 'lock:1');
    await stock.del('lock:1');
  });
  expect(describeFindings(seen)).toEqual(['surely deleted lock:1 stock-2 orders-1']);
});

test('the first accident is reported, with less certainty', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const [orders, stock] = [connect('orders-1'), connect('stock-2')];
    await outliveLock(stock, 'lock:1');
    await acquire(orders, 'lock:1');
    await stock.unlink('lock:1');
  });
  expect(describeFindings(seen)).toEqual(['probably deleted lock:1 stock-2 orders-1']);
});

test('a refused client deletes the lock in a finally block', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const [orders, stock] = [connect('orders-1'), connect('stock-2')];
    await warmUp('lock', orders, stock);
    await acquire(orders, 'lock:1');
    await acquire(stock, 'lock:1');
    await stock.del('lock:1');
  });
  expect(describeFindings(seen)).toEqual(['surely deleted lock:1 stock-2 orders-1']);
});

test('a refused client renews the lock', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const [orders, stock] = [connect('orders-1'), connect('stock-2')];
    await warmUp('lock', orders, stock);
    await acquire(orders, 'lock:1');
    await acquire(stock, 'lock:1');
    await stock.expire('lock:1', 900);
    await orders.del('lock:1');
  });
  expect(describeFindings(seen)).toEqual(['surely extended lock:1 stock-2 orders-1']);
});

test('work that takes longer than its lease, without a competitor', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const [orders, pay] = [connect('orders-1'), connect('pay-1')];
    await warmUp('lock', orders);
    await outliveLock(orders, 'lock:1');
    await orders.del('lock:1');
    await outliveLock(pay, 'pay:1', 'a token');
    await pay.eval(COMPARE_AND_DELETE, 1, 'pay:1', 'a token');
  });
  expect(describeFindings(seen)).toEqual([
    'surely late lock:1 orders-1 orders-1',
    'probably late pay:1 pay-1 pay-1',
  ]);
  const [lock] = seen.measures.all;
  expect(lock).toMatchObject({ kind: 'lock:*', lost: 1, ttlMs: LONG_MS });
});

test('a lock without a TTL, and a SETNX whose EXPIRE never came', async () => {
  const seen = await watched(
    server,
    async ({ connect }) => {
      const [orders, stock] = [connect('orders-1'), connect('stock-2')];
      await stock.setnx('endless:1', 'locked');
      await stock.del('endless:1');
      for (let count = 0; count < 12; count += 1) {
        await orders.setnx('half:1', 'locked');
        await orders.expire('half:1', 900);
        await orders.del('half:1');
      }
      await orders.setnx('half:1', 'locked');
    },
    60_000,
  );
  expect(describeFindings(seen)).toEqual([
    'surely half taken half:1 orders-1 orders-1',
    'probably endless endless:1 stock-2 stock-2',
  ]);
});

test('a lock that is never released', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const orders = connect('orders-1');
    await warmUp('lock', orders);
    await outliveLock(orders, 'lock:1');
  });
  expect(describeFindings(seen)).toEqual(['probably unreleased lock:1 orders-1 orders-1']);
});

test('connections of a pool release what another one has taken', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const [one, other] = [connect('orders-1'), connect('orders-1')];
    await warmUp('lock', one);
    await acquire(one, 'lock:1');
    await other.del('lock:1');
    // A request is refused, and then its connection releases the lock for the holder.
    await acquire(one, 'lock:1');
    await acquire(other, 'lock:1');
    await other.del('lock:1');
  });
  expect(describeFindings(seen)).toEqual([]);
});

test('right locks and all that looks like one give no alarm', async () => {
  const seen = await watched(server, async ({ connect }) => {
    const programs = ['orders-1', 'stock-2', 'pay-3'].map((name) => ({
      name,
      pool: [connect(name), connect(name), connect(name)] as const,
    }));
    await Promise.all(
      programs.map(async ({ name, pool: [one, two, three] }, number) => {
        const locks = createLocks(one);
        const redlock = new Redlock([two], { retryCount: -1, retryDelay: 5 });
        for (let count = 0; count < 30; count += 1) {
          await locks.withLock('runtime:lock', { ttlMs: LONG_MS, waitMs: LONG_MS }, () => two.ping());
          const taken = await redlock.acquire(['redlock:lock'], LONG_MS);
          await taken.release();
          // Taken by one connection of a pool, released by another one.
          const token = randomUUID();
          if (await acquire(one, 'pool:token', LONG_MS, token))
            await two.eval(COMPARE_AND_DELETE, 1, 'pool:token', token);
          if (await acquire([one, two, three][count % 3] ?? one, 'pool:lock')) await three.del('pool:lock');
          // A request that was done already; a job that is to be tried again.
          if ((await acquire(one, `done:${count}`)) && count % 10 === 0) await two.del(`done:${count}`);
          // A cache that another program empties.
          if ((await one.get('cache:1')) === null)
            await acquire(one, 'cache:1', SHORT_MS, `{"by":"${name}"}`);
          if (count % 7 === number) await two.del('cache:1');
          // So many requests in a while.
          await acquire(one, 'limit:1', SHORT_MS, '0');
          await two.incr('limit:1');
        }
      }),
    );
  });
  expect(describeFindings(seen)).toEqual([]);
});

test('how long requests wait, and how long they hold a lock', async () => {
  const { measures } = await watched(server, async ({ connect }) => {
    const [orders, stock] = [connect('orders-1'), connect('stock-2')];
    await acquire(orders, 'lock:1', LONG_MS, 'a');
    await acquire(stock, 'lock:1', LONG_MS, 'b');
    await orders.del('lock:1');
    await acquire(stock, 'lock:1', LONG_MS, 'b');
    await stock.del('lock:1');
  });
  const [lock] = measures.all;
  expect(lock).toMatchObject({
    kind: 'lock:*',
    ttlMs: LONG_MS,
    lost: 0,
    holdMs: { count: 2 },
    waitMs: { count: 2 },
  });
  expect(lock?.waitMs?.p50).toBe(0);
  expect(lock?.waitMs?.max).toBeGreaterThan(0);
});

const monitorsOf = async (redis: Redis): Promise<number> =>
  String(await redis.client('LIST')).match(/cmd=monitor/g)?.length ?? 0;

test('the command reports while it watches, and sums up at Ctrl-C', async () => {
  const [orders, stock] = ['orders-1', 'stock-2'].map(
    (connectionName) => new Redis(server.url, { connectionName }),
  );
  onTestFinished(() => {
    orders?.disconnect();
    stock?.disconnect();
  });
  if (!orders || !stock) throw new Error('no client');
  let output = '';
  const { code, stdout } = await lockproof(['watch', server.url], {
    onOutput: (child) => {
      child.stdout?.on('data', (chunk: Buffer) => (output += chunk.toString()));
      void (async () => {
        await until('it watches', async () => (await monitorsOf(orders)) === 1);
        await warmUp('order:lock', stock, orders);
        await outliveLock(stock, 'order:lock:1');
        await acquire(orders, 'order:lock:1');
        await stock.del('order:lock:1');
        await until('it reports', () => output.includes('in one script'));
        child.kill('SIGINT');
      })();
    },
  });
  expect(code).toBe(1);
  expect(stdout).toMatch(/✗ surely {2}DEL order:lock:1 by stock-2 deleted the lock that orders-1 acquired/i);
  expect(stdout).toMatch(/! · ┃ {3}– {4}the key is gone \(expected: B\)/);
  expect(stdout).toMatch(/^order:lock:\* .*lost 2 times[^]*1 finding/m);
  await until('the server has no MONITOR', async () => (await monitorsOf(orders)) === 0);
});

test('a program, a browser and `ttl` can read the result', async () => {
  const orders = new Redis(server.url, { connectionName: 'orders-1' });
  onTestFinished(() => {
    orders.disconnect();
  });
  const worked = (async () => {
    await until('it watches', async () => (await monitorsOf(orders)) === 1);
    await warmUp('orders', orders);
  })();
  const folder = project([], {});
  const { code, stdout } = await lockproofHere(['watch', server.url, '--json', '--html', 'locks.html'], {
    cwd: folder,
    stopped: worked,
  });
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    redis: server.url,
    findings: [],
    locks: [{ kind: 'orders:*' }],
  });
  const page = readFileSync(join(folder, 'locks.html'), 'utf8');
  expect(page).toMatch(/<h2>orders:\*<\/h2>[^]*<svg /);
  writeFileSync(join(folder, 'watched.json'), stdout);
  const advice = await lockproofHere(['ttl', 'watched.json'], { cwd: folder });
  expect(advice.stdout).toMatch(/^orders:\* {2}\d+ holds$[^]*TTL in use 10 min/m);
});

test('it ends by itself', async () => {
  const { code, stdout } = await lockproofHere(['watch', server.url, '--for', '0.1']);
  expect(code).toBe(0);
  expect(stdout).toMatch(/No wrong lock in \d+ commands/);
});

test('a lost connection makes the result incomplete', async () => {
  const ending = await startRedisServer();
  const redis = new Redis(ending.url);
  redis.on('error', () => undefined);
  onTestFinished(() => {
    redis.disconnect();
  });
  void until('it watches', async () => (await monitorsOf(redis)) === 1).then(() => ending.stop());
  const { code, stdout, stderr } = await lockproofHere(['watch', ending.url]);
  expect(stderr).toMatch(/^The watch ended early: redis:.*\.$/m);
  expect(stdout).toMatch(/^Incomplete: \d+ commands/m);
  expect(code).toBe(2);
});

test('a server that refuses MONITOR: what to do instead', async () => {
  const redis = new Redis(server.url);
  onTestFinished(() => {
    redis.disconnect();
  });
  await redis.call('ACL', 'SETUSER', 'shop', 'on', '>secret', '~*', '&*', '+@all', '-monitor');
  const { code, stderr } = await lockproofHere(['watch', server.url.replace('//', '//shop:secret@')]);
  expect(code).toBe(2);
  expect(stderr).toMatch(/NOPERM.*\+monitor.*lockproof ttl/);
});

test('the deduplication keys of BullMQ are not locks', async () => {
  const seen = await watched(server, async () => {
    const connection = { host: server.host, port: server.port };
    const queue = new Queue('mail', { connection });
    const worker = new Worker('mail', () => Promise.resolve(), { connection });
    for (const id of ['ann', 'lock-account']) await queue.add('send', {}, { deduplication: { id } });
    await until('the jobs are done', async () => (await queue.getCompletedCount()) === 2);
    await Promise.all([worker.close(), queue.close()]);
  });
  expect(describeFindings(seen)).toEqual([]);
});

test('keys stay text after a large value, and the dated page shows no key', async () => {
  const file = join(project([], {}), 'locks.html');
  const { code, stdout, stderr } = await runWatch(server.url, [server.url, '--html', file], async (a, b) => {
    await a.set('catalogue', 'x'.repeat(1_000_000));
    for (const key of ['库存:锁:1', '\u001B[2J\n<i>:1', 'signup:ann@example.com', 'user:zoe:lock'])
      await releaseLate(a, b, key);
  });
  const page = readFileSync(file, 'utf8');
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
  expect(stdout).toContain('库存:锁:1');
  expect(page).toContain('DEL 库存:锁:* by');
  for (const output of [stdout, page]) {
    expect(output).not.toContain('\u001B');
    expect(output).not.toContain('[2J\n');
  }
  expect(page).toMatch(/<\/h1>\n<p>\d{4}-\d\d-\d\d .*\n.*4 findings/);
  expect(page).not.toMatch(/<i>|ann@|zoe|锁:1/);
});

test('--keys and a database number select the locks', async () => {
  const { stdout } = await runWatch(
    server.url,
    [`${server.url}/2`, '--keys', 'seat:*', '--json'],
    async (a, b) => {
      await releaseLate(a, b, 'seat:1');
      await Promise.all([a.select(2), b.select(2), a.get('seat:2'), b.get('seat:2')]);
      await releaseLate(a, b, 'seat:2');
      await releaseLate(a, b, 'other:1');
    },
  );
  expect(JSON.parse(stdout)).toMatchObject({ complete: true, findings: [{ key: 'seat:2', db: 2 }] });
});

test('--keys without a match checks nothing', async () => {
  const { code, stderr } = await lockproofHere(['watch', server.url, '--for', '0.01', '--keys', 'typo:*']);
  expect({ code, stderr }).toEqual({ code: 2, stderr: 'No lock matched --keys typo:*.\n' });
});
