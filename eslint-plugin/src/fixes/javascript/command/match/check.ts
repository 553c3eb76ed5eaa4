/** Decides what becomes of the client-side check in front of a DEL or EXPIRE. */
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { statementStartingWith } from '../../../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import { findPlainCheck } from '../../../../project/description/uses/check-branches.ts';
import type { Guard } from '../../../../project/description/uses/guard.ts';

export type MergedCheck = { readonly guard: Guard } &
  /** The check only sends the command, so the call replaces it. `condition` is what else it tests. */
  (
    | {
        readonly kind: 'replacesCheck';
        readonly whole: [Node] | [Node, Node];
        readonly condition: Node | null;
      }
    /** The branches do more, so they test the outcome of a call above this statement. */
    | { readonly kind: 'decidesCheck'; readonly statement: Node }
  );

/** Null if the check has to stay. */
export function matchMergedCheck(guard: Guard, call: CallExpression): MergedCheck | null {
  const { removable, branch, test } = guard;
  if (!removable) return null;
  const [whole, { parent }] = [findPlainCheck(branch, replyNode(call)), test.node];
  if (whole && parent === branch) return { kind: 'replacesCheck', guard, whole, condition: null };
  if (whole?.length === 1 && parent?.type === 'LogicalExpression')
    return { kind: 'replacesCheck', guard, whole, condition: parent.left };
  const statement = statementStartingWith(test.node);
  return statement && branch.type !== 'WhileStatement' ? { kind: 'decidesCheck', guard, statement } : null;
}
