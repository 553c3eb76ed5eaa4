/** The fast paths over all files agree with their plain definitions. */
import * as fc from 'fast-check';
import { compilePatterns } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { vendor } from '../../../eslint-plugin/src/support/vendor.ts';
import { hashWords, hasWord, readWords } from '../../../eslint-plugin/src/workspace/words.ts';

const joined = (pieces: readonly string[], maxLength: number): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength }).map((parts) => parts.join(''));

test('ignore patterns match as they do in the library alone', async () => {
  const pattern = joined(['a', 'b', '.b', '/', '*', '**', '?', '!', '#', ' ', '[ab]', '\\#', '\\ '], 5);
  const names = fc.array(joined(['a', 'b', '.b', '#', ' '], 2), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(fc.array(pattern, { maxLength: 2 }), names, fc.boolean(), (patterns, parts, isFolder) => {
      const path = parts.join('/') + (isFolder ? '/' : '');
      const { ignored, unignored } = vendor.ignore()({ ignoreCase: false }).add(patterns).test(path);
      const matches = compilePatterns('/project', patterns.join('\r\n'));
      expect(matches(`/project/${path}`)).toBe(ignored || (unignored ? false : null));
    }),
    { numRuns: 2_000, seed: 1 },
  );
});

test("a file's words are its runs of letters and digits", async () => {
  const word = joined(['a', 'B', '1'], 3);
  await fc.assert(
    fc.property(joined(['a', 'B', '1', ' ', '_', '锁'], 200), word, (text, wanted) => {
      const [hash = 0] = hashWords(wanted);
      expect(hasWord(readWords(Buffer.from(text)), hash)).toBe(text.split(/[^aB1]/).includes(wanted));
    }),
    { numRuns: 500, seed: 1 },
  );
});
