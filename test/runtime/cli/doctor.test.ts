/** `lockproof doctor` on real servers, each with a fault of its own. */
import { Redis } from 'ioredis';
import { withLock } from 'lockproof';
import { startRedisServer, type RedisServer } from 'lockproof/testing';
import { expect, onTestFinished, test } from 'vitest';
import { lockproof, lockproofHere } from '../../support/hosts/command-line.ts';
import { usedKeys } from '../../eslint-plugin/cli/used-keys.ts';

interface Report {
  problems: number;
  facts: { name: string; level: string; value: string; follows: string }[];
}

async function server(...args: string[]): Promise<RedisServer> {
  const started = await startRedisServer({ args });
  onTestFinished(() => started.stop());
  return started;
}

async function examine(url: string, ...args: string[]): Promise<{ code: number | null; report: Report }> {
  const { code, stdout } = await lockproofHere(['doctor', '--redis', url, '--json', ...args]);
  return { code, report: JSON.parse(stdout) as Report };
}

const problemsIn = ({ facts }: Report): string[] =>
  facts.filter(({ level }) => level === 'problem').map(({ name, value }) => `${name}: ${value}`);

test('a plain server has no problem; only test keys are used, and they are removed', async () => {
  const { url } = await server();
  const keys = await usedKeys(url, async () => {
    const { code, stdout, stderr } = await lockproof(['doctor'], { env: { REDIS_URL: url } });
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(/^✓ version {2}(?:Redis|Valkey) \d/m);
    expect(stdout).toContain('Locks work here.');
  });
  expect(keys.length).toBeGreaterThan(0);
  expect(keys.filter((key) => !key.startsWith('lockproof:doctor:'))).toEqual([]);
  const redis = new Redis(url);
  expect(await redis.dbsize()).toBe(0);
  redis.disconnect();
});

test.each([
  [['--maxmemory', '50mb', '--maxmemory-policy', 'volatile-lru'], 'eviction: volatile-lru, maxmemory 50.00M'],
  [['--cluster-enabled', 'yes'], 'cluster: fail, 0 of 16384 slots'],
])('%j', async (args, problem) => {
  const { url } = await server(...args);
  const { code, report } = await examine(url);
  expect(code).toBe(1);
  expect(problemsIn(report)).toEqual([problem]);
});

test('a replica refuses writes', async () => {
  const master = await server();
  const replica = await server('--replicaof', master.host, String(master.port));
  const { report } = await examine(replica.url);
  expect(problemsIn(report)).toContain('replication: slave');
});

test('the rights are those of the user, on the keys that it may write', async () => {
  const { url } = await server();
  const redis = new Redis(url);
  onTestFinished(() => {
    redis.disconnect();
  });
  await redis.call('ACL', 'SETUSER', 'shop', 'on', '>secret', '~order:*', '&*', '+@all');
  const ofShop = url.replace('//', '//shop:secret@');
  const elsewhere = await examine(ofShop);
  expect(problemsIn(elsewhere.report).join()).toMatch(/^rights: NOPERM .*key/);
  await redis.call('ACL', 'SETUSER', 'shop', '-eval');
  const own = await examine(ofShop, '--prefix', 'order:');
  expect(problemsIn(own.report).join()).toMatch(/^rights: NOPERM .*eval/);
  expect(JSON.stringify([elsewhere, own])).not.toContain('secret');
  expect(await redis.dbsize()).toBe(0);
});

test('a server that refuses the password is named without it', async () => {
  const { url } = await server();
  const redis = new Redis(url);
  await redis.config('SET', 'requirepass', 'right');
  redis.disconnect();
  const { code, stderr } = await lockproofHere(['doctor', '--redis', url.replace('//', '//:wrong@')]);
  expect(code).toBe(2);
  expect(stderr).toMatch(/WRONGPASS/);
  expect(stderr).not.toContain('wrong@');
});

test('a URL argument wins over REDIS_URL, and may have a bare percent sign', async () => {
  const [other, given] = await Promise.all([server(), server('--requirepass', '100%sure')]);
  const run = await lockproofHere(['doctor', given.url.replace('//', '//:100%sure@'), '--json'], {
    env: { REDIS_URL: other.url },
  });
  expect(JSON.parse(run.stdout)).toMatchObject({ redis: given.url, problems: 0, complete: true });
  expect(await lockproofHere(['doctor', given.url, '--redis', other.url])).toMatchObject({ code: 2 });
});

test('a user without a password is examined, not the default user', async () => {
  const { url } = await server('--user', 'shop', 'on', 'nopass', 'allkeys', '+@all', '-evalsha');
  expect(await examine(url.replace('//', '//shop@'))).toMatchObject({ code: 1 });
});

test('under an ACL, it agrees with the runtime and names what it could not check', async () => {
  const { url } = await server();
  const admin = new Redis(url);
  onTestFinished(() => {
    admin.disconnect();
  });
  const asUser = url.replace('//', '//shop:secret@');
  for (const denied of [
    'evalsha',
    'eval',
    'pttl',
    'get',
    'set',
    'del',
    'publish',
    'ping',
    'time',
    '@dangerous',
  ]) {
    await admin.call(
      'ACL',
      'SETUSER',
      'shop',
      'on',
      '>secret',
      'allkeys',
      'allchannels',
      '+@all',
      `-${denied}`,
    );
    const { code } = await examine(asUser);
    await admin.script('FLUSH');
    const redis = new Redis(asUser, { enableReadyCheck: false });
    const renewed = await withLock(redis, denied, { ttlMs: 60_000 }, (lease) => lease.renew()).catch(
      () => false,
    );
    redis.disconnect();
    const works = renewed && (await admin.exists(denied)) === 0;
    expect({ denied, code }).toEqual({ denied, code: works ? 0 : 1 });
  }
  const { code, stdout } = await lockproofHere(['doctor', asUser, '--strict']);
  expect(stdout).toContain('Could not check: eviction, persistence, replication.');
  expect(code).toBe(2);
});
