/** Approximates reaching definitions of local variables by source order. */
import { field, childrenOf, type Syntax } from '../syntax.ts';
import { itemsOf, plainType, type GoFile } from './file.ts';
import { addTo } from '../../support/groups.ts';

interface Definition {
  /** The source range that the definition reaches. */
  readonly range: readonly [number, number];
  /** The declared type without pointers; empty if inferred. */
  readonly type: string;
  /** Undefined for the second result of a call. */
  readonly value: Syntax | undefined;
}

export type Definitions = ReadonlyMap<string, readonly Definition[]>;

const DEFINITIONS = ['parameter_declaration', 'var_spec', 'short_var_declaration', 'assignment_statement'];

export function indexDefinitions(root: Syntax): Definitions {
  const origins = new Map<string, Definition[]>();
  for (const fn of childrenOf(root).filter((node) => field(node, 'body')))
    for (const node of fn.descendantsOfType(DEFINITIONS)) {
      const left = field(node, 'left');
      const names = left ? itemsOf(left) : node.childrenForFieldName('name').filter(({ isNamed }) => isNamed);
      const values = itemsOf(field(node, left ? 'right' : 'value'));
      const type = left ? '' : plainType(field(node, 'type'));
      for (const [index, { text }] of names.entries())
        addTo(origins, text, { range: [node.endIndex, fn.endIndex], type, value: values[index] });
    }
  return origins;
}

/** The last definition of a variable before this use. */
export const definitionOf = ({ text, startIndex }: Syntax, { origins }: GoFile): Definition | undefined =>
  origins.get(text)?.findLast(({ range: [start, end] }) => start <= startIndex && startIndex < end);

/** The value of a variable's last definition, or the node itself. */
export const resolveValue = (node: Syntax, file: GoFile): Syntax => definitionOf(node, file)?.value ?? node;

/** The fields of a composite literal by name, including nested ones. */
export const fieldsIn = (literal: Syntax): ReadonlyMap<string, Syntax> =>
  new Map(
    literal.descendantsOfType('keyed_element').flatMap((element) => {
      const [key, value] = childrenOf(element).map((part) => childrenOf(part)[0] ?? part);
      return key && value ? [[key.text, value] as const] : [];
    }),
  );
