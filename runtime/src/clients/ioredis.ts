/** ioredis 5 and 6 and iovalkey, single and Cluster. The library routes by KEYS[1] and puts its keyPrefix before each key. */
import type { Writable } from 'node:stream';
import { systemClock } from '../clock.js';
import { emitWarning } from '../warnings.js';
import { COMMANDS_AT_ONCE, isWrapped, type ClientAdapter } from './adapter.js';

/** The methods that the runtime calls. */
export interface IoredisClient {
  defineCommand(...args: never[]): unknown;
  eval(...args: never[]): unknown;
  evalsha(...args: never[]): unknown;
}

interface Callable {
  status?: string;
  stream?: Writable;
  /** The commands that await a reply. */
  commandQueue?: { length: number };
  isCluster?: boolean;
  options?: { keyPrefix?: string; sentinels?: unknown[] | null; failoverDetector?: boolean };
  duplicate(options: object): SubscribingClient | Promise<SubscribingClient>;
  nodes(role: 'master'): Callable[] | Promise<Callable[]>;
  eval(script: string, keys: number, ...rest: string[]): Promise<unknown>;
  connector?: object;
  evalsha(sha: string, keys: number, ...rest: string[]): Promise<unknown>;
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
};

export function ioredis(client: IoredisClient): ClientAdapter {
  const callable = client as unknown as Callable;
  warnIfFailoverUndetected(callable);
  const joinBatch = batchWrites(callable);
  const isPlain = !isWrapped(client, ['eval', 'evalsha'], 'setnxBuffer');
  // ioredis-mock has no connector.
  const isMock = !callable.connector && !callable.isCluster;
  const evalSha: ClientAdapter['evalSha'] = (sha, keys, args) => {
    joinBatch();
    return callable.evalsha(sha, keys.length, ...keys, ...args);
  };
  return {
    library: 'ioredis',
    clock: systemClock,
    keyPrefix: callable.options?.keyPrefix ?? '',
    isClosed: () => callable.status === 'end',
    connection: () => callable.stream,
    isDirect: isMock || (isPlain && !callable.isCluster),
    mayBeMock: isMock,
    eval: (script, keys, args) => callable.eval(script, keys.length, ...keys, ...args),
    evalSha: isPlain ? evalSha : undefined,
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

/** In a planned failover the old primary keeps its connections, and confirms renewals until a Sentinel demotes it. */
function warnIfFailoverUndetected({ options }: Callable): void {
  if (!options?.sentinels || options.failoverDetector) return;
  emitWarning(
    'LOCKPROOF_SENTINEL',
    'This Sentinel client stays on the old primary for about 10 s after a planned failover, so a lock can have two holders. ' +
      'Create the client with { failoverDetector: true }.',
  );
}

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
