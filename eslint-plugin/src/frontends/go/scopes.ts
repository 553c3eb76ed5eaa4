/** Lexical scope lookup for Go. */
import { itemsOf } from './file.ts';
import { childrenOf, closest, field, type Syntax } from '../syntax.ts';

/** Yields the preceding statements and enclosing nodes, nearest first. */
export function* walkScopes(from: Syntax): Generator<Syntax> {
  for (let node = from; node.parent; node = node.parent) {
    if (/^(?:block|statement_list)$/.test(node.parent.type))
      for (let before = node.previousNamedSibling; before; before = before.previousNamedSibling) yield before;
    const initializer = field(node.parent, 'initializer');
    if (initializer && initializer.id !== node.id) yield initializer;
    yield node.parent;
  }
}

/** True if a statement assigns the name or a function signature declares it. */
export const declares = (node: Syntax, name: string): boolean =>
  assignedValue(node, name) !== undefined ||
  ['receiver', 'parameters'].some((list) =>
    childrenOf(field(node, list)).some((one) =>
      one.childrenForFieldName('name').some(({ text }) => text === name),
    ),
  );

/** The value that a statement assigns to a name. */
export function assignedValue(statement: Syntax, name: string): Syntax | undefined {
  if (!/^(?:short_var_declaration|assignment_statement)$/.test(statement.type)) return undefined;
  const at = itemsOf(field(statement, 'left')).findIndex(({ text }) => text === name);
  const values = itemsOf(field(statement, 'right'));
  return at < 0 ? undefined : (values[at] ?? values[0]);
}

export const FUNCTIONS = ['func_literal', 'function_declaration', 'method_declaration'];

export const enclosingFunction = (node: Syntax): Syntax | null => closest(node, FUNCTIONS);
