/** A repair as plain data: edits of the text, and how sure we are that they keep what the code does. */
import type { Rule } from 'eslint';
import { SUGGESTIONS } from './texts.js';
import type { Node, Range, SourceCode } from '../types.js';

export interface Edit {
  range: Range;
  text: string;
}

export interface Repair {
  edits: readonly Edit[];
  /** May it be applied unasked, when its trial finds no difference? */
  safe: boolean;
  /** Does it do without the runtime, for those who can't add a package? It stands beside the other one. */
  isPlain?: boolean;
  /** Can the repaired file resolve the runtime? */
  runtimeFound: boolean;
  title: keyof typeof SUGGESTIONS;
}

export { SUGGESTIONS };

export const toFix =
  (edits: readonly Edit[]): Rule.ReportFixer =>
  (fixer) =>
    edits.map((edit) => fixer.replaceTextRange([...edit.range], edit.text));

/** Do two edits change the same text? Then no editor could apply both. */
export function collide(edits: readonly Edit[]): boolean {
  const ranges = edits.map(({ range }) => range).sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  return ranges.some(([start], index) => start < (ranges[index - 1]?.[1] ?? 0));
}

export const replaceNode = (node: Node, text: string): Edit => ({ range: node.range, text });

/** Would an edit of the range drop a comment? */
export function dropsComment(sourceCode: SourceCode, range: Range, kept: readonly Range[] = []): boolean {
  return sourceCode
    .getAllComments()
    .some(
      (comment) =>
        comment.range[0] >= range[0] &&
        comment.range[1] <= range[1] &&
        !kept.some((k) => comment.range[0] >= k[0] && comment.range[1] <= k[1]),
    );
}
