/** What the runtime sends, also to a server that is full, slow or refusing. */
import { GlideClient, Logger } from '@valkey/valkey-glide';
import { Redis as UpstashRedis } from '@upstash/redis';
import { acquireLease, createLocks, releaseLease, renewLease, tryAcquireLease, withLock } from 'lockproof';
import { startFaultProxy } from 'lockproof/testing';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { patientQuorum } from '../support/quorum.ts';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';
import { startUpstashFront } from '../support/upstash-front.ts';

const [{ server, redis, connect }, ...others] = await Promise.all([ownRedis(), ownRedis(), ownRedis()]);
const TTL = { ttlMs: 600_000 };
// It would log each refusal.
Logger.setLoggerConfig('off');

async function connectThroughProxy() {
  const proxy = await startFaultProxy(server);
  const client = new Redis(proxy.url).on('error', () => undefined);
  onTestFinished(() => {
    client.disconnect();
    return proxy.stop();
  });
  await client.ping();
  return { proxy, client };
}

test('a lock on a plain connection takes two commands', async () => {
  const client = connect();
  for (let round = 0; round < 2; round++) await withLock(client, 'plain', TTL, () => undefined);
  const send = vi.spyOn(client, 'sendCommand');
  await withLock(client, 'plain', TTL, () => undefined);
  expect(send.mock.calls.map(([{ name }]) => name)).toEqual(['eval', 'evalsha']);
});

test.each([
  ['a first', 0],
  ['a repeated', 2],
])('%s acquire runs before QUIT on a server that has lost its scripts', async (key, refusals) => {
  const client = connect();
  const other = await createClient({ url: server.url }).connect();
  for (const [each, quit] of [
    [client, () => client.quit()],
    [other, () => other.close()],
  ] as const) {
    await redis.set(key, 'another');
    for (let round = 0; round < refusals; round++) await tryAcquireLease(each, key, TTL);
    await redis.del(key);
    await redis.script('FLUSH');
    const [lease] = await Promise.all([tryAcquireLease(each, key, TTL), quit()]);
    expect(await redis.get(key)).toBe(lease?.token);
  }
});

test('so does an acquire on a connection that has held locks before', async () => {
  const client = connect();
  for (let round = 0; round < 2; round++) await withLock(client, 'again', TTL, () => undefined);
  await redis.script('FLUSH');
  const [lease] = await Promise.all([tryAcquireLease(client, 'again', TTL), client.quit()]);
  expect(await redis.get('again')).toBe(lease?.token);
});

test("the release of an application's token is short, and runs before QUIT on a server without scripts", async () => {
  const client = connect();
  await releaseLease(client, 'warm', 'token');
  await redis.script('FLUSH');
  const before = client.stream.bytesWritten;
  const token = crypto.randomUUID();
  await client.set('order:lock:10086', token, 'PX', 30_000, 'NX');
  const [outcome] = await Promise.all([releaseLease(client, 'order:lock:10086', token), client.quit()]);
  expect(outcome).toEqual({ released: true });
  expect(client.stream.bytesWritten - before).toBeLessThan(500);
});

test('a slow member of a quorum keeps no lock, although it only knows the release script', async () => {
  const { proxy, client } = await connectThroughProxy();
  const locks = createLocks([client, ...others.map((other) => other.redis)], TTL);
  await locks.withLock('slow', () => undefined);
  await client.script('FLUSH');
  await releaseLease(redis, 'slow', 'caches-the-release~');
  proxy.holdRequests();
  await locks.withLock('slow', (lease) => lease.renew());
  proxy.flow();
  for (let trips = 0; trips < 3; trips++) await client.ping();
  expect(await redis.exists('slow')).toBe(0);
});

test('a slow member of a quorum keeps no lock after a renewal and a release by token', async () => {
  const { proxy, client } = await connectThroughProxy();
  const members = [client, ...others.map((other) => other.redis)];
  await Promise.all(members.map((member) => member.set('own', 'token', 'PX', TTL.ttlMs)));
  await client.script('FLUSH');
  await redis.config('RESETSTAT');
  const quorum = patientQuorum(members);
  proxy.holdRequests();
  expect(await renewLease(quorum, 'own', 'token', TTL.ttlMs)).toBe(true);
  expect(await releaseLease(quorum, 'own', 'token')).toEqual({ released: true });
  proxy.flow();
  await until('the late renewal has restored it', async () =>
    (await redis.info('commandstats')).includes('cmdstat_set:'),
  );
  await until('it is free again', async () => (await redis.exists('own')) === 0);
});

test('a request that @upstash/redis aborts is not taken for another holder', async () => {
  const front = await startUpstashFront(server.url);
  onTestFinished(() => {
    front.stop();
  });
  const controller = new AbortController();
  const client = new UpstashRedis({ url: front.url, token: 'any', signal: controller.signal });
  const lease = await acquireLease(client, 'aborted', { ...TTL, waitMs: 600_000 });
  controller.abort();
  await expect(lease.renew()).rejects.toThrow(/aborted/);
  expect(await lease.release()).toEqual({ released: false, reason: 'unconfirmed' });
});

test('a full server releases a lock for which another client has polled', async () => {
  const lease = await acquireLease(redis, 'full', { ...TTL, fence: true });
  const poller = connect();
  for (let polls = 0; polls < 2; polls++) await tryAcquireLease(poller, 'full', TTL);
  await redis.config('SET', 'maxmemory', 1);
  const outcome = await lease.release();
  await redis.config('SET', 'maxmemory', 0);
  expect(outcome).toEqual({ released: true });
});

test('valkey-glide locks more keys than it allows commands, under an ACL without the queues', async () => {
  await redis.call('ACL', 'SETUSER', 'glide', 'on', '>secret', '~*:lock', '+@all');
  const client = await GlideClient.createClient({
    addresses: [{ host: server.host, port: server.port }],
    credentials: { username: 'glide', password: 'secret' },
    requestTimeout: 20_000,
    advancedConfiguration: { connectionTimeout: 20_000 },
  });
  onTestFinished(() => {
    client.close();
  });
  const keys = Array.from({ length: 1_500 }, (_, i) => `${String(i)}:lock`);
  const lease = await acquireLease(client, keys, TTL);
  expect(await lease.release()).toEqual({ released: true });
  await expect(acquireLease(client, 'other', { ...TTL, waitMs: 600_000 })).rejects.toThrow(/allow its key/);
});

test.each([
  "ERR Error running script (call to f_1): @user_script:1: @user_script: 1: -READONLY You can't write",
  'An error was signalled by the server: - ResponseError: Error running script: -OOM command not allowed',
  'ERR max number of clients reached',
  'ERR max concurrent connections exceeded',
  'ERR unknown',
  'ERR Invalid argument',
  'ERR No route to host',
])('a waiter retries after %s', async (message) => {
  const client = { eval: vi.fn().mockRejectedValueOnce(new Error(message)).mockResolvedValue(1) };
  expect(await withLock(client, 'job', { ...TTL, waitMs: 600_000 }, () => 'done')).toBe('done');
});

test.each([
  "ERR unknown command 'eval'",
  'ERR max requests limit exceeded',
  'WRONGPASS invalid or missing auth token',
])('a waiter gives up after %s', async (message) => {
  const client = { eval: vi.fn().mockRejectedValueOnce(new Error(message)).mockResolvedValue(1) };
  await expect(acquireLease(client, 'job', { ...TTL, waitMs: 600_000 })).rejects.toThrow(message);
});

test("waiting leaves node-redis' client-side cache alone", async () => {
  const client = await createClient({ url: server.url, RESP: 3, clientSideCache: {} }).connect();
  onTestFinished(() => {
    client.destroy();
  });
  await client.get('cached');
  const holder = await acquireLease(redis, 'busy', TTL);
  const locks = createLocks(client, { ...TTL, waitMs: 600_000 });
  const waiting = locks.withLock('busy', () => undefined);
  const subscribers = async (): Promise<number> => (await redis.pubsub('CHANNELS')).length;
  await until('it can be woken', async () => (await subscribers()) === 1);
  await holder.release();
  await waiting;
  await locks.close();
  await until('its connection has ended', async () => (await subscribers()) === 0);
  await client.get('cached');
  expect(client.clientSideCache?.stats().hitCount).toBe(1);
});
