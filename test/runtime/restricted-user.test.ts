/** Users whom an ACL allows little: what the page of clients names is enough, and what is missing is named. */
import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { startRedisServer } from 'lockproof/testing';
import { createClient } from 'redis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { IS_DEEP } from '../support/depth.ts';
import { ownRedis } from '../support/redis.ts';
import { servers, type ServerName } from '../support/topologies.ts';
import { until } from '../support/until.ts';

const { server, redis } = await ownRedis();

/** The ACL rules that the page lists for locks, fencing tokens and wake-ups. */
const page = readFileSync(new URL('../../runtime/docs/clients.md', import.meta.url), 'utf8');
const [LOCKS = [], FENCE = [], WAITING = []] = Array.from(
  page.slice(page.indexOf('## ACL permissions')).matchAll(/^(?:~|&|\+).*$/gm),
  ([line]) => line.split(' '),
);

async function connectAs(...rules: string[]): Promise<Redis> {
  return connectTo(redis, server.url, rules);
}

async function connectTo(admin: Redis, url: string, rules: readonly string[]): Promise<Redis> {
  await admin.call('ACL', 'SETUSER', 'worker', 'reset', 'on', '>secret', ...rules);
  // The ready check sends INFO.
  const client = new Redis(url, { username: 'worker', password: 'secret', enableReadyCheck: false });
  onTestFinished(() => {
    client.disconnect();
  });
  return client;
}

const serverNames = IS_DEEP ? (Object.keys(servers) as ServerName[]) : (['Redis 7.0'] as const);

describe.each(serverNames)('%s', (name) => {
  test.each([
    { what: 'locks', rules: LOCKS, fence: false, isWoken: false },
    { what: 'a fence', rules: [...LOCKS, ...FENCE], fence: true, isWoken: false },
    { what: 'waiting in turn', rules: [...LOCKS, ...FENCE, ...WAITING], fence: true, isWoken: true },
  ])('the rules of the page are enough for $what', async ({ rules, fence, isWoken }) => {
    const own = await startRedisServer({ binary: servers[name]() });
    const admin = new Redis(own.url);
    onTestFinished(async () => {
      admin.disconnect();
      await own.stop();
    });
    const locks = createLocks(await connectTo(admin, own.url, rules), { ttlMs: 60_000, fence });
    const others = createLocks(await connectTo(admin, own.url, rules), { ttlMs: 60_000, fence });
    const lease = await locks.acquire('order:lock:1');
    expect(await others.tryAcquire('order:lock:1')).toBeNull();
    expect(await lease.renew()).toBe(true);
    const waiting = others.acquire('order:lock:1', { waitMs: 15_000 });
    await until('it waits', async () => (await admin.keys('*:queue')).length === 1);
    expect(await admin.type('order:lock:1{order:lock:1}:lockproof:v3:queue')).toBe(
      isWoken ? 'zset' : 'string',
    );
    expect(await lease.release()).toEqual({ released: true });
    expect(await (await waiting).release()).toEqual({ released: true });
    const both = await locks.acquire(['order:lock:1', 'order:lock:2']);
    expect(await both.release()).toEqual({ released: true });
  });
});

test('without EVAL the error says what to allow, and shows no token', async () => {
  const asked = createLocks(await connectAs('~*', '+@all', '-@scripting')).acquire('order:lock:1', {
    ttlMs: 5_000,
  });
  const error: unknown = await asked.catch((reason: unknown) => reason);
  expect(error).toMatchObject({
    code: 'LOCKPROOF_UNAVAILABLE',
    message: expect.stringMatching(/NOPERM.*locks are Lua scripts: allow \+eval and \+evalsha/) as string,
  });
  expect(inspect(error, { depth: 9 })).not.toMatch(/args|~'/);
});

test('node-redis says the same', async () => {
  await connectAs('~*', '+@all', '-@scripting');
  const client = createClient({ url: server.url, username: 'worker', password: 'secret' });
  await client.connect();
  onTestFinished(() => {
    client.destroy();
  });
  await expect(createLocks(client).acquire('order:lock:1', { ttlMs: 5_000 })).rejects.toThrow(/allow \+eval/);
});

test.each([
  { missing: 'its key', rules: LOCKS, key: 'cart:lock:1' },
  { missing: 'a command', rules: [...LOCKS, '-set'], key: 'order:lock:1' },
])('where $missing is not allowed, the error says what locks need', async ({ rules, key }) => {
  const locks = createLocks(await connectAs(...rules), { ttlMs: 5_000 });
  await expect(locks.acquire(key)).rejects.toMatchObject({
    code: 'LOCKPROOF_UNAVAILABLE',
    message: expect.stringMatching(`"${key}".*allow its key, \\+get, \\+set`) as string,
  });
});

test('a user who may not look at the queue still releases the lock', async () => {
  const locks = createLocks(await connectAs(...LOCKS, '-exists'), { ttlMs: 1_800_000 });
  const lease = await locks.acquire('order:lock:1');
  expect(await lease.release()).toEqual({ released: true });
});
