import type { Edit, FileChange } from 'eslint-plugin-lockproof/project';
import { hunksBetween } from '../cli.ts';

/** Returns one edit for each run of lines that differ, so that the cursor and folds elsewhere stay put. */
export function editsBetween(before: string, after: string): Edit[] {
  return hunksBetween(before, after).map(({ offset, removed, added }) => ({
    range: [offset, offset + removed.join('').length],
    text: added.join(''),
  }));
}

export function withLineEdits(change: FileChange): FileChange {
  return { ...change, edits: editsBetween(change.before, change.after) };
}
