import type { Clock } from '../clock.js';

/** What the locks of a client are kept on: one connection, or several independent servers. */
export type RedisAdapter = ClientAdapter | QuorumAdapter;

export interface Subscription {
  /** Resolves when it hears; of a silent server it may never end. */
  readonly opened: Promise<unknown>;
  /** Ends the connection, also before it is open. */
  close(): void;
}

interface Connection {
  /** The library, as messages name it. */
  readonly library: string;
  readonly clock: Clock;
  /** What the client puts before every key. */
  readonly keyPrefix: string;
  /** Was the client closed, or never connected, so that no command can be sent? */
  isClosed(): boolean;
  /**
   * Something that is another one after a reconnect, for a client that sends commands again by itself; else undefined.
   * A script that was sent before and answered after may have run twice.
   */
  connection(): unknown;
  /**
   * Hears a channel on a connection of its own, which keeps no process alive. Where this is missing, waiters poll.
   *
   * @param hear gets each message
   * @param lost called when the connection has ended after it was open
   */
  subscribe?(channel: string, hear: (message: string) => void, lost: () => void): Subscription;
  /** Keys must then share a slot, and a channel can be heard on another server than the one that publishes. */
  readonly isCluster?: boolean | undefined;
  /** The key prefix and the topology are unknown, so no waiting key can be placed in the lock's slot. */
  readonly isOpaque?: boolean;
}

/** All that the runtime asks of a client: to run a script. Nothing is defined on the user's object. */
export interface ClientAdapter extends Connection {
  eval(script: string, keys: readonly string[], args: readonly string[]): Promise<unknown>;
  evalSha?(sha: string, keys: readonly string[], args: readonly string[]): Promise<unknown>;
}

export interface QuorumAdapter extends Connection {
  readonly nodes: readonly ClientAdapter[];
}

/** A client that is none of a library, such as the store in memory, holds its adapter under this name. */
export const ADAPTER = Symbol.for('lockproof.adapter');

export type Scripting = Required<Pick<ClientAdapter, 'eval' | 'evalSha'>>;

/** Runs scripts on a client that takes whole commands. */
export function byCommand(send: (command: string, args: string[]) => Promise<unknown>): Scripting {
  const call =
    (command: string): ClientAdapter['eval'] =>
    (script, keys, args) =>
      send(command, [script, String(keys.length), ...keys, ...args]);
  return { eval: call('EVAL'), evalSha: call('EVALSHA') };
}

/** How many commands leave in one write: enough to save system calls, and few enough that Redis begins while we go on. */
export const COMMANDS_AT_ONCE = 16;
