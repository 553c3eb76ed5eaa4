/** Converts findings to diagnostics, and selects them by position. */
import { DiagnosticSeverity, type Diagnostic, type Position, type Range } from 'vscode-languageserver-types';
import type { FindingParams } from '../../protocol/messages.ts';
import { LOCKPROOF } from '../../protocol/names.ts';
import type { EditorFinding } from '../analysis/types.ts';
import { textsIn, type Language } from '../texts.ts';

const SEVERITY = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  info: DiagnosticSeverity.Information,
  hint: DiagnosticSeverity.Hint,
} as const;

export function toDiagnostic(
  { rule, severity, message, underline, page, related }: EditorFinding,
  language: Language,
): Diagnostic {
  const relatedInformation = related.map(({ role, ...location }) => ({
    message: textsIn(language).related[role],
    location,
  }));
  return {
    source: LOCKPROOF,
    code: rule,
    codeDescription: { href: page },
    severity: SEVERITY[severity],
    message,
    range: underline,
    ...(related.length > 0 && { relatedInformation }),
  };
}

const isBefore = (a: Position, b: Position): boolean =>
  a.line < b.line || (a.line === b.line && a.character < b.character);

export const touches = (a: Range, b: Range): boolean =>
  !isBefore(a.end, b.start) && !isBefore(b.end, a.start);

export const findingsIn = (findings: readonly EditorFinding[], selection: Range): EditorFinding[] =>
  findings.filter(({ range }) => touches(range, selection));

/** Of overlapping findings, returns the most severe, and of those the innermost. */
export const findingAt = (
  findings: readonly EditorFinding[],
  position: Position,
): EditorFinding | undefined =>
  findingsIn(findings, { start: position, end: position }).sort(
    (a, b) =>
      SEVERITY[a.severity] - SEVERITY[b.severity] ||
      b.range.start.line - a.range.start.line ||
      b.range.start.character - a.range.start.character,
  )[0];

export const toParams = (uri: string, { id, range }: EditorFinding): FindingParams => ({
  textDocument: { uri },
  position: range.start,
  findingId: id,
});

/** Selects by id if there is one; otherwise at the cursor, or on its line. */
export function selectFinding(
  findings: readonly EditorFinding[],
  { findingId, position }: FindingParams,
): EditorFinding | undefined {
  if (findingId !== undefined) return findings.find(({ id }) => id === findingId);
  return findingAt(findings, position) ?? findings.find(({ range }) => range.start.line === position.line);
}
