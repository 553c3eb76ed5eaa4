/** A Redis with fault injection. */
import { randomBytes } from 'node:crypto';
import { Redis } from 'ioredis';
import { startFaultProxy, startRedisServer, type FaultProxy } from 'lockproof/testing';
import { connected } from '../connected.js';

/** A client behind its own fault proxy. */
export interface ProxiedClient {
  readonly redis: Redis;
  /** Simulates a network partition: both directions stall, and no error is raised. */
  silence(ms: number): void;
}

export interface BreakableRedis {
  /**
   * @param name a namespace for this client's keys
   * @throws Error that names the server when it does not answer
   */
  connect(name: string): Promise<ProxiedClient>;
  /** Replaces the server with an empty one. On the user's own server, it disconnects the clients and removes their keys. */
  kill(): Promise<void>;
  /** Partitions every client. */
  silence(ms: number): void;
  close(): Promise<void>;
}

/** The embedded databases start in the same process, and can block it for long. */
const CONNECT_MS = 60_000;

/** @param url of a server to use, as in `REDIS_URL`; one is started when it is left out */
export async function openRedis(url?: string): Promise<BreakableRedis> {
  const external = url ? await connected(new Redis(url, { lazyConnect: true }), url) : null;
  let own = url ? null : await startRedisServer();
  const address = new URL(own?.url ?? url ?? '');
  const target = { host: address.hostname, port: Number(address.port || 6379) };
  const prefix = `lockproof-shop:${randomBytes(4).toString('hex')}:`;
  const clients: (ProxiedClient & { readonly proxy: FaultProxy })[] = [];
  /** Restarts are serialised, because each starts a server. */
  let kills = Promise.resolve();

  /** Removes what was written here, and nothing else. */
  const removeKeys = async (redis: Redis): Promise<void> => {
    for await (const keys of redis.scanStream({ match: `${prefix}*` })) {
      if ((keys as string[]).length > 0) await redis.unlink(keys as string[]);
    }
  };
  const killNow = async (): Promise<void> => {
    for (const { proxy } of clients) proxy.refuse();
    if (external) await removeKeys(external);
    if (own) {
      await own.stop();
      own = await startRedisServer();
      target.port = own.port;
    }
    for (const { proxy } of clients) proxy.flow();
  };
  return {
    connect: async (name) => {
      const proxy = await startFaultProxy(target);
      const through = Object.assign(new URL(address), { hostname: proxy.host, port: proxy.port });
      const options = { keyPrefix: `${prefix}${name}:`, lazyConnect: true, connectTimeout: CONNECT_MS };
      const redis = new Redis(through.href, options);
      const silence = (ms: number): void => {
        proxy.silence();
        setTimeout(() => {
          proxy.flow();
        }, ms).unref();
      };
      clients.push({ redis, proxy, silence });
      await connected(redis, address.href);
      return { redis, silence };
    },
    silence: (ms) => {
      for (const client of clients) client.silence(ms);
    },
    kill: () => {
      kills = kills.then(killNow).catch(console.error);
      return kills;
    },
    close: async () => {
      await kills;
      for (const { redis, proxy } of clients) {
        redis.disconnect();
        await proxy.stop();
      }
      if (external) await removeKeys(external);
      external?.disconnect();
      await own?.stop();
    },
  };
}
