/** The statements around an expression. */
import { ancestorsOf, contains, isFunction, alwaysExits } from 'lockproof-engine/syntax';
import type { Node, TSESTree } from '../../support/types.ts';
import { parentOf } from './ast.ts';
import { chainedCall } from './functions.ts';
import { textOf } from '../sources.ts';

export const statementsIn = (node: Node | undefined): readonly Node[] | null =>
  node?.type === 'BlockStatement' || node?.type === 'Program'
    ? node.body
    : node?.type === 'SwitchCase'
      ? node.consequent
      : null;

/** The statement in a list that contains the node, within the node's own function. */
export function statementOf(node: Node): Node | null {
  const found = [node, ...ancestorsOf(node)].find((one) => statementsIn(one.parent) ?? isFunction(one));
  return found && statementsIn(found.parent) ? found : null;
}

/** The statement whose first action is to evaluate the node, so that the node may move in front of it. */
export function statementStartingWith(node: Node): Node | null {
  const parent = parentOf(node);
  if (!parent || statementsIn(parent)) return node;
  if (parent.type === 'CallExpression' && textOf(parent.callee) === 'expect')
    return statementStartingWith(chainedCall(parent) ?? parent);
  const isFirst =
    'left' in parent
      ? parent.left === node
      : 'test' in parent
        ? parent.test === node
        : parent.type !== 'VariableDeclaration' || parent.declarations[0] === node;
  return isFirst &&
    /^(?:(?:Binary|Logical|Unary|Conditional|TSAs)Expression|(?:If|Return|Expression)Statement|VariableDeclarat(?:or|ion))$/.test(
      parent.type,
    )
    ? statementStartingWith(parent)
    : null;
}

/** The first statement with one of the nodes, in the smallest list that has them all. */
export function firstCommonStatement(nodes: readonly Node[]): Node | null {
  const list =
    nodes[0] &&
    ancestorsOf(nodes[0]).find((one) => statementsIn(one) && nodes.every((node) => contains(one, node)));
  return statementsIn(list)?.find((statement) => nodes.some((node) => contains(statement, node))) ?? null;
}

export const onlyStatementOf = (node: Node): Node | undefined =>
  node.type !== 'BlockStatement' ? node : node.body.length === 1 ? node.body[0] : undefined;

/** The statements of its function that follow a node, in its own block and in those around it. */
export function statementsAfter(node: Node): Node[] {
  const statement = statementOf(node);
  const siblings = statementsIn(statement?.parent);
  return statement?.parent && siblings
    ? [...siblings.slice(siblings.indexOf(statement) + 1), ...statementsAfter(statement.parent)]
    : [];
}

/** The statements up to the first that always leaves their block, which is included. */
export const upToExit = (statements: readonly Node[]): Node[] =>
  statements.slice(
    0,
    statements.findIndex((one) => alwaysExits(one as TSESTree.Statement)) + 1 || statements.length,
  );

/** The statement that directly follows in the same list. */
export function nextStatement(statement: Node): Node | undefined {
  const siblings = statementsIn(statement.parent);
  return siblings?.[siblings.indexOf(statement) + 1];
}
