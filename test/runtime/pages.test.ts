/** The samples on the runtime's pages work, in both languages. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { inChinese, isChinese, readPages, root, shapeOf, type Page } from './pages/page.ts';
import { typeErrors } from './pages/types.ts';

const pages = readPages();
const fileOf = (file: string): Page => {
  const page = pages.find((each) => each.file === file);
  if (!page) throw new Error(`there is no ${file}`);
  return page;
};

const blocksIn = (...languages: string[]): Page['blocks'] =>
  pages.flatMap(({ blocks }) => blocks).filter(({ language }) => languages.includes(language));

describe('code', () => {
  const typed = typeErrors(blocksIn('ts'));

  test.each([...typed].map(([{ name }, errors]) => ({ name, errors })))(
    '$name fits the types of the package',
    ({ errors }) => {
      expect(errors).toEqual([]);
    },
  );

  test.each(blocksIn('js'))('$name parses', ({ code }) => {
    const { diagnostics = [] } = ts.transpileModule(code, {
      reportDiagnostics: true,
      compilerOptions: { allowJs: true, target: ts.ScriptTarget.ES2023, module: ts.ModuleKind.ESNext },
    });
    expect(diagnostics.map(({ messageText }) => messageText)).toEqual([]);
  });
});

const english = pages.filter((page) => !isChinese(page));

test.each(english)('$file has the same headings, code and links in Chinese', (page) => {
  expect(shapeOf(fileOf(inChinese(page.file)))).toEqual(shapeOf(page));
});

test.each(['.md', '.zh-CN.md'])('api%s names every export', async (extension) => {
  const read = (file: string): string => readFileSync(join(root, file), 'utf8');
  const text = read(`runtime/docs/api${extension}`);
  const { exports } = JSON.parse(read('runtime/package.json')) as { exports: object };
  for (const subpath of Object.keys(exports).filter((each) => !each.endsWith('.json'))) {
    const names = Object.keys((await import(`lockproof${subpath.slice(1)}`)) as object);
    expect(names).not.toEqual([]);
    expect(names.filter((name) => !new RegExp(`\`${name}\\b`).test(text))).toEqual([]);
  }
});
