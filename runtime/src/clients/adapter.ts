import type { Clock } from '../clock.ts';
import type { Script } from '../scripts/template.ts';

/** One client, or a quorum of independent servers. */
export type RedisAdapter = ClientAdapter | QuorumAdapter;

/** The runtime's own arguments are strings. An application's token may be anything that its client accepts. */
export type ScriptArgument = string | number | boolean | object;

export interface Subscription {
  /** Resolves once subscribed. It may never settle if the server is unresponsive. */
  readonly opened: Promise<unknown>;
  /** Ends the connection, also before it is open. */
  close(): void;
}

interface Connection {
  /** The library, as messages name it. */
  readonly library: string;
  readonly clock: Clock;
  /** The prefix that the client adds to every key. */
  readonly keyPrefix: string;
  /** True if the client was closed or never connected. */
  isClosed(): boolean;
  /** Returns a value that changes when commands are known to have been resent, and can have run twice. */
  connection?(): unknown;
  /**
   * Subscribes on a separate connection that does not keep the process alive. Without this method, waiters poll.
   *
   * @param onEnd called when an open connection ends
   */
  subscribe?(channel: string, onMessage: (message: string) => void, onEnd: () => void): Subscription;
  /** In a Cluster, keys must share a slot, and PUBLISH does not count subscribers on other nodes. */
  readonly isCluster?: boolean | undefined;
  /** The key prefix and the topology are unknown, so no waiting key can be placed in the lock's slot. */
  readonly isOpaque?: boolean;
  /** @internal The client is known to be able to give a command the reply of another, or it is hidden. */
  readonly mixesReplies?: boolean;
  /** @internal `connection` shows the resends of the library, in every topology. */
  readonly showsResends?: boolean;
  /** @internal Why a lease on this client could have two holders, and what to do instead. */
  readonly leaseRefusal?: string | undefined;
  /** @internal The client rejects a command while it has this many pending. */
  readonly maxPending?: number | undefined;
  /**
   * @internal Returns what a script has to be given to receive the value that the client's SET stores, or null if it stores none. By
   * default, `toSingleArgument`.
   */
  readonly toArgument?: (token: ScriptArgument | null | undefined) => ScriptArgument | null;
}

/** The runtime defines nothing on the user's client. */
export interface ClientAdapter extends Connection {
  /** `script` describes the text, for a store that cannot run Lua. */
  eval(
    text: string,
    keys: readonly string[],
    args: readonly ScriptArgument[],
    script: Script,
  ): Promise<unknown>;
  /** @internal Only if `eval` differs from the application's own EVAL. */
  evalOnce?: SendScript;
  /** @internal For a client that resends nothing itself: repeats a command after its `error`, or returns null if that would not help. */
  readonly resend?: (error: unknown, send: () => Promise<unknown>) => Promise<unknown> | null;
  /** @internal For a client that may stay on a former primary: resolves to the reply of the current one, and may send twice for that. */
  readonly onPrimary?: (send: () => Promise<unknown>) => Promise<unknown>;
  evalSha?: SendScript | undefined;
  /** @internal True while a wrapper is in the way. It may rename keys in EVAL alone, so it gets no EVALSHA, and it may resend commands. */
  isWrapped?(): boolean;
  /** @internal The library's source is known to give each reply to its own command, so scripts need no command id. */
  readonly matchesReplies?: boolean;
  /** The client sends straight to one server, so `connection` shows every resend and a release needs no receipt. */
  readonly isDirect?: boolean;
  /** A mock runs no Lua, and replies without the command's id. The first reply with an id clears this. */
  mayBeMock?: boolean;
  /** @internal True for a known test double, whose stubs may reply without an id at any time. */
  isMock?(): boolean;
}

export interface QuorumAdapter extends Connection {
  readonly nodes: readonly ClientAdapter[];
}

export const membersOf = (redis: RedisAdapter): readonly ClientAdapter[] =>
  'nodes' in redis ? redis.nodes : [redis];

/** A SET stores the digits of a number, which some EVALs refuse. A list is no token: ioredis would send its first element as one. */
export function toSingleArgument(token: ScriptArgument | null | undefined): ScriptArgument | null {
  if (Array.isArray(token) || typeof token === 'function') return null;
  return typeof token === 'number' ? String(token) : (token ?? null);
}

/** The property under which a custom client, such as `InMemoryRedis`, provides its adapter. */
export const ADAPTER = Symbol.for('lockproof.adapter');

type SendScript = (
  textOrSha: string,
  keys: readonly string[],
  args: readonly ScriptArgument[],
) => Promise<unknown>;

type Scripting = Record<'eval' | 'evalSha', SendScript>;

/** Runs scripts on a client that takes whole commands. */
export function byCommand(send: (command: string, args: ScriptArgument[]) => Promise<unknown>): Scripting {
  const call =
    (command: string): SendScript =>
    (script, keys, args) =>
      send(command, [script, String(keys.length), ...keys, ...args]);
  return { eval: call('EVAL'), evalSha: call('EVALSHA') };
}
