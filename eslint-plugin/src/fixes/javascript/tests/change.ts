/** What a token fix changes, as far as a test can notice it. */
import type { Role } from '../../../project/records.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import type { CallExpression, Node } from '../../../support/types.js';

export interface LockChange {
  /** The commands that get the token. */
  readonly uses: readonly ChangedUse[];
  readonly changesValue: boolean;
  /** The calls of a helper that gain the token. If they are given, the commands change for these callers only. */
  readonly moved?: readonly MovedCall[];
}

export interface ChangedUse {
  readonly role: Role;
  /** The command itself, or the call of a generic wrapper around it. */
  readonly call: CallExpression;
  readonly command: RedisCommand;
  readonly key: Node;
  readonly value: Node | null;
  readonly isAtomic: boolean;
  /** The client-side check in front of a release or renewal. */
  readonly guard: {
    readonly read: ChangedUse;
    readonly owner: Node | null;
    readonly removable: readonly Node[] | null;
  } | null;
}

export interface MovedCall {
  readonly call: CallExpression;
  /** That of the new argument; null if the token goes into an object. */
  readonly position: number | null;
}

export const becomesScript = ({ role, isAtomic }: ChangedUse): boolean =>
  !isAtomic && (role === 'release' || role === 'renew' || role === 'overwrite');
