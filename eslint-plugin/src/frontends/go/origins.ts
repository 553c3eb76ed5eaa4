/** Where the variables of functions come from, as far as the text before them tells. */
import type { Node as Syntax } from 'web-tree-sitter';
import { field, partsOf } from '../syntax.js';
import { itemsOf, plainType, type GoFile } from './file.js';

interface Origin {
  /** From where to where in the text it holds. */
  readonly range: readonly [number, number];
  /** As it is written without pointers; empty where it is not. */
  readonly type: string;
  /** None for the error that comes with a value. */
  readonly value: Syntax | undefined;
}

export type Origins = ReadonlyMap<string, readonly Origin[]>;

const GIVING = ['parameter_declaration', 'var_spec', 'short_var_declaration', 'assignment_statement'];

export function originsIn(root: Syntax): Origins {
  const origins = new Map<string, Origin[]>();
  for (const fn of partsOf(root).filter((node) => field(node, 'body')))
    for (const node of fn.descendantsOfType(GIVING)) {
      const left = field(node, 'left');
      const names = left ? itemsOf(left) : node.childrenForFieldName('name').filter(({ isNamed }) => isNamed);
      const values = itemsOf(field(node, left ? 'right' : 'value'));
      const type = left ? '' : plainType(field(node, 'type'));
      for (const [index, { text }] of names.entries()) {
        const all = origins.get(text) ?? [];
        all.push({ range: [node.endIndex, fn.endIndex], type, value: values[index] });
        origins.set(text, all);
      }
    }
  return origins;
}

/** What a variable was last declared as, or given, before a place where it is used. */
export const originOf = ({ text, startIndex }: Syntax, { origins }: GoFile): Origin | undefined =>
  origins.get(text)?.findLast(({ range: [start, end] }) => start <= startIndex && startIndex < end);

/** What a variable stands for; anything else stands for itself. */
export const behind = (node: Syntax, file: GoFile): Syntax => originOf(node, file)?.value ?? node;

/** The fields of `Options{Mode: "NX"}` by their names, with those of the values in it. */
export const fieldsIn = (literal: Syntax): ReadonlyMap<string, Syntax> =>
  new Map(
    literal.descendantsOfType('keyed_element').flatMap((element) => {
      const [key, value] = partsOf(element).map((part) => partsOf(part)[0] ?? part);
      return key && value ? [[key.text, value] as const] : [];
    }),
  );
