/** Decides what becomes of the client-side check in front of a DEL or EXPIRE. */
import { replyNode } from '../../../../semantic/commands.js';
import { holderOf, widenTest } from '../../../../semantic/reply-uses.js';
import { nodesIn, sourceOf } from '../../../../semantic/sources.js';
import { onlyStatementOf, statementStartingWith } from '../../../../semantic/statements.js';
import { readsOf, writesOf } from '../../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../../support/types.js';
import { findPlainCheck } from '../../../../project/description/uses/check-branches.js';
import type { Guard } from '../../../../project/description/uses/guard.js';

export type MergedCheck = { readonly guard: Guard } &
  /** The check only sends the command, so the call replaces it. `condition` is what else it tests. */
  (
    | {
        readonly kind: 'replacesCheck';
        readonly whole: [Node] | [Node, Node];
        readonly condition: Node | null;
      }
    /** The check only stores the reply in a variable, whose readers get the outcome instead. */
    | { readonly kind: 'replacesCount'; readonly counter: Counter }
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
  const counter = parent === branch && findCounter(branch, replyNode(call));
  if (counter) return { kind: 'replacesCount', guard, counter };
  const statement = statementStartingWith(test.node);
  return statement && branch.type !== 'WhileStatement' ? { kind: 'decidesCheck', guard, statement } : null;
}

/** `let count = 0` or `let isDeleted = false` beside the check. */
interface Counter {
  readonly declaration: Node;
  readonly reads: readonly Node[];
  readonly isFlag: boolean;
}

function findCounter(branch: Node, reply: Node): Counter | null {
  const { node, isPositive } = widenTest(reply);
  const [variable, isFlag] = [holderOf(node), node !== reply];
  const declarator: Node | undefined = variable?.defs[0]?.node;
  if (
    !variable ||
    declarator?.type !== 'VariableDeclarator' ||
    branch.type !== 'IfStatement' ||
    branch.alternate
  )
    return null;
  const [{ init, parent: declaration }, reads] = [declarator, readsOf(variable)];
  const onlyStores =
    isPositive &&
    onlyStatementOf(branch.consequent) === node.parent?.parent &&
    writesOf(variable).length === 2;
  const startsAsFailure = init?.type === 'Literal' && init.value === (isFlag ? false : 0);
  const isBeside =
    declaration.kind === 'let' &&
    declaration.declarations.length === 1 &&
    declaration.parent === branch.parent;
  return onlyStores && startsAsFailure && isBeside && reads.every(({ range }) => range[0] > branch.range[1])
    ? { declaration, reads, isFlag }
    : null;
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
