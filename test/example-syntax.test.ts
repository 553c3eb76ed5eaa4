/** Every JavaScript or TypeScript example of the manual, and so of `explain`, parses on the oldest supported Node.js. */
import { Linter } from 'eslint';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { listMarkdownFiles, readPage, type Block } from './runtime/pages/page.ts';

/** The last edition whose whole syntax Node.js 20 has. */
const NODE_20 = 2024;

const linter = new Linter();

function findSyntaxError(code: string, ecmaVersion: Linter.EcmaVersion): string | undefined {
  const messages = linter.verify(code, { languageOptions: { ecmaVersion } }, { allowInlineConfig: false });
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

/** A diff is no whole program, so those of its lines are taken that are statements by themselves. */
function listPrograms({ language, code }: Omit<Block, 'name'>): string[] {
  if (language !== 'diff') return [language === 'ts' ? stripTypes(code) : code];
  const lines = code.split('\n').map((line) => line.slice(1));
  return lines.filter((line) => findSyntaxError(line, 'latest') === undefined);
}

const listErrors = (block: Omit<Block, 'name'>): string[] =>
  listPrograms(block).flatMap((code) => findSyntaxError(code, NODE_20) ?? []);

const blocks = listMarkdownFiles()
  .flatMap((file) => readPage(file).blocks)
  .filter(({ language }) => ['js', 'ts', 'diff'].includes(language));

test.each(blocks)('$name', (block) => {
  expect(listErrors(block)).toEqual([]);
});

test.each([
  { language: 'js', code: 'await using lease = await acquire();' },
  { language: 'ts', code: 'await using lease: Lease = await acquire();' },
  { language: 'diff', code: ' try {\n+  await using lease = await acquire();' },
])('newer syntax is noticed in a $language block', (block) => {
  expect(listErrors(block)).toHaveLength(1);
});
