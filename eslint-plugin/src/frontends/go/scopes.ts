/** What a name means at a place. */
import type { Node as Syntax } from 'web-tree-sitter';
import { itemsOf } from './file.js';
import { field, partsOf } from '../syntax.js';

/** What has run before a place and around it, nearest first: statements, and the functions that hold them. */
export function* outwards(from: Syntax): Generator<Syntax> {
  for (let node = from; node.parent; node = node.parent) {
    if (/^(?:block|statement_list)$/.test(node.parent.type))
      for (let before = node.previousNamedSibling; before; before = before.previousNamedSibling) yield before;
    const initializer = field(node.parent, 'initializer');
    if (initializer && initializer.id !== node.id) yield initializer;
    yield node.parent;
  }
}

/** Does a statement, or the head of a function, give a meaning to a name? */
export const declares = (node: Syntax, name: string): boolean =>
  valueGiven(node, name) !== undefined ||
  ['receiver', 'parameters'].some((list) =>
    partsOf(field(node, list)).some((one) =>
      one.childrenForFieldName('name').some(({ text }) => text === name),
    ),
  );

/** What a statement puts into a name. */
export function valueGiven(statement: Syntax, name: string): Syntax | undefined {
  if (!/^(?:short_var_declaration|assignment_statement)$/.test(statement.type)) return undefined;
  const at = itemsOf(field(statement, 'left')).findIndex(({ text }) => text === name);
  const values = itemsOf(field(statement, 'right'));
  return at < 0 ? undefined : (values[at] ?? values[0]);
}
