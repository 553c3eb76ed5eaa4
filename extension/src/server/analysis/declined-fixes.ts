/**
 * Remembers the findings that have no fix on save. Planning takes about a second in a large file, and any edit to the file
 * invalidates the plan, so each save would wait for the same answer.
 */
import type { FileSummary, Finding } from 'eslint-plugin-lockproof/project';
import { linesAround } from '../text-change.ts';

/** The fingerprints of those findings, by path. */
export type DeclinedFixes = Map<string, Set<string>>;

/** Any other file may hold the reader or caller that was in the way. */
export function forgetAfterChange(declined: DeclinedFixes, changed: string): void {
  for (const path of declined.keys()) if (path !== changed) declined.delete(path);
}

/** The code that a fix depends on most: from the lock's first command to its last, and each other line that names its key. */
export function fingerprintOf(finding: Finding, { references }: FileSummary, text: string): string {
  const offsets = [finding, ...(finding.outline?.steps ?? [])].flatMap(({ range }) => range);
  const mentions = references.flatMap(([id, places]) => (id === finding.lockId ? places : []));
  return [
    finding.messageId,
    linesAround(text, Math.min(...offsets), Math.max(...offsets)),
    ...mentions.map(({ range }) => linesAround(text, ...range)),
  ].join('\n');
}
