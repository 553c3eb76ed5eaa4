/** Adds names to the specifiers of an import or of a destructured require. */
import type { SourceCode, TSESTree } from '../../../support/types.ts';
import type { Edit } from '../../result.ts';
import { indentAt, insert, newlineOf } from './text.ts';

export type List = TSESTree.ImportDeclaration | TSESTree.ObjectPattern;

export interface AddedName {
  name: string;
  local: string;
  isType: boolean;
}

/** `a`, `b as c` and `type D` of an import, `a` and `b: c` of a require. */
export const specifiers = (added: readonly AddedName[], separator: ' as ' | ': '): string[] =>
  added.map(
    ({ name, local, isType }) =>
      (isType && separator === ' as ' ? 'type ' : '') + (name === local ? name : name + separator + local),
  );

/** After the last name and the comments behind it, on lines of their own where the list has several lines. */
export function appendNames(sourceCode: SourceCode, list: List, added: readonly AddedName[]): Edit[] {
  const isImport = list.type === 'ImportDeclaration';
  const names = specifiers(added, isImport ? ' as ' : ': ');
  const last = (isImport ? list.specifiers : list.properties).at(-1) ?? list;
  const next = sourceCode.getTokenAfter(last);
  const hasComma = next?.value === ',';
  const close = hasComma ? sourceCode.getTokenAfter(next) : next;
  const before = close && sourceCode.getTokenBefore(close, { includeComments: true });
  const end = before?.range[1] ?? last.range[1];
  const ownLines = list.loc.start.line < last.loc.start.line || before?.type === 'Line';
  const separator = ownLines ? newlineOf(sourceCode) + indentAt(sourceCode, last.range[0]) : ' ';
  const text = separator + names.join(`,${separator}`) + (hasComma ? ',' : '');
  if (hasComma) return [insert(end, text)];
  return end === last.range[1] ? [insert(end, `,${text}`)] : [insert(last.range[1], ','), insert(end, text)];
}
