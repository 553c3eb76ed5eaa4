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
