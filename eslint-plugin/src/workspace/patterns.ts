/** Matches paths against patterns in the format of `.gitignore`. */
import { join, sep } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import { vendor } from '../support/vendor.ts';

/** True if a path is ignored, false if a `!` pattern includes it again, null if no pattern matches. Folders end in a slash. */
export type PathMatcher = (path: string) => boolean | null;

/** Compiles `.gitignore` patterns for the absolute paths below `folder`. */
export function compilePatterns(folder: string, patterns: string | readonly string[]): PathMatcher {
  const lines = typeof patterns === 'string' ? patterns.split(/\r?\n/) : patterns;
  const rules = tracked(() => vendor.ignore()({ allowRelativePaths: true, ignoreCase: false }).add(patterns));
  // The library tries every pattern on every path, and few paths match one.
  const mayMatch = new RegExp(lines.flatMap((line) => toNecessaryText(line) ?? []).join('|'), 's');
  const start = join(folder, sep).length;
  return (path) => {
    const relative = sep === '/' ? path.slice(start) : path.slice(start).replaceAll(sep, '/');
    if (!mayMatch.test(`/${relative}/`)) return null;
    const { ignored, unignored } = rules().test(relative);
    return ignored || (unignored ? false : null);
  };
}

/** A regular expression for text that all matches of a pattern contain, if written between slashes. Null for a comment or a blank line. */
function toNecessaryText(pattern: string): string | null {
  if (/^(?:#|\s*$)/.test(pattern)) return null;
  // What follows a class, an escape or a space is left to the library.
  const [plain = '', rest] = pattern.replace(/^!?\/?/, '').split(/[[\\\s]/);
  const parts = `/${plain}${rest === undefined && !plain.endsWith('/') ? '/' : ''}`.split(/\/?\*\*+\/?|[*?]/);
  // Each further wildcard would multiply the backtracking.
  return parts
    .filter(({ length }) => length > 1)
    .slice(-2)
    .map((part) => RegExp.escape(part))
    .join('.*');
}

/** The innermost `.gitignore` with a matching pattern decides. */
export const isIgnored = (matchers: readonly PathMatcher[], path: string): boolean =>
  matchers.reduce<boolean | null>((answer, match) => answer ?? match(path), null) ?? false;
