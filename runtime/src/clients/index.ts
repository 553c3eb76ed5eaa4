/**
 * Detects a client by reading its properties. Class names vary, two copies of a library break `instanceof`, and a Proxy need not
 * forward `in`. A library's adapter is used only if the state that it reads is visible; any other wrapper is opaque.
 */
import { show, wrongType } from '../arguments.ts';
import { getOrCreate } from '../get-or-create.ts';
import { hidesItsMembers } from '../proxies.ts';
import { quorumOf } from '../quorum.ts';
import { ADAPTER, type ClientAdapter, type RedisAdapter } from './adapter.ts';
import { bun, type BunClient } from './bun.ts';
import { glide, type GlideClient } from './glide.ts';
import { ioredis, type IoredisClient } from './ioredis.ts';
import { nodeRedis, type NodeRedisClient } from './node-redis.ts';
import { opaque, type EvalOnlyClient } from './opaque.ts';
import { upstash, type UpstashClient } from './upstash.ts';

/** A client, or the clients of independent servers that form a quorum. */
export type RedisClient = SingleClient | readonly SingleClient[];

/** A client of ioredis 5 or 6, iovalkey, node-redis 4, 5 or 6, valkey-glide 2, @upstash/redis 1, or Bun. */
export type SingleClient =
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
  return getOrCreate(quorums, client, () => quorumOf(client.map(adapterOfOne)));
}

/** @throws TypeError if a lease on this client could have two holders. Calls by token grant nothing, so they need no such check */
export function checkGrantsLeases({ leaseRefusal }: RedisAdapter): void {
  if (leaseRefusal) wrongType(leaseRefusal);
}

function adapterOfOne(client: unknown): ClientAdapter {
  if (!isObject(client) && typeof client !== 'function') {
    return wrongType(`client must be a Redis client, got ${show(client)}: ${EXPECTED}`);
  }
  return getOrCreate(adapters, client, () => (hidesItsMembers(client) ? opaque(client) : detect(client)));
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const refuse = (what: string, instead = EXPECTED): never => wrongType(`client is ${what}: ${instead}`);

function detect(client: object): ClientAdapter {
  const members = client as Record<string | symbol, unknown>;
  const has = (...methods: string[]): boolean => methods.every((name) => typeof members[name] === 'function');
  const refuseBatch = (): never => refuse('a pipeline or a transaction', 'pass the client itself');

  // A double from `answerLockScripts` may have been copied, so it is told which object to answer for.
  if (typeof members[ADAPTER] === 'function') return (members[ADAPTER] as typeof detect)(client);
  if (isObject(members[ADAPTER])) return members[ADAPTER] as ClientAdapter;
  if (members.isPipeline === true) return refuseBatch();
  // These two come first, because their users add methods of any name: in subclasses, and as scripts.
  if (has('defineCommand', 'eval', 'evalsha', 'duplicate')) {
    return isObject(members.options) ? ioredis(client as IoredisClient) : opaque(client);
  }
  if (has('setNX', 'eval', 'evalSha') && typeof members.isOpen === 'boolean') {
    const isLegacyMode = (members.options as { legacyMode?: boolean } | undefined)?.legacyMode;
    if (isLegacyMode) return refuse('a node-redis client in legacyMode', 'pass its `.v4`');
    return nodeRedis(client as NodeRedisClient);
  }
  if (has('invokeScript', 'customCommand')) return glide(client as GlideClient);
  if (has('createScript', 'eval')) {
    return isObject(members.client) && 'request' in members.client
      ? upstash(client as UpstashClient)
      : opaque(client);
  }
  // The batches of valkey-glide, node-redis and Upstash. `exec` alone shows none, since a pool may forward every command.
  const isBatch = has('customCommand') || has('execAsPipeline') || has('exec', 'length');
  if (isBatch && !has('duplicate') && !has('connect')) return refuseBatch();
  if (has('sendCommand', 'setNX', 'EVALSHA') && !has('connect')) {
    // The `.v4` of a client in legacyMode is a plain object of promise methods.
    if (Object.getPrototypeOf(client) === Object.prototype) return nodeRedis(client as NodeRedisClient);
    return refuse('the legacy() object of node-redis', 'pass the client that it was made from');
  }
  if (has('send_command') || has('internal_send_command')) {
    return refuse('a client of redis 3 or older, whose commands take callbacks');
  }
  if (has('send', 'getBuffer', 'setnx')) return bun(client as BunClient);
  if (has('eval')) return opaque(client);
  if (has('then')) return refuse('a Promise', 'await it first, then pass the client');
  if (has('set'))
    return refuse(
      'an object without EVAL (a mock?)',
      `locks need Lua scripts: ${EXPECTED}. In a test, see answerLockScripts`,
    );
  if (typeof client === 'function')
    return refuse(`${show(client)}, not a client`, `${EXPECTED}, for example new Redis()`);
  return refuse(show(client));
}
