/** Every client library, version and topology that the runtime supports: the one table of the contract test. */
import { Redis as UpstashRedis } from '@upstash/redis';
import { GlideClient, GlideClusterClient, Logger } from '@valkey/valkey-glide';
import * as ioredis5 from 'ioredis-5';
import * as ioredis6 from 'ioredis';
import * as iovalkey from 'iovalkey';
import type { RedisClient } from 'lockproof';
import * as redis5 from 'redis-5';
import * as redis4 from 'redis-4';
import * as redis6 from 'redis';
import { BunShaped } from './bun-shaped.ts';
import { SENTINEL_GROUP, type TopologyName } from './topologies.ts';
import { startUpstashFront } from './upstash-front.ts';

export interface Connected {
  client: RedisClient;
  /** Ends the connection without waiting for anything. */
  close: () => void;
}

export interface ClientKind {
  /** The library and its major version. */
  library: string;
  topology: TopologyName;
  /** An option that changes how commands are sent or answered, or another kind of connection. */
  with?: string;
  /** What the client puts before every key. */
  keyPrefix?: string;
  /** Without a connection, it can't tell a request that never arrived from one whose answer is missing. */
  overHttp?: boolean;
  /** Its commands never settle once it is closed. */
  hangsWhenClosed?: boolean;
  connect: (url: string) => Promise<Connected>;
}

export const nameOf = (kind: ClientKind): string => [kind.library, kind.with].filter(Boolean).join(' with ');

/** Its clients connect by themselves, which takes a while on a busy machine. */
async function ioredis(client: RedisClient & { on: unknown; disconnect(): void }): Promise<Connected> {
  const emitter = client as ioredis5.Redis;
  emitter.on('error', () => undefined);
  await new Promise<void>((resolve) => emitter.once('ready', resolve));
  return {
    client,
    close: () => {
      client.disconnect();
    },
  };
}

interface NodeRedis {
  on(event: 'error', listener: () => void): unknown;
  connect(): Promise<unknown>;
  disconnect?(): Promise<unknown>;
  destroy?(): unknown;
}

/** node-redis 4 has `disconnect`, 5 and later `destroy`. A closed client answers with errors of its own. */
async function nodeRedis(client: RedisClient & NodeRedis): Promise<Connected> {
  client.on('error', () => undefined);
  await client.connect();
  let open = true;
  return {
    client,
    close: () => {
      if (!open) return;
      open = false;
      Promise.resolve(client.destroy ? client.destroy() : client.disconnect?.()).catch(() => undefined);
    },
  };
}

/** A busy machine may take longer than a second to tell who has which slots. */
const PATIENT = { slotsRefreshTimeout: 10_000 };

const addressOf = (url: string): { host: string; port: number } => {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
};
const clusterOf = (url: string) => {
  const socket = { connectTimeout: 60_000 };
  return { rootNodes: [{ url, socket }], defaults: { socket } };
};
const behindSentinel = (url: string) => ({ sentinels: [addressOf(url)], name: SENTINEL_GROUP });
/** By itself it gives up after 250 ms, which a busy machine takes. */
function glideTo(url: string) {
  const { password, pathname } = new URL(url);
  const login = password && { credentials: { password }, databaseId: Number(pathname.slice(1)) };
  return {
    addresses: [addressOf(url)],
    requestTimeout: 2_000,
    advancedConfiguration: { connectionTimeout: 20_000 },
    ...login,
  };
}
const sentinelOf = (url: string) => ({ sentinelRootNodes: [addressOf(url)], name: SENTINEL_GROUP });

// It would tell of each script that a server has forgotten.
Logger.setLoggerConfig('off');

const glide = (client: GlideClient | GlideClusterClient): Connected => ({
  client,
  close: () => {
    client.close();
  },
});

/** A pool that is destroyed with commands in flight later throws from its clean-up timer. */
const NO_CLEANUP = { cleanupDelay: 3_600_000 };

const one = 'one server';

export const clientKinds: readonly ClientKind[] = [
  { library: 'ioredis 5', topology: one, connect: (url) => ioredis(new ioredis5.Redis(url)) },
  {
    library: 'ioredis 5',
    topology: one,
    with: 'auto-pipelining',
    connect: (url) => ioredis(new ioredis5.Redis(url, { enableAutoPipelining: true })),
  },
  {
    library: 'ioredis 5',
    topology: one,
    with: 'keyPrefix',
    keyPrefix: 'app:',
    connect: (url) => ioredis(new ioredis5.Redis(url, { keyPrefix: 'app:' })),
  },
  {
    library: 'ioredis 5',
    topology: one,
    with: 'numbers as strings',
    connect: (url) => ioredis(new ioredis5.Redis(url, { stringNumbers: true })),
  },
  {
    library: 'ioredis 5',
    topology: 'Cluster',
    connect: (url) => ioredis(new ioredis5.Cluster([url], PATIENT)),
  },
  {
    library: 'ioredis 5',
    topology: 'Cluster',
    with: 'keyPrefix and auto-pipelining',
    hangsWhenClosed: true,
    keyPrefix: 'app:',
    connect: (url) =>
      ioredis(new ioredis5.Cluster([url], { ...PATIENT, keyPrefix: 'app:', enableAutoPipelining: true })),
  },
  {
    library: 'ioredis 5',
    topology: 'Sentinel',
    connect: (url) => ioredis(new ioredis5.Redis(behindSentinel(url))),
  },
  { library: 'ioredis 6', topology: one, connect: (url) => ioredis(new ioredis6.Redis(url)) },
  {
    library: 'ioredis 6',
    topology: 'Cluster',
    connect: (url) => ioredis(new ioredis6.Cluster([url], PATIENT)),
  },
  {
    library: 'ioredis 6',
    topology: 'Sentinel',
    connect: (url) => ioredis(new ioredis6.Redis(behindSentinel(url))),
  },
  {
    library: 'ioredis 6',
    topology: 'Sentinel',
    with: 'failoverDetector',
    connect: (url) => ioredis(new ioredis6.Redis({ ...behindSentinel(url), failoverDetector: true })),
  },
  { library: 'iovalkey 0.4', topology: one, connect: (url) => ioredis(new iovalkey.Redis(url)) },
  {
    library: 'iovalkey 0.4',
    topology: one,
    with: 'keyPrefix',
    keyPrefix: 'app:',
    connect: (url) => ioredis(new iovalkey.Redis(url, { keyPrefix: 'app:' })),
  },
  {
    library: 'iovalkey 0.4',
    topology: 'Cluster',
    connect: (url) => ioredis(new iovalkey.Cluster([url], PATIENT)),
  },
  {
    library: 'iovalkey 0.4',
    topology: 'Sentinel',
    connect: (url) => ioredis(new iovalkey.Redis(behindSentinel(url))),
  },
  { library: 'node-redis 4', topology: one, connect: (url) => nodeRedis(redis4.createClient({ url })) },
  {
    library: 'node-redis 4',
    topology: 'Cluster',
    connect: (url) => nodeRedis(redis4.createCluster(clusterOf(url))),
  },
  { library: 'node-redis 5', topology: one, connect: (url) => nodeRedis(redis5.createClient({ url })) },
  {
    library: 'node-redis 5',
    topology: one,
    with: 'answers as buffers',
    connect: (url) => {
      const typeMapping = { [redis5.RESP_TYPES.BLOB_STRING]: Buffer };
      return nodeRedis(redis5.createClient({ url, commandOptions: { typeMapping } }));
    },
  },
  {
    library: 'node-redis 5',
    topology: one,
    with: 'a pool',
    connect: (url) => nodeRedis(redis5.createClientPool({ url }, NO_CLEANUP)),
  },
  {
    library: 'node-redis 5',
    topology: 'Cluster',
    connect: (url) => nodeRedis(redis5.createCluster(clusterOf(url))),
  },
  {
    library: 'node-redis 5',
    topology: 'Sentinel',
    connect: (url) => nodeRedis(redis5.createSentinel(sentinelOf(url))),
  },
  { library: 'node-redis 6', topology: one, connect: (url) => nodeRedis(redis6.createClient({ url })) },
  {
    library: 'node-redis 6',
    topology: one,
    with: 'a pool',
    connect: (url) => nodeRedis(redis6.createClientPool({ url }, NO_CLEANUP)),
  },
  {
    library: 'node-redis 6',
    topology: 'Cluster',
    connect: (url) => nodeRedis(redis6.createCluster(clusterOf(url))),
  },
  {
    library: 'node-redis 6',
    topology: 'Sentinel',
    connect: (url) => nodeRedis(redis6.createSentinel(sentinelOf(url))),
  },
  {
    library: 'node-redis 6',
    topology: one,
    with: 'keyPrefix',
    keyPrefix: 'app:',
    connect: (url) => nodeRedis(redis6.createClient({ url, keyPrefix: 'app:' })),
  },
  {
    library: 'node-redis 6',
    topology: 'Cluster',
    with: 'keyPrefix',
    keyPrefix: 'app:',
    connect: (url) => nodeRedis(redis6.createCluster({ ...clusterOf(url), keyPrefix: Buffer.from('app:') })),
  },
  {
    library: 'node-redis 6',
    topology: 'Sentinel',
    with: 'keyPrefix',
    keyPrefix: 'app:',
    connect: (url) => nodeRedis(redis6.createSentinel({ ...sentinelOf(url), keyPrefix: 'app:' })),
  },
  {
    library: 'valkey-glide 2',
    topology: one,
    connect: async (url) => glide(await GlideClient.createClient(glideTo(url))),
  },
  {
    library: 'valkey-glide 2',
    topology: 'Cluster',
    connect: async (url) => glide(await GlideClusterClient.createClient(glideTo(url))),
  },
  {
    library: '@upstash/redis 1',
    topology: one,
    overHttp: true,
    connect: async (url) => {
      const front = await startUpstashFront(url);
      return {
        client: new UpstashRedis({ url: front.url, token: 'any', retry: { retries: 1 } }),
        close: () => {
          front.stop();
        },
      };
    },
  },
  {
    library: 'Bun',
    topology: one,
    connect: (url) => {
      const client = new BunShaped(url);
      return Promise.resolve({
        client,
        close: () => {
          client.close();
        },
      });
    },
  },
];
