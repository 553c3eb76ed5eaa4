/** Clients and wrappers that mix up replies, rename keys or resend commands. */
import { Redis } from 'ioredis';
import { createLocks, releaseLease, renewLease, type SingleClient } from 'lockproof';
import { createClient } from 'redis';
import { createClient as createClient5 } from 'redis-5';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { ownRedis } from '../../support/redis.ts';
import { until } from '../../support/until.ts';
import { forwardEverything } from '../../support/wrappers.ts';

const { server, redis, connect } = await ownRedis();
const TTL = { ttlMs: 600_000 };
const UNAVAILABLE = { code: 'LOCKPROOF_UNAVAILABLE' };
type Eval = (script: string, count: number, ...rest: string[]) => Promise<unknown>;

beforeEach(() => redis.flushall());

describe.each([
  ['a client', (client: Redis): object => client],
  ['a lazy Proxy', forwardEverything],
])('%s', (_name, wrap) => {
  test.each([['OK'], [1], ['1'], [true], [[1]], [[1, 1]]])(
    'takes a stray %j for neither a grant nor a renewal',
    async (stray) => {
      const client = connect();
      const locks = createLocks(wrap(client) as SingleClient, TTL);
      const lease = await locks.acquire('a');
      vi.spyOn(client, 'sendCommand').mockResolvedValue(stray);
      await expect(locks.tryAcquire('a')).rejects.toMatchObject(UNAVAILABLE);
      await expect(lease.renew()).rejects.toMatchObject(UNAVAILABLE);
      await expect(locks.resume('a', lease.token)).rejects.toMatchObject(UNAVAILABLE);
    },
  );
});

test('the reply to an earlier renewal of the same lease confirms no later one', async () => {
  const client = connect();
  const lease = await createLocks(client, TTL).acquire('a');
  const send = vi.spyOn(client, 'sendCommand');
  await lease.renew();
  send.mockReturnValue(send.mock.results.at(-1)?.value);
  await expect(lease.renew()).rejects.toThrow(/mixed up replies/);
});

describe('node-redis', () => {
  /** The object that users hold sends its commands through another. */
  const spyOnCommands = (client: object) =>
    vi.spyOn(
      Reflect.get(client, '_self') as { sendCommand(command: string[]): Promise<unknown> },
      'sendCommand',
    );

  async function open<Client extends { connect(): Promise<unknown>; destroy(): void }>(
    client: Client,
  ): Promise<Client> {
    await client.connect();
    onTestFinished(() => {
      client.destroy();
    });
    return client;
  }

  test.each([
    ['version 5', () => open(createClient5({ url: server.url }))],
    [
      'a client without the repair of version 6.4',
      async () =>
        Object.assign(await open(createClient({ url: server.url })), { _resetDesyncedConnection: undefined }),
    ],
    [
      'a wrapper of version 6.4',
      async () => {
        const client = await open(createClient({ url: server.url }));
        return Object.assign(client, { eval: client.eval.bind(client) });
      },
    ],
  ])('%s takes a stray 1 for no grant', async (_name, connectClient) => {
    const client: SingleClient = await connectClient();
    spyOnCommands(client).mockResolvedValue(1);
    await expect(createLocks(client, TTL).tryAcquire('a')).rejects.toThrow(/mixed up replies/);
  });

  test('version 6.4 gets no command id', async () => {
    const client = await open(createClient({ url: server.url }));
    const send = spyOnCommands(client);
    const lease = await createLocks(client, TTL).acquire('a');
    expect(await lease.release()).toEqual({ released: true });
    expect(send.mock.calls.map(([command]) => command.at(-1))).toEqual([
      '600000',
      expect.not.stringMatching(/^~#/),
    ]);
  });

  test('version 6.4 keeps its replies in order after a listener has thrown', async () => {
    const client = await open(createClient({ url: server.url, RESP: 3 }).on('error', () => undefined));
    await client.subscribe('news', () => {
      throw new Error('a faulty listener');
    });
    await redis.set('a', 'another holder');
    const locks = createLocks(client, TTL);
    const replies = [client.publish('news', 'text'), locks.tryAcquire('a'), client.incr('count')];
    expect(await Promise.all(replies)).toEqual([1, null, 1]);
  });

  test('version 6.4 takes a script that an open MULTI has queued for no grant', async () => {
    const client = await open(createClient({ url: server.url }));
    await client.sendCommand(['MULTI']);
    await expect(createLocks(client, TTL).tryAcquire('a')).rejects.toThrow(/MULTI/);
  });
});

test('a mock may reply with a bare 1, and gets one call for a release by token', async () => {
  const mock = { eval: vi.fn().mockResolvedValue(1) };
  expect(await releaseLease(mock, 'a', 'token')).toEqual({ released: true });
  expect(mock.eval.mock.calls).toEqual([[expect.any(String), 1, 'a', 'token']]);
  expect(await renewLease(mock, 'a', 'token', 1_000)).toBe(true);
});

test('a mock function answers for a real client', async () => {
  const client = connect();
  const stub = vi.spyOn(client, 'eval').mockResolvedValue(1);
  expect(await releaseLease(client, 'a', 'token')).toEqual({ released: true });
  expect(stub).toHaveBeenCalledOnce();
  expect(await createLocks(client, TTL).withLock('a', () => 'done')).toBe('done');
});

async function expectOneHolder(client: SingleClient): Promise<void> {
  await redis.script('FLUSH');
  const locks = createLocks(client, TTL);
  for (const keys of [['a'], ['a', 'b', 'c']]) {
    const lease = await locks.acquire(keys);
    expect(await locks.tryAcquire(keys)).toBeNull();
    expect([await lease.renew(), await lease.renew(), await lease.release()]).toEqual([
      true,
      true,
      { released: true },
    ]);
  }
}

test.each([[['eval']], [['evalsha']], [['eval', 'evalsha']]] as const)(
  'a subclass of ioredis that renames keys in %j has one holder',
  async (methods) => {
    class Tenant extends Redis {}
    for (const method of methods) {
      Reflect.set(
        Tenant.prototype,
        method,
        function (this: Redis, ...[script, count, ...rest]: Parameters<Eval>) {
          return this.call(
            method,
            script,
            count,
            ...rest.map((each, i) => (i < count ? `tenant:${each}` : each)),
          );
        },
      );
    }
    const client = new Tenant(server.url);
    onTestFinished(() => {
      client.disconnect();
    });
    await expectOneHolder(client);
  },
);

test('an eval that is patched after the first use gets every later script', async () => {
  const client = connect();
  const locks = createLocks(client, TTL);
  await locks.withLock('a', () => undefined);
  const renamed: Eval = (script, count, key, ...rest) => redis.eval(script, count, `tenant:${key}`, ...rest);
  Object.assign(client, { eval: renamed });
  await redis.set('tenant:a', 'other');
  expect(await locks.tryAcquire('a')).toBeNull();
});

test('a node-redis client whose eval renames keys has one holder', async () => {
  const client = await createClient({ url: server.url }).connect();
  onTestFinished(() => {
    client.destroy();
  });
  const renamed = (script: string, call: { keys: string[] }) =>
    client.EVAL(script, { ...call, keys: call.keys.map((key) => `tenant:${key}`) });
  await expectOneHolder(Object.assign(client, { eval: renamed }));
});

describe('a wrapper that sends each command twice', () => {
  function connectTwice(between: () => unknown = () => undefined, sender = redis): Redis {
    const twice: Eval = async (...call) => {
      await sender.eval(...call);
      await between();
      return sender.eval(...call);
    };
    return Object.assign(connect(), { eval: twice });
  }

  test.each([['a'], ['{tag}:a'], ['stray}'], [['a', 'b']]])('releases %j, and leaves no key', async (key) => {
    const lease = await createLocks(connectTwice(), TTL).acquire(key);
    expect(await lease.release()).toEqual({ released: true });
    expect(await redis.keys('*')).toEqual([]);
  });

  test("releases an application's token, although the next holder came in between", async () => {
    await redis.set('a', 'token');
    const client = connectTwice(() => redis.set('a', 'next', 'NX'));
    expect(await releaseLease(client, 'a', 'token')).toEqual({ released: true });
    expect(await redis.get('a')).toBe('next');
  });

  test.each([
    ['seat:7', ''],
    ['{show}:seat', ''],
    ['7', 'seat:'],
  ])(
    "shows no key among the application's during the release of %j by token (prefix %j)",
    async (key, keyPrefix) => {
      await redis.set(keyPrefix + key, 'token');
      const seen: string[][] = [];
      const client = connectTwice(async () => seen.push(await redis.keys('*')), connect({ keyPrefix }));
      expect(await releaseLease(client, key, 'token')).toEqual({ released: true });
      expect(seen).toEqual([[expect.stringMatching(/^_\{(?:seat:7|show)\}:lockproof:released:/)], []]);
    },
  );

  test('takes no resent release for a loss where an ACL refuses the receipt', async () => {
    await redis.acl('SETUSER', 'narrow', 'on', '>secret', '+@all', '~job');
    const twice = connectTwice(undefined, connect({ username: 'narrow', password: 'secret' }));
    const locks = createLocks(forwardEverything(twice) as SingleClient, TTL);
    expect(await locks.withLock('job', () => 'done')).toBe('done');
  });

  test('still reports a real loss behind a lazy Proxy', async () => {
    const locks = createLocks(forwardEverything(connectTwice()) as SingleClient, TTL);
    await expect(locks.withLock('a', () => redis.del('a'))).rejects.toMatchObject({ code: 'LOCKPROOF_LOST' });
  });

  test.each([false, true])('releases behind a lazy Proxy too (fence: %s)', async (fence) => {
    for (const client of [connectTwice(), forwardEverything(connectTwice()) as SingleClient]) {
      const lease = await createLocks(client, { ...TTL, fence }).acquire('a');
      expect(await lease.release()).toEqual({ released: true });
      expect(await redis.keys('*:released:*')).toEqual([]);
    }
  });

  test('still reports a real loss', async () => {
    const work = createLocks(connectTwice(), TTL).withLock('a', () => redis.del('a'));
    await expect(work).rejects.toMatchObject({ code: 'LOCKPROOF_LOST' });
  });
});

test.each(['-@scripting', '-del', 'resetkeys'])(
  'a release is retried after an ACL had %s for a moment',
  async (rule) => {
    const allow = (): Promise<unknown> =>
      redis.call('ACL', 'SETUSER', 'app', 'on', '>secret', 'allkeys', '+@all');
    await allow();
    const client = connect({ username: 'app', password: 'secret' });
    const lease = await createLocks(client, TTL).acquire('a');
    await redis.call('ACL', 'SETUSER', 'app', rule);
    expect(await lease.release()).toEqual({ released: false, reason: 'unconfirmed' });
    await client.ping();
    await allow();
    await until('it is free', async () => (await redis.exists('a')) === 0);
  },
);
