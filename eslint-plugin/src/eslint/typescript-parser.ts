/** The parser of `configs.typescript`, with which ESLint reads TypeScript in a project that has no parser for it. */
import { createRequire } from 'node:module';
import type { Linter } from 'eslint';
import { javascriptFrontend, parseFile } from '../frontends/parse/index.ts';
import { parseJavaScript } from '../frontends/parse/javascript.ts';
import { VERSION } from '../support/version.ts';

type Parser = Extract<Linter.Parser, { parseForESLint: unknown }>;

const TYPESCRIPT_ESLINT = /[\\/]@typescript-eslint[\\/]parser[\\/]dist[\\/]index\.js$/;

/**
 * ESLint keeps only the last parser that a configuration names for a file. If ours comes last, it has to hand the file to
 * the project's, whose rules need type information. Node's module cache shows whether the configuration has loaded that
 * parser, even through a shared configuration whose dependencies the project cannot resolve.
 */
function findProjectParser(): Parser | undefined {
  const { cache } = createRequire(import.meta.url);
  const path = Object.keys(cache).findLast((each) => TYPESCRIPT_ESLINT.test(each));
  return path === undefined ? undefined : (cache[path]?.exports as Parser);
}

export const typescriptParser: Parser = {
  meta: { name: 'lockproof/typescript', version: VERSION },
  parseForESLint(text, options: { filePath?: string } = {}) {
    const own = findProjectParser();
    if (own) return own.parseForESLint(text, options);
    const path = options.filePath ?? 'file.ts';
    const { ast, scopeManager, visitorKeys } = parseFile(
      javascriptFrontend(parseJavaScript),
      path,
      text,
    ).sourceCode;
    return { ast, scopeManager, visitorKeys } as unknown as ReturnType<Parser['parseForESLint']>;
  },
};
