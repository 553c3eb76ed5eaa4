/** Moves findings along with a text that does not parse at the moment. */
import type { Range } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { EditorFinding } from './analysis/types.js';
import { findChange } from './text-change.js';

/** The findings that the edits did not touch, at their new positions. Their races are no longer known to hold. */
export function carryOver(
  findings: readonly EditorFinding[],
  before: string,
  document: TextDocument,
): EditorFinding[] {
  const old = TextDocument.create(document.uri, '', 0, before);
  const after = document.getText();
  const change = findChange(before, after);
  const shift = after.length - before.length;
  const move = (range: Range): Range | null => {
    const [start, end] = [old.offsetAt(range.start), old.offsetAt(range.end)];
    if (end <= change.start) return range;
    return start >= change.end
      ? { start: document.positionAt(start + shift), end: document.positionAt(end + shift) }
      : null;
  };
  return findings.flatMap((finding) => {
    const [range, underline] = [move(finding.range), move(finding.underline)];
    const related = finding.related.flatMap((step) => {
      const moved = step.uri === document.uri ? move(step.range) : step.range;
      return moved ? [{ ...step, range: moved }] : [];
    });
    return range && underline ? [{ ...finding, range, underline, related, race: null }] : [];
  });
}
