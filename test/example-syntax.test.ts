/** Every JavaScript or TypeScript example of the manual, and so of `explain`, parses. */
import { Linter } from 'eslint';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { listMarkdownFiles, readPage, type Block } from './runtime/pages/page.ts';

const linter = new Linter();

function findSyntaxError(code: string): string | undefined {
  const messages = linter.verify(code, {}, { allowInlineConfig: false });
  return messages.find(({ fatal }) => fatal)?.message;
}

/** Removes the types and the decorators, and leaves all other syntax as it is. */
const stripTypes = (code: string): string =>
  ts.transpileModule(code, {
    compilerOptions: {
      target: ts.ScriptTarget.ESNext,
      module: ts.ModuleKind.Preserve,
      experimentalDecorators: true,
    },
  }).outputText;

const findError = ({ language, code }: Omit<Block, 'name'>): string | undefined =>
  findSyntaxError(language === 'ts' ? stripTypes(code) : code);

const blocks = listMarkdownFiles()
  .flatMap((file) => readPage(file).blocks)
  .filter(({ language }) => ['js', 'ts'].includes(language));

test.each(blocks)('$name', (block) => {
  expect(findError(block)).toBeUndefined();
});

test.each(['js', 'ts'])('a syntax error is noticed in a %s block', (language) => {
  expect(findError({ language, code: 'const lease = 1; const lease = 2;' })).toBeDefined();
});
