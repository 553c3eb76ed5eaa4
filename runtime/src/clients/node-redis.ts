/** node-redis 4, 5 and 6: client, cluster, pool and sentinel take keys and arguments in one object, strings only. */
import { systemClock } from '../clock.js';
import { byCommand, COMMANDS_AT_ONCE, isWrapped, type ClientAdapter, type Scripting } from './adapter.js';
import { withResend } from './resend.js';

/** The methods that the runtime calls. */
export interface NodeRedisClient {
  setNX(...args: never[]): unknown;
  eval(...args: never[]): unknown;
  evalSha(...args: never[]): unknown;
}

interface Call {
  keys: readonly string[];
  arguments: readonly string[];
}

interface SingleClient {
  options?: { socket?: object };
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
  /** Present only on a Cluster client. */
  masters?: object[];
  nodeClient?(node: object | undefined): SingleClient | Promise<SingleClient>;
  sendCommand(firstKey: string | undefined, isReadonly: boolean, command: string[]): Promise<unknown>;
  eval(script: string, call: Call): Promise<unknown>;
  evalSha(sha: string, call: Call): Promise<unknown>;
}

export function nodeRedis(client: NodeRedisClient): ClientAdapter {
  const callable = client as unknown as Callable;
  const keyPrefix = String(callable._self?._keyPrefix ?? '');
  const isPlain = !isWrapped(client, ['eval', 'evalSha'], 'SETNX');
  return {
    library: 'node-redis',
    clock: systemClock,
    keyPrefix,
    isClosed: () => callable.isOpen === false,
    ...withResend(callable.nodeClient ? clusterScripting(callable, keyPrefix) : clientScripting(callable)),
    ...(!isPlain && { evalSha: undefined }),
    // Only a single client has `unref`, and only a pool `totalClients`.
    isDirect: isPlain && (callable.unref !== undefined || 'totalClients' in client),
    isCluster: callable.nodeClient !== undefined,
    // A pool and a sentinel can't be duplicated.
    ...((callable.nodeClient ?? callable.unref) && { subscribe: subscriberFor(callable) }),
  };
}

/** Captured at load, so that fake timers in a test do not block commands. */
const { setImmediate: nextTurn } = globalThis;

/** Sends a few commands in each turn of the event loop, in their order: node-redis would write all of them at once. */
function createBatcher(): (send: () => Promise<unknown>) => Promise<unknown> {
  const waiting: (() => void)[] = [];
  let room = COMMANDS_AT_ONCE;
  let isScheduled = false;
  const turn = (): void => {
    const next = waiting.splice(0, COMMANDS_AT_ONCE);
    for (const go of next) go();
    room = COMMANDS_AT_ONCE - next.length;
    isScheduled = next.length > 0;
    if (isScheduled) nextTurn(turn);
  };
  return (send) => {
    if (!isScheduled) nextTurn(turn);
    isScheduled = true;
    room -= 1;
    if (room >= 0) return send();
    return new Promise<void>((resolve) => waiting.push(resolve)).then(send);
  };
}

function clientScripting(client: Callable): Scripting {
  const inBatch = createBatcher();
  return {
    eval: (script, keys, args) => client.eval(script, { keys, arguments: args }),
    evalSha: (sha, keys, args) => inBatch(() => client.evalSha(sha, { keys, arguments: args })),
  };
}

/** Uses raw commands, because `eval` of a version 4 cluster picks a random node. The client does not prefix their keys. */
function clusterScripting(cluster: Callable, keyPrefix: string): Scripting {
  const raw = byCommand((command, args) => {
    const [, , firstKey] = args;
    return cluster.sendCommand(firstKey, false, [command, ...args]);
  });
  const addPrefix = (keys: readonly string[]): string[] => keys.map((key) => keyPrefix + key);
  return {
    eval: (script, keys, args) => raw.eval(script, addPrefix(keys), args),
    evalSha: (sha, keys, args) => raw.evalSha(sha, addPrefix(keys), args),
  };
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
