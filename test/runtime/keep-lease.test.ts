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
import { answerLockScripts, InMemoryRedis, VirtualClock } from 'lockproof/testing';
import { createClient } from 'redis';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { hear } from '../support/hear.js';
import { ownRedis } from '../support/redis.js';
import { until } from '../support/until.js';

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
  const lease = keepLease(token);
  expect(lease?.held).toBe(true);
  lease?.letExpire();
  expect(await releaseLease(redis, 'released', token)).toEqual({ released: true });
  expect(lease?.held).toBe(false);
});

test('the lease counts from before the SET, however late that is answered', async () => {
  hear('lost');
  const token = await lock('late', 100);
  await until('the key has expired', async () => (await redis.exists('late')) === 0);
  expect(() => keepLease(token)?.throwIfLost()).toThrow(LeaseLostError);
});

test('each tracked SET gives one lease, and any other token none', async () => {
  const token = await lock('once', 60_000);
  keepLease(token)?.letExpire();
  expect([token, 'untracked', null, undefined, false as const].map((one) => keepLease(one))).toEqual(
    Array(5).fill(null),
  );
});

test('tracking sends nothing, and a wrong argument fails only the caller that keeps the lease', () => {
  const client = { eval: vi.fn() };
  trackLease(client, 'short', 'mine', 5);
  expect(() => keepLease('mine')).toThrow(/ttlMs must be/);
  expect(client.eval).not.toHaveBeenCalled();
});

test('an attempt that nobody has kept is forgotten', () => {
  trackLease(redis, 'refused', 'old', 60_000);
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_600_000);
  trackLease(redis, 'refused', null, 60_000);
  now.mockRestore();
  expect(keepLease('old')).toBeNull();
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
  const kept = keepLease(acquired.token);
  await until('it has been renewed', () => renewals.some(({ key }) => key === 'acquired'));
  kept?.letExpire();
  expect(await acquired.release()).toEqual({ released: true });
  expect(kept?.held).toBe(false);
});

test('an acquired lease that is no longer kept ends with its TTL', async () => {
  hear('lost');
  const acquired = await acquireLease(redis, 'dropped', { ttlMs: 900 });
  keepLease(acquired.token)?.letExpire();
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

test('a wrong option is named', () => {
  expect(() => keepLease('any', undefined, { maxHoldMs: 5 })).toThrow(/maxHoldMs must be/);
  expect(() => keepLease('any', 'key', { ttlMs: 500 } as object)).toThrow(/unknown option "ttlMs"/);
});

test("a SET that got another command's OK is found out by the next reply", async () => {
  hear('lost');
  const client = await createClient({ url: server.url }).connect();
  onTestFinished(() => {
    client.destroy();
  });
  await redis.set('stray', 'another holder');
  trackLease(client, 'stray', 'mine', 1_800_000);
  const lease = keepLease('mine', 'stray');
  await until('the lease has ended', () => lease?.held === false);
  expect(lease?.signal.reason).toMatchObject({ reason: 'taken' });
});

test('a lease that is left to expire does not keep its request in memory', async () => {
  const token = await lock('request', 1_800_000);
  const storage = new AsyncLocalStorage<object>();
  const request = storage.run({}, () => {
    keepLease(token)?.letExpire();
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

describe('locks that share a token, kept without their keys', () => {
  const TTL_MS = 30_000;
  const UNCONFIRMED = { released: false, reason: 'unconfirmed' };

  async function setUp(...keys: string[]) {
    const clock = new VirtualClock();
    const store = new InMemoryRedis({ clock });
    const token = randomUUID();
    for (const key of keys) {
      trackLease(store, key, token, TTL_MS);
      await store.set(key, key.startsWith('busy') ? 'rival' : token, TTL_MS);
    }
    return { clock, store, token, losses: hear('lost') };
  }

  test('are all renewed until the last caller has finished', async () => {
    const { clock, store, token, losses } = await setUp('a', 'b', 'c');
    const [first, second, third] = [1, 2, 3].map(() => keepLease(token));
    first?.letExpire();
    await store.del('a');
    third?.letExpire();
    await releaseLease(store, 'c', token);
    await clock.advance(2 * TTL_MS);
    expect([second?.held, await store.keys(), losses]).toEqual([true, ['b'], []]);
    second?.letExpire();
    await clock.advance(TTL_MS);
    expect(await store.keys()).toEqual([]);
  });

  test('tell every caller of a loss', async () => {
    const { clock, store, token, losses } = await setUp('a', 'b');
    const [first, second] = [keepLease(token), keepLease(token)];
    const onAbort = vi.fn();
    second?.signal.addEventListener('abort', onAbort);
    await store.set('a', 'rival', TTL_MS);
    await clock.advance(TTL_MS / 2);
    expect(onAbort).toHaveBeenCalledOnce();
    expect(() => first?.throwIfLost()).toThrow(/"a" was lost \(taken\).*give keepLease the key/);
    expect(losses).toMatchObject([{ key: 'a' }]);
  });

  test('are lost right after a pause', async () => {
    const { clock, token } = await setUp('a', 'b', 'busy');
    const lease = keepLease(token);
    clock.standStill(TTL_MS);
    expect(lease?.held).toBe(false);
  });

  test('lose nothing by the SETs that Redis refused', async () => {
    const { clock, store, token, losses } = await setUp('busy:1', 'free', 'busy:2');
    const lease = keepLease(token);
    await clock.advance(2 * TTL_MS);
    expect([lease?.held, await store.keys(), losses]).toEqual([true, ['free'], []]);
  });

  test('wait for a caller whose SET is answered after the others have finished', async () => {
    const { clock, store, token } = await setUp('quick', 'slow');
    keepLease(token)?.letExpire();
    await store.del('quick');
    const lease = keepLease(token);
    await clock.advance(2 * TTL_MS);
    expect([lease?.held, await store.keys()]).toEqual([true, ['slow']]);
  });

  test('cost a sweep the same for each item, however many it has skipped', async () => {
    const { clock, store, token, losses } = await setUp();
    const startTimer = vi.spyOn(clock, 'startTimer');
    const timerCounts: number[] = [];
    for (let item = 0; item < 100; item++) {
      startTimer.mockClear();
      trackLease(store, `busy:${item}`, token, TTL_MS);
      trackLease(store, `free:${item}`, token, TTL_MS);
      await store.set(`free:${item}`, token, TTL_MS);
      const lease = keepLease(token);
      await clock.advance(1);
      lease?.throwIfLost();
      lease?.letExpire();
      await releaseLease(store, `free:${item}`, token);
      timerCounts.push(startTimer.mock.calls.length);
    }
    expect([timerCounts.at(-1), losses]).toEqual([timerCounts[10], []]);
  });

  test('wait for a caller whose SET is answered after many others have come and gone', async () => {
    const { clock, store, token } = await setUp('slow');
    for (let item = 0; item < 10; item++) {
      trackLease(store, 'quick', token, TTL_MS);
      await store.set('quick', token, TTL_MS);
      keepLease(token)?.letExpire();
      await releaseLease(store, 'quick', token);
    }
    const lease = keepLease(token);
    await clock.advance(2 * TTL_MS);
    expect([lease?.held, await store.keys()]).toEqual([true, ['slow']]);
  });

  test('let a sole caller release the one lock that it got', async () => {
    const { store, token, losses } = await setUp('busy:1', 'free', 'busy:2');
    const lease = keepLease(token);
    expect([await lease?.release(), await lease?.release()]).toEqual(Array(2).fill({ released: true }));
    expect([lease?.held, await store.keys(), losses]).toEqual([false, ['busy:1', 'busy:2'], []]);
  });

  test('release neither of two locks with one name in two databases', async () => {
    const other = redis.duplicate({ db: 1 });
    onTestFinished(() => {
      other.disconnect();
    });
    for (const client of [redis, other]) {
      trackLease(client, 'tenant', 'run', TTL_MS);
      await client.set('tenant', 'run', 'PX', TTL_MS, 'NX');
    }
    expect(await keepLease('run', 'tenant')?.release()).toEqual(UNCONFIRMED);
    expect([await redis.get('tenant'), await other.get('tenant')]).toEqual(['run', 'run']);
  });

  test.each([true, false])('change no TTL of a fake by asking it (checkOwner: %s)', async (checkOwner) => {
    const token = randomUUID();
    const fake = {
      get: (key: string) => (key === 'free' ? token : 'rival'),
      del: vi.fn(),
      expire: vi.fn(),
      eval: vi.fn(),
    };
    answerLockScripts(fake, { checkOwner });
    for (const key of ['busy', 'free']) trackLease(fake, key, token, TTL_MS);
    expect(await keepLease(token)?.release()).toMatchObject({ released: checkOwner });
    expect(fake.expire).not.toHaveBeenCalled();
  });

  test.each([
    [['root', 'branch'], { released: true }, []],
    [['root'], UNCONFIRMED, ['branch', 'leaf']],
  ])(
    'are passed hand over hand: after the release of %j, the last gives %j',
    async (freed, outcome, left) => {
      const { store, token } = await setUp('root', 'branch', 'leaf');
      const lease = keepLease(token);
      for (const key of freed) await releaseLease(store, key, token);
      expect([await lease?.release(), await store.keys()]).toEqual([outcome, left]);
    },
  );

  test('stay locked if the earlier one has only vanished', async () => {
    const { store, token } = await setUp('list', 'job');
    const lease = keepLease(token);
    await store.del('list');
    expect([await lease?.release(), await store.keys()]).toEqual([UNCONFIRMED, ['job']]);
  });

  test("keep a neighbour's lock, which was acquired together with one that is released twice", async () => {
    const { store, token } = await setUp();
    await Promise.all(
      ['own', 'neighbour'].map((key) => {
        trackLease(store, key, token, TTL_MS);
        return store.set(key, token, TTL_MS);
      }),
    );
    const lease = keepLease(token);
    await releaseLease(store, 'own', token);
    expect([await lease?.release(), await store.keys()]).toEqual([UNCONFIRMED, ['neighbour']]);
  });

  test.each([0, 1])("release no lock that may be another's, with %i more callers so far", async (others) => {
    const { store, token } = await setUp('a', 'b');
    const [lease] = Array.from({ length: 1 + others }, () => keepLease(token));
    expect(await lease?.release()).toEqual({ released: false, reason: 'unconfirmed' });
    expect(await store.keys()).toEqual(['a', 'b']);
  });

  test.each<[string, (store: InMemoryRedis, token: string) => Promise<unknown>]>([
    ['is taken', (store) => store.set('inner', 'rival', TTL_MS)],
    ['is deleted', (store) => store.del('inner')],
    ['is released by token', (store, token) => releaseLease(store, 'inner', token)],
  ])('leave the outer lock alone if the inner one %s', async (_ending, end) => {
    const { store, token } = await setUp('outer', 'inner');
    const lease = keepLease(token);
    await end(store, token);
    expect([await lease?.release(), await store.get('outer')]).toEqual([UNCONFIRMED, token]);
  });

  test('leave it alone if the inner one was deleted before it was kept', async () => {
    const { store, token } = await setUp('outer', 'inner');
    await store.del('inner');
    expect([await keepLease(token)?.release(), await store.get('outer')]).toEqual([UNCONFIRMED, token]);
  });

  test('leave it alone if a rival got the inner one during a pause before it was kept', async () => {
    const { store, token } = await setUp('outer');
    trackLease(store, 'inner', token, 1_000);
    const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 2_000);
    await store.set('inner', 'rival', TTL_MS);
    const lease = keepLease(token);
    now.mockRestore();
    expect([await lease?.release(), await store.get('outer')]).toEqual([UNCONFIRMED, token]);
  });

  test('let a sole caller release its lock although the one that refused it is free by now', async () => {
    const { store, token } = await setUp('busy', 'free');
    await store.del('busy');
    expect([await keepLease(token)?.release(), await store.keys()]).toEqual([{ released: true }, []]);
  });

  test('may have one key on two servers', async () => {
    const { clock, store, token } = await setUp('a');
    const other = new InMemoryRedis({ clock });
    trackLease(other, 'a', token, TTL_MS);
    await other.set('a', token, TTL_MS);
    const lease = keepLease(token, 'a');
    await clock.advance(2 * TTL_MS);
    expect([lease?.held, await store.get('a'), await other.get('a')]).toEqual([true, token, token]);
  });
});
