/** Where the parts of a lock stand in the text of any language. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../fixes/repair.js';
import type { Act } from '../../locks/index.js';
import type { Node } from '../../types.js';
import { closest, contains, childrenOf } from '../syntax.js';

/** Writes a text in the place of a node. */
export const put = ({ startIndex, endIndex }: Syntax, text: string): Edit => ({
  range: [startIndex, endIndex],
  text,
});

export const indentAt = ({ startPosition, tree }: Syntax): string =>
  /^[ \t]*/.exec(tree.rootNode.text.split('\n')[startPosition.row] ?? '')?.[0] ?? '';

/** By how much a file sets in what belongs to the line above. */
export const indentIn = (text: string): string =>
  /^([ \t]*)\S.*[:{][ \t]*\n\1([ \t]+)\S/m.exec(text)?.[2] ?? '    ';

/** As the grammars of Python, Go and Java call them. */
const CALLS = ['call', 'call_expression', 'method_invocation'];

/** The call that the engine names. */
export function callAt(root: Syntax, { range }: Pick<Node, 'range'>): Syntax | null {
  const last = root.descendantForIndex(range[0], range[1] - 1);
  return last && (CALLS.includes(last.type) ? last : closest(last, CALLS));
}

export const callsOf = (root: Syntax, acts: readonly Act[]): Syntax[] =>
  acts.flatMap(({ call }) => callAt(root, call) ?? []);

/** The statement with the first of some nodes, in the smallest block that holds all of them. */
export function commonStatement(nodes: readonly Syntax[], blocks: readonly string[]): Syntax | null {
  const [first] = [...nodes].sort((a, b) => a.startIndex - b.startIndex);
  let block = first ? closest(first, blocks) : null;
  while (block && !nodes.every((node) => block && contains(block, node))) block = closest(block, blocks);
  return (first && childrenOf(block).find((one) => contains(one, first))) ?? null;
}

/** The first name that a function does not know yet. */
export function freeName(names: readonly string[], scope: Syntax): string | undefined {
  const taken = new Set(scope.descendantsOfType('identifier').map(({ text }) => text));
  return names.find((name) => !taken.has(name));
}

/** Takes a statement away, with its line. */
export function withoutLine(statement: Syntax): Edit {
  const { text } = statement.tree.rootNode;
  const end = text.indexOf('\n', statement.endIndex) + 1;
  return {
    range: [text.lastIndexOf('\n', statement.startIndex - 1) + 1, end === 0 ? text.length : end],
    text: '',
  };
}
