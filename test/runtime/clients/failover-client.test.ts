/** The failover clients of node-redis 6.4, which forward each command to one of several databases. */
import {
  createLocks,
  keepLease,
  releaseLease,
  renewLease,
  trackLease,
  withLock,
  type RedisClient,
} from 'lockproof';
import * as redis6 from 'redis';
import { expect, onTestFinished, test } from 'vitest';
import { ownRedis } from '../../support/redis.ts';
import { SENTINEL_GROUP, startTopology, type TopologyName } from '../../support/topologies.ts';

const [east, west] = await Promise.all([ownRedis(), ownRedis()]);
const keyPrefix = 'shop:';
const healthCheck = { numProbes: 1 };
const OPTIONS = { ttlMs: 60_000, fence: true };
const REFUSAL = {
  code: 'LOCKPROOF_ARGUMENT',
  message: expect.stringContaining('pass a client of one database') as string,
};

interface Client {
  on(event: 'error', listener: () => void): unknown;
  connect(): Promise<unknown>;
  destroy(): unknown;
}

async function open<T extends Client>(client: T): Promise<T> {
  client.on('error', () => undefined);
  await client.connect();
  onTestFinished(async () => {
    await client.destroy();
  });
  return client;
}

const sentinelOf = ({ hostname, port }: URL) => ({
  name: SENTINEL_GROUP,
  keyPrefix,
  sentinelRootNodes: [{ host: hostname, port: Number(port) }],
});

/** The library's own types are too large for the compiler to join. */
interface Created {
  client: Client & RedisClient & { withTypeMapping(mapping: object): RedisClient };
}

test.each<[string, TopologyName, (url: string) => Created]>([
  [
    'client',
    'one server',
    (url): Created =>
      redis6.createMultiDbClient({ databases: [{ options: { url, keyPrefix } }], healthCheck }),
  ],
  [
    'pool',
    'one server',
    (url): Created =>
      redis6.createMultiDbClientPool({ databases: [{ options: { url, keyPrefix } }], healthCheck }),
  ],
  [
    'Cluster',
    'Cluster',
    (url): Created =>
      redis6.createMultiDbCluster({
        databases: [{ options: { rootNodes: [{ url }], keyPrefix } }],
        healthCheck,
      }),
  ],
  [
    'Sentinel',
    'Sentinel',
    (url): Created =>
      redis6.createMultiDbSentinel({ databases: [{ options: sentinelOf(new URL(url)) }], healthCheck }),
  ],
])('a failover %s gives no lease, but renews and releases by token', async (_kind, name, create) => {
  const topology = await startTopology[name]('Redis 7.0');
  const admin = topology.connect();
  onTestFinished(async () => {
    admin.disconnect();
    await topology.stop();
  });
  const client = await open(create(topology.url).client);
  for (const view of [client, client.withTypeMapping({})]) {
    const locks = createLocks(view, OPTIONS);
    await admin.set('shop:stock', 'mine', 'PX', 10_000);
    await expect(locks.withLock('free', () => undefined)).rejects.toMatchObject(REFUSAL);
    await expect(locks.tryAcquire('free')).rejects.toMatchObject(REFUSAL);
    await expect(locks.resume('stock', 'mine')).rejects.toMatchObject(REFUSAL);
    trackLease(view, 'stock', 'mine', 10_000);
    expect(() => keepLease('mine', 'stock')).toThrow(expect.objectContaining(REFUSAL));
    expect(await renewLease(view, 'stock', 'mine', 60_000)).toBe(true);
    expect(await releaseLease(view, 'stock', 'mine')).toEqual({ released: true });
    expect(await admin.exists('shop:stock')).toBe(0);
    expect(await admin.exists('shop:free')).toBe(0);
  }
});

test('a quorum with a failover client gives no lease, and a plain client does', async () => {
  const options = { url: east.server.url };
  const { client } = redis6.createMultiDbClient({ databases: [{ options }], healthCheck });
  const quorum = [east.redis, west.redis, await open(client)];
  await expect(withLock(quorum, 'plain', OPTIONS, () => 'done')).rejects.toMatchObject(REFUSAL);
  expect(await withLock(await open(redis6.createClient(options)), 'plain', OPTIONS, () => 'done')).toBe(
    'done',
  );
});
