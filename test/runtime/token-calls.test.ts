/** The functions that fixes call replace client commands, so they accept what the client accepted. */
import { acquireLease, releaseLease, renewLease, tryAcquireLease } from 'lockproof';
import { InMemoryRedis } from 'lockproof/testing';
import { describe, expect, test, vi } from 'vitest';
import { hear } from '../support/hear.ts';
import { ownRedis } from '../support/redis.ts';
import { collectWarnings } from '../support/warnings.ts';

const { redis, connect } = await ownRedis();
const ttlMs = 60_000;

test.each([0, 42, Buffer.from('订单')])('%s works as a key and as a token', async (value) => {
  await redis.set(String(value), value, 'PX', 5_000);
  expect(await tryAcquireLease(redis, value, { ttlMs: '5000' })).toBeNull();
  expect(await renewLease(redis, value, value, '60000')).toBe(true);
  expect(await redis.pttl(String(value))).toBeGreaterThan(5_000);
  expect(await releaseLease(redis, value, value)).toEqual({ released: true });
});

test.each([null, undefined, '', false] as const)(
  'the token %j sends nothing and is no loss',
  async (token) => {
    const losses = hear('lost');
    const client = { eval: vi.fn() };
    expect(await releaseLease(client, 'job', token)).toMatchObject({ released: false });
    const throws = token !== '';
    expect(await releaseLease(client, 'job', token, { throws })).toMatchObject({ released: false });
    expect(await renewLease(client, 'job', token, ttlMs)).toBe(false);
    expect(await releaseLease(null)).toMatchObject({ released: false });
    expect(client.eval).not.toHaveBeenCalled();
    expect(losses).toEqual([]);
  },
);

test('only an exact renewal by the holder shortens the TTL', async () => {
  hear('lost');
  await redis.set('cooldown', 'mine', 'PX', ttlMs);
  expect(await renewLease(redis, 'cooldown', 'mine', 9_000)).toBe(true);
  expect(await renewLease(redis, 'cooldown', 'other', 9_000, { exact: true })).toBe(false);
  expect(await redis.pttl('cooldown')).toBeGreaterThan(9_000);
  expect(await renewLease(redis, 'cooldown', 'mine', 9_000, { exact: true })).toBe(true);
  expect(await redis.pttl('cooldown')).toBeLessThanOrEqual(9_000);
  expect(await renewLease(redis, 'cooldown', 'mine', 0, { exact: true })).toBe(true);
  expect(await redis.exists('cooldown')).toBe(0);
});

test('a mock only needs eval', async () => {
  const client = { eval: vi.fn(() => 1) };
  const lease = await acquireLease(client, 'job', { ttlMs });
  expect(await releaseLease(lease)).toEqual({ released: true });
  await releaseLease(client, 'job', 'mine');
  expect(client.eval).toHaveBeenLastCalledWith(expect.any(String), 1, 'job', 'mine');
});

test.each(['token', 'lease', 'method'] as const)(
  'a release by %s is sent before a QUIT that follows it',
  async (form) => {
    const client = connect();
    const lease = await acquireLease(client, 'quit', { ttlMs });
    await redis.script('FLUSH');
    const releasing = {
      token: () => releaseLease(client, 'quit', lease.token),
      lease: () => releaseLease(lease),
      method: () => lease.release(),
    }[form]();
    await client.quit();
    expect(await releasing).toEqual({ released: true });
  },
);

test.each(['token', 'lease'])('a refused release by %s warns, or throws on request', async (form) => {
  const warnings = collectWarnings();
  await redis.acl('SETUSER', form, 'on', '>secret', '~*', '+@all');
  const client = connect({ username: form, password: 'secret' });
  const lease = await acquireLease(client, `refused:${form}`, { ttlMs });
  await redis.acl('SETUSER', form, '-@scripting');
  const release = (throws: boolean): Promise<unknown> =>
    form === 'lease'
      ? releaseLease(lease, { throws })
      : releaseLease(client, lease.key, lease.token, { throws });
  expect(await release(false)).toEqual({ released: false, reason: 'unconfirmed' });
  expect(warnings).toEqual([expect.stringMatching(/could not release "refused:.*NOPERM/)]);
  await expect(release(true)).rejects.toMatchObject(
    form === 'lease' ? { code: 'LOCKPROOF_UNAVAILABLE' } : { name: 'ReplyError' },
  );
});

test.each([1, 3])(
  'a release that has failed %i times is retried, but frees no later lock with its token',
  async (failures) => {
    collectWarnings();
    const store = new InMemoryRedis();
    const adapter = Reflect.get(store, Symbol.for('lockproof.adapter')) as { eval: () => Promise<unknown> };
    const sent = vi.spyOn(adapter, 'eval');
    for (let i = 0; i < failures; i++) sent.mockRejectedValueOnce(new Error('down'));
    await store.set('job', 'job-7', ttlMs);
    expect(await releaseLease(store, 'job', 'job-7')).toEqual({ released: false, reason: 'unconfirmed' });
    for (let waitedMs = 0; await store.get('job'); waitedMs += 100) {
      expect(waitedMs).toBeLessThan(ttlMs / 2);
      await store.clock.advance(100);
    }
    await store.set('job', 'job-7', ttlMs);
    await store.clock.advance(ttlMs / 2);
    expect(await store.get('job')).toBe('job-7');
  },
);

describe.each([[['a']], [['a', 'b']]])('a lease on %j follows the calls by token', (keys) => {
  async function setUp() {
    const store = new InMemoryRedis();
    return { store, losses: hear('lost'), lease: await acquireLease(store, keys, { ttlMs: 1_000 }) };
  }

  test.each(['list', 'joined', 'each'] as const)('renewal and release, keys given as %s', async (form) => {
    const { store, lease, losses } = await setUp();
    const names = { list: [lease.keys], joined: [lease.key], each: keys }[form];
    for (const name of names) expect(await renewLease(store, name, lease.token, 5_000)).toBe(true);
    await store.clock.advance(4_000);
    expect(lease.held).toBe(true);
    for (const name of names) {
      expect(await releaseLease(store, name, lease.token)).toEqual({ released: true });
      expect(lease.held).toBe(false);
    }
    expect(await store.keys()).toEqual([]);
    await store.clock.advance(4_000);
    expect(losses).toEqual([]);
  });

  test('renewing one key extends only that key', async () => {
    const { store, lease } = await setUp();
    await renewLease(store, 'a', lease.token, 5_000);
    await store.clock.advance(1_000);
    expect(lease.held).toBe(keys.length === 1);
  });

  test('a shorter TTL ends it earlier, even beside a pending renewal', async () => {
    const { store, lease, losses } = await setUp();
    await Promise.all([lease.renew(9_000), renewLease(store, 'a', lease.token, 200, { exact: true })]);
    await store.clock.advance(200);
    expect(losses).toMatchObject([{ reason: 'expired' }]);
    expect(lease.held).toBe(false);
  });

  test('a failed renewal ends it with one event, and its release frees the remaining keys', async () => {
    const { store, lease, losses } = await setUp();
    await store.set('a', 'other', ttlMs);
    expect(await renewLease(store, keys, lease.token, 1_000)).toBe(false);
    expect(lease.signal.reason).toMatchObject({ reason: 'taken' });
    expect(await lease.release()).toEqual({ released: false, reason: 'taken' });
    expect(await store.keys()).toEqual(['a']);
    expect(losses).toHaveLength(1);
  });
});
