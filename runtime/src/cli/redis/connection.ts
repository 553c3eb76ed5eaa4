/** A minimal Redis connection, so that the commands need no client library. */
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { messageOf, Problem } from '../shared.ts';
import type { Address } from './address.ts';
import { encode, ReplyError, ReplyReader, type Reply, type ReplyParser } from './resp.ts';

/** A pending command fails after this much silence. */
const TIMEOUT_MS = 5_000;

/** The server can't be reached, or does not answer. The message names it, without its password. */
export class NoConnectionError extends Problem {}

/** The CLI's own sockets, as opposed to those of the code that `prove` tests. */
export const cliSockets = new WeakSet<Socket>();

interface PendingCommand {
  resolve: (reply: Reply) => void;
  reject: (error: Error) => void;
}

export class RedisConnection {
  readonly address: Address;
  #socket: Socket;
  #reader: ReplyParser = new ReplyReader();
  readonly #pending: PendingCommand[] = [];
  #ended: Error | null = null;
  #onEnd: ((error: Error) => void) | null = null;

  private constructor(address: Address) {
    this.address = address;
    this.#socket = this.#connect();
  }

  #connect(): Socket {
    const { host, port, socket: path, tls } = this.address;
    const target = path === null ? { host, port } : { path };
    const socket = tls
      ? connectTls({ ...target, ...(!isIP(host) && { servername: host }) })
      : connectTcp(target);
    cliSockets.add(socket);
    socket.setTimeout(TIMEOUT_MS).on('timeout', () => {
      if (this.#pending.length === 0) return;
      const { bytesRead } = socket;
      // If this process was stalled, the reply is already waiting and is read first.
      setImmediate(() => {
        if (socket.bytesRead === bytesRead) this.#end(`no reply within ${(socket.timeout ?? 0) / 1_000} s`);
      });
    });
    socket.on('error', (error) => {
      this.#end(describeError(error));
    });
    socket.on('close', () => {
      this.#end('the connection was closed');
    });
    socket.on('data', (chunk: Buffer) => {
      this.#receive(chunk);
    });
    return socket;
  }

  /** @throws NoConnectionError, or ReplyError when the server refuses user, password or database */
  static async open(address: Address): Promise<RedisConnection> {
    const connection = new RedisConnection(address);
    await connection.#handshake();
    return connection;
  }

  async #handshake(): Promise<void> {
    const { user, password, db } = this.address;
    try {
      // A Sentinel often has no password although its primary does, and it has no databases.
      if (user || password)
        await this.#sendIgnoring(
          /without any password|no password is set/,
          'AUTH',
          ...(user ? [user] : []),
          password,
        );
      if (db) await this.#sendIgnoring(/unknown command/, 'SELECT', String(db));
      await this.#sendIgnoring(/^NOPERM/, 'PING');
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** @throws ReplyError for an error reply, NoConnectionError if no reply arrives */
  async send(...args: string[]): Promise<Reply> {
    const reply = await this.trySend(...args);
    if (reply instanceof ReplyError) throw reply;
    return reply;
  }

  /** Like `send`, but returns an error reply instead of throwing it. */
  async trySend(...args: string[]): Promise<Reply> {
    if (this.#ended) throw this.#ended;
    return new Promise<Reply>((resolve, reject) => {
      this.#pending.push({ resolve, reject });
      this.#socket.write(encode(args));
    });
  }

  /** Like `trySend`, for an optional command. Proxies such as twemproxy refuse a command by closing the connection, so it is reopened. */
  async probe(...args: string[]): Promise<Reply> {
    try {
      return await this.trySend(...args);
    } catch (error) {
      const isClosedByPeer = this.#socket.readableEnded;
      if (!isClosedByPeer) throw error;
      this.#ended = null;
      this.#reader = new ReplyReader();
      this.#socket = this.#connect();
      await this.#handshake();
      return new ReplyError(`ERR the server closes the connection on ${args[0] ?? ''}`);
    }
  }

  /** Sends MONITOR and passes all further input to `parser`, which must return the replies to this connection's own commands. */
  async monitor(parser: ReplyParser, onEnd: (error: Error) => void): Promise<void> {
    this.#reader = parser;
    await this.send('MONITOR');
    this.#onEnd = onEnd;
  }

  setTimeout(ms: number): void {
    this.#socket.setTimeout(ms);
  }

  close(): void {
    this.#onEnd = null;
    this.#end('the connection was closed');
  }

  async #sendIgnoring(harmless: RegExp, ...args: string[]): Promise<void> {
    const reply = await this.trySend(...args);
    if (reply instanceof ReplyError && !harmless.test(reply.message)) throw reply;
  }

  #receive(chunk: Buffer): void {
    try {
      for (const reply of this.#reader.read(chunk)) this.#pending.shift()?.resolve(reply);
    } catch (error) {
      this.#end(describeError(error));
    }
  }

  #end(reason: string): void {
    this.#ended ??= new NoConnectionError(`${this.address.shown}: ${reason}`);
    this.#socket.destroy();
    for (const { reject } of this.#pending.splice(0)) reject(this.#ended);
    this.#onEnd?.(this.#ended);
  }
}

/** If every address of a host refuses, Node throws an AggregateError without a message. */
function describeError(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(describeError).join('; ');
  return messageOf(error);
}
