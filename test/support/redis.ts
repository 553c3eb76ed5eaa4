/** A real Redis of one test file. */
import { Redis, type RedisOptions } from 'ioredis';
import { startRedisServer, type RedisServer } from 'lockproof/testing';
import { afterAll, onTestFinished } from 'vitest';

interface OwnRedis {
  server: RedisServer;
  redis: Redis;
  /** Opens another client, which is closed at the end of the test. */
  connect: (options?: RedisOptions) => Redis;
}

/** Starts a server and connects to it; both end with the file's tests. */
export async function ownRedis(): Promise<OwnRedis> {
  const server = await startRedisServer();
  const redis = new Redis(server.url);
  afterAll(async () => {
    redis.disconnect();
    await server.stop();
  });
  const connect = (options: Omit<RedisOptions, 'replyMapping'> = {}): Redis => {
    const client = new Redis(server.url, options);
    onTestFinished(() => {
      client.disconnect();
    });
    return client;
  };
  return { server, redis, connect };
}
