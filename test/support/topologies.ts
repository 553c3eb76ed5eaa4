/** Servers as users run them: alone, as a Cluster, behind a Sentinel. Real processes, ended by `stop`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, Redis } from 'ioredis';
import { startRedisServer, type RedisServer } from 'lockproof/testing';
import { requireServer } from '../../scripts/setup/servers.mjs';
import { buildProject } from './project.ts';
import { until } from './until.ts';

/** The servers that the runtime is tested on, by the names of their releases. */
export const servers = {
  'Redis 7.0': () => 'redis-server',
  'Redis 8': () => requireServer('redis-8'),
  'Valkey 9': () => requireServer('valkey-9'),
};
export type ServerName = keyof typeof servers;

export type TopologyName = 'one server' | 'Cluster' | 'Sentinel';

export interface Topology {
  /** Where a client connects first: a server, a node of the Cluster, the Sentinel. */
  readonly url: string;
  /** A new connection that finds every key. */
  connect(): Redis | Cluster;
  stop(): Promise<void>;
}

export const startTopology = {
  'one server': startOne,
  Cluster: startCluster,
  Sentinel: startSentinel,
} satisfies Record<TopologyName, (server: ServerName) => Promise<Topology>>;

async function startOne(server: ServerName): Promise<Topology> {
  const running = await startRedisServer({ binary: servers[server]() });
  return { ...running, connect: () => new Redis(running.url) };
}

/** A primary waits for further replicas otherwise. */
const SYNC_AT_ONCE = ['--repl-diskless-sync-delay', '0'];

const SHARDS = 3;
const SLOTS = 16_384;

interface ClusterNode {
  server: RedisServer;
  /** The name of the node within the Cluster. */
  id: string;
  /** A connection to this node alone. */
  redis: Redis;
}

interface RunningCluster extends Topology {
  /** Each has a third of the slots. */
  readonly shards: readonly { primary: ClusterNode; replica: ClusterNode }[];
}

/** Three primaries with a replica each. */
async function startCluster(server: ServerName = 'Redis 7.0'): Promise<RunningCluster> {
  const startNode = async (): Promise<ClusterNode> => {
    const args = ['--cluster-enabled', 'yes', '--cluster-announce-ip', '127.0.0.1', ...SYNC_AT_ONCE];
    const node = await startRedisServer({ binary: servers[server](), args });
    const redis = new Redis(node.url);
    redis.on('error', () => undefined);
    return { server: node, redis, id: String(await redis.call('CLUSTER', 'MYID')) };
  };
  const startShard = async (): Promise<RunningCluster['shards'][number]> => {
    const [primary, replica] = await Promise.all([startNode(), startNode()]);
    return { primary, replica };
  };
  const shards = await Promise.all(Array.from({ length: SHARDS }, startShard));
  const nodes = shards.flatMap(({ primary, replica }) => [primary, replica]);

  const firstSlot = (shard: number): number => Math.floor((SLOTS * shard) / SHARDS);
  for (const [i, { redis }] of nodes.entries()) await redis.call('CLUSTER', 'SET-CONFIG-EPOCH', i + 1);
  for (const [i, { primary }] of shards.entries()) {
    await primary.redis.call('CLUSTER', 'ADDSLOTSRANGE', firstSlot(i), firstSlot(i + 1) - 1);
  }
  // Each meets all before it: hearing of one another by gossip takes seconds.
  for (const [i, { redis }] of nodes.entries()) {
    for (const { server: other } of nodes.slice(0, i)) {
      await redis.call('CLUSTER', 'MEET', other.host, other.port);
    }
  }
  for (const { primary, replica } of shards) {
    await until('the replica knows its primary', async () =>
      String(await replica.redis.call('CLUSTER', 'NODES')).includes(primary.id),
    );
    await replica.redis.call('CLUSTER', 'REPLICATE', primary.id);
  }
  const seesAll = async ({ redis }: ClusterNode): Promise<boolean> => {
    const [info, seen] = await Promise.all([redis.call('CLUSTER', 'INFO'), redis.call('CLUSTER', 'SHARDS')]);
    return String(info).includes('cluster_state:ok') && (seen as unknown[]).length === SHARDS;
  };
  const allSee = async (): Promise<boolean> => !(await Promise.all(nodes.map(seesAll))).includes(false);
  await until('every node sees the whole Cluster', allSee);
  await untilFollowed(shards.map(({ replica }) => replica.redis));

  const [url = ''] = nodes.map((node) => node.server.url);
  return {
    url,
    shards,
    connect: () => new Cluster([url], { slotsRefreshTimeout: 10_000 }),
    async stop() {
      for (const { redis } of nodes) redis.disconnect();
      await Promise.all(nodes.map((node) => node.server.stop()));
    },
  };
}

/** The name under which the Sentinel knows its primary. */
export const SENTINEL_GROUP = 'orders';

interface RunningSentinel extends Topology {
  readonly primary: RedisServer;
  readonly replica: RedisServer;
}

/** A primary and a replica, watched by one Sentinel. */
async function startSentinel(server: ServerName = 'Redis 7.0'): Promise<RunningSentinel> {
  const binary = servers[server]();
  const primary = await startRedisServer({ binary, args: SYNC_AT_ONCE });
  const replica = await startRedisServer({
    binary,
    args: ['--replicaof', `${primary.host} ${String(primary.port)}`],
  });
  const connection = new Redis(replica.url);
  await untilFollowed([connection]);
  connection.disconnect();
  const { folder, remove } = buildProject();
  const file = join(folder, 'sentinel.conf');
  writeFileSync(
    file,
    [
      `sentinel monitor ${SENTINEL_GROUP} ${primary.host} ${String(primary.port)} 1`,
      // A busy machine is no reason for a fail-over.
      `sentinel down-after-milliseconds ${SENTINEL_GROUP} 60000`,
    ].join('\n'),
  );
  const sentinel = await startRedisServer({ binary, args: [file, '--sentinel'] });
  const { host, port, url } = sentinel;
  const control = new Redis(url, { enableReadyCheck: false });
  // It takes 10 s for a fail-over otherwise, and does nothing for 30 s when it was held up for 2 s.
  const haste = ['INFO-PERIOD', '300', 'PUBLISH-PERIOD', '300', 'TILT-TRIGGER', '60000'];
  await control.call('SENTINEL', 'DEBUG', ...haste);
  control.disconnect();
  return {
    url,
    primary,
    replica,
    connect: () => new Redis({ sentinels: [{ host, port }], name: SENTINEL_GROUP }),
    async stop() {
      await sentinel.stop();
      await Promise.all([primary.stop(), replica.stop()]);
      remove();
    },
  };
}

const untilFollowed = (replicas: readonly Redis[]): Promise<void> =>
  until('the replicas follow', async () => {
    const infos = await Promise.all(replicas.map((redis) => redis.info('replication')));
    return infos.every((info) => info.includes('master_link_status:up'));
  });
