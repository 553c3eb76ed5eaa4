/** A lock that the application acquires with its own SET is renewed and checked by its token. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import {
  acquireLease,
  keepLease,
  LeaseLostError,
  LockLease,
  releaseLease,
  renewLease,
  trackLease,
} from 'lockproof';
import { InMemoryRedis, VirtualClock } from 'lockproof/testing';
import { createClient } from 'redis';
import { createClient as createClient5 } from 'redis-5';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { hear } from '../support/hear.ts';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { redis, server } = await ownRedis();

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

async function lock(key: string, ttlMs: number): Promise<string> {
  const token = randomUUID();
  trackLease(redis, key, token, ttlMs);
  await redis.set(key, token, 'PX', ttlMs, 'NX');
  return token;
}

test('a release by token still works after the renewal has ended', async () => {
  const token = await lock('released', 60_000);
  const lease = keepLease(token, 'released');
  expect(lease?.held).toBe(true);
  lease?.letExpire();
  expect(await releaseLease(redis, 'released', token)).toEqual({ released: true });
  expect(lease?.held).toBe(false);
});

test('the lease counts from before the SET, however late that is answered', async () => {
  hear('lost');
  const token = await lock('late', 100);
  await until('the key has expired', async () => (await redis.exists('late')) === 0);
  expect(() => keepLease(token, 'late')?.throwIfLost()).toThrow(LeaseLostError);
});

test('each tracked SET gives one lease, and any other token none', async () => {
  const token = await lock('once', 60_000);
  keepLease(token, 'once')?.letExpire();
  expect([token, 'untracked', null, undefined, false as const].map((one) => keepLease(one, 'once'))).toEqual(
    Array(5).fill(null),
  );
});

test('tracking sends nothing, and a wrong argument fails only the caller that keeps the lease', () => {
  const client = { eval: vi.fn() };
  trackLease(client, 'short', 'mine', 5);
  expect(() => keepLease('mine', 'short')).toThrow(/ttlMs must be/);
  expect(client.eval).not.toHaveBeenCalled();
});

test('an attempt that nobody has kept is forgotten', () => {
  trackLease(redis, 'refused', 'old', 60_000);
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_600_000);
  trackLease(redis, 'refused', null, 60_000);
  now.mockRestore();
  expect(keepLease('old', 'refused')).toBeNull();
});

test('the key tells apart two locks with one token', () => {
  for (const key of ['first', 'second']) trackLease(redis, key, 1, 60_000);
  const leases = ['first', 'second', 'third'].map((key) => keepLease(1, key));
  for (const lease of leases) lease?.letExpire();
  expect(leases.map((lease) => lease?.key)).toEqual(['first', 'second', undefined]);
});

test('an acquired lease is renewed while it is kept, and its own handle releases it afterwards', async () => {
  const renewals = hear('renewed');
  const acquired = await acquireLease(redis, 'acquired', { ttlMs: 3000 });
  const kept = keepLease(acquired.token, acquired.key);
  await until('it has been renewed', () => renewals.some(({ key }) => key === 'acquired'));
  kept?.letExpire();
  expect(await acquired.release()).toEqual({ released: true });
  expect(kept?.held).toBe(false);
});

test('an acquired lease that is no longer kept ends with its TTL', async () => {
  hear('lost');
  const acquired = await acquireLease(redis, 'dropped', { ttlMs: 900 });
  keepLease(acquired.token, acquired.key)?.letExpire();
  await until('the key has expired', async () => (await redis.exists('dropped')) === 0);
  expect(acquired.held).toBe(false);
});

test.each([
  ['tracked', (key: string) => lock(key, 900)],
  ['acquired', async (key: string) => (await acquireLease(redis, key, { ttlMs: 900 })).token],
])('work that hangs frees its %s lock after maxHoldMs', async (kind, acquire) => {
  hear('lost');
  const key = `hung:${kind}`;
  const lease = keepLease(await acquire(key), key, { maxHoldMs: 400 });
  await until('the key has expired', async () => (await redis.exists(key)) === 0);
  expect(() => lease?.throwIfLost()).toThrow(LeaseLostError);
});

test('the key is required, unless the token is missing too', async () => {
  const token = await lock('keyless', 60_000);
  expect(() => keepLease(token, undefined)).toThrow(/keepLease needs the key/);
  expect(keepLease(undefined, undefined)).toBeNull();
  expect(await keepLease(token, 'keyless')?.release()).toEqual({ released: true });
});

test('of two locks with one token, only the lost one ends', async () => {
  const losses = hear('lost');
  const store = new InMemoryRedis();
  for (const key of ['a', 'b']) {
    trackLease(store, key, 'batch', 30_000);
    await store.set(key, 'batch', 30_000);
  }
  const leases = ['a', 'b'].map((key) => keepLease('batch', key));
  await store.set('a', 'rival', 30_000);
  await store.clock.advance(60_000);
  expect([leases.map((lease) => lease?.held), await store.keys()]).toEqual([[false, true], ['b']]);
  expect(losses).toMatchObject([{ key: 'a', reason: 'taken' }]);
});

test('a wrong option is named', () => {
  expect(() => keepLease('any', undefined, { maxHoldMs: 5 })).toThrow(/maxHoldMs must be/);
  expect(() => keepLease('any', 'key', { ttlMs: 500 } as object)).toThrow(/unknown option "ttlMs"/);
});

test("a SET that got another command's OK is found out by the next reply", async () => {
  hear('lost');
  const client = await createClient5({ url: server.url }).connect();
  onTestFinished(() => {
    client.destroy();
  });
  await redis.set('stray', 'another holder');
  trackLease(client, 'stray', 'mine', 1_800_000);
  const lease = keepLease('mine', 'stray');
  await until('the lease has ended', () => lease?.held === false);
  expect(lease?.signal.reason).toMatchObject({ reason: 'taken' });
});

test('a client that cannot mix up replies gets no command to confirm its SET', async () => {
  const client = await createClient({ url: server.url }).connect();
  onTestFinished(() => {
    client.destroy();
  });
  trackLease(client, 'trusted', 'mine', 1_800_000);
  await client.pSetEx('trusted', 1_800_000, 'mine');
  const send = vi.spyOn(Reflect.get(client, '_self') as typeof client, 'sendCommand');
  const lease = keepLease('mine', 'trusted');
  await client.ping();
  expect(send.mock.calls.map(([[name]]) => name)).toEqual(['PING']);
  expect(await lease?.release()).toEqual({ released: true });
});

test('a lease that is left to expire does not keep its request in memory', async () => {
  const token = await lock('request', 1_800_000);
  const storage = new AsyncLocalStorage<object>();
  const request = storage.run({}, () => {
    keepLease(token, 'request')?.letExpire();
    return new WeakRef(storage.getStore() ?? {});
  });
  storage.disable();
  await until(
    'the request is freed',
    () => {
      collect();
      return request.deref() === undefined;
    },
    20_000,
  );
});

test('the runs of a poller with one token are forgotten after their TTL', async () => {
  const clock = new VirtualClock();
  const store = new InMemoryRedis({ clock });
  const token = randomUUID();
  const run = async (): Promise<WeakRef<object>> => {
    trackLease(store, 'outbox', token, 30_000);
    const lease = keepLease(token, 'outbox');
    lease?.letExpire();
    // A call by token moves the lease into the index.
    await renewLease(store, 'another key', token, 30_000);
    clock.standStill(30_000);
    return new WeakRef((lease && LockLease.stateOf(lease)) ?? store);
  };
  hear('lost');
  const first = await run();
  await until('the first run is freed', async () => {
    for (let runs = 0; runs < 300; runs++) await run();
    collect();
    return first.deref() === undefined;
  });
});

test('a signal that is first read after letExpire still aborts at the deadline', async () => {
  const clock = new VirtualClock();
  const lease = await acquireLease(new InMemoryRedis({ clock }), 'signal', { ttlMs: 3_000 });
  lease.letExpire();
  const onAbort = vi.fn();
  lease.signal.addEventListener('abort', onAbort);
  await clock.advance(3_000);
  expect(onAbort).toHaveBeenCalledOnce();
});

describe('one token and key, tracked through two clients', () => {
  const TTL_MS = 30_000;

  async function setUp(firstIsRefused = false) {
    const clock = new VirtualClock();
    const stores = [new InMemoryRedis({ clock }), new InMemoryRedis({ clock })] as const;
    const token = randomUUID();
    for (const store of stores) {
      trackLease(store, 'a', token, TTL_MS);
      await store.set('a', firstIsRefused && store === stores[0] ? 'rival' : token, TTL_MS);
    }
    const read = () => Promise.all(stores.map((store) => store.get('a')));
    return { clock, stores, token, read, losses: hear('lost') };
  }

  test('are both renewed until the last caller has finished', async () => {
    const { clock, token, read, losses } = await setUp();
    keepLease(token, 'a')?.letExpire();
    const lease = keepLease(token, 'a');
    await clock.advance(2 * TTL_MS);
    expect([lease?.held, await read(), losses]).toEqual([true, [token, token], []]);
    lease?.letExpire();
    await clock.advance(TTL_MS);
    expect(await read()).toEqual([null, null]);
  });

  test.each([0, 1] as const)('end the lease if lock %i is lost', async (lost) => {
    const { clock, stores, token, losses } = await setUp();
    const lease = keepLease(token, 'a');
    await clock.advance(1);
    await stores[lost].set('a', 'rival', TTL_MS);
    await clock.advance(TTL_MS / 2);
    expect(lease?.signal.reason).toMatchObject({ reason: 'taken' });
    expect(losses).toHaveLength(1);
  });

  test('lose nothing by an earlier SET that was refused', async () => {
    const { clock, token, read, losses } = await setUp(true);
    const lease = keepLease(token, 'a');
    await clock.advance(2 * TTL_MS);
    expect([lease?.held, await read(), losses]).toEqual([true, [null, token], []]);
  });

  test('are not released through the lease', async () => {
    const other = redis.duplicate({ db: 1 });
    onTestFinished(() => {
      other.disconnect();
    });
    for (const client of [redis, other]) {
      trackLease(client, 'tenant', 'run', TTL_MS);
      await client.set('tenant', 'run', 'PX', TTL_MS, 'NX');
    }
    expect(await keepLease('run', 'tenant')?.release()).toEqual({ released: false, reason: 'unconfirmed' });
    expect([await redis.get('tenant'), await other.get('tenant')]).toEqual(['run', 'run']);
  });
});
