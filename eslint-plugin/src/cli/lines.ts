/** Line-based differences between two texts. */
import { createTwoFilesPatch, diffArrays, FILE_HEADERS_ONLY } from 'diff';

/** Adjacent old lines, and the new lines that replace them. All keep their line endings. */
interface Hunk {
  /** Where it starts in the old text. Lines count from 1. */
  readonly line: number;
  readonly offset: number;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

const linesOf = (text: string): string[] => text.match(/[^\n]*\n|[^\n]+$/g) ?? [];

export function hunksBetween(before: string, after: string): Hunk[] {
  const hunks: Hunk[] = [];
  let [line, offset] = [1, 0];
  const parts = diffArrays(linesOf(before), linesOf(after));
  for (const [index, { added, removed, value }] of parts.entries()) {
    // The library lists removed lines directly before those that replace them.
    const replaced = added && parts[index - 1]?.removed ? hunks.pop() : undefined;
    if (removed) hunks.push({ line, offset, removed: value, added: [] });
    if (added) hunks.push({ line, offset, removed: [], ...replaced, added: value });
    else [line, offset] = [line + value.length, offset + value.join('').length];
  }
  return hunks;
}

/** Git's notation for a path with control characters: in double quotes, with octal escapes. */
function quotePath(path: string): string {
  const escape = (character: string): string =>
    [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
  const escaped = path.replace(/[\p{Cc}"\\]/gu, escape);
  return escaped === path ? path : `"${escaped}"`;
}

/** A patch that `git apply` accepts. */
export const unifiedDiff = (file: string, before: string, after: string): string =>
  createTwoFilesPatch(quotePath(`a/${file}`), quotePath(`b/${file}`), before, after, undefined, undefined, {
    context: 3,
    headerOptions: FILE_HEADERS_ONLY,
  });
