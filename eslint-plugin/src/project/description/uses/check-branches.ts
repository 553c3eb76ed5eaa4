/** What the branches of a client-side owner check do, besides sending the command. */
import { alwaysExits } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { functionOf, parentOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { isLogCall, isNamedAsLog } from '../../../semantic/effects/logging.ts';
import { holderOf } from '../../../semantic/flow/reply-uses.ts';
import { nodesIn } from '../../../semantic/sources.ts';
import { onlyStatementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import { asConstant, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree } from '../../../support/types.ts';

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

/** The `return;` that ends a failed check, if it skips only the command. */
export function findNeedlessReturn(branch: Node, command: Node): Node | null {
  const body = statementsIn(functionOf(branch)?.body);
  if (branch.type !== 'IfStatement' || branch.alternate || body?.at(-1) !== command || body.at(-2) !== branch)
    return null;
  const exit = statementsIn(branch.consequent)?.at(-1) ?? branch.consequent;
  return exit.type === 'ReturnStatement' && !exit.argument ? exit : null;
}

/** True if the branch for a failed check already logs, throws or changes state. */
export function handlesLoss(branch: Node, isPositive: boolean): boolean {
  if (branch.type !== 'IfStatement') return false;
  const following = alwaysExits(branch.consequent)
    ? (statementsIn(branch.parent)?.filter(({ range }) => range[0] > branch.range[0]) ?? [])
    : [];
  const lost = !isPositive ? [branch.consequent] : branch.alternate ? [branch.alternate] : following;
  return lost
    .flatMap(nodesIn)
    .some((node) => isLog(node) || node.type === 'ThrowStatement' || node.type === 'AssignmentExpression');
}

export const declaresOne = (node: Node | undefined): node is TSESTree.VariableDeclaration =>
  node?.type === 'VariableDeclaration' && node.declarations.length === 1;

/** The one read of the constant that holds a reply. */
export function onlyReadOf(reply: Node): Node | null {
  const variable = asConstant(holderOf(reply));
  const declaration = reply.parent?.parent;
  const [read, another] =
    variable && declaresOne(declaration) && declaration.kind !== 'var' ? readsOf(variable) : [];
  return read && !another ? read : null;
}

/** Also by its name, for a logger that cannot be read. */
const isLog = (node: Node): boolean =>
  node.type === 'CallExpression' && (isNamedAsLog(node) || isLogCall(node));

export const isLogStatement = (statement: Node): boolean =>
  statement.type === 'ExpressionStatement' && isLog(unwrap(statement.expression));

/** The statement that does nothing but await a call. */
export function findAwaitingStatement(call: CallExpression): TSESTree.ExpressionStatement | null {
  const { type, parent } = replyNode(call);
  return type === 'AwaitExpression' && parent.type === 'ExpressionStatement' ? parent : null;
}
