import { createLocks, releaseLease, withLock, type LockLease, type Locks } from 'lockproof';
import { InMemoryRedis } from 'lockproof/testing';
import { beforeEach, expect, test } from 'vitest';
import { hear } from '../support/hear.ts';

const REENTRANT = { ttlMs: 1_000, reentrant: true };
let store: InMemoryRedis;
let locks: Locks;

beforeEach(() => {
  store = new InMemoryRedis();
  locks = createLocks(store, { ttlMs: 1_000 });
});

function createGate(): { opened: Promise<void>; open: () => void } {
  let open = (): void => undefined;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { opened, open };
}

const enter = (key: string | string[] = 'a') => withLock(store, key, REENTRANT, (lease) => lease);

test('a nested call shares the lease, and neither its end nor its error releases it', async () => {
  await locks.withLock(['a', 'b'], async (outer) => {
    expect(await locks.withLock('c', () => enter())).toBe(outer);
    expect(await enter(['b', 'a'])).toBe(outer);
    await expect(locks.withLock('a', REENTRANT, () => Promise.reject(new Error('inner')))).rejects.toThrow(
      'inner',
    );
    expect(await store.keys()).toEqual(['a', 'b']);
  });
  expect(await store.keys()).toEqual([]);
});

test('without the option, the error says that the caller holds the lock', () =>
  locks.withLock('a', async () => {
    await expect(locks.withLock('a', () => 1)).rejects.toThrow(/held by the caller itself.*reentrant: true/);
    await expect(locks.acquire(['b', 'a'])).rejects.toThrow(/caller itself/);
    expect(await locks.tryAcquire('a')).toBeNull();
  }));

test('another call chain does not enter', async () => {
  const { opened, open } = createGate();
  const first = locks.withLock('a', REENTRANT, () => opened);
  await store.clock.advance(0);
  await expect(enter()).rejects.toThrow(/someone else/);
  open();
  await first;
});

test('the same key on another client is another lock', () =>
  withLock(new InMemoryRedis(), 'a', REENTRANT, async (outer) => {
    expect(await enter()).not.toBe(outer);
  }));

test('a callback that outlives the work acquires the lock again', async () => {
  const { opened, open } = createGate();
  const { later, token } = await locks.withLock('a', (lease) => ({
    later: opened.then(() => enter()),
    token: lease.token,
  }));
  open();
  expect((await later).token).not.toBe(token);
});

test('nested work that is not awaited keeps the lock until it ends', async () => {
  const { opened, open } = createGate();
  const { inner } = await locks.withLock('a', () => ({
    inner: locks.withLock('a', REENTRANT, () => opened),
  }));
  await store.clock.advance(5_000);
  expect(await locks.tryAcquire('a')).toBeNull();
  open();
  await inner;
  expect(await store.keys()).toEqual([]);
});

test('a lost lease cannot be re-entered', async () => {
  hear('lost');
  let hasEntered = false;
  const outer = locks.withLock('a', () => {
    store.clock.standStill(2_000);
    return locks.withLock('a', REENTRANT, () => (hasEntered = true));
  });
  await expect(outer).rejects.toMatchObject({ code: 'LOCKPROOF_LOST' });
  expect(hasEntered).toBe(false);
});

test('a lease does not cover additional keys', async () => {
  await expect(locks.withLock('a', () => enter(['a', 'b']))).rejects.toThrow(/only some of these keys/);
});

const earlyReleases: [string, (lease: LockLease) => Promise<unknown>][] = [
  ['release()', (lease) => lease.release()],
  ['releaseLease', (lease) => releaseLease(lease)],
  ['its token', (lease) => releaseLease(store, lease.key, lease.token)],
];

test.each(earlyReleases)('a nested release by %s leaves the lock to the outer call', async (_, release) => {
  await locks.withLock('a', async (outer) => {
    await locks.withLock('a', REENTRANT, release);
    await locks.withLock('a', { reentrant: outer }, release);
    expect([outer.held, await store.get('a')]).toEqual([true, outer.token]);
  });
  expect(await store.keys()).toEqual([]);
});

test('a lease from acquire is shared, and only its owner releases it', async () => {
  const owner = await locks.acquire('a');
  await locks.withLock('a', { reentrant: owner }, (lease) => lease.release());
  expect(await store.get('a')).toBe(owner.token);
  await owner.release();
  expect(await store.keys()).toEqual([]);
  await expect(locks.withLock('a', { reentrant: owner }, () => 1)).rejects.toMatchObject({
    reason: 'released',
  });
});

test.each(earlyReleases)(
  "the owner's release by %s waits for the work of all borrowers",
  async (_, release) => {
    const owner = await locks.acquire('a');
    const borrowers = [createGate(), createGate()].map(({ opened, open }) => ({
      open,
      done: locks.withLock('a', { reentrant: owner }, () => opened),
    }));
    await release(owner);
    for (const { open, done } of borrowers) {
      expect(await store.get('a')).toBe(owner.token);
      open();
      await done;
    }
    expect(await store.keys()).toEqual([]);
  },
);

test('a borrower rejects if the lease was handed on during its work', async () => {
  const owner = await locks.acquire('a');
  const work = locks.withLock('a', { reentrant: owner }, () =>
    locks.resume('a', owner.token, { rotate: true }),
  );
  await expect(work).rejects.toMatchObject({ code: 'LOCKPROOF_LOST' });
});

test('reentrant: false is the default, and hides nothing from nested calls', () =>
  locks.withLock('a', { reentrant: false }, async (outer) => {
    expect(await enter()).toBe(outer);
  }));

test('with trackContext: false, only a call that is given the lease enters', () =>
  locks.withLock('a', { trackContext: false }, async (outer) => {
    await expect(enter()).rejects.toThrow(/someone else/);
    expect(await locks.withLock('a', { reentrant: outer }, ({ token }) => token)).toBe(outer.token);
  }));

test('the end of one call does not hide the lease of another', async () => {
  await locks.withLock('b', () => 1);
  const { opened, open } = createGate();
  const first = locks.withLock('a', async (outer) => {
    await opened;
    return (await enter()) === outer;
  });
  await locks.withLock('b', () => 1);
  open();
  expect(await first).toBe(true);
});
