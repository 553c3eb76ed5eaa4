/** Which files a change affects. The index names the candidates, and their summaries decide. */
import { isScript, languageOfFile } from '../../workspace/languages.ts';
import type { Listing } from '../../workspace/repository.ts';
import type { Workspace } from '../../workspace/workspace.ts';
import type { FileSummary } from '../records/index.ts';

interface Change {
  /** The unchanged files that may be affected. */
  readonly candidates: readonly string[];
  readonly affects: (summary: FileSummary) => boolean;
}

/**
 * @param paths may name deleted files, and files that are no source code
 * @param among limits the candidates
 */
export function describeChange(
  workspace: Workspace,
  paths: readonly string[],
  among?: readonly string[],
): Change {
  const changed = new Set(paths.filter((path) => languageOfFile(path) !== null));
  const existing = [...changed].filter((path) => workspace.store.isFile(path));
  const listings = new Set([...existing, ...(among?.slice(0, 1) ?? [])].map((path) => workspace.list(path)));
  const found = new Set([...listings].flatMap((listing) => listCandidates(workspace, listing, [...changed])));
  return {
    candidates: (among?.filter((path) => found.has(path)) ?? [...found]).filter((path) => !changed.has(path)),
    // A summary cannot have read a deleted file, but it has a gap where it imports one.
    affects: ({ dependencies, gaps, locks }) =>
      dependencies.some((path) => changed.has(path)) ||
      (existing.length < changed.size &&
        [...gaps, ...locks.flatMap((lock) => lock.gaps)].some(({ kind }) => kind === 'unresolvedImport')),
  };
}

/** The index has the imports of JavaScript only. Any file may load a Lua script, or use a file of its own language. */
function listCandidates(
  { index, store }: Workspace,
  listing: Listing,
  changed: readonly string[],
): readonly string[] {
  const languages = new Set(changed.filter((path) => !isScript(path)).map((path) => languageOfFile(path)));
  if (languages.has('lua')) return listing.sources;
  const scripts = changed.filter(isScript);
  // The users of a class may import only the type that it implements.
  const supertypes = scripts
    .filter((path) => /\b(?:extends|implements)\b/.test(store.readText(path) ?? ''))
    .flatMap((path) => index.importsOf(path));
  return [
    ...(scripts.length > 0 ? index.dependentsOf(listing, [...scripts, ...supertypes]) : []),
    ...listing.sources.filter((path) => languages.has(languageOfFile(path))),
  ];
}
