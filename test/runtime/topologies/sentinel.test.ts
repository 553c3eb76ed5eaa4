/** What becomes of leases when a Sentinel makes the replica the primary, for every client that knows Sentinels. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Redis, type RedisOptions } from 'ioredis';
import { acquireLease, createLocks, keepLease, releaseLease, trackLease, tryAcquireLease } from 'lockproof';
import { startFaultProxy } from 'lockproof/testing';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { connectEvery, type EveryClient } from '../../support/every-client.ts';
import { replicate, stopReplication } from '../../support/fail-over.ts';
import { hear } from '../../support/hear.ts';
import { SENTINEL_GROUP, startTopology } from '../../support/topologies.ts';
import { until } from '../../support/until.ts';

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

const ttlMs = 60_000;

async function connect(
  sentinels: readonly { host: string; port: number }[],
  options: Omit<RedisOptions, 'replyMapping'> = {},
) {
  const addresses = sentinels.map(({ host, port }) => ({ host, port }));
  const client = new Redis({ sentinels: addresses, name: SENTINEL_GROUP, ...options });
  client.on('error', () => undefined);
  onTestFinished(() => {
    client.disconnect();
  });
  await client.ping();
  return client;
}

test('once a Sentinel names the new primary, no lease comes from the old one', () =>
  onStage(async ({ clients, sentinel, primary, replica }) => {
    hear('lost');
    const address = sentinel.options as { host: string; port: number };
    // Neither has used the runtime before the failover.
    const [unused, own] = await Promise.all([connect([address]), connect([address])]);
    await clients.acquire('warm', ttlMs);
    await primary.acl('SETUSER', 'default', '-slaveof', '-replicaof');
    await sentinel.call('SENTINEL', 'FAILOVER', SENTINEL_GROUP);
    await until('the Sentinel names the replica', async () => {
      const [, port] = (await sentinel.call(
        'SENTINEL',
        'GET-MASTER-ADDR-BY-NAME',
        SENTINEL_GROUP,
      )) as string[];
      return Number(port) === replica.options.port;
    });
    await acquireLease(await connect([address]), 'contended', { ttlMs });

    expect(await tryAcquireLease(unused, 'contended', { ttlMs })).toBeNull();
    const { token } = await acquireLease(unused, 'free', { ttlMs });
    expect(await replica.get('free')).toBe(token);

    await primary.del('contended');
    trackLease(own, 'contended', 'mine', 1_800_000);
    expect(await own.set('contended', 'mine', 'PX', 1_800_000, 'NX')).toBe('OK');
    const kept = keepLease('mine', 'contended');
    await until('the SET on the old primary is found out', () => kept?.held === false);
    expect(await primary.info('replication')).toContain('role:master');
  }));

describe('ioredis without failoverDetector', () => {
  let topology: Awaited<ReturnType<typeof startTopology.Sentinel>>;
  let address: { host: string; port: number };
  beforeAll(async () => {
    topology = await startTopology.Sentinel('Redis 7.0');
    const { hostname, port } = new URL(topology.url);
    address = { host: hostname, port: Number(port) };
  });
  afterAll(() => topology.stop());

  async function startProxy(target = address) {
    const proxy = await startFaultProxy(target);
    onTestFinished(() => proxy.stop());
    return proxy;
  }

  test.each(['refuse', 'silence'] as const)(
    'asks the next Sentinel after a fault of one: %s',
    async (fault) => {
      const first = await startProxy();
      const locks = createLocks(await connect([first, address]), { ttlMs, waitMs: 60_000 });
      const lease = await locks.acquire(fault);
      first[fault]();
      expect(await lease.renew()).toBe(true);
      expect(await lease.release()).toEqual({ released: true });
    },
  );

  test('gives no lease while no Sentinel answers, but releases', async () => {
    const only = await startProxy();
    const client = await connect([only]);
    const { token } = await acquireLease(client, 'before', { ttlMs });
    only.cut();
    await acquireLease(client, 'after a cut', { ttlMs });
    only.refuse();
    await expect(acquireLease(client, 'during', { ttlMs })).rejects.toThrow('no Sentinel has confirmed');
    expect(await releaseLease(client, 'before', token, { throws: true })).toEqual({ released: true });
    expect(await client.exists('during')).toBe(0);
    only.flow();
    expect((await acquireLease(client, 'during', { ttlMs })).held).toBe(true);
  });

  test('stays connected to a primary that natMap gives a host name', async () => {
    const { host, port } = topology.primary;
    const nat = await startProxy(topology.primary);
    const natMap = { [`${host}:${port}`]: { host: 'localhost', port: nat.port } };
    const client = await connect([address], { natMap });
    const disconnect = vi.spyOn(client, 'disconnect');
    expect((await acquireLease(client, 'mapped', { ttlMs })).held).toBe(true);
    expect(disconnect).not.toHaveBeenCalled();
  });

  test('lets the process end after QUIT', async () => {
    const script = `
      import { Redis } from 'ioredis';
      import { withLock } from 'lockproof';
      const redis = new Redis(${JSON.stringify({ sentinels: [address], name: SENTINEL_GROUP })});
      console.log(await withLock(redis, 'ending', { ttlMs: 60_000, waitMs: 60_000 }, () => 'done'));
      await redis.quit();`;
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
    expect(stdout).toBe('done\n');
  });
});
