/** The quick fix "Not a lock", for an acquire that nothing releases. Its key may be a cooldown or a marker. */
import type { FileSummary, LockFragment, Use } from 'eslint-plugin-lockproof/project';
import { Range, uinteger, type TextDocumentEdit } from 'vscode-languageserver-types';
import { annotate } from './comments.ts';
import type { Context, Projects } from './projects.ts';
import type { Target } from './types.ts';

/** Empty if the lock has a release, or if a comment has declared it a lock. */
function listLone({ uses, evidence }: LockFragment, path: string): Use[] {
  const isSettled =
    uses.some(({ role }) => role === 'release') || evidence.some(({ name }) => name === 'annotatedLock');
  return isSettled ? [] : uses.filter((use) => use.role === 'acquire' && use.path === path);
}

/** Returns whole lines. It looks at one file only, so that typing pays for no search. */
export const locateLoneAcquires = ({ sources }: Context, { locks, path }: FileSummary): Range[] =>
  locks
    .flatMap((lock) => listLone(lock, path))
    .map((use) => {
      const { start, end } = sources.locate(use).range;
      return Range.create(start.line, 0, end.line, uinteger.MAX_VALUE);
    });

/**
 * Null if another file releases the key, or if its lock passes.
 * @param target `line` is the first one of the acquire, and counts from 1
 */
export async function markAsNoLock(
  projects: Projects,
  { scope, path, line }: Target & { readonly line: number },
): Promise<TextDocumentEdit | null> {
  const { project, options, sources } = projects.open(scope);
  const locks = await project.locks([await project.summarize(path, { ...options, explicit: true })], options);
  const acquire = locks
    .filter(({ verdict }) => verdict !== 'pass')
    .flatMap((lock) => listLone(lock, path))
    .find((use) => use.line === line);
  const edit = acquire && annotate(sources.textOf(path), acquire, 'not-a-lock');
  return edit ? sources.toEdit(path, [edit]) : null;
}
