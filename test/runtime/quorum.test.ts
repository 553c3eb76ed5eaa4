/** Locks on several independent servers: real ones, of which some are unresponsive, down or held by another client. */
import { Redis } from 'ioredis';
import {
  createLocks,
  LockUnavailableError,
  renewLease,
  type LockLease,
  type Locks,
  type RedisClient,
} from 'lockproof';
import {
  InMemoryRedis,
  startFaultProxy,
  startRedisServer,
  VirtualClock,
  type FaultProxy,
  type RedisServer,
} from 'lockproof/testing';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { ADAPTER, type ClientAdapter } from '../../runtime/src/clients/adapter.ts';
import { patientQuorum } from '../support/quorum.ts';
import { until } from '../support/until.ts';

interface Node {
  server: RedisServer;
  proxy: FaultProxy;
  /** Through the proxy. */
  client: Redis;
  direct: Redis;
}

let nodes: [Node, Node, Node];
let locks: Locks;
/** For the tests in which the servers disagree. */
let patient: Locks;
let patientClients: RedisClient;
let clock: VirtualClock;
let key: string;
let made = 0;

async function startNode(): Promise<Node> {
  const server = await startRedisServer();
  const proxy = await startFaultProxy(server);
  const client = new Redis(proxy.url);
  client.on('error', () => undefined);
  return { server, proxy, client, direct: new Redis(server.url) };
}

beforeAll(async () => {
  nodes = await Promise.all([startNode(), startNode(), startNode()]);
  locks = createLocks(
    nodes.map(({ client }) => client),
    { ttlMs: 10_000 },
  );
  // From now on all know the scripts.
  for (const fence of [true, false]) {
    const lease = await locks.acquire('known', { fence });
    await lease.renew();
    await lease.release();
  }
});
beforeEach(() => {
  key = `order:lock:${String(made++)}`;
  clock = new VirtualClock();
  const clients = nodes.map(({ client }) => client);
  patientClients = patientQuorum(clients, clock);
  patient = createLocks(patientClients, { ttlMs: 10_000 });
});
afterEach(() => {
  for (const { proxy } of nodes) proxy.flow();
});
afterAll(async () => {
  for (const { client, direct, proxy, server } of nodes) {
    client.disconnect();
    direct.disconnect();
    await proxy.stop();
    await server.stop();
  }
});

const stored = (): Promise<(string | null)[]> => Promise.all(nodes.map(({ direct }) => direct.get(key)));
/** An acquire returns as soon as a majority has granted it. */
const untilAllHave = ({ token }: LockLease): Promise<void> =>
  until('all have it', async () => (await stored()).every((each) => each === token));
/** A vote leaves the slowest server behind. Its reply to a PING follows all that it was sent before. */
const untilCaughtUp = (): Promise<unknown> => Promise.all(nodes.map(({ client }) => client.ping()));

test('one token on all servers; another holder is refused until the release', async () => {
  const lease = await locks.acquire(key);
  await untilAllHave(lease);
  expect(await locks.tryAcquire(key)).toBeNull();
  expect(await lease.renew()).toBe(true);
  expect(await lease.release()).toEqual({ released: true });
  await until('all are free', async () => (await stored()).every((token) => token === null));
});

test('an unresponsive server delays no step', async () => {
  nodes[2].proxy.silence();
  // Waiting for the third server would take the TTL, which outlasts the test.
  const lease = await locks.acquire(key, { ttlMs: 1_800_000 });
  expect(await lease.renew()).toBe(true);
  expect(await lease.release()).toEqual({ released: true });
});

test('another client on one server is outvoted; on two, nothing of ours stays behind', async () => {
  await nodes[0].direct.set(key, 'somebody', 'PX', 30_000);
  const lease = await patient.acquire(key);
  expect(await lease.release()).toEqual({ released: true });
  await nodes[1].direct.set(key, 'somebody', 'PX', 30_000);
  expect(await patient.tryAcquire(key)).toBeNull();
  await untilCaughtUp();
  await until('the third is free', async () => (await nodes[2].direct.get(key)) === null);
  expect(await stored()).toEqual(['somebody', 'somebody', null]);
});

test.each([
  [49, true],
  [51, false],
])('after a split vote, the grant of a server that takes %i ms counts: %s', async (delayMs, counts) => {
  const create = (): InMemoryRedis => new InMemoryRedis({ clock });
  const [held, free, slow] = [create(), create(), create()];
  await held.set(key, 'somebody', 30_000);
  const adapter = Reflect.get<object, typeof ADAPTER>(slow, ADAPTER) as ClientAdapter;
  vi.spyOn(adapter, 'eval').mockImplementationOnce(async (...call) => {
    await clock.advance(delayMs);
    return adapter.eval(...call);
  });
  const lease = await createLocks([held, free, slow]).tryAcquire(key, { ttlMs: 10_000 });
  expect(lease !== null).toBe(counts);
});

test('while one server is down, a vote waits for the slower of the other two', async () => {
  const [near, far, { server }] = nodes;
  const down = new Redis(server.url, { lazyConnect: true });
  down.disconnect();
  far.proxy.silence();
  const quorum = createLocks(patientQuorum([near.client, far.client, down], clock));
  const outcome = quorum.acquire(key, { ttlMs: 10_000 }).catch((error: unknown) => error);
  await near.client.ping();
  await clock.advance(500);
  far.proxy.flow();
  expect(await outcome).toHaveProperty('held', true);
});

test('without a majority the acquire fails, and the error says why', async () => {
  for (const { proxy } of nodes.slice(1)) proxy.silence();
  await expect(locks.acquire(key, { waitMs: 100 })).rejects.toThrow(LockUnavailableError);
  await until('the one that answered is free', async () => (await nodes[0].direct.get(key)) === null);
  const closed = nodes.map(({ server }) => {
    const client = new Redis(server.url, { lazyConnect: true });
    client.disconnect();
    return client;
  });
  await expect(createLocks(closed).acquire(key, { ttlMs: 500 })).rejects.toThrow(LockUnavailableError);
});

test('a lease that most servers have lost is lost at the next renewal', async () => {
  const lease = await patient.acquire(key, { ttlMs: 9_000, renew: true });
  await untilAllHave(lease);
  await Promise.all(nodes.slice(1).map(({ direct }) => direct.del(key)));
  await clock.advance(3_000);
  await until('the loss is heard', () => lease.signal.aborted);
  expect(lease.signal.reason).toMatchObject({ code: 'LOCKPROOF_LOST', reason: 'expired' });
});

/** Outlasts every test, so that only a release can free a key. */
const LONG_TTL_MS = 1_800_000;

test.each<[string, (lease: LockLease) => Promise<unknown>]>([
  ['a renewal', (lease) => lease.renew()],
  ['a renewal by token', ({ token }) => renewLease(patientClients, key, token, LONG_TTL_MS)],
  ['an exact renewal', ({ token }) => renewLease(patientClients, key, token, LONG_TTL_MS, { exact: true })],
  ['a resume', ({ token }) => patient.resume(key, token, { rotate: false })],
  ['a resume that rotates', ({ token }) => patient.resume(key, token)],
])(
  '%s that finds a loss frees the server that still has the token, and spares the next holder',
  async (_, extend) => {
    const lease = await patient.acquire(key, { ttlMs: LONG_TTL_MS });
    await untilAllHave(lease);
    await Promise.all(nodes.slice(1).map(({ direct }) => direct.set(key, 'next')));
    expect(await extend(lease)).toBeFalsy();
    await until('the first is free', async () => (await nodes[0].direct.get(key)) === null);
    await untilCaughtUp();
    expect(await stored()).toEqual([null, 'next', 'next']);
    expect(await lease.release()).toEqual({ released: false, reason: 'taken' });
  },
);

test('a key that was restored during a release by another program is freed, also on a slow server', async () => {
  const lease = await patient.acquire(key, { ttlMs: LONG_TTL_MS });
  await untilAllHave(lease);
  await nodes[0].direct.del(key);
  await lease.renew();
  await untilAllHave(lease);
  // The vote that checks the restore has to end first, or it would find the loss itself.
  await nodes[0].client.ping();
  await untilCaughtUp();
  await Promise.all(nodes.slice(1).map(({ direct }) => direct.del(key)));
  nodes[0].proxy.silence();
  expect(await lease.renew()).toBe(false);
  expect(await lease.release()).toEqual({ released: false, reason: 'absent' });
  nodes[0].proxy.flow();
  await untilCaughtUp();
  expect(await stored()).toEqual([null, null, null]);
});

test('a lease that has lost one of its keys keeps the other until its release', async () => {
  const lease = await patient.acquire([key, `${key}:lost`], { ttlMs: LONG_TTL_MS });
  await untilAllHave(lease);
  await Promise.all(nodes.slice(1).map(({ direct }) => direct.del(`${key}:lost`)));
  expect(await lease.renew()).toBe(false);
  expect(await patient.tryAcquire(key)).toBeNull();
  await lease.release();
  await untilCaughtUp();
  expect(await nodes[0].direct.exists(lease.keys)).toBe(0);
});

test('a failed renewal spares the next lock of an application that reuses its token', async () => {
  const renewal = renewLease(patientClients, key, 'host-1', LONG_TTL_MS);
  await Promise.all(nodes.map(({ client }) => client.set(key, 'host-1', 'PX', LONG_TTL_MS, 'NX')));
  expect(await renewal).toBe(false);
  await clock.advance(1_000);
  await untilCaughtUp();
  expect(await stored()).toEqual(['host-1', 'host-1', 'host-1']);
});

test('a lease outlives a restart of one server after the other, each of which comes back empty', async () => {
  const lease = await patient.acquire(key, { ttlMs: 20_000 });
  for (const { client, direct } of nodes) {
    await direct.flushall();
    expect(await lease.renew()).toBe(true);
    await until('it has the lock again', async () => (await direct.get(key)) === lease.token);
    // The reply to the restore starts a vote that checks it. That must not find the next server empty as well.
    await client.ping();
    await untilCaughtUp();
  }
  expect(await lease.release()).toEqual({ released: true });
  await until('all are free', async () => (await stored()).every((token) => token === null));
});

test('many at once: one holder at a time, and none starves', async () => {
  let holders = 0;
  let most = 0;
  const work = async (): Promise<void> => {
    holders += 1;
    most = Math.max(most, holders);
    await new Promise(setImmediate);
    holders -= 1;
  };
  await Promise.all(Array.from({ length: 8 }, () => locks.withLock(key, { waitMs: 15_000 }, work)));
  expect(most).toBe(1);
});

test('the fence rises whichever servers reply, though their clocks differ', async () => {
  const fences: number[] = [];
  const ahead = 10n ** 9n;
  for (let i = 0; i < 6; i += 1) {
    const silent = nodes[i % 3];
    silent?.proxy.silence();
    const lease = await locks.acquire(key, { fence: true });
    fences.push(lease.fence);
    await lease.release();
    silent?.proxy.flow();
    if (i > 0) continue;
    // As if the clock of the server that replied were ahead by a quarter of an hour.
    const [companion = ''] = await nodes[1].direct.keys(`${key}*fence`);
    await nodes[1].direct.hset(companion, 'fence', String(BigInt(lease.fence) + ahead));
  }
  expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
});

test('another process resumes a lock, under a larger fence', async () => {
  const first = await locks.acquire(key, { fence: true });
  first.letExpire();
  const lease = await locks.resume(key, first.token, { fence: true });
  expect(lease?.fence).toBeGreaterThan(first.fence);
  expect(await lease?.release()).toEqual({ released: true });
  expect(await locks.resume(key, first.token)).toBeNull();
  expect(await locks.inspect(key)).toBeNull();
});

test('an invalid quorum is refused with a hint', () => {
  const [{ client: a }, { client: b }] = nodes;
  expect(() => createLocks([a, b])).toThrow(
    /at least 3 independent servers, got 2: pass one client alone, or more/,
  );
  expect(() => createLocks([a, b, a])).toThrow(/the same client appears twice/);
  expect(() => createLocks([a, b, a.duplicate({ keyPrefix: 'app:', lazyConnect: true })])).toThrow(
    /key prefixes/,
  );
  expect(() => createLocks([a, b, {} as never])).toThrow(/client is an object/);
});

test('inspect does not wait for a silent member', async () => {
  const [first, second] = [new InMemoryRedis({ clock }), new InMemoryRedis({ clock })];
  const silent = { eval: () => new Promise(() => undefined) };
  // No timeout fires unless the clock advances.
  const quorum = createLocks([first, second, silent], { ttlMs: 10_000 });
  expect(await quorum.inspect(key)).toBeNull();
  await quorum.acquire(key);
  await second.pexpire(key, 4_000);
  expect(await quorum.inspect(key)).toMatchObject({ leftMs: 4_000 });
  await second.del(key);
  const split = quorum.inspect(key);
  await clock.advance(100);
  expect(await split).toBeNull();
});

test('a rotated token cannot be resumed again', async () => {
  const first = await locks.acquire(key, { fence: true });
  const second = await locks.resume(key, first.token, { rotate: true, fence: true });
  expect(await locks.resume(key, first.token, { rotate: true })).toBeNull();
  expect(second?.fence).toBeGreaterThan(first.fence);
  expect(await second?.release()).toEqual({ released: true });
});
