/** Somebody else on the keys under test: looks at them and changes them beside the client. */
import { Redis, type Cluster } from 'ioredis';

export interface Somebody {
  get(key: string): Promise<string | null>;
  pttl(key: string): Promise<number>;
  set(key: string, value: string, ttlMs: number): Promise<unknown>;
  del(key: string): Promise<unknown>;
  forgetScripts(): Promise<unknown>;
  disconnect(): void;
}

/** Somebody with a connection, which may be one to a Cluster. */
export function somebodyOn(redis: Redis | Cluster): Somebody {
  redis.on('error', () => undefined);
  const primaries = (): Redis[] => (redis instanceof Redis ? [redis] : redis.nodes('master'));
  return {
    get: (key) => redis.get(key),
    pttl: (key) => redis.pttl(key),
    set: (key, value, ttlMs) => redis.set(key, value, 'PX', ttlMs),
    del: (key) => redis.del(key),
    forgetScripts: () => Promise.all(primaries().map((node) => node.script('FLUSH'))),
    disconnect: () => {
      redis.disconnect();
    },
  };
}
