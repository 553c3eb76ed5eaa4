/** Detects a client by its methods: class names vary, and two copies of a library break `instanceof`. */
import { show, wrongType } from '../arguments.js';
import { quorumOf } from '../quorum.js';
import { ADAPTER, type ClientAdapter, type RedisAdapter } from './adapter.js';
import { bun, type BunClient } from './bun.js';
import { evalOnly, type EvalOnlyClient } from './eval-only.js';
import { glide, type GlideClient } from './glide.js';
import { ioredis, type IoredisClient } from './ioredis.js';
import { nodeRedis, type NodeRedisClient } from './node-redis.js';
import { upstash, type UpstashClient } from './upstash.js';

/** A client, or the clients of independent servers that form a quorum. */
export type RedisClient = SingleClient | readonly SingleClient[];

/** A client of ioredis 5 or 6, iovalkey, node-redis 4, 5 or 6, valkey-glide 2, @upstash/redis 1, or Bun. */
type SingleClient =
  IoredisClient | NodeRedisClient | GlideClient | UpstashClient | BunClient | EvalOnlyClient | OwnClient;

/** A client that provides its own adapter, such as `InMemoryRedis`. */
interface OwnClient {
  readonly [ADAPTER]: RedisAdapter;
}

const EXPECTED =
  'pass a client of ioredis, iovalkey, node-redis (4 and later), valkey-glide, @upstash/redis or Bun';

const adapters = new WeakMap<object, ClientAdapter>();
const quorums = new WeakMap<readonly unknown[], RedisAdapter>();

/** Returns the adapter of a client or quorum. Throws a TypeError for an unsupported value. */
export function adapterOf(client: unknown): RedisAdapter {
  if (!Array.isArray(client)) return adapterOfOne(client);
  let quorum = quorums.get(client);
  if (!quorum) {
    quorum = quorumOf(client.map(adapterOfOne));
    quorums.set(client, quorum);
  }
  return quorum;
}

function adapterOfOne(client: unknown): ClientAdapter {
  if (typeof client === 'function') {
    return wrongType(`client is ${show(client)}, not a client: ${EXPECTED}, for example new Redis()`);
  }
  if (typeof client !== 'object' || client === null) {
    return wrongType(`client must be a Redis client, got ${show(client)}: ${EXPECTED}`);
  }
  let adapter = adapters.get(client);
  if (!adapter) {
    adapter = detect(client);
    adapters.set(client, adapter);
  }
  return adapter;
}

function detect(client: object): ClientAdapter {
  const has = (...names: string[]): boolean =>
    names.every((name) => typeof (client as Record<string, unknown>)[name] === 'function');
  const refuse = (what: string, instead = EXPECTED): never => wrongType(`client is ${what}: ${instead}`);

  if (ADAPTER in client) return client[ADAPTER] as ClientAdapter;
  if (has('then')) return refuse('a Promise', 'await it first, then pass the client');
  if (has('invokeScript', 'customCommand')) return glide(client as GlideClient);
  if (has('createScript', 'eval')) return upstash(client as UpstashClient);
  if (isBatch(client, has)) return refuse('a pipeline or a transaction', 'pass the client itself');
  if (has('defineCommand', 'eval', 'evalsha')) return ioredis(client as IoredisClient);
  if (has('sendCommand', 'setNX', 'evalSha')) return detectNodeRedis(client, refuse);
  if (has('send_command') || has('internal_send_command')) {
    return refuse('a client of redis 3 or older, whose commands take callbacks');
  }
  if (has('send', 'getBuffer', 'setnx')) return bun(client as BunClient);
  if (has('eval')) return evalOnly(client as EvalOnlyClient);
  if (has('set')) return refuse('an object without EVAL (a mock?)', `locks need Lua scripts: ${EXPECTED}`);
  return refuse(show(client));
}

/** True for a pipeline or a transaction. */
const isBatch = (client: object, has: (...names: string[]) => boolean): boolean =>
  (client as { isPipeline?: unknown }).isPipeline === true ||
  // A client can be duplicated; ioredis-mock has the other methods of a batch as well.
  (!has('duplicate') && (has('customCommand') || has('exec', 'eval')));

function detectNodeRedis(client: object, refuse: (what: string, instead?: string) => never): ClientAdapter {
  // The `.v4` of a client in legacyMode is a plain object of promise methods.
  const isV4 = Object.getPrototypeOf(client) === Object.prototype;
  if (!('isOpen' in client) && !isV4) {
    return refuse('the legacy() object of node-redis', 'pass the client that it was made from');
  }
  if ((client as { options?: { legacyMode?: boolean } }).options?.legacyMode) {
    return refuse('a node-redis client in legacyMode', 'pass its `.v4`');
  }
  return nodeRedis(client as unknown as NodeRedisClient);
}
