/** A fix in the form that is stored between runs: its edits, without the two texts of each file. */
import { applyEdits } from '../fixes/draft/apply.ts';
import type { Declined, FileChange, Fix, Rewrite } from '../fixes/result.ts';
import type { FileStore } from '../workspace/store.ts';

export type StoredFix = Declined | (Omit<Rewrite, 'files'> & { files: Pick<FileChange, 'edits' | 'path'>[] });

export const withoutTexts = (fix: Fix): StoredFix =>
  fix.kind === 'declined' ? fix : { ...fix, files: fix.files.map(({ path, edits }) => ({ path, edits })) };

export function withTexts(fix: StoredFix, store: FileStore): Fix {
  if (fix.kind === 'declined') return fix;
  const files = fix.files.map(({ path, edits }) => {
    const before = store.readText(path) ?? '';
    return { path, edits, before, after: applyEdits(before, edits) };
  });
  return { ...fix, files };
}
