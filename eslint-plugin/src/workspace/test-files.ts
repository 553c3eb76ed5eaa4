/** Tells tests from the application. A name such as `spec/` suggests a test, but a module that the application imports is none. */
import { basename, dirname, extname, sep } from 'node:path';
import { isScript } from './languages.ts';
import { listSpecifiers } from './module-facts.ts';
import type { ModuleResolver } from './resolver.ts';
import { isTestFile } from './settings.ts';
import type { SourceIndex } from './source-index.ts';
import { defineFact } from './text-facts.ts';

/** The `spec` of `spec.ts` and `openapi-spec.ts`, which may name the description of an API as well as a test. */
const SPECIFICATION = /(?<=[\\/_-])spec(?=\.[cm]?[jt]sx?$)/i;
/** Any assertion counts, also outside a test case, because a test that is taken for source would get findings and fixes. */
const HAS_NO_TEST = defineFact(
  'has no test',
  (text: string) => !!text && !/\b(?:describe|suite|it|test|expect|assert|should)\b(?:\.\w+)*\(/.test(text),
);

/** A framework loads these by their place: Maven's main sources, and the routes of Next.js and SvelteKit. */
const IS_LOADED_BY_PLACE =
  /[\\/]src[\\/]main[\\/]java[\\/](?!.*[\\/]src[\\/]test[\\/])|[\\/]app[\\/].*[\\/]route\.[jt]s$|[\\/]pages[\\/]api[\\/][^._]*\.[jt]s$|[\\/]\+(?:\w+\.)?server\.[jt]s$/;

/** The configurations, set-up files and stories of test tools, which import test code without being part of the application. */
const TEST_TOOL =
  /(?:^|[\\/._-])(?:jest|vitest|mocha(?:rc)?|karma|playwright|cypress|storybook|stories|setupTests?|test[_-]?(?:setup|utils?|helpers?)|global[_-]?(?:setup|teardown))[\\/._-]/i;

/** Test cases, their hooks, or the import of a framework. A plain `assert(…)` or `pattern.test(…)` is none of these. */
export const USES_TEST_FRAMEWORK = defineFact('uses a test framework', (text: string) =>
  /^\s*(?:(?:describe|it|test)(?:\.\w+)*\(\s*['"`]|(?:before|after)(?:Each|All)\(|func Test[A-Z]|def test_|@Test\b)|\b(?:jest|vi)\.(?:fn|mock|spyOn)\b|(?:from|require\()\s*['"](?:vitest|node:test|bun:test|@jest\/globals|@playwright\/test)['"]/m.test(
    text,
  ),
);

const TEST_WORD = /test|spec|e2e|mock/i;
const TYPE_IMPORT_OR_COMMENT = /^\s*(?:(?:im|ex)port type\b[^'";=]*['"].*|(?:\/\/|\/?\*).*)/gm;
/** An import of Python or Java, or a line in Go's list of imports. */
const FOREIGN_IMPORT = /^\s*(?:from \S+ import \([^)]*|(?:from|import) .*|(?:[\w.]+ )?"\S+"\s*$)/gm;

/** The imports that may lead to a file with a test's name: a relative path has to spell that name, but an alias need not. */
const IMPORTS = defineFact('imports of test names', (text, path) =>
  isScript(path)
    ? listSpecifiers(text.replace(TYPE_IMPORT_OR_COMMENT, '')).filter(
        (specifier) => !specifier.startsWith('.') || TEST_WORD.test(specifier) || TEST_WORD.test(path),
      )
    : (text.match(FOREIGN_IMPORT) ?? []).filter((line) => TEST_WORD.test(line) || TEST_WORD.test(path)),
);

/** For each file of the application, the files with a test's name that it imports. Files without any are left out. */
export type TestImports = ReadonlyMap<string, readonly string[]>;

export class TestFiles {
  private readonly index: SourceIndex;
  private readonly resolver: ModuleResolver;
  private readonly topOf: (path: string) => string;

  /** @param topOf the folder above which names do not count, so that a checkout in `~/test/` is still analysed */
  constructor(index: SourceIndex, resolver: ModuleResolver, topOf: (path: string) => string) {
    this.index = index;
    this.resolver = resolver;
    this.topOf = topOf;
  }

  /** True if the file is a test, unless the application imports it. */
  looksLikeTest(path: string): boolean {
    if (!this.hasTestName(path)) return false;
    const top = this.topOf(path);
    if (IS_LOADED_BY_PLACE.test(path.slice(top.length))) return this.index.passes(path, USES_TEST_FRAMEWORK);
    return isTestFile(path.replace(SPECIFICATION, ''), top) || !this.index.passes(path, HAS_NO_TEST);
  }

  /** Follows the imports of the application into the files that look like tests, and on from there. */
  followImports(sources: readonly string[]): TestImports {
    const application = new Set(sources.filter((path) => !this.looksLikeTest(path)));
    const imports = new Map<string, readonly string[]>();
    for (const path of application) {
      const imported = this.listImported(path, sources);
      if (imported.length > 0) imports.set(path, imported);
      for (const each of imported) if (!this.index.passes(each, USES_TEST_FRAMEWORK)) application.add(each);
    }
    return imports;
  }

  /** The files that look like tests, but that the application imports. */
  listUsed(imports: TestImports): Set<string> {
    const imported = [...imports.values()].flat();
    return new Set(imported.filter((path) => !this.index.passes(path, USES_TEST_FRAMEWORK)));
  }

  /** The files with a test's name that a file imports. Empty if that file serves the tests itself. */
  listImported(path: string, sources: readonly string[]): string[] {
    const imports = this.index.read(path, IMPORTS);
    const targets = isScript(path)
      ? imports.flatMap((specifier) => this.resolver.resolve(path, specifier) ?? [])
      : imports
          .filter((line) => TEST_WORD.test(line) || this.hasTestName(path))
          .flatMap((line) => sources.filter((target) => namesModule(line, path, target)));
    const imported = [...new Set(targets)].filter((target) => this.hasTestName(target));
    if (imported.length === 0 || TEST_TOOL.test(path.slice(this.topOf(path).length))) return [];
    return this.index.passes(path, USES_TEST_FRAMEWORK) ? [] : imported;
  }

  private hasTestName(path: string): boolean {
    return isTestFile(path, '') && isTestFile(path, this.topOf(path));
  }
}

/** Heuristic for Go, Java and Python, whose imports only their frontends resolve. Go imports a folder, without its tests. */
function namesModule(line: string, importer: string, target: string): boolean {
  const extension = extname(importer);
  if (!target.endsWith(extension) || target.endsWith('_test.go') || !TEST_WORD.test(target)) return false;
  const [folder = '', file = ''] = target.split(sep).slice(-2);
  if (extension === '.go') return line.trimEnd().endsWith(`/${folder}"`);
  const words: readonly string[] = line.match(/[\w*]+/g) ?? [];
  const namesFolder = words.includes(folder) || dirname(importer) === dirname(target);
  return namesFolder && (file === '__init__.py' || words.includes(basename(file, extension)));
}
