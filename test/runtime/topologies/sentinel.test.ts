/** What becomes of leases when a Sentinel makes the replica the primary, for every client that knows Sentinels. */
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { expect, test } from 'vitest';
import { connectEvery, type EveryClient } from '../../support/every-client.js';
import { replicate, stopReplication } from '../../support/fail-over.js';
import { hear } from '../../support/hear.js';
import { SENTINEL_GROUP, startTopology } from '../../support/topologies.js';
import { until } from '../../support/until.js';
import { collectWarnings } from '../../support/warnings.js';

interface Stage {
  clients: EveryClient;
  sentinel: Redis;
  primary: Redis;
  replica: Redis;
  /** Ends when the old primary follows the new one. */
  readonly failOver: () => Promise<void>;
}

async function onStage(play: (stage: Stage) => Promise<void>): Promise<void> {
  const topology = await startTopology.Sentinel('Redis 7.0');
  const clients = await connectEvery('Sentinel', topology);
  const [sentinel, primary, replica] = [topology, topology.primary, topology.replica].map(({ url }) => {
    const redis = new Redis(url, { enableReadyCheck: false });
    redis.on('error', () => undefined);
    return redis;
  }) as [Redis, Redis, Redis];
  const failOver = async (): Promise<void> => {
    await sentinel.call('SENTINEL', 'FAILOVER', SENTINEL_GROUP);
    const follows = async (): Promise<boolean> => (await primary.info('replication')).includes('role:slave');
    await until('the old primary follows the new one', follows);
  };
  try {
    await play({ clients, sentinel, primary, replica, failOver });
  } finally {
    clients.close();
    for (const redis of [sentinel, primary, replica]) redis.disconnect();
    await topology.stop();
  }
}

test('a lease outlives a fail-over', () =>
  onStage(async ({ clients, primary, failOver }) => {
    const leases = await clients.acquire('order:lock', 60_000);
    await replicate(primary, 'known');
    await failOver();
    expect(await clients.answers(leases, (lease) => lease.renew())).toEqual(clients.all(true));
    expect(await clients.answers(leases, (lease) => lease.release())).toEqual(
      clients.all({ released: true }),
    );
  }));

test('a fail-over that loses the lock: another holder acquires it, and the next renewal detects that', () =>
  onStage(async ({ clients, primary, replica, failOver }) => {
    const lost = hear('lost');
    await stopReplication(primary, replica);
    const leases = await clients.acquire('order:lock', 15_000);
    await failOver();
    const others = await clients.acquire('order:lock', 30_000);
    await until('all have heard it', () => leases.every(({ held }) => !held));
    // Redis said so, and not the deadline.
    expect(lost.map(({ at }) => at)).toEqual(leases.map(() => 'renewal'));
    expect(await clients.answers(others, (lease) => lease.release())).toEqual(
      clients.all({ released: true }),
    );
  }));

test('clients leave an old primary that still accepts writes', () =>
  onStage(async ({ clients, sentinel, primary, replica }) => {
    hear('lost');
    const leases = await clients.acquire('order:lock', 60_000);
    await replicate(primary, 'known');
    // The Sentinel can then neither demote it nor disconnect its clients.
    await primary.acl('SETUSER', 'default', '-slaveof', '-replicaof');
    await sentinel.call('SENTINEL', 'FAILOVER', SENTINEL_GROUP);
    await until('the replica is promoted', async () =>
      (await replica.info('replication')).includes('role:master'),
    );
    await replica.flushall();
    await until('every renewal reaches the new primary', async () => {
      await Promise.allSettled(leases.map((lease) => lease.renew()));
      return leases.every(({ held }) => !held);
    });
    expect(await clients.answers(leases, (lease) => lease.release())).toEqual(
      clients.all({ released: false, reason: 'absent' }),
    );
    expect(await primary.info('replication')).toContain('role:master');
  }));

test('an ioredis client without failoverDetector gets one warning', () => {
  const warnings = collectWarnings();
  // These clients never connect.
  const options = { sentinels: [{}], name: SENTINEL_GROUP, lazyConnect: true };
  createLocks(new Redis({ ...options, failoverDetector: true }));
  expect(warnings).toEqual([]);
  const client = new Redis(options);
  createLocks(client);
  createLocks(client);
  expect(warnings).toEqual([expect.stringContaining('failoverDetector: true')]);
});
