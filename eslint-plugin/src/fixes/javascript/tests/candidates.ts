/** Selects the tests that are worth parsing for a change: a large project has thousands, and few of them have a double. */
import { fileOf, openProgram, projectOf, type Sources } from '../../../semantic/sources.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { foldersAbove } from '../../../workspace/files.ts';
import type { TextFilter } from '../../../workspace/source-index.ts';
import { stored } from '../../../workspace/stored.ts';
import { defineFact, defineFacts, matching } from '../../../workspace/text-facts.ts';
import type { Caveat } from '../../draft/index.ts';
import { findGeneratedDouble, mocksCrypto } from '../../../project/description/tests/doubles.ts';
import { CLIENT_WORD, listModuleMocks } from '../../../project/description/tests/frameworks.ts';
import { isUse, sharedFactoryOf } from '../../../project/description/tests/shared-factories.ts';
import {
  listStubUses,
  mayReadArgument,
  nodesNamed,
  stubNamesOf,
} from '../../../project/description/tests/stubs.ts';
import { openSuite, type Suite } from '../../../project/description/tests/suite.ts';
import {
  indexTests,
  mayImport,
  packageFolderOf,
  withImporters,
  type TestIndex,
} from '../../../project/description/tests/test-files.ts';

interface Wanted {
  /** Calls that any test code may stub. */
  readonly stubbed: readonly CallExpression[];
  /** Calls whose arguments a test may assert. */
  readonly asserted: readonly CallExpression[];
  /** Stored values that a test may expect to read. */
  readonly values?: readonly string[];
  /** A test has to load the file of one of these. */
  readonly targets: readonly Node[];
}

/** Only a double that all tests share selects more. */
const MAX_SUITES = 150;

/** Collects the doubts of each suite that may notice the change. */
export function examineSuites(
  { stubbed, asserted, values = [], targets }: Wanted,
  examine: (suite: Suite) => Caveat[],
): Caveat[] {
  const [from] = targets;
  if (!from) return [];
  const project = projectOf(from);
  const generatesDouble = (path: string): boolean => {
    const programs = [openProgram(from, path) ?? []].flat();
    const mocks = programs.flatMap(listModuleMocks);
    return mocks.some(mocksCrypto) || stubbed.some((call) => findGeneratedDouble({ programs, mocks }, call));
  };
  const selection: Selection = {
    values,
    stubbed: namesOf(stubbed),
    asserted: namesOf(asserted),
    generating: listHelpersWithUnnamedDoubles(project).filter(generatesDouble),
    targets: [...new Set(targets.map((node) => fileOf(node).path))],
  };
  return selectSuites(project, JSON.stringify(selection)).flatMap((entry, index): Caveat[] =>
    index < MAX_SUITES
      ? examine(openSuite(from, entry)).map((caveat) => ({ ...caveat, test: entry }))
      : [{ change: 'testsNotRead', at: { path: entry, range: [0, 0] } }],
  );
}

/** `Wanted` as names and paths. */
interface Selection extends Record<keyof Wanted, readonly string[]> {
  /** The tests' helpers that generate a double which may notice the change. */
  readonly generating: readonly string[];
}

const listHelpersWithUnnamedDoubles = stored('helpers with unnamed doubles', (project: Sources) => {
  const { entries, withUnnamedDoubles } = indexTests(project);
  return entries.size === 0 ? [] : withUnnamedDoubles.filter((path) => !entries.has(path));
});

/** Stops at the first test beyond the limit. */
const selectSuites = stored('suites', (project: Sources, selection: string): readonly string[] => {
  const { values, stubbed, asserted, generating, targets } = JSON.parse(selection) as Selection;
  const tests = indexTests(project);
  if (tests.entries.size === 0) return [];
  const isEntry = (path: string): boolean => tests.entries.has(path);
  const files = [
    ...values
      .flatMap((value) => [expectsValue(value), EXPECTS_CONSTANT])
      .flatMap((filter) => project.filesContaining('get', filter))
      .filter(isEntry),
    ...stubbed.flatMap((name) => listStubbingFiles(project, tests, name)),
    ...asserted.flatMap((name) => listAssertingFiles(project, tests, name)),
    ...tests.withUnnamedDoubles.filter((path) => isEntry(path) || generating.includes(path)),
  ];
  const isRelated = mayImport(project, targets);
  const entries: string[] = [];
  for (const entry of new Set([...files.filter(isEntry), ...listEntriesWith(project, tests, files)]))
    if (entries.length <= MAX_SUITES && isRelated(entry)) entries.push(entry);
  return entries;
});

const namesOf = (calls: readonly CallExpression[]): string[] => [...new Set(calls.flatMap(stubNamesOf))];

/** Rules out a file that only calls a method, or has its name in prose. */
export function namesMethod(name: string): TextFilter {
  const word = RegExp.escape(name);
  const pattern = new RegExp(`(?<![.\\w])${word}\\s*[:(,}=<)]|['"\`]${word}['"\`]|\\.${word}\\b(?!\\s*[(<])`);
  return matching(pattern);
}

const expectsText = defineFacts('expects', (value: string) => {
  const pattern = new RegExp(`(?:toBe|[eE]qual)\\([^;]{0,200}?['"]${RegExp.escape(value)}['"]\\s*[,)]`);
  return (text: string) => text.includes('.get(') && pattern.test(text);
});

const expectsValue = (value: string): TextFilter =>
  Object.assign(expectsText(value), { words: value.match(/[a-z\d]+/gi)?.join(' ') ?? '' });

const EXPECTS_CONSTANT = defineFact(
  'expects a named constant',
  (text: string) =>
    CLIENT_WORD.test(text) &&
    text.includes('.get(') &&
    /(?:toBe|[eE]qual)\((?:[^;]{0,200}?, )?[A-Z][\w.]*\s*[,)]/.test(text),
);

/** A helper may assert on a method's arguments for its importers, or give them its stub under another name. */
const listAssertingFiles = (project: Sources, tests: TestIndex, method: string): string[] =>
  project.filesContaining(method, namesMethod(method)).flatMap((path) => {
    if (tests.entries.has(path)) return path;
    const program = tests.all.has(path) && project.parse(path)?.sourceCode.ast;
    return (program ? listStubUses({ programs: [program], withImporters: true }, method) : [])
      .filter((use) => mayReadArgument(use, null))
      .map(({ node }) => fileOf(node).path);
  });

/** A stub in a shared factory such as `createMockRedis` belongs to the files that name that factory. */
function listStubbingFiles(project: Sources, tests: TestIndex, method: string): string[] {
  const [names, files] = [new Set([method]), new Set<string>()];
  for (const name of names)
    for (const path of project.filesContaining(name, name === method ? namesMethod(name) : undefined)) {
      if (!tests.all.has(path)) continue;
      const program = tests.entries.has(path) ? null : project.parse(path)?.sourceCode.ast;
      const factories = program
        ? nodesNamed({ programs: [program] }, name)
            .filter((node) => (name === method ? node.type !== 'Identifier' : isUse(node)))
            .map((node) => sharedFactoryOf(node))
        : [null];
      for (const factory of factories)
        if (factory === null) files.add(path);
        else names.add(factory);
    }
  return [...files];
}

/** The tests for which one of the files is loaded: through imports, as a setup file or as a manual mock. */
function listEntriesWith(project: Sources, tests: TestIndex, files: readonly string[]): string[] {
  const testCode = files.filter((path) => tests.all.has(path));
  const found = new Set(withImporters(tests, testCode));
  const folders = [
    ...tests.setups.filter(({ path }) => found.has(path)).map(({ folder }) => folder),
    ...tests.manualMocks.filter((path) => found.has(path)).map((path) => packageFolderOf(project, path)),
  ];
  return [...tests.entries].filter(
    (entry) => found.has(entry) || folders.some((folder) => foldersAbove(entry).includes(folder)),
  );
}
