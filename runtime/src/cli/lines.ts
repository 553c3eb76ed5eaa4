/** Line-based differences between two texts. */
import { createTwoFilesPatch, diffArrays, FILE_HEADERS_ONLY } from 'diff';

/** A range of old lines and the range of new lines that replaces it. */
export interface Run {
  readonly before: readonly [start: number, end: number];
  readonly after: readonly [start: number, end: number];
}

/** Splits a text into lines that keep their line endings. */
export const linesOf = (text: string): string[] => text.match(/[^\n]*\n|[^\n]+$/g) ?? [];

export function runsBetween(before: readonly string[], after: readonly string[]): Run[] {
  const runs: Run[] = [];
  let [oldLine, newLine] = [0, 0];
  for (const { added, removed, count } of diffArrays([...before], [...after])) {
    const [oldEnd, newEnd] = [oldLine + (added ? 0 : count), newLine + (removed ? 0 : count)];
    if (added || removed) {
      const adjacent = runs.at(-1)?.before[1] === oldLine ? runs.pop() : undefined;
      runs.push({
        before: [adjacent?.before[0] ?? oldLine, oldEnd],
        after: [adjacent?.after[0] ?? newLine, newEnd],
      });
    }
    [oldLine, newLine] = [oldEnd, newEnd];
  }
  return runs;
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
