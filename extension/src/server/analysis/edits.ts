import type { Edit } from 'eslint-plugin-lockproof/project';
import { linesOf, runsBetween } from '../cli.js';

/** Returns one edit for each run of lines that differ, so that the cursor and folds elsewhere stay put. */
export function editsBetween(before: string, after: string): Edit[] {
  const [oldLines, newLines] = [linesOf(before), linesOf(after)];
  const starts = [0];
  for (const line of oldLines) starts.push((starts.at(-1) ?? 0) + line.length);
  return runsBetween(oldLines, newLines).map((run) => ({
    range: [starts[run.before[0]] ?? 0, starts[run.before[1]] ?? 0],
    text: newLines.slice(...run.after).join(''),
  }));
}

/** Maps a range to the edited text. A bound inside replaced code moves to the edge of the replacement. */
export function mapRange([start, end]: Edit['range'], edits: readonly Edit[]): Edit['range'] {
  let [newStart, newEnd] = [start, end];
  for (const {
    range: [from, to],
    text,
  } of edits) {
    if (to <= start) newStart += text.length - (to - from);
    else if (from < start) newStart -= start - from;
    if (from < end) newEnd += text.length - (Math.min(to, end) - from);
  }
  return [newStart, newEnd];
}
