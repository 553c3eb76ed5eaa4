/** Helpers for tree-sitter syntax trees. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../support/types.ts';
import type { Tree } from './tree.ts';

/** A node of tree-sitter. A `Node` is one of the ESTree that it is lowered to. */
export type { Syntax };

export const field = (node: Syntax | null | undefined, name: string): Syntax | null =>
  node?.childForFieldName(name) ?? null;

/** The source text of a field; empty if the node lacks it. */
export const fieldText = (node: Syntax | null | undefined, name: string): string =>
  field(node, name)?.text ?? '';

/** The named children, without comments. */
export const childrenOf = (node: Syntax | null | undefined): Syntax[] =>
  (node?.namedChildren ?? []).filter(({ type }) => !type.endsWith('comment'));

/** True if `part` is `node` or lies within it. */
export const contains = (node: Syntax, part: Syntax): boolean =>
  node.startIndex <= part.startIndex && part.endIndex <= node.endIndex;

/** The nearest ancestor of one of the types. */
export function closest(node: Syntax, types: readonly string[]): Syntax | null {
  let up = node.parent;
  while (up && !types.includes(up.type)) up = up.parent;
  return up;
}

export const argumentsOf = (call: Syntax): Syntax[] => childrenOf(field(call, 'arguments'));

/** The value of a quoted string of Go or Java, whose usual escapes are those of JSON. */
export function unquote(text: string): string {
  try {
    return JSON.parse(text) as string;
  } catch {
    return text.slice(1, -1);
  }
}

export const COMMENTS = ['comment', 'line_comment', 'block_comment'];

export const CALLS = ['call', 'call_expression', 'method_invocation'];

/** The source call that a lowered node comes from. */
export function callAt(root: Syntax, { range }: Pick<Node, 'range'>): Syntax | null {
  const node = root.descendantForIndex(range[0], range[1] - 1);
  return node && (CALLS.includes(node.type) ? node : closest(node, CALLS));
}

/** `break`, `continue outer` */
export function lowerJump(node: Syntax, tree: Tree): Node {
  const [label] = childrenOf(node);
  const type = node.type === 'break_statement' ? 'BreakStatement' : 'ContinueStatement';
  return tree.make(node, type, { label: label ? tree.id(label) : null });
}
