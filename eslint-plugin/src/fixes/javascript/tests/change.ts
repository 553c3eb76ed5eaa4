/** What a token fix changes, as far as a test can notice it. */
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import type { CallExpression } from '../../../support/types.ts';
import { calleeName } from '../../../semantic/syntax/ast.ts';

export interface LockChange {
  /** The commands that get the token. */
  readonly uses: readonly ChangedUse[];
  readonly changesValue: boolean;
  /** The calls of a helper that gain the token. If they are given, the commands change for these callers only. */
  readonly moved?: readonly MovedCall[];
  /** The calls of a helper in which the token takes the place of the old value. */
  readonly passing?: readonly PassedValue[];
}

export type PassedValue = Pick<JavaScriptUse, 'call' | 'value'>;

export interface ChangedUse extends JavaScriptUse {
  /** The read of a check that stays in front of the command, and is therefore not its `guard`. */
  readonly keptRead?: JavaScriptUse;
}

export const readOf = ({ guard, keptRead }: ChangedUse): JavaScriptUse | undefined => guard?.read ?? keptRead;

export interface MovedCall {
  readonly call: CallExpression;
  /** That of the new argument; null if the token goes into an object. */
  readonly position: number | null;
}

export const becomesScript = ({ role, isAtomic }: ChangedUse): boolean =>
  !isAtomic && (role === 'release' || role === 'renew' || role === 'overwrite');

export const isScripted = ({ role, isAtomic }: ChangedUse): boolean => isAtomic && role === 'release';

export const methodOf = ({ command }: ChangedUse): string => calleeName(command.call) ?? '';
