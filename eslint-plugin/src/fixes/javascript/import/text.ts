/** Line endings, indentation and other properties of a file's text. */
import { tracked } from 'lockproof-engine/caches';
import type { SourceCode } from '../../../support/types.ts';
import type { Edit } from '../../result.ts';

export const insert = (at: number, text: string): Edit => ({ range: [at, at], text });

export const newlineOf = tracked((sourceCode: SourceCode): string =>
  sourceCode.text.includes('\r\n') ? '\r\n' : '\n',
);

/** The white space before a place, when nothing else stands before it on its line. */
export function indentAt({ text }: SourceCode, offset: number): string {
  const before = text.slice(0, offset);
  const line = before.slice(before.lastIndexOf('\n') + 1);
  return line.trim() === '' ? line : '';
}

/** The end of the line, when only white space and comments follow on it; else null. */
export function endOfLine(sourceCode: SourceCode, offset: number): number | null {
  const { line } = sourceCode.getLocFromIndex(offset);
  const end = sourceCode.getIndexFromLoc({ line, column: 0 }) + (sourceCode.lines[line - 1]?.length ?? 0);
  const isBlank = (from: number, to: number): boolean => sourceCode.text.slice(from, to).trim() === '';
  let at = offset;
  for (const { range } of sourceCode.getAllComments())
    if (at <= range[0] && range[1] <= end && isBlank(at, range[0])) at = range[1];
  return isBlank(at, end) ? end : null;
}
