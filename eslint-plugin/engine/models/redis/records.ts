/** What the server model records of a run: its keys, its commands and their effects. */
import type { Activation } from '../../interpreter/scope.ts';
import type { Request, Value } from '../../interpreter/values.ts';
import type { CommandKind } from '../../knowledge/commands.ts';
import type { ScriptError } from '../../lua/interpreter/errors.ts';
import type { Node } from '../../syntax.ts';

/** A time to live, as it was given: `EX` in seconds, `PX` in milliseconds. */
export interface Ttl {
  readonly unit: string;
  readonly value: Value;
}

/** A key from its creation to its deletion. */
export interface KeyState {
  readonly key: Value;
  readonly symbolicKey: string;
  readonly pattern: string;
  value: Value;
  /** What the acquire has stored. A later write, such as a mark that the work is done, changes only `value`. */
  token: Value;
  holder: Request;
  /** The command that created the key. */
  readonly acquire: Command;
  /** The command that first set a TTL. */
  expiry: Command | null;
  /** True if it has a TTL now. A plain SET removes it. */
  expires: boolean;
  /** The first TTL; null if unknown. */
  ttl: Ttl | null;
  /** True if a lock library renews it automatically. */
  renews: boolean;
  /** For a re-entrant lock in a hash, how often its holder has acquired it. */
  holdCount?: number;
  /** True if the program asked the library whether the lease was lost. */
  lossChecked: boolean;
  /** Called when B acquires it. */
  onLost: (() => void) | null;
}

export type EffectKind =
  /** A conditional write created the key. */
  | 'acquire'
  /** INCR created the key. */
  | 'increment'
  /** The key already existed. */
  | 'refused'
  /** An unconditional write. */
  | 'write'
  | 'read'
  | 'delete'
  | 'extend'
  /** The key was absent, or a comparison failed. */
  | 'miss'
  /** The installed version of a library has no such method. */
  | 'missingMethod'
  /** A renewal used a handle that an earlier renewal had replaced. */
  | 'staleHandle';

/** What a command did to a key. */
export interface Effect {
  readonly kind: EffectKind;
  /** The TTL that this command set. */
  readonly ttl: Ttl | null;
  /** For a miss, what the command would have done to a key that it found. */
  attempted?: CommandKind | undefined;
  /** Set if the command has an option that the model does not know. The effect is then only what it would do without that. */
  hasUnknownOption?: true;
  readonly key: Value;
  readonly keyState: KeyState | null;
  /** The holder when the command arrived. */
  readonly holder: Request | null;
  /** The offsets of the command within its script. */
  readonly range: readonly [number, number] | null;
}

/** A comparison, inside Redis, of what a request has stored in its own key with what it offers now. */
export interface OwnerCheck {
  readonly keyState: KeyState;
  /** The stored value, or the part of it that a script compares. */
  readonly stored: Value;
  readonly offered: Value;
}

export interface Command {
  /** Its index in the run. It is stable across runs of the same path. */
  readonly number: number;
  /** In lower case: `set`, `eval` … */
  readonly name: string;
  readonly site: Node;
  readonly activation: Activation;
  /** The call that sends the command, then the calls that led to it. */
  readonly callStack: readonly Node[];
  /** The arguments as the server receives them. */
  readonly args: readonly Value[];
  /** The arguments as the program passed them at `site`. */
  readonly written: readonly Value[];
  readonly effects: Effect[];
  readonly ownerChecks: OwnerCheck[];
  /** The mistakes that its script made on this path.  */
  readonly scriptErrors: ScriptError[];
  /** The index of this command in the trace's events. */
  readonly eventIndex: number;
  /** The lock library that sent it. Libraries compare tokens themselves. */
  readonly library: string | null;
  /** The client's package; null if unknown. */
  readonly client: string | null;
  /** The client that sent it, or the library's object. */
  readonly receiver: Value | null;
  /** True if an aborted signal keeps it from being sent. Its effects are still recorded, to show the intent. */
  readonly isAborted: boolean;
  /** True if its signal or context may be cancelled before it is sent. */
  readonly isCancellable: boolean;
  /** True for a command of `sendCommand`, to whose keys the client does not add its `keyPrefix`. */
  isVerbatim?: true;
  /** The number of the first command of its transaction, or null. */
  readonly transaction: number | null;
  /** For a command on a field of a hash, its real name. `name` is that of the command which does the same to a key. */
  onField?: string;
  /** The text of its script, if that is known. */
  script?: string;
  /** The patterns by which it lists keys that hold strings, also inside a script. */
  globs?: readonly Value[];
  reply: Value | null;
}
