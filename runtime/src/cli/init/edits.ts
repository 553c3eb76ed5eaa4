/** Text edits, and their preview. */
import { linesOf, runsBetween } from '../lines.js';

export interface Edit {
  readonly range: readonly [start: number, end: number];
  readonly text: string;
}

/** @param edits must not overlap */
export const apply = (text: string, edits: readonly Edit[]): string =>
  [...edits]
    .sort((a, b) => b.range[0] - a.range[0])
    .reduce((all, { range, text: added }) => all.slice(0, range[0]) + added + all.slice(range[1]), text);

/** The removed lines with `-`, and the added ones with `+`. */
export function listChangedLines(before: string, after: string): string[] {
  const [oldLines, newLines] = [linesOf(before), linesOf(after)];
  return runsBetween(oldLines, newLines).flatMap((run) => [
    ...oldLines.slice(...run.before).map((line) => `- ${line}`.trimEnd()),
    ...newLines.slice(...run.after).map((line) => `+ ${line}`.trimEnd()),
  ]);
}
