/** node-redis 4, 5 and 6: client, cluster, pool and sentinel take keys and arguments in one object, strings only. */
import { systemClock } from '../clock.ts';
import { builtin } from '../node.ts';
import type { ClientAdapter, ScriptArgument } from './adapter.ts';
import { resendOnce } from './resend.ts';
import { detectStandIn } from './stand-ins.ts';

/** The methods that the runtime calls. */
export interface NodeRedisClient {
  setNX(...args: never[]): unknown;
  eval(...args: never[]): unknown;
  evalSha(...args: never[]): unknown;
}

interface Call {
  keys: readonly string[];
  arguments: readonly ScriptArgument[];
}

interface SingleClient {
  options?: { socket?: object; commandsQueueMaxLength?: number };
  duplicate(options: object): SingleClient;
  connect(): Promise<unknown>;
  unref(): void;
  subscribe(channel: string, listener: (message: string) => void): Promise<unknown>;
  on(event: 'error', listener: () => void): unknown;
  /** Version 4 has `disconnect` instead. */
  destroy?(): void;
  disconnect?(): Promise<unknown>;
}

interface Callable extends Partial<SingleClient> {
  isOpen?: boolean;
  /** Version 6: the only place where a client, a pool, a cluster and a sentinel all expose the prefix. */
  _self?: { _keyPrefix?: string | Buffer };
  /** Present only on the failover clients of version 6.4, which forward each command to their active database. */
  _mgr?: { active: Callable };
  /** Present only on a Cluster client. */
  masters?: object[];
  nodeClient?(node: object | undefined): SingleClient | Promise<SingleClient>;
  /** Present on the single clients of version 6.4 and later, which drop a connection whose replies are out of step. */
  _resetDesyncedConnection?: unknown;
  /** Present only in version 4. */
  commandsExecutor?: unknown;
  eval(script: string | Buffer, call: Call): Promise<unknown>;
  evalSha(sha: string | Buffer, call: Call): Promise<unknown>;
}

const FAILOVER_REFUSAL =
  'a failover client of node-redis picks its database in each process, so a lock could have one holder on each: ' +
  'pass a client of one database, such as createClient({ url })';

/** The library's SET takes only strings, numbers and Buffers. */
export function toNodeRedisArgument(token: ScriptArgument | null | undefined): ScriptArgument | null {
  if (typeof token === 'string' || typeof token === 'number') return String(token);
  return builtin('node:buffer')?.Buffer.isBuffer(token) ? token : null;
}

export function nodeRedis(client: NodeRedisClient): ClientAdapter {
  const callable = client as unknown as Callable;
  const failover = callable._mgr;
  const isCluster = callable.nodeClient !== undefined;
  const needsRoute = isCluster && callable.commandsExecutor !== undefined;
  // Version 5 can write a command to a dead socket, and give it a reply of the next handshake. Up to 6.3, a listener that throws
  // makes the client skip the replies that came with its message.
  const matchesReplies = callable._resetDesyncedConnection !== undefined;
  const sendBy =
    (method: 'eval' | 'evalSha') =>
    (script: string, keys: readonly string[], args: readonly ScriptArgument[]) =>
      callable[method](needsRoute ? carryKeys(script, keys) : script, { keys, arguments: args });
  const readPrefix = (): string => String((failover?.active ?? callable)._self?._keyPrefix ?? '');
  const adapter: ClientAdapter = {
    library: 'node-redis',
    clock: systemClock,
    keyPrefix: readPrefix(),
    leaseRefusal: failover && FAILOVER_REFUSAL,
    isClosed: () => callable.isOpen === false,
    eval: sendBy('eval'),
    evalSha: sendBy('evalSha'),
    ...resendOnce(),
    ...detectStandIn(client, ['eval', 'evalSha'], 'GEOSEARCHSTORE'),
    // Only a single client has `unref`, and only a pool `totalClients`.
    isDirect: callable.unref !== undefined || 'totalClients' in client,
    isCluster,
    matchesReplies,
    mixesReplies: !matchesReplies,
    toArgument: toNodeRedisArgument,
    maxPending: callable.options?.commandsQueueMaxLength,
    // A pool and a sentinel can't be duplicated.
    ...((callable.nodeClient ?? callable.unref) && { subscribe: subscriberFor(callable) }),
  };
  // Each database of a failover client has its own options. Other clients get no getter, which slows every read of the adapter.
  return failover ? Object.defineProperty(adapter, 'keyPrefix', { get: readPrefix }) : adapter;
}

/**
 * A cluster of node-redis 4 looks for the keys on the script, so the script becomes a Buffer that carries them. Otherwise the command
 * goes to a random node, and a closed cluster searches for one forever.
 */
export function carryKeys(script: string, keys: readonly string[]): string | Buffer {
  const bytes = builtin('node:buffer')?.Buffer.from(script);
  return bytes ? Object.assign(bytes, { keys }) : script;
}

const subscriberFor =
  (callable: Callable): NonNullable<ClientAdapter['subscribe']> =>
  (channel, onMessage, onEnd) => {
    let subscriber: SingleClient | null = null;
    let isClosed = false;
    const close = (): void => {
      if (isClosed) return;
      isClosed = true;
      if (subscriber?.destroy) subscriber.destroy();
      else subscriber?.disconnect?.().catch(() => undefined);
    };
    const open = async (): Promise<void> => {
      const { masters } = callable;
      const node = masters && callable.nodeClient?.(masters[Math.floor(Math.random() * masters.length)]);
      const single = (await node) ?? (callable as SingleClient);
      if (isClosed) return;
      // No automatic reconnect: missed messages would go unnoticed.
      const socket = { ...single.options?.socket, reconnectStrategy: false };
      // A connection clears the client-side cache that it shares when it opens or closes.
      subscriber = single.duplicate({ socket, pingInterval: undefined, clientSideCache: undefined });
      subscriber.on('error', () => {
        isClosed = true;
        onEnd();
      });
      subscriber.unref();
      await subscriber.connect();
      await subscriber.subscribe(channel, onMessage);
    };
    return { opened: open(), close };
  };
