/** The failover clients of node-redis 6.4, which forward each command to one of several databases. */
import { acquireLease, withLock, type RedisClient } from 'lockproof';
import * as redis6 from 'redis';
import { expect, onTestFinished, test } from 'vitest';
import { hear } from '../support/hear.js';
import { ownRedis } from '../support/redis.js';
import { SENTINEL_GROUP, startTopology, type TopologyName } from '../support/topologies.js';
import { until } from '../support/until.js';
import { collectWarnings } from '../support/warnings.js';

const [east, west] = await Promise.all([ownRedis(), ownRedis()]);
const keyPrefix = 'shop:';
const healthCheck = { numProbes: 1 };
const OPTIONS = { ttlMs: 60_000, fence: true };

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
])('a failover %s warns once, and has the keys of a plain client', async (_kind, name, create) => {
  const warnings = collectWarnings();
  const topology = await startTopology[name]('Redis 7.0');
  const admin = topology.connect();
  onTestFinished(async () => {
    admin.disconnect();
    await topology.stop();
  });
  const client = await open(create(topology.url).client);
  for (const view of [client, client.withTypeMapping({})]) {
    const fence = await withLock(view, 'stock', OPTIONS, (lease) => lease.fence);
    expect(await admin.hget('shop:stock{shop:stock}:fence', 'fence')).toBe(String(fence));
  }
  expect(warnings).toEqual([expect.stringContaining('one holder on each database')]);
});

test('a plain client does not warn', async () => {
  const warnings = collectWarnings();
  await withLock(
    await open(redis6.createClient({ url: east.server.url })),
    'plain',
    OPTIONS,
    () => undefined,
  );
  expect(warnings).toEqual([]);
});

async function openBoth() {
  collectWarnings();
  const { client, controller } = redis6.createMultiDbClient({
    databases: [
      { id: 'east', weight: 1, options: { url: east.server.url, keyPrefix: 'east:' } },
      { id: 'west', weight: 0.5, options: { url: west.server.url, keyPrefix: 'west:' } },
    ],
    healthCheck,
  });
  return { client: await open(client), failOver: () => controller.setActiveDatabase('west') };
}

test('after a failover, a lease is lost, and the keys are those of the new database', async () => {
  hear('lost');
  const { client, failOver } = await openBoth();
  const lease = await acquireLease(client, 'payout', OPTIONS);
  await failOver();
  expect(await lease.renew()).toBe(false);
  await withLock(client, 'payout', OPTIONS, () => undefined);
  expect(await west.redis.keys('*payout*')).toEqual(['west:payout{west:payout}:fence']);
});

test('a waiter follows a failover', async () => {
  const { client, failOver } = await openBoth();
  const options = { ttlMs: 1_800_000, waitMs: 1_800_000 };
  const holder = await acquireLease(east.redis, 'east:report', options);
  const waiting = acquireLease(client, 'report', options);
  await until('it waits', async () => (await east.redis.keys('east:report*queue')).length > 0);
  await failOver();
  expect(await (await waiting).release()).toEqual({ released: true });
  await holder.release();
});
