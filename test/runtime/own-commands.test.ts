/** With `throws` or `exact`, a call by token replaces the application's own command, and so behaves as its client does. */
import { createHook } from 'node:async_hooks';
import { inspect } from 'node:util';
import { releaseLease, renewLease, tryAcquireLease, type RedisClient, type StoredToken } from 'lockproof';
import { answerLockScripts } from 'lockproof/testing';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { clientKinds, nameOf, type Connected } from '../support/clients.ts';
import { useFaultyRedis } from '../support/faulty-redis.ts';
import { hear } from '../support/hear.ts';
import { startTopology, type Topology, type TopologyName } from '../support/topologies.ts';
import { until } from '../support/until.ts';

/** The command that every client spells alike. */
interface Commands {
  set(key: unknown, value: unknown): Promise<unknown>;
}

const TOKENS = {
  'an empty string': '',
  'a binary Buffer': Buffer.from([0xff, 0x00, 0xfe]),
  'a Buffer of text': Buffer.from('订单'),
  'an empty Buffer': Buffer.alloc(0),
  'a Uint8Array': new Uint8Array([1, 2, 0xff]),
  zero: 0,
  'a fraction': 0.1 + 0.2,
  'a number above the safe integers': 2 ** 60,
  NaN,
  null: null,
  undefined,
  true: true,
  'a Date': new Date(0),
  'an object': { pid: 7 },
} as unknown as Record<string, StoredToken>;

const release = (client: RedisClient, key: string, token: StoredToken = 'secret-token') =>
  releaseLease(client, key, token, { throws: true });
const renew = (client: RedisClient, key: string, token: StoredToken = 'secret-token') =>
  renewLease(client, key, token, 60_000, { exact: true });
const errorOf = (command: Promise<unknown>): Promise<Error> =>
  command.then(
    () => expect.unreachable('the command has succeeded'),
    (error: unknown) => error as Error,
  );

describe.each(Object.keys(startTopology) as TopologyName[])('%s', (name) => {
  let topology: Topology;
  let observer: ReturnType<Topology['connect']>;
  beforeAll(async () => {
    topology = await startTopology[name]('Redis 7.0');
    observer = topology.connect();
  });
  afterAll(async () => {
    observer.disconnect();
    await topology.stop();
  });

  const kinds = clientKinds.filter((kind) => kind.topology === name);
  describe.each(kinds.map((kind) => [nameOf(kind), kind] as const))('%s', (key, kind) => {
    const fullKey = (kind.keyPrefix ?? '') + key;
    let connected: Connected;
    let client: RedisClient & Commands;
    beforeAll(async () => {
      connected = await kind.connect(topology.url);
      client = connected.client as typeof client;
    });
    afterAll(() => {
      connected.close();
    });

    test('renews and releases every value that its SET stores', async () => {
      hear('lost');
      const stored: string[] = [];
      for (const [what, token] of Object.entries(TOKENS)) {
        // The stand-ins for Bun and for Upstash's server store these through ioredis, which the real ones do not.
        if (kind.library === 'Bun' && (token === null || token === undefined || token === 2 ** 60)) continue;
        if (kind.overHttp && (token === undefined || token === 2 ** 60 || Number.isNaN(token))) continue;
        try {
          await client.set(key, token);
        } catch {
          continue;
        }
        stored.push(what);
        expect(await renewLease(client, key, 'other', 60_000, { exact: true }), what).toBe(false);
        expect(await renewLease(client, key, token, 60_000, { exact: true }), what).toBe(true);
        expect(await observer.pttl(fullKey), what).toBeGreaterThan(0);
        expect(await releaseLease(client, key, token, { throws: true }), what).toEqual({ released: true });
        expect(await observer.exists(fullKey), what).toBe(0);
      }
      expect(stored).toEqual(expect.arrayContaining(['an empty string', 'a binary Buffer', 'zero']));
    });

    test('renews and releases under every key that its SET takes', async () => {
      // node-redis 4 and 5 send every command on the empty string to a random node of a Cluster, until their retries run out.
      const empty = name === 'Cluster' && /^node-redis [45]/.test(key) ? Buffer.alloc(0) : '';
      const keys = [empty, Buffer.from([0xff, 0x01]), { toString: () => 'an id' }] as unknown as string[];
      let stored = 0;
      for (const odd of keys) {
        try {
          await client.set(odd, 'secret-token');
        } catch {
          continue;
        }
        stored += 1;
        expect(await renew(client, odd)).toBe(true);
        expect(await release(client, odd)).toEqual({ released: true });
      }
      expect(stored).toBeGreaterThanOrEqual(2);
    });

    test('takes a binary token without an option too', async () => {
      const token = TOKENS['a binary Buffer'];
      await client.set(key, token);
      expect(await renewLease(client, key, token, 60_000)).toBe(true);
      expect(await releaseLease(client, key, token)).toEqual({ released: true });
    });

    test('records a loss, unless the token is missing', async () => {
      const losses = hear('lost');
      await observer.set(fullKey, 'other');
      for (const token of [null, undefined]) {
        expect(await releaseLease(client, key, token, { throws: true })).toMatchObject({ reason: 'absent' });
        expect(await renewLease(client, key, token, 60_000, { exact: true })).toBe(false);
      }
      expect(losses).toEqual([]);
      expect(await release(client, key, '')).toEqual({ released: false, reason: 'taken' });
      expect(await renew(client, key, TOKENS['a binary Buffer'])).toBe(false);
      expect(losses).toMatchObject([{ at: 'release' }, { at: 'renewal' }]);
      expect(await observer.getdel(fullKey)).toBe('other');
    });

    test.runIf(/ioredis|iovalkey|node-redis/.test(kind.library))(
      'a token that its SET cannot store as one value holds nothing',
      async () => {
        const losses = hear('lost');
        const tokens: unknown[] = [['t', 'x'], ['t'], [], { toString: 1 }, Object.create(null), () => 't'];
        if (kind.library.includes('node-redis')) tokens.push(true, { value: 't' }, new Uint8Array([116]));
        await observer.set(fullKey, 't');
        for (const token of tokens as StoredToken[]) {
          expect(await release(client, key, token)).toEqual({ released: false, reason: 'absent' });
          expect(await renew(client, key, token)).toBe(false);
        }
        expect(losses).toEqual([]);
        expect(await observer.pttl(fullKey)).toBe(-1);
        await observer.del(fullKey);
      },
    );

    test("rejects with the client's error if Redis refuses, without the token", async () => {
      await observer.rpush(fullKey, 'a list');
      const reader = client as unknown as Record<'get' | 'getBuffer', (key: string) => Promise<unknown>>;
      const own = await errorOf(reader[kind.library === 'Bun' ? 'getBuffer' : 'get'](key));
      for (const call of [release, renew]) {
        const error = await errorOf(call(client, key));
        expect(error.constructor).toBe(own.constructor);
        expect(error.message).toContain('WRONGTYPE');
        expect(inspect(error, { depth: 9 })).not.toContain('secret-token');
      }
      await observer.del(fullKey);
    });

    test('refused single attempts create no key', async () => {
      const queue = `${fullKey}{${fullKey}}:lockproof:v3:queue`;
      // The holders are other code and this runtime.
      for (const holder of ['1', `${'v'.repeat(22)}.~`]) {
        await observer.set(fullKey, holder);
        for (let i = 0; i < 3; i++) expect(await tryAcquireLease(client, key, { ttlMs: 60_000 })).toBeNull();
        expect(await observer.exists(queue)).toBe(0);
      }
      await observer.del(fullKey);
    });

    // The stand-in for Bun words this error itself.
    test.skipIf(kind.library === 'Bun' || kind.hangsWhenClosed)(
      "rejects with the client's error once that is closed",
      async () => {
        connected.close();
        const write = async () => client.set(key, 'a value');
        await errorOf(write());
        const own = await errorOf(write());
        for (const call of [release, renew]) {
          const error = await errorOf(call(client, key));
          expect([error.constructor, error.message]).toEqual([own.constructor, own.message]);
        }
      },
    );
  });
});

describe('in an outage', () => {
  const faulty = useFaultyRedis();

  test('they outlast the time limit of the other calls', async () => {
    const redis = await faulty.connect();
    await redis.mset('a', 'secret-token', 'b', 'secret-token');
    faulty.proxy.holdRequests();
    const calls = Promise.all([release(redis, 'a'), renew(redis, 'b')]);
    await expect(renewLease(redis, 'b', 'secret-token', 60_000)).rejects.toThrow('no reply within');
    faulty.proxy.flow();
    expect(await calls).toEqual([{ released: true }, true]);
  });

  test.each(['node-redis 4', 'node-redis 5', 'node-redis 6'])(
    'they are not resent after %s has given up',
    async (library) => {
      const kind = clientKinds.find((each) => each.library === library);
      const { client, close } = (await kind?.connect(faulty.proxy.url)) ?? expect.unreachable();
      onTestFinished(close);
      await faulty.direct.set('b', 'secret-token');
      faulty.proxy.holdReplies();
      const errors = Promise.all([errorOf(release(client, 'a')), errorOf(renew(client, 'b'))]);
      await until('both have run', async () => (await faulty.direct.pttl('b')) > 0);
      faulty.proxy.refuse();
      for (const { message } of await errors) expect(message).toMatch(/closed unexpectedly|ECONNRESET/);
    },
  );
});

test.each([new Error('down'), 'a string'])(
  'they reject with %s itself, and start no timer',
  async (reason) => {
    const client = { eval: vi.fn().mockRejectedValue(reason) };
    let timers = 0;
    const hook = createHook({ init: (_id, type) => (timers += Number(type === 'Timeout')) }).enable();
    const errors = await Promise.all([errorOf(release(client, 'job')), errorOf(renew(client, 'job'))]);
    hook.disable();
    for (const error of errors) expect(error).toBe(reason);
    expect(timers).toBe(0);
    expect(client.eval).toHaveBeenCalledTimes(2);
  },
);

test("a double's del is not called for the missing token of a refused acquire", async () => {
  const double = answerLockScripts({ del: vi.fn() });
  const outcome = await releaseLease(double as unknown as RedisClient, 'job', null, { throws: true });
  expect(outcome).toEqual({ released: false, reason: 'absent' });
  expect(double.del).not.toHaveBeenCalled();
});
