/**
 * Remembers the findings that have no fix on save. Planning takes about a second in a large file, and any edit to the file
 * invalidates the plan, so each save would wait for the same answer.
 */
import type { FileSummary, Finding } from 'eslint-plugin-lockproof/project';

export class DeclinedFixes {
  /** By path. */
  readonly #fingerprints = new Map<string, Set<string>>();

  /** Any other file may hold the reader or caller that was in the way. */
  forgetAfterChange(changed: string): void {
    for (const path of this.#fingerprints.keys()) if (path !== changed) this.#fingerprints.delete(path);
  }

  clear(): void {
    this.#fingerprints.clear();
  }

  of(path: string): Set<string> {
    const fingerprints = this.#fingerprints.get(path) ?? new Set();
    this.#fingerprints.set(path, fingerprints);
    return fingerprints;
  }
}

/** The code that a fix depends on most: from the lock's first command to its last, and each other line that names its key. */
export function fingerprintOf(finding: Finding, { references }: FileSummary, text: string): string {
  const offsets = [finding, ...(finding.outline?.steps ?? [])].flatMap(({ range }) => range);
  const mentions = references.flatMap(([id, places]) => (id === finding.lockId ? places : []));
  const linesAround = (start: number, end: number): string =>
    text.slice(text.lastIndexOf('\n', start) + 1, `${text}\n`.indexOf('\n', end));
  return [
    finding.messageId,
    linesAround(Math.min(...offsets), Math.max(...offsets)),
    ...mentions.map(({ range }) => linesAround(...range)),
  ].join('\n');
}
