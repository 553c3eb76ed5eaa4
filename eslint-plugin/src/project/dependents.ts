/** Which files a change affects. */
import { languageOfFile } from '../workspace/languages.js';
import type { FileSummary } from './records.js';
import type { Workspace } from '../workspace/workspace.js';

interface Change {
  /** The unchanged files that may be affected. */
  readonly candidates: readonly string[];
  readonly affects: (summary: FileSummary) => boolean;
}

/** @param paths may name deleted files, and files that are no source code */
export function describeChange(
  workspace: Workspace,
  paths: readonly string[],
  among?: readonly string[],
): Change {
  const changed = new Set(paths.filter((path) => languageOfFile(path) !== null));
  const existing = [...changed].filter((path) => workspace.store.isFile(path));
  const listRepositories = (): string[] =>
    [...new Set(existing.map((path) => workspace.list(path)))].flatMap((listing) => listing.sources);
  const sources = changed.size === 0 ? [] : (among ?? listRepositories());
  return {
    candidates: [...new Set(sources)].filter((path) => !changed.has(path)),
    // A summary cannot have read a deleted file, but it has a gap where it imports one.
    affects: ({ dependencies, gaps, locks }) =>
      dependencies.some((path) => changed.has(path)) ||
      (existing.length < changed.size &&
        [...gaps, ...locks.flatMap((lock) => lock.gaps)].some(({ kind }) => kind === 'unresolvedImport')),
  };
}
