import { inspect } from 'node:util';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  acquireLease,
  createLocks,
  LeaseLostError,
  LockBusyError,
  LockUnavailableError,
  releaseLease,
  renewLease,
  tryAcquireLease,
  withLock,
  type RedisClient,
} from 'lockproof';
import { hashToken } from 'lockproof/events';
import type { Redis } from 'ioredis';
import { InMemoryRedis } from 'lockproof/testing';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { clientKinds, nameOf, type ClientKind, type Connected } from '../support/clients.ts';
import { IS_DEEP } from '../support/depth.ts';
import { somebodyOn, type Somebody } from '../support/other-client.ts';
import {
  servers,
  startTopology,
  type ServerName,
  type Topology,
  type TopologyName,
} from '../support/topologies.ts';
import { until } from '../support/until.ts';
import { renameKeys } from '../support/wrappers.ts';

interface Subject extends Pick<ClientKind, 'keyPrefix' | 'hangsWhenClosed'> {
  name: string;
  /** It has no method that takes a script, so there is nothing to wrap. */
  hasOwnAdapter?: boolean;
  connect: () => Promise<Connected>;
  /** Another client on the same keys. */
  somebody: (client: RedisClient) => Somebody;
}

/** What every client must do, on whatever server. Runs beside those of other clients, and one test after the other. */
function contract({
  name,
  hasOwnAdapter,
  hangsWhenClosed,
  keyPrefix: prefix = '',
  connect,
  somebody,
}: Subject): void {
  describe(name, { concurrent: true }, () => {
    describe('', { concurrent: false }, () => {
      let connected: Connected;
      let client: RedisClient;
      let observer: Somebody;
      let key: string;
      let made = 0;

      beforeAll(async () => {
        connected = await connect();
        client = connected.client;
        observer = somebody(client);
      });
      beforeEach(() => {
        key = `order:lock:{${name} ${String(made++)}}`;
      });
      afterAll(() => {
        connected.close();
        observer.disconnect();
      });

      const stored = (): Promise<string | null> => observer.get(prefix + key);

      test('acquires under a token of its own, and the key holds the token alone', async () => {
        const lease = await tryAcquireLease(client, key, { ttlMs: 30_000 });
        expect(lease?.held).toBe(true);
        expect(await stored()).toBe(lease?.token);
        expect(await observer.pttl(prefix + key)).toBeGreaterThan(20_000);
        const next = await tryAcquireLease(client, `${key}:other`, { ttlMs: 60_000 });
        expect(next?.token).not.toBe(lease?.token);
      });

      test('is busy while another client holds the key', async () => {
        const lease = await acquireLease(client, key, { ttlMs: 60_000 });
        expect(await tryAcquireLease(client, key, { ttlMs: 60_000 })).toBeNull();
        await expect(acquireLease(client, key, { ttlMs: 60_000 })).rejects.toThrow(LockBusyError);
        expect(await stored()).toBe(lease.token);
      });

      test('is busy for old code that stores its own value', async () => {
        await observer.set(prefix + key, 'lock-owner', 60_000);
        expect(await tryAcquireLease(client, key, { ttlMs: 60_000 })).toBeNull();
        expect(await stored()).toBe('lock-owner');
      });

      test('waits for a lock until it is released', async () => {
        const lease = await acquireLease(client, key, { ttlMs: 60_000 });
        const waiting = acquireLease(client, key, { ttlMs: 60_000, waitMs: 60_000 });
        await sleep(50);
        await releaseLease(lease);
        expect((await waiting).held).toBe(true);
      });

      test('releases once, and tells absent from taken', async () => {
        const lease = await acquireLease(client, key, { ttlMs: 60_000 });
        expect(await releaseLease(lease)).toEqual({ released: true });
        expect(await stored()).toBeNull();
        expect(lease.held).toBe(false);
        expect(await releaseLease(client, key, lease.token)).toEqual({ released: false, reason: 'absent' });
        const other = await acquireLease(client, key, { ttlMs: 60_000 });
        expect(await releaseLease(client, key, lease.token)).toEqual({ released: false, reason: 'taken' });
        expect(await stored()).toBe(other.token);
      });

      test('renews its own lock alone, never creates one, never shortens a TTL', async () => {
        const lease = await acquireLease(client, key, { ttlMs: 10_000 });
        expect(await renewLease(client, key, lease.token, 60_000)).toBe(true);
        expect(await observer.pttl(prefix + key)).toBeGreaterThan(50_000);
        expect(await renewLease(client, key, lease.token, 1_000)).toBe(true);
        expect(await observer.pttl(prefix + key)).toBeGreaterThan(50_000);
        expect(await renewLease(client, key, 'somebody-else', 60_000)).toBe(false);
        await observer.del(prefix + key);
        expect(await renewLease(client, key, lease.token, 60_000)).toBe(false);
        expect(await stored()).toBeNull();
      });

      test.each([{ fence: true }, { fence: false }])(
        'several keys at once, all or none: %j',
        async ({ fence }) => {
          const keys = ['a', 'b', 'c'].map((name) => `${key}:${name}`);
          const holders = (): Promise<(string | null)[]> =>
            Promise.all(keys.map((name) => observer.get(prefix + name)));
          await observer.set(`${prefix}${key}:c`, 'somebody-else', 30_000);
          expect(await tryAcquireLease(client, keys, { ttlMs: 30_000, fence })).toBeNull();
          expect(await holders()).toEqual([null, null, 'somebody-else']);
          await observer.del(`${prefix}${key}:c`);
          const lease = await acquireLease(client, keys, { ttlMs: 30_000, fence });
          expect(await holders()).toEqual(keys.map(() => lease.token));
          expect(await tryAcquireLease(client, `${key}:b`, { ttlMs: 30_000 })).toBeNull();
          expect(await lease.renew(60_000)).toBe(true);
          expect(await observer.pttl(`${prefix}${key}:c`)).toBeGreaterThan(40_000);
          expect(await lease.release()).toEqual({ released: true });
          expect(await holders()).toEqual([null, null, null]);
          if (!fence) return;
          const next = await acquireLease(client, `${key}:b`, { ttlMs: 30_000, fence });
          expect(next.fence).toBeGreaterThan(lease.fence);
          const lost = await acquireLease(client, [`${key}:a`, `${key}:c`], { ttlMs: 30_000, fence });
          await observer.set(`${prefix}${key}:a`, 'somebody-else', 30_000);
          expect(await lost.renew()).toBe(false);
        },
      );

      test('inspects a held lock and a free one', async () => {
        const locks = createLocks(client, { ttlMs: 60_000 });
        expect(await locks.inspect(key)).toBeNull();
        const { token } = await locks.acquire(key);
        const holder = await locks.inspect(key);
        expect(holder?.tokenHash).toBe(hashToken(token));
        expect(holder?.leftMs).toBeGreaterThan(50_000);
      });

      test('inspects a holder whose token is JSON', async () => {
        await observer.set(prefix + key, '{ "pid": 7 }', 60_000);
        expect((await createLocks(client).inspect(key))?.tokenHash).toBe(hashToken('{ "pid": 7 }'));
      });

      test.skipIf(hasOwnAdapter)("sends all commands through the application's wrapper", async () => {
        // A script that the server knows could be run by its hash, past the wrapper.
        await withLock(client, key, { ttlMs: 60_000 }, (lease) => lease.renew());
        const wrapper = renameKeys(client, 'tenant:');
        const locks = createLocks(wrapper, { ttlMs: 60_000, fence: true });
        const renamed = `${prefix}tenant:${key}`;
        await observer.set(renamed, 'own-token', 10_000);
        expect(await locks.tryAcquire(key, { fence: false })).toBeNull();
        expect((await locks.inspect(key))?.tokenHash).toBe(hashToken('own-token'));
        expect(await renewLease(wrapper, key, 'own-token', 60_000)).toBe(true);
        const waiting = locks.acquire([key, `${key}:2`], { waitMs: 60_000 });
        expect(await releaseLease(wrapper, key, 'own-token')).toEqual({ released: true });
        const { keys, token } = await waiting;
        const lease = await locks.resume(keys, token, { rotate: true });
        expect([await observer.get(renamed), await stored()]).toEqual([lease?.token, null]);
        expect(await lease?.renew()).toBe(true);
        expect(await lease?.release()).toEqual({ released: true });
        expect(await observer.get(renamed)).toBeNull();
      });

      test('only one of two resumes rotates the token', async () => {
        const locks = createLocks(client, { ttlMs: 60_000, fence: true });
        const first = await locks.acquire([key, `${key}:2`]);
        first.letExpire();
        const resumed = await Promise.all(
          [1, 2].map(() => locks.resume(first.keys, first.token, { rotate: true })),
        );
        const [winner, ...others] = resumed.filter((lease) => lease !== null);
        expect(others).toEqual([]);
        expect(first.held).toBe(false);
        expect(winner?.fence).toBeGreaterThan(first.fence);
        expect(await stored()).toBe(winner?.token);
        expect(await winner?.release()).toEqual({ released: true });
      });

      test('goes on after the server has forgotten the scripts', async () => {
        await observer.forgetScripts();
        const lease = await acquireLease(client, key, { ttlMs: 60_000 });
        await observer.forgetScripts();
        expect(await lease.renew()).toBe(true);
        await observer.forgetScripts();
        expect(await lease.release()).toEqual({ released: true });
      });

      test('puts nothing on the client', async () => {
        const before = Reflect.ownKeys(client);
        await withLock(client, key, { ttlMs: 60_000 }, () => undefined);
        expect(Reflect.ownKeys(client)).toEqual(before);
      });

      test('shows no token', async () => {
        const lease = await acquireLease(client, key, { ttlMs: 60_000 });
        const error = await acquireLease(client, key, { ttlMs: 60_000 }).catch((e: unknown) => e);
        for (const shown of [
          JSON.stringify(lease),
          inspect(lease, { depth: 9, showHidden: true }),
          inspect(error),
          String(error),
        ]) {
          expect(shown).not.toContain(lease.token);
        }
        expect(JSON.parse(JSON.stringify(lease))).toEqual({ key, ttlMs: 60_000 });
      });

      test('runs work under the lock, renewing it past its TTL', async () => {
        const result = await withLock(client, key, { ttlMs: 10_000 }, async (lease) => {
          await sleep(12_000);
          expect(await stored()).toBe(lease.token);
          return 42;
        });
        expect(result).toBe(42);
        expect(await stored()).toBeNull();
      });

      test('work that ends without the lease rejects with its result, and sends nothing more', async () => {
        const lost = await withLock(client, key, { ttlMs: 10_000 }, async (lease) => {
          await observer.set(prefix + key, 'somebody-else', 60_000);
          await until('the loss is heard', () => lease.signal.aborted);
          expect(lease.held).toBe(false);
          expect(() => {
            lease.throwIfLost();
          }).toThrow(LeaseLostError);
          return 42;
        }).catch((error: unknown) => error);
        expect(lost).toBeInstanceOf(LeaseLostError);
        expect(lost).toMatchObject({ code: 'LOCKPROOF_LOST', reason: 'taken', result: 42, key });
        expect(await stored()).toBe('somebody-else');
      });

      test("the work's own error wins over a lost lease", async () => {
        const error = new Error('out of stock');
        const work = withLock(client, key, { ttlMs: 60_000, renew: false }, async () => {
          await observer.set(prefix + key, 'somebody-else', 60_000);
          throw error;
        });
        await expect(work).rejects.toBe(error);
        expect(await stored()).toBe('somebody-else');
      });

      test('close lets work end, releases the locks and acquires no more', async () => {
        const locks = createLocks(client, { ttlMs: 60_000 });
        const lease = await locks.acquire(`${key}:held`);
        lease.signal.addEventListener('abort', () => void lease.release());
        let runs = false;
        const work = locks.withLock(key, async ({ signal }) => {
          runs = true;
          await until('the work is told to end', () => signal.aborted);
          return signal.reason as unknown;
        });
        await until('the work runs', () => runs);
        await locks.close({ graceMs: 60_000 });
        expect(await work).toMatchObject({ code: 'LOCKPROOF_CLOSED', key });
        expect(await stored()).toBeNull();
        expect(lease.held).toBe(false);
        await expect(locks.acquire(key)).rejects.toMatchObject({ code: 'LOCKPROOF_CLOSED' });
      });

      describe('with a closed connection', () => {
        let closed: Connected;

        beforeEach(async () => {
          closed = await connect();
        });
        afterEach(() => {
          closed.close();
        });

        test('an acquire says so, and a release is unconfirmed', async () => {
          const lease = await acquireLease(closed.client, key, { ttlMs: 10_000 });
          closed.close();
          await expect(acquireLease(closed.client, `${key}:2`, { ttlMs: 10_000 })).rejects.toThrow(
            LockUnavailableError,
          );
          expect(await releaseLease(lease)).toEqual({ released: false, reason: 'unconfirmed' });
          expect(await releaseLease(closed.client, key, 'a-token')).toEqual({
            released: false,
            reason: 'unconfirmed',
          });
        });

        test.skipIf(hangsWhenClosed)(
          'a release of code that handles errors rejects as a DEL would',
          async () => {
            closed.close();
            const release = releaseLease(closed.client, key, 'a-token', { throws: true });
            const error = await release.catch((thrown: unknown) => thrown);
            expect(error).toBeInstanceOf(Error);
            expect(error).not.toBeInstanceOf(LockUnavailableError);
          },
        );
      });
    });
  });
}

/** On one's own machine, whatever Redis is there will do for the first. */
const serverNames = IS_DEEP ? (Object.keys(servers) as ServerName[]) : (['Redis 7.0'] as const);
const topologyNames = Object.keys(startTopology) as TopologyName[];

describe.each(serverNames)('%s', (server) => {
  describe.each(topologyNames)('%s', { concurrent: true }, (name) => {
    let topology: Topology;
    beforeAll(async () => {
      topology = await startTopology[name](server);
    });
    afterAll(() => topology.stop());

    for (const kind of clientKinds.filter((each) => each.topology === name)) {
      contract({
        ...kind,
        name: nameOf(kind),
        connect: () => kind.connect(topology.url),
        somebody: () => somebodyOn(topology.connect()),
      });
    }
  });
});

if (IS_DEEP) {
  test.each(serverNames)('%s is what runs under that name', async (server) => {
    const started = await startTopology['one server'](server);
    const redis = started.connect() as Redis;
    const info = await redis.info('server');
    redis.disconnect();
    await started.stop();
    const [name = '', version = ''] = server.toLowerCase().split(' ');
    expect(info).toContain(`\n${name}_version:${version}.`);
  });
}

contract({
  name: 'InMemoryRedis on real time',
  hasOwnAdapter: true,
  connect: () => {
    const client = new InMemoryRedis({ clock: 'system' });
    return Promise.resolve({
      client,
      close: () => {
        client.close();
      },
    });
  },
  somebody: (client) => {
    const redis = client as InMemoryRedis;
    return {
      get: (key) => redis.get(key),
      pttl: (key) => redis.pttl(key),
      set: (key, value, ttlMs) => redis.set(key, value, ttlMs),
      del: (key) => redis.del(key),
      forgetScripts: () => Promise.resolve(),
      disconnect: () => {
        redis.close();
      },
    };
  },
});
