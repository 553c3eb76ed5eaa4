/** A TCP proxy that injects network faults between clients and a Redis server. */
import { EventEmitter, once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../node.ts';

/** A proxy in front of a server; see {@link startFaultProxy}. */
export interface FaultProxy {
  /** What a client connects to instead of the server. */
  url: string;
  host: string;
  port: number;
  /** Resets every connection and drops the data in flight. New connections are accepted. */
  cut(): void;
  /** Cuts every connection, and new ones as well, until {@link FaultProxy.flow}. */
  refuse(): void;
  /** Resolves when the next client connects. */
  nextConnection(): Promise<void>;
  /**
   * Drops the server's next reply and resets its connection, so the caller cannot know that the command ran.
   *
   * @returns resolves when it has happened
   */
  dropReply(): Promise<void>;
  /** Each reply arrives this much later, in milliseconds; 0 ends it. */
  delayReplies(ms: number): void;
  /** Buffers requests until {@link FaultProxy.flow}. */
  holdRequests(): void;
  /** Buffers replies until {@link FaultProxy.flow}. */
  holdReplies(): void;
  /** Resolves when the server sends data, even if it is buffered. */
  nextReply(): Promise<void>;
  /** Buffers both directions, like a network partition. */
  silence(): void;
  /** Delivers the buffered data in order, and stops buffering and refusing. */
  flow(): void;
  /** Cuts every connection and closes the port. */
  stop(): Promise<void>;
}

/** The part of a {@link FaultProxy} that pauses a release between two commands. */
export type ReplyControl = Pick<FaultProxy, 'holdReplies' | 'nextReply' | 'flow'>;

/** The delay and buffering of one direction, for all connections. */
class Direction {
  delayMs = 0;
  #isClosed = false;
  readonly #events = new EventEmitter().setMaxListeners(0);

  readonly close = (): void => {
    this.#isClosed = true;
  };

  open(): void {
    this.#isClosed = false;
    this.#events.emit('open');
  }

  /** Resolves when data that arrived at `receivedAt` may be forwarded. */
  async passes(receivedAt: number): Promise<void> {
    const leftMs = receivedAt + this.delayMs - monotonicMs();
    if (leftMs > 0) await sleep(leftMs);
    while (this.#isClosed) await once(this.#events, 'open');
  }
}

/** Forwards data and the end of the stream from one socket to the other, in order. */
function forward(from: Socket, to: Socket, direction: Direction, receives: (data: Buffer) => boolean): void {
  let before = Promise.resolve();
  const next = (act: () => void): void => {
    const receivedAt = monotonicMs();
    before = before.then(() => direction.passes(receivedAt)).then(act);
  };
  from.on('data', (data: Buffer) => {
    if (!receives(data)) return;
    next(() => {
      if (to.writable) to.write(data);
    });
  });
  from.on('close', () => {
    // What was sent before still arrives.
    next(() => to.end());
  });
  // The close event that follows ends the other side.
  from.on('error', () => undefined);
}

/** Resets a connection; one that is closing already is destroyed, since Node would never free it after a reset. */
function reset(socket: Socket): void {
  if (socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}

/**
 * Starts a proxy on a free port of 127.0.0.1 that lets everything through until it is told otherwise.
 *
 * @param target where the server listens, such as what `startRedisServer` returns; it is looked at for each connection
 */
export async function startFaultProxy(target: { host: string; port: number }): Promise<FaultProxy> {
  const requests = new Direction();
  const replies = new Direction();
  const pairs = new Set<() => void>();
  let dropped: (() => void) | null = null;
  const awaited: (() => void)[] = [];
  let refusing = false;

  const proxy = createServer((client) => {
    if (refusing) {
      client.on('error', () => undefined);
      client.resetAndDestroy();
      return;
    }
    const server = connect(target.port, target.host);
    const cutPair = (): void => {
      reset(client);
      server.destroy();
    };
    pairs.add(cutPair);
    server.once('close', () => pairs.delete(cutPair));
    forward(client, server, requests, () => true);
    forward(server, client, replies, () => {
      for (const notify of awaited.splice(0)) notify();
      if (!dropped) return true;
      cutPair();
      dropped();
      dropped = null;
      return false;
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const { port } = proxy.address() as { port: number };
  const cut = (): void => {
    for (const cutPair of pairs) cutPair();
  };
  const flow = (): void => {
    refusing = false;
    requests.open();
    replies.open();
  };
  return {
    url: `redis://127.0.0.1:${String(port)}`,
    host: '127.0.0.1',
    port,
    cut,
    refuse: () => {
      refusing = true;
      cut();
    },
    nextConnection: async () => {
      await once(proxy, 'connection');
    },
    dropReply: () =>
      new Promise((resolve) => {
        dropped = resolve;
      }),
    delayReplies: (ms) => {
      replies.delayMs = ms;
    },
    holdRequests: requests.close,
    holdReplies: replies.close,
    nextReply: () =>
      new Promise((resolve) => {
        awaited.push(resolve);
      }),
    silence: () => {
      requests.close();
      replies.close();
    },
    flow,
    stop: async () => {
      cut();
      flow();
      await once(proxy.close(), 'close');
    },
  };
}
