/** Merges the client-side check in front of a DEL or EXPIRE into the atomic call, keeping what each of its branches does. */
import { functionOf, parentOf } from '../../../semantic/ast.js';
import { alwaysExits } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/commands.js';
import type { Node, TSESTree } from '../../../support/types.js';
import { type DraftEdit } from '../../plan/draft.js';
import { widenTest, type Test } from '../../../semantic/reply-uses.js';
import { isTypeScript, textOf } from '../../../semantic/sources.js';
import {
  append,
  block,
  insertBefore,
  lines,
  prepend,
  removeStatement,
  replace,
  replaceOperand,
  replaceRange,
  replaceStatement,
  statementsIn,
  statementStartingWith,
  withParentheses,
} from '../text/edits.js';
import type { Guard } from './guard.js';
import { removeWithComments } from '../text/comments.js';
import {
  declareOutcome,
  handlesLoss,
  onlyReadOf,
  replaceKeepingComments,
  writeLossCheck,
  writeStatements,
  type Outcome,
  type Rewriting,
} from './rewrite.js';

/** Replaces the check by the outcome of the atomic call; null if the check has to stay. */
export function mergeGuard(rewriting: Rewriting, guard: Guard): DraftEdit[] | null {
  const { removable, branch, test } = guard;
  if (!removable) return null;
  const reply = replyNode(rewriting.call);
  const removed = removable.map(removeRead);
  const whole = findPlainCheck(branch, reply);
  if (whole && test.node.parent === branch)
    return [...removed, ...replaceKeepingComments(whole, writeStatements(rewriting, whole[0]))];
  const condition = test.node.parent;
  if (whole?.length === 1 && condition?.type === 'LogicalExpression')
    return [
      ...removed,
      ...replaceKeepingComments(
        whole,
        block(`if (${textOf(condition.left)})`, writeStatements(rewriting, whole[0])),
      ),
    ];
  const statement = statementStartingWith(test.node);
  if (!statement || branch.type === 'WhileStatement') return null;
  const { name, edits: head } = declareBeforeCheck(rewriting, guard, statement);
  const own = reply.parent?.type === 'ExpressionStatement' ? reply.parent : null;
  if (
    own &&
    branch.type === 'IfStatement' &&
    branch.alternate &&
    onlyStatementOf(test.isPositive ? branch.consequent : branch.alternate) === own
  ) {
    const emptied = test.isPositive
      ? replaceRange(branch, [branch.consequent.range[0], branch.alternate.range[0]], '')
      : replaceRange(branch, [branch.consequent.range[1], branch.range[1]], '');
    return [...head, replace(test.node, `!${name}`), emptied];
  }
  const tested = replaceTest(test, name);
  if (!own) return [...head, tested, ...assumeSuccess(reply, rewriting.replies[0])];
  const exit = findNeedlessReturn(branch, own);
  const isAlone = branch.type === 'IfStatement' && onlyStatementOf(branch.consequent) === exit;
  return [...head, tested, ...[own, ...(exit && !isAlone ? [exit] : [])].map((one) => removeStatement(one))];
}

/** Sends the atomic call in the place of the GET. The command behind the check is left to the caller. */
export function testOutcomeInstead(rewriting: Outcome, guard: Guard): DraftEdit[] {
  const { name, edits } = declareBeforeCheck(rewriting, guard, guard.branch);
  return [...edits, replaceTest(guard.test, name)];
}

const replaceTest = ({ node, isPositive }: Test, outcome: string): DraftEdit =>
  replaceRange(node, withParentheses(node), isPositive ? outcome : `!${outcome}`);

function declareBeforeCheck(
  rewriting: Outcome,
  guard: Guard,
  statement: Node,
): { name: string; edits: DraftEdit[] } {
  const { removable, branch, test } = guard;
  const { name, code } = declareOutcome(rewriting, statement);
  const takesElse =
    branch.type === 'IfStatement' &&
    !branch.alternate &&
    branch.consequent.type === 'BlockStatement' &&
    !alwaysExits(branch.consequent);
  const inBranch =
    rewriting.onLoss && (!test.isPositive || takesElse) && !rewriting.atomic.precondition
      ? recordLossInGuard(guard, rewriting.onLoss)
      : [];
  const loss =
    inBranch.length > 0 || handlesLoss(branch, test.isPositive)
      ? []
      : writeLossCheck(rewriting, statement, name);
  const removed = (removable ?? []).map(removeRead);
  return { name, edits: [...removed, prepend(statement, lines(code, ...loss, '')), ...inBranch] };
}

/**
 * The `return;` that ends a failed check, if it skips only the command.
 * @param check the branch, or the statement around it, that the command follows
 */
export function findNeedlessReturn(branch: Node, command: Node, check = branch): Node | null {
  const body = statementsIn(functionOf(branch)?.body);
  if (branch.type !== 'IfStatement' || branch.alternate || body?.at(-1) !== command || body.at(-2) !== check)
    return null;
  const exit = statementsIn(branch.consequent)?.at(-1) ?? branch.consequent;
  return exit.type === 'ReturnStatement' && !exit.argument ? exit : null;
}

/** The comment above the GET is about the whole check, and the one behind it only about the value. */
export const removeRead = (declaration: Node): DraftEdit => removeWithComments(declaration, false);

export const onlyStatementOf = (node: Node): Node | undefined =>
  node.type !== 'BlockStatement' ? node : node.body.length === 1 ? node.body[0] : undefined;

/** The statements of a check that does nothing but send the command. */
export function findPlainCheck(branch: Node, reply: Node): [Node] | [Node, Node] | null {
  if (branch.type === 'LogicalExpression')
    return branch.parent.type === 'ExpressionStatement' ? [branch.parent] : null;
  const statement = parentOf(reply);
  if (branch.type !== 'IfStatement' || branch.alternate || statement?.type !== 'ExpressionStatement')
    return null;
  const only = onlyStatementOf(branch.consequent);
  if (only === statement) return [branch];
  return only && only === findNeedlessReturn(branch, statement) ? [branch, statement] : null;
}

/** TypeScript would reject a later comparison of the literal with another reply. */
const KEEPS_LITERAL_TYPE = new Set(['BinaryExpression', 'SwitchStatement', 'VariableDeclarator']);
const TYPES: Readonly<Record<string, string>> = { 1: 'number', true: 'boolean' };

/** Behind the merged check, the old command's reply is a constant. */
function assumeSuccess(reply: Node, success: string): DraftEdit[] {
  const read = onlyReadOf(reply);
  const { node, isPositive } = widenTest(read ?? reply);
  const declaration = read && reply.parent?.parent;
  const isValue = node === (read ?? reply);
  const type =
    isValue && isTypeScript(node) && KEEPS_LITERAL_TYPE.has(node.parent?.type ?? '') && TYPES[success];
  return [
    ...(declaration ? [removeStatement(declaration)] : []),
    type
      ? replaceOperand(node, `${success} as ${type}`)
      : replace(node, isValue ? success : String(isPositive)),
  ];
}

/** A check that stays would hide the loss from the atomic call behind it, so its other branch records it. */
export function recordLossInGuard({ branch, test }: Guard, warning: string): DraftEdit[] {
  if (branch.type !== 'IfStatement' || branch.test !== test.node || handlesLoss(branch, test.isPositive))
    return [];
  const lost: TSESTree.Statement | null = test.isPositive ? branch.alternate : branch.consequent;
  if (!lost)
    return [
      append(
        branch,
        branch.consequent.type === 'BlockStatement' ? block(' else', warning) : lines('', `else ${warning}`),
      ),
    ];
  if (lost.type !== 'BlockStatement') return [replaceStatement(lost, lines(warning, textOf(lost)))];
  return lost.body[0] ? [insertBefore(lost.body[0], warning)] : [];
}
