/**
 * Cases for findings. A line that must be reported ends in `// !` and the ids of its findings, and no other line may be reported:
 *
 *     await redis.del(key); // ! blindDelete
 *
 * A short case is a row in its test's table. Longer ones are the files of a `.txtar` archive, as are the cases for fixes.
 */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { readTxtar } from '../../scripts/quality/txtar.ts';

export const readArchive = (path: string): ReturnType<typeof readTxtar> =>
  readTxtar(readFileSync(path, 'utf8'));

/** @param found in the order of the text */
export function expectMarkedFindings(code: string, found: readonly { line: number; id: string }[]): void {
  const marked = code.split('\n').flatMap((text, index) => {
    const ids = /\/\/ ! (.*)$/.exec(text)?.[1]?.split(' ') ?? [];
    return ids.map((id) => `${index + 1} ${id}`);
  });
  expect(found.map(({ line, id }) => `${line} ${id}`)).toEqual(marked);
}
