/** What the grammars of all languages have in common. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../types.js';
import type { Tree } from './tree.js';

export const field = (node: Syntax, name: string): Syntax | null => node.childForFieldName(name);

/** What stands in a node, without comments. */
export const partsOf = (node: Syntax | null): Syntax[] =>
  (node?.namedChildren ?? []).filter(({ type }) => !type.endsWith('comment'));

/** Does a node have another one in it, or is it that itself? */
export const holds = (node: Syntax, part: Syntax): boolean =>
  node.startIndex <= part.startIndex && part.endIndex <= node.endIndex;

/** The nearest node around another one that is of one of some types. */
export function around(node: Syntax, types: readonly string[]): Syntax | null {
  let up = node.parent;
  while (up && !types.includes(up.type)) up = up.parent;
  return up;
}

export const argumentsOf = (call: Syntax): Syntax[] => partsOf(field(call, 'arguments'));

/** `break`, `continue outer` */
export function jumpOf(node: Syntax, tree: Tree): Node {
  const [label] = partsOf(node);
  const type = node.type === 'break_statement' ? 'BreakStatement' : 'ContinueStatement';
  return tree.make(node, type, { label: label ? tree.name(label, label.text) : null });
}

/** `outer: for (…) { … }` @param read brings the statements of a part */
export function labelled(node: Syntax, tree: Tree, read: (part: Syntax) => Node[]): Node[] {
  const [label, ...parts] = partsOf(node);
  const [body] = parts.flatMap(read);
  if (!label || !body) return [];
  return [tree.make(node, 'LabeledStatement', { label: tree.name(label, label.text), body })];
}
