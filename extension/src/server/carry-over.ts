/** Moves findings along with a text that has not been analysed: it does not parse, or the user is still typing. */
import { mayContainLock } from '../../../eslint-plugin/src/workspace/prefilter.ts';
import type { Range } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { EditorFinding } from './analysis/types.ts';
import { findChange, linesAround } from './text-change.ts';

/** All findings at their new positions; null if the edits touch one of them, or lines that look like lock code. */
export function carryOverAll(
  findings: readonly EditorFinding[],
  before: string,
  document: TextDocument,
): EditorFinding[] | null {
  const after = document.getText();
  const { start, end } = findChange(before, after);
  const edited = [
    linesAround(before, start, end),
    linesAround(after, start, end + after.length - before.length),
  ];
  if (edited.some((lines) => mayContainLock(lines))) return null;
  const moved = carryOver(findings, before, document);
  return countPlaces(moved) === countPlaces(findings) ? moved : null;
}

const countPlaces = (findings: readonly EditorFinding[]): number =>
  findings.flatMap((finding) => [finding, ...finding.related]).length;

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
