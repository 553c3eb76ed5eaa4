/** Finds the functions that a call may run under another name: `for (const step of [claim, work, finish]) await step(job)`. */
import { childrenOf, lastName, unwrapExpression, type Node, type TSESTree } from '../../syntax.ts';

/**
 * The names behind an alias, a list or a table that the call takes its callee from, or behind a list that it hands on.
 * @param initialisers what each variable or field of the file is given. As in the call graph, scopes are not told apart.
 */
export function listIndirectCallees(
  { callee, arguments: given }: TSESTree.CallExpression,
  initialisers: ReadonlyMap<string, Node>,
): string[] {
  const isList = (node: Node): boolean =>
    unwrapExpression(initialisers.get(bindingName(node)) ?? node).type === 'ArrayExpression';
  const operands = callee.type === 'MemberExpression' ? [callee.object, ...given] : given;
  const sources = new Set<Node>([callee, ...operands.filter(isList)]);
  for (const source of sources)
    for (const next of listSources(source, initialisers)) sources.add(unwrapExpression(next));
  return [...sources].flatMap((node) => (node !== callee && node.type === 'Identifier' ? node.name : []));
}

/** `steps` for a variable, and `.steps` for a field. */
const bindingName = (node: Node): string =>
  node.type === 'Identifier' ? node.name : node.type === 'MemberExpression' ? `.${lastName(node)}` : '';

/** The expressions that a value, or an item of it, may come from. */
function listSources(node: Node, initialisers: ReadonlyMap<string, Node>): readonly Node[] {
  const initialiser = initialisers.get(bindingName(node));
  if (initialiser) return [initialiser];
  switch (node.type) {
    case 'MemberExpression':
      return node.computed ? [node.object] : [];
    case 'Property':
      return [node.value];
    case 'ArrayExpression':
    case 'ConditionalExpression':
    case 'LogicalExpression':
    case 'ObjectExpression':
    case 'SpreadElement':
      return childrenOf(node);
    default:
      return [];
  }
}
