/** Every client keeps working behind the wrappers of lazy connection, tracing and retries. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import {
  acquireLease,
  releaseLease,
  renewLease,
  tryAcquireLease,
  withLock,
  type RedisClient,
} from 'lockproof';
import { InMemoryRedis } from 'lockproof/testing';
import { createClient } from 'redis';
import { createCluster } from 'redis-4';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { clientKinds, nameOf, type Connected } from '../../support/clients.ts';
import { startTopology, type Topology, type TopologyName } from '../../support/topologies.ts';
import { wrappers } from '../../support/wrappers.ts';

const TTL = { ttlMs: 60_000 };

/** The wrapper's first call is the release of another client's acquire, as in code that `--fix` has changed. */
async function expectSameLocks(client: RedisClient, wrapper: object, key: string): Promise<void> {
  const wrapped = wrapper as RedisClient;
  const first = await acquireLease(client, key, TTL);
  expect(await releaseLease(wrapped, key, first.token, { throws: true })).toEqual({ released: true });
  const second = await acquireLease(wrapped, key, TTL);
  expect(await tryAcquireLease(client, key, TTL)).toBeNull();
  expect(await renewLease(wrapped, key, second.token, 60_000)).toBe(true);
  const waiting = withLock(wrapped, key, { ...TTL, waitMs: 20_000 }, ({ held }) => held);
  expect(await second.release()).toEqual({ released: true });
  expect(await waiting).toBe(true);
}

const urls = new Map<TopologyName, string>();
const started: Topology[] = [];
beforeAll(async () => {
  for (const name of new Set(clientKinds.map(({ topology }) => topology))) {
    const topology = await startTopology[name]('Redis 7.0');
    started.push(topology);
    urls.set(name, topology.url);
  }
});
afterAll(() => Promise.all(started.map((topology) => topology.stop())));

describe.each(clientKinds.map((kind) => [`${nameOf(kind)}, ${kind.topology}`, kind] as const))(
  '%s',
  (name, kind) => {
    let connected: Connected;
    beforeAll(async () => {
      connected = await kind.connect(urls.get(kind.topology) ?? '');
    });
    afterAll(() => {
      connected.close();
    });

    test.concurrent.each(Object.entries(wrappers))('behind %s', async (wrapper, wrap) => {
      await expectSameLocks(connected.client, wrap(connected.client), `${name} ${wrapper}`);
    });
  },
);

test('a closed cluster of node-redis rejects, and does not block the process', async () => {
  const child = join(import.meta.dirname, '../../support/closed-cluster-child.ts');
  const args = ['--conditions=lockproof-source', child, urls.get('Cluster') ?? ''];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    timeout: 300_000,
    killSignal: 'SIGKILL',
  });
  expect(stdout.trim()).toBe('LOCKPROOF_UNAVAILABLE rejected');
});

test("a cluster of node-redis 4 sends each script to its key's node", async () => {
  const client = createCluster({
    rootNodes: [{ url: urls.get('Cluster') ?? '' }],
    maxCommandRedirections: 0,
  });
  await client.connect();
  onTestFinished(() => client.disconnect());
  const facade = { eval: vi.fn(client.eval.bind(client)) };
  for (const key of ['a', 'b', 'c']) await expectSameLocks(client, facade, key);
  const errors = facade.eval.mock.settledResults.filter(({ type }) => type === 'rejected');
  expect(errors.map(({ value }) => String(value)).join()).not.toContain('MOVED');
});

test("a subclass with the method names of other libraries' clients", async () => {
  class R extends Redis {
    createScript = vi.fn();
    invokeScript = vi.fn();
    customCommand = vi.fn();
  }
  const client = new R(urls.get('one server') ?? '');
  onTestFinished(() => {
    client.disconnect();
  });
  await expectSameLocks(client, client, 'subclass');
});

test("an object that forwards only node-redis' eval", async () => {
  const client = await createClient({ url: urls.get('one server') ?? '' }).connect();
  onTestFinished(() => {
    client.destroy();
  });
  await expectSameLocks(client, { eval: client.eval.bind(client) }, 'facade');
});

test('InMemoryRedis behind a Proxy that does not forward `in`', async () => {
  const client = new InMemoryRedis();
  const proxy = new Proxy({}, { get: (_, name): unknown => Reflect.get(client, name) }) as RedisClient;
  expect(await withLock(proxy, 'memory', TTL, ({ held }) => held)).toBe(true);
});

test('an error of the server is reported, and no other call is tried', async () => {
  const mock = { eval: vi.fn().mockRejectedValue(new Error('LOADING')) };
  await expect(renewLease(mock, 'lock', 'token', 1_000)).rejects.toThrow(/LOADING/);
  expect(mock.eval).toHaveBeenCalledOnce();
});
