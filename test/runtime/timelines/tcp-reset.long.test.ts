/** A TCP reset at each step of each command. The handshake has AUTH and SELECT, whose `OK` a client may give to a pending command. */
import { Redis } from 'ioredis';
import { createLocks, LockUnavailableError, type Locks } from 'lockproof';
import { startFaultProxy, startRedisServer, type FaultProxy } from 'lockproof/testing';
import { afterAll, describe, expect, test } from 'vitest';
import { clientKinds, nameOf } from '../../support/clients.ts';
import { until } from '../../support/until.ts';

const server = await startRedisServer();
const withLogin = ({ host, port }: { host: string; port: number }): string =>
  `redis://:secret@${host}:${port}/3`;
const admin = new Redis(server.url, { db: 3 });
await admin.config('SET', 'requirepass', 'secret');
afterAll(async () => {
  admin.disconnect();
  await server.stop();
});

const TTL_MS = 600_000;
/** For the acquires before the reset, which must survive a busy machine. */
const PATIENT = { waitMs: TTL_MS, fair: false };
const OTHER = 'another holder';

/** Each is called right before the command. */
const RESETS: Record<string, (proxy: FaultProxy) => unknown> = {
  'before the client writes': (proxy) => {
    proxy.cut();
  },
  'before the server reads': async (proxy) => {
    proxy.holdRequests();
    // Clients write within two turns of the event loop.
    for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate);
    proxy.cut();
    proxy.flow();
  },
  'before the reply': (proxy) => proxy.dropReply(),
  'before the reply, and in the next handshake': async (proxy) => {
    await proxy.dropReply();
    await proxy.dropReply();
  },
};

interface Scene {
  locks: Locks;
  key: string;
  /** With the client's prefix. */
  stored: string;
  reset: () => void;
}

function nullIfUnavailable(error: unknown): null {
  if (error instanceof LockUnavailableError) return null;
  throw error;
}

const untilFree = (stored: string): Promise<void> =>
  until('it is free', async () => (await admin.exists(stored)) === 0);

const COMMANDS: Record<string, (scene: Scene) => Promise<void>> = {
  async 'a free lock is acquired, or left free'({ locks, key, stored, reset }) {
    reset();
    const lease = await locks.acquire(key).catch(nullIfUnavailable);
    if (lease) expect(await admin.get(stored)).toBe(lease.token);
    else await untilFree(stored);
  },
  async 'a held lock is not granted'({ locks, key, stored, reset }) {
    await admin.set(stored, OTHER);
    reset();
    expect(await locks.tryAcquire(key).catch(nullIfUnavailable)).toBeNull();
    expect(await admin.get(stored)).toBe(OTHER);
  },
  async 'a confirmed renewal has run'({ locks, key, stored, reset }) {
    const lease = await locks.acquire(key, PATIENT);
    reset();
    if (await lease.renew(3 * TTL_MS).catch(nullIfUnavailable))
      expect(await admin.pttl(stored)).toBeGreaterThan(TTL_MS);
    expect(lease.held).toBe(true);
  },
  async 'a lost lock is not renewed'({ locks, key, stored, reset }) {
    const lease = await locks.acquire(key, PATIENT);
    await admin.set(stored, OTHER);
    reset();
    expect(await lease.renew().catch(nullIfUnavailable)).not.toBe(true);
  },
  async 'a release frees the lock, and reports no loss'({ locks, key, stored, reset }) {
    await expect(locks.withLock(key, PATIENT, reset)).resolves.toBeUndefined();
    await untilFree(stored);
  },
};

const kinds = clientKinds.filter(({ topology, overHttp }) => topology === 'one server' && !overHttp);

describe.concurrent.each(kinds.map((kind) => [nameOf(kind), kind] as const))('%s', (_name, kind) => {
  describe.each(Object.entries(RESETS))('reset %s', (_step, reset) => {
    test.each(Object.entries(COMMANDS))('%s', async (_command, run) => {
      const proxy = await startFaultProxy(server);
      const { client, close } = await kind.connect(withLogin(proxy));
      try {
        const locks = createLocks(client, { ttlMs: TTL_MS });
        const key = crypto.randomUUID();
        await locks.withLock(key, PATIENT, (lease) => lease.renew().catch(nullIfUnavailable));
        await run({ locks, key, stored: (kind.keyPrefix ?? '') + key, reset: () => void reset(proxy) });
      } finally {
        close();
        await proxy.stop();
      }
    });
  });
});
