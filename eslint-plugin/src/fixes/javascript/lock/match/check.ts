/** Decides what becomes of the client-side check in front of a DEL or EXPIRE. */
import { replyNode } from '../../../../semantic/commands.js';
import { nodesIn, sourceOf } from '../../../../semantic/sources.js';
import { onlyStatementOf, statementStartingWith } from '../../../../semantic/statements.js';
import type { CallExpression, Node } from '../../../../support/types.js';
import { findPlainCheck } from '../check-branches.js';
import type { Guard } from '../guard.js';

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

/** The statement of a command whose `.catch` at most logs, if it can take the place of its check. */
export function findCaughtCommand({ beforeCatch, branch, test }: Guard): Node | null {
  const statement = beforeCatch && replyNode(beforeCatch.caught).parent;
  if (statement?.type !== 'ExpressionStatement' || branch.type !== 'IfStatement') return null;
  const isWhole =
    branch.test === test.node && !branch.alternate && onlyStatementOf(branch.consequent) === statement;
  const mayMove =
    sourceOf(statement).getCommentsInside(statement).length === 0 &&
    !nodesIn(statement).some(({ type, loc }) => type === 'TemplateLiteral' && loc.start.line < loc.end.line);
  return isWhole && mayMove ? statement : null;
}
