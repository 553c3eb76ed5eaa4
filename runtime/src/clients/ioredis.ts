/** ioredis 5 and 6 and iovalkey, single and Cluster. The library routes by KEYS[1] and puts its keyPrefix before each key. */
import type { Writable } from 'node:stream';
import { systemClock } from '../clock.ts';
import { orUndefined } from '../proxies.ts';
import { toSingleArgument, type ClientAdapter, type ScriptArgument } from './adapter.ts';
import { followSentinels, type SentinelClient } from './sentinel.ts';
import { detectStandIn } from './stand-ins.ts';

/** The methods that the runtime calls. */
export interface IoredisClient {
  defineCommand(...args: never[]): unknown;
  eval(...args: never[]): unknown;
  evalsha(...args: never[]): unknown;
}

interface Callable extends SentinelClient {
  status?: string;
  /** The commands that await a reply. */
  commandQueue?: { length: number };
  isCluster?: boolean;
  options?: SentinelClient['options'] & { keyPrefix?: string };
  duplicate(options: object): SubscribingClient | Promise<SubscribingClient>;
  nodes(role: 'master'): Callable[] | Promise<Callable[]>;
  eval(script: string, keys: number, ...rest: ScriptArgument[]): Promise<unknown>;
  /** Present only on a Cluster client. */
  connectionPool?: { getNodes(): Callable[] };
  /** Present only on ioredis-mock. */
  shaScripts?: object;
  evalsha(sha: string, keys: number, ...rest: ScriptArgument[]): Promise<unknown>;
}

interface SubscribingClient {
  stream?: { unref(): void };
  connect(): Promise<unknown>;
  disconnect(): void;
  subscribe(channel: string): Promise<unknown>;
  on(
    event: 'connect' | 'error' | 'end' | 'message',
    listener: (channel: string, message: string) => void,
  ): unknown;
}

/** No automatic reconnect: its timers would keep the process alive, and missed messages would go unnoticed. */
const SUBSCRIBER_OPTIONS = {
  lazyConnect: true,
  retryStrategy: () => null,
  sentinelRetryStrategy: () => null,
  // The check sends INFO, which fails in subscriber mode and would cause a reconnect.
  enableReadyCheck: false,
  enableOfflineQueue: true,
  keyPrefix: '',
  // Its connections to the Sentinels would keep the process alive.
  failoverDetector: false,
  // `disconnect` waits this long for the socket to close, even if it has closed already.
  disconnectTimeout: 0,
};

export function toIoredisArgument(token: ScriptArgument | null | undefined): ScriptArgument | null {
  // Versions 5 and 6 write a number above the safe integers differently, so that is left to them.
  if (typeof token === 'number' || ArrayBuffer.isView(token)) return token;
  // The library stores the text of an object, and some objects have none, such as `{ toString: 1 }`.
  const hasText = (value: unknown): boolean => orUndefined(() => String(value)) !== undefined;
  return hasText(token) ? toSingleArgument(token ?? '') : null;
}

export function ioredis(client: IoredisClient): ClientAdapter {
  const callable = client as unknown as Callable;
  const joinBatch = batchWrites(callable);
  const { connector, connectionPool, shaScripts } = callable;
  const standIn = detectStandIn(client, ['eval', 'evalsha'], 'setnxBuffer');
  const evalSha: ClientAdapter['evalSha'] = (sha, keys, args) => {
    joinBatch();
    return callable.evalsha(sha, keys.length, ...keys, ...args);
  };
  return {
    library: 'ioredis',
    clock: systemClock,
    keyPrefix: callable.options?.keyPrefix ?? '',
    isClosed: () => callable.status === 'end',
    connection: connectionPool ? countLostNodes(connectionPool) : () => callable.stream,
    showsResends: true,
    isDirect: !callable.isCluster,
    ...followSentinels(callable),
    ...standIn,
    mayBeMock: !connector && !connectionPool,
    isMock: () => shaScripts !== undefined || standIn.isMock(),
    eval(text, keys, args, script) {
      // Other scripts that go as text may stand for the application's own command, which the library would write at once.
      if (script.name === 'acquire' && !standIn.isWrapped()) joinBatch();
      return callable.eval(text, keys.length, ...keys, ...args);
    },
    evalSha,
    toArgument: toIoredisArgument,
    isCluster: callable.isCluster === true,
    subscribe(channel, onMessage, onEnd) {
      let subscriber: SubscribingClient | undefined;
      let isClosed = false;
      // A wrapper may have made every method async.
      const open = async (): Promise<void> => {
        const nodes = callable.isCluster ? await callable.nodes('master') : [];
        const node = nodes[Math.floor(Math.random() * nodes.length)] ?? callable;
        subscriber = await node.duplicate(SUBSCRIBER_OPTIONS);
        if (isClosed) return;
        subscriber.on('error', () => undefined);
        subscriber.on('connect', () => {
          subscriber?.stream?.unref();
        });
        subscriber.on('message', (_channel, message) => {
          onMessage(message);
        });
        await subscriber.connect();
        await subscriber.subscribe(channel);
        subscriber.on('end', onEnd);
      };
      return {
        opened: open(),
        close: () => {
          isClosed = true;
          subscriber?.disconnect();
        },
      };
    },
  };
}

/** A Cluster client resends the pending commands of each connection that ends. */
function countLostNodes(pool: NonNullable<Callable['connectionPool']>): () => number {
  let streams: (Writable | undefined)[] = [];
  let lost = 0;
  return () => {
    if (streams.some((stream) => stream?.destroyed)) lost += 1;
    streams = pool.getNodes().map(({ stream }) => (stream?.destroyed ? undefined : stream));
    return lost;
  };
}

/** Commands per socket write: enough to save system calls, few enough that Redis works in parallel with us. */
const COMMANDS_AT_ONCE = 16;

/**
 * Batches the commands of one tick into fewer socket writes; ioredis writes each separately. A command that is alone is not delayed.
 *
 * @returns a function to call before each command
 */
function batchWrites(client: Callable): () => void {
  let corked: Writable | undefined;
  let room = 0;
  const uncork = (): void => {
    corked?.uncork();
    corked = undefined;
  };
  return () => {
    room -= 1;
    if (corked && room > 0) return;
    if (corked) uncork();
    else if (client.commandQueue?.length === 0) return;
    // A promise, because faked timers or a faked `process.nextTick` would leave the socket corked.
    else void Promise.resolve().then(uncork);
    corked = client.stream;
    corked?.cork();
    room = COMMANDS_AT_ONCE;
  };
}
