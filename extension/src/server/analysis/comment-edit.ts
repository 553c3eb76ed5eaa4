import { findChange } from '../text-change.ts';
import type { Span } from './sources.ts';

export interface ParsedText {
  readonly text: string;
  readonly comments: readonly Span['range'][];
}

const LINE_BREAK = /[\r\n\u2028\u2029]/;
/** Directives, and tags such as `@generated` or `@type`. */
const SIGNIFICANT = /eslint|lockproof|@/;

/** True if an edit changes only the prose of a comment, and leaves all code at its line and column. */
export function editsOnlyProse({ text, comments }: ParsedText, after: string): boolean {
  const { start, end } = findChange(text, after);
  const comment = comments.find(([from, to]) => from + 2 <= start && end <= to);
  if (!comment) return false;
  const growth = after.length - text.length;
  const edited = after.slice(comment[0], comment[1] + growth);
  const endsInPlace = edited.startsWith('//') || edited.indexOf('*/', 2) === edited.length - 2;
  const [restOfLine = ''] = text.slice(comment[1]).split(LINE_BREAK, 1);
  return (
    endsInPlace &&
    restOfLine.trim() === '' &&
    !LINE_BREAK.test(text.slice(start, end) + after.slice(start, end + growth)) &&
    !SIGNIFICANT.test(text.slice(...comment) + edited)
  );
}
