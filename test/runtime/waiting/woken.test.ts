import { acquireLease, type AcquireOptions } from 'lockproof';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientKinds } from '../../support/clients.ts';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { startTopology, type Topology, type TopologyName } from '../../support/topologies.ts';
import { until } from '../../support/until.ts';

const WAIT: AcquireOptions = { ttlMs: 30_000, waitMs: 30_000 };

/** Those that can open a second connection. */
const hearing = clientKinds.filter(
  ({ library, topology, with: how }) =>
    (how === undefined || how === 'keyPrefix') &&
    (/^(?:ioredis|iovalkey)/.test(library) || (library.startsWith('node-redis') && topology !== 'Sentinel')),
);

describe.each(Object.keys(startTopology) as TopologyName[])('%s', (name) => {
  let topology: Topology;
  beforeAll(async () => {
    topology = await startTopology[name]('Redis 7.0');
  });
  afterAll(() => topology.stop());

  test.concurrent.each(hearing.filter((kind) => kind.topology === name))(
    '$library is woken (prefix: $keyPrefix)',
    async ({ library, connect, keyPrefix = '' }) => {
      const [first, second] = await Promise.all([connect(topology.url), connect(topology.url)]);
      const somebody = topology.connect();
      const key = `woken:${name}:${library}`;
      const queue = `${keyPrefix}${key}{${keyPrefix}${key}}:lockproof:v3:queue`;
      const holder = await acquireLease(first.client, key, WAIT);
      const waiting = acquireLease(second.client, key, WAIT);
      await until('it has a place in the queue', async () => (await somebody.zcard(queue)) === 1);
      const [channel = ''] = await somebody.zrange(queue, 0, 0);
      await holder.release();
      // The lock is reserved for it until its next attempt.
      const lease = await waiting;
      expect(channel).toMatch(/^lockproof:/);
      expect(await lease.release()).toEqual({ released: true });
      somebody.disconnect();
      first.close();
      second.close();
    },
  );
});

describe('on a network that fails', () => {
  const faulty = useFaultyRedis();

  test('a hand-over survives a lost reply', async () => {
    const key = 'handed';
    const redis = await faulty.connect({ retryStrategy: () => 50 });
    const holder = await acquireLease(faulty.direct, key, { ...WAIT, renew: true });
    const waiting = acquireLease(redis, key, WAIT);
    await until(
      'it has a place',
      async () => (await faulty.direct.exists(`${key}{${key}}:lockproof:v3:queue`)) === 1,
    );
    // The next reply on the way through the proxy is the one to a question, or the message.
    const dropped = faulty.proxy.dropReply();
    await holder.release();
    await dropped;
    const lease = await waiting;
    expect(lease.held).toBe(true);
    expect(await faulty.direct.get(key)).toBe(lease.token);
    expect(await lease.release()).toEqual({ released: true });
  });
});
