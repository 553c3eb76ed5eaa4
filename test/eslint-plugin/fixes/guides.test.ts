/** Each diff in the guides is an excerpt of the golden case that its fence names. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');

test.each(['fixes.md', 'fixes.zh-CN.md', 'recipes.md', 'recipes.zh-CN.md'])('%s', (page) => {
  const { fences } = readMarkdown(page, read(`../../../eslint-plugin/docs/${page}`));
  const diffs = fences.filter(({ language }) => language === 'diff');
  expect(diffs).not.toEqual([]);
  for (const { info, code } of diffs) {
    const golden = read(`../fixtures/fixes/${info.replace('diff ', '')}.txtar`).split('\n');
    expect(code.split('\n').filter((line) => line !== '@@' && !golden.includes(line))).toEqual([]);
  }
});
