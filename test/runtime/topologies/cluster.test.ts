/** What becomes of leases when a Cluster changes under them, for every client that knows Clusters. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, type Redis } from 'ioredis';
import { createLocks, tryAcquireLease, type LockLease } from 'lockproof';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { readAddress } from '../../../runtime/src/cli/redis/address.ts';
import { Deployment } from '../../../runtime/src/cli/redis/deployment.ts';
import { Watch } from '../../../runtime/src/cli/watch/stream.ts';
import { COMMAND_TIMEOUT_MS } from '../../../runtime/src/timeout.ts';
import { connectEvery, type EveryClient } from '../../support/every-client.ts';
import { replicate, stopReplication } from '../../support/fail-over.ts';
import { hear } from '../../support/hear.ts';
import { somebodyOn, type Somebody } from '../../support/other-client.ts';
import { startTopology } from '../../support/topologies.ts';
import { until } from '../../support/until.ts';

let cluster: Awaited<ReturnType<(typeof startTopology)['Cluster']>>;
let clients: EveryClient;
let somebody: Somebody;

beforeAll(async () => {
  cluster = await startTopology.Cluster('Redis 7.0');
  somebody = somebodyOn(cluster.connect());
  clients = await connectEvery('Cluster', cluster);
});
afterAll(async () => {
  clients.close();
  somebody.disconnect();
  await cluster.stop();
});

/** A hash tag whose slot belongs to a shard. */
async function tagOn(shard: number, name = 'order'): Promise<{ tag: string; slot: number }> {
  const { primary } = cluster.shards[shard] ?? {};
  for (let n = 0; ; n += 1) {
    const tag = `{${name} ${String(n)}}`;
    const slot = Number(await primary?.redis.call('CLUSTER', 'KEYSLOT', tag));
    if (Math.floor((slot * cluster.shards.length) / 16_384) === shard) return { tag, slot };
  }
}

const untilItFollows = ({ redis }: { redis: Redis }): Promise<void> =>
  until('the old primary follows the new one', async () =>
    (await redis.info('replication')).includes('role:slave'),
  );

test('several keys that may be in different slots are refused before anything is sent', async () => {
  const refused = clients.all('LOCKPROOF_ARGUMENT');
  expect(await clients.codes((client) => tryAcquireLease(client, ['a', 'b'], { ttlMs: 1_000 }))).toEqual(
    refused,
  );
});

test('lockproof watch follows all primaries', async () => {
  const address = readAddress(cluster.url);
  if (!address) throw new Error(cluster.url);
  const watch = new Watch(await Deployment.open(address), () => undefined, []);
  onTestFinished(watch.close);
  await watch.start();
  const { measures } = watch.reporter;
  const tags = await Promise.all([0, 1, 2].map((shard) => tagOn(shard)));
  const leases = (await Promise.all(tags.map(({ tag }) => clients.acquire(tag, 30_000)))).flat();
  await Promise.all(leases.map((lease) => lease.release()));
  const seen = (): number => measures.all.reduce((sum, { holdMs }) => sum + (holdMs?.count ?? 0), 0);
  await until('each hold has been seen', () => seen() === leases.length);
});

test('a lease outlives the move of its slot to another shard', async () => {
  const { tag, slot } = await tagOn(0);
  const leases = await clients.acquire(tag, 30_000);
  const [from, to] = cluster.shards.map(({ primary }) => primary);
  if (!from || !to) throw new Error('no two shards');
  await to.redis.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', from.id);
  await from.redis.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', to.id);
  expect(await clients.answers(leases, (lease) => lease.renew())).toEqual(clients.all(true));

  const keys = (await from.redis.call('CLUSTER', 'GETKEYSINSLOT', slot, 1_000)) as string[];
  expect(keys.length).toBeGreaterThanOrEqual(leases.length);
  const { host, port } = to.server;
  await from.redis.call('MIGRATE', host, port, '', 0, 5_000, 'KEYS', ...keys);
  expect(await clients.answers(leases, (lease) => lease.renew())).toEqual(clients.all(true));

  for (const node of [to, from]) await node.redis.call('CLUSTER', 'SETSLOT', slot, 'NODE', to.id);
  expect(await clients.answers(leases, (lease) => lease.renew())).toEqual(clients.all(true));
  expect(await clients.answers(leases, (lease) => lease.release())).toEqual(clients.all({ released: true }));
  expect(await to.redis.call('CLUSTER', 'COUNTKEYSINSLOT', slot)).toBe(0);
});

test("ioredis gives up on a moving slot in time for a release's second attempt", () => {
  const { maxRedirections, retryDelayOnTryAgain } = new Cluster([cluster.url], { lazyConnect: true }).options;
  expect(Number(maxRedirections) * Number(retryDelayOnTryAgain)).toBeLessThan(COMMAND_TIMEOUT_MS / 2);
});

/** The runtime reads the timer of its time limits from `node:timers` when it loads. */
const { startTimer, realTimer } = vi.hoisted(() => {
  const timers = process.getBuiltinModule('node:timers');
  const real = timers.setTimeout as (fn: () => void, ms: number) => NodeJS.Timeout;
  const spy = vi.fn(real);
  Object.assign(timers, { setTimeout: spy });
  return { startTimer: spy, realTimer: real };
});

/** A busy machine delays each of ioredis's 16 retries, and their sum may then exceed the timeout of a release. */
function extendCommandTimeout(): void {
  startTimer.mockClear();
  startTimer.mockImplementation((fn, ms) => realTimer(fn, ms === COMMAND_TIMEOUT_MS + 1 ? 30_000 : ms));
  onTestFinished(() => {
    expect(startTimer).toHaveBeenCalledWith(expect.any(Function), COMMAND_TIMEOUT_MS + 1);
    startTimer.mockReset();
  });
}

test('while a slot moves, locks are acquired, handed over and fenced', async () => {
  extendCommandTimeout();
  const { tag, slot } = await tagOn(0, 'moving');
  const [from, to] = cluster.shards.map(({ primary }) => primary);
  if (!from || !to) throw new Error('no two shards');
  const options = { ttlMs: 60_000, waitMs: 60_000, fence: true };
  const before = await clients.locks((client, i) =>
    createLocks(client, options).acquire(`${tag} ${String(i)}`),
  );
  await to.redis.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', from.id);
  await from.redis.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', to.id);
  const next = clients.locks((client, i) => createLocks(client, options).acquire(`${tag} ${String(i)}`));
  expect(await clients.answers(before, (lease) => lease.release())).toEqual(clients.all({ released: true }));
  const during = await next;
  const rises = ({ fence }: LockLease, i: number): boolean => fence > (before[i]?.fence ?? Infinity);
  expect(await clients.answers(during, rises)).toEqual(clients.all(true));
  expect(await clients.answers(during, (lease) => lease.release())).toEqual(clients.all({ released: true }));
  for (const node of [to, from]) await node.redis.call('CLUSTER', 'SETSLOT', slot, 'STABLE');
});

test('a lease outlives a fail-over', async () => {
  const { tag } = await tagOn(1);
  const leases = await clients.acquire(tag, 30_000);
  const { primary, replica } = cluster.shards[1] ?? {};
  if (!primary || !replica) throw new Error('no second shard');
  await replicate(primary.redis, `${tag} known`);
  await replica.redis.call('CLUSTER', 'FAILOVER', 'TAKEOVER');
  await untilItFollows(primary);
  expect(await clients.answers(leases, (lease) => lease.renew())).toEqual(clients.all(true));
  expect(await clients.answers(leases, (lease) => lease.release())).toEqual(clients.all({ released: true }));
});

test('a fail-over that loses the lock: another holder acquires it, and the next renewal detects that', async () => {
  const { tag } = await tagOn(2);
  const { primary, replica } = cluster.shards[2] ?? {};
  if (!primary || !replica) throw new Error('no third shard');
  const lost = hear('lost');
  await stopReplication(primary.redis, replica.redis);
  const leases = await clients.acquire(tag, 15_000);
  await replica.redis.call('CLUSTER', 'FAILOVER', 'TAKEOVER');
  await untilItFollows(primary);
  const others = await clients.acquire(tag, 30_000);
  await until('all have heard it', () => leases.every(({ held }) => !held));
  // Redis said so, and not the deadline.
  expect(lost.map(({ at }) => at)).toEqual(leases.map(() => 'renewal'));
  expect(await clients.answers(leases, (lease) => lease.release())).toEqual(
    clients.all({ released: false, reason: 'taken' }),
  );
  expect(await clients.answers(others, (lease) => lease.release())).toEqual(clients.all({ released: true }));
});

test('a primary that dies: a lease is held just as long as Redis has it', async () => {
  const { tag } = await tagOn(1);
  const ttlMs = 6_000;
  const leases = await clients.acquire(tag, ttlMs);
  // Since the fail-over above, the roles are the other way round.
  const { primary: replica, replica: primary } = cluster.shards[1] ?? {};
  if (!primary || !replica) throw new Error('no second shard');
  await replicate(primary.redis, `${tag} known`);
  process.kill(primary.server.pid, 'SIGKILL');
  await replica.redis.call('CLUSTER', 'FAILOVER', 'TAKEOVER');
  await sleep(ttlMs + 500);
  const holds = await clients.answers(leases, ({ held }) => held);
  const stored = async ({ key, token }: LockLease, i: number): Promise<boolean> =>
    (await somebody.get(`${clients.kinds[i]?.keyPrefix ?? ''}${key}`)) === token;
  expect(await clients.answers(leases, stored)).toEqual(holds);
  // node-redis looks for a new primary only when the old one replies; version 6 also after some seconds.
  expect(holds).toMatchObject({
    'ioredis 5': true,
    'ioredis 6': true,
    'iovalkey 0.4': true,
    'node-redis 4': false,
    'node-redis 5': false,
    'valkey-glide 2': true,
  });
});
