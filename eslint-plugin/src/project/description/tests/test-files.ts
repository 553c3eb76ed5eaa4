/** Lists a project's tests with the files that are loaded for each. Nothing is parsed, so every list may be too long. */
import { RUNTIME } from '../../../workspace/manifests.ts';
import { moduleNameOf } from '../../../semantic/resolution/references.ts';
import { fileOf, type Sources } from '../../../semantic/sources.ts';
import { addTo, closureOf } from '../../../support/groups.ts';
import type { Node } from '../../../support/types.ts';
import { foldersAbove, join } from '../../../workspace/files.ts';
import { jsonAt } from '../../../workspace/json.ts';
import { isScript } from '../../../workspace/languages.ts';
import { listSpecifiers } from '../../../workspace/module-facts.ts';
import { isTestFile } from '../../../workspace/settings.ts';
import { stored } from '../../../workspace/stored.ts';
import { defineFact, definePathFilter } from '../../../workspace/text-facts.ts';
import { CLIENT_WORD } from './frameworks.ts';

/** Nearly every commit changes this, so only a stored search may read it. */
export interface TestIndex {
  /** Tests, their helpers, setup files and the files in `__mocks__`. */
  readonly all: ReadonlySet<string>;
  /** The files that a runner may start. */
  readonly entries: ReadonlySet<string>;
  /** For each file, the test code that imports it. */
  readonly importers: ReadonlyMap<string, readonly string[]>;
  readonly setups: readonly Setup[];
  readonly manualMocks: readonly string[];
  /** The files with a double that may notice a command without naming it. */
  readonly withUnnamedDoubles: readonly string[];
}

interface Setup {
  readonly path: string;
  /** It may run before each test below this folder. */
  readonly folder: string;
  /** True if a runner's configuration names the file. */
  readonly isConfigured: boolean;
}

/** Heuristic, on the path within a package. */
const TEST_SUPPORT =
  /mock|fake|stub|\b(?:fixtures|testing|tests?(?:setup|utils?|helpers?)?|jest|vitest|mocha|setupTests?)\b/i;
const TEST_PACKAGE = /[\\/]packages[\\/](?:testing|test-\w+)$/;
const RUNNER_CONFIG =
  /^(?:(?:jest|vitest|vite)\b.*(?:config|workspace|json)|\.mocharc|bunfig\.toml|package\.json)/;
/** The parts of a manifest that name files for a runner to load first. Its other scripts and its exports do not. */
const RUNNER_SETTINGS =
  /"(?:setupFiles\w*|require|file)":\s*\[[^\]]*|"moduleNameMapper":[^}]*|\s-(?:r|-require|-import|-preload|-file|-setupFiles\w*)[ =][^\s"]+/g;
/** Jest's paths start at its `rootDir`, which is often `src`. */
const ROOT_FOLDERS = ['.', './src'];
const USES_FRAMEWORK = defineFact('test framework', (text: string) =>
  /\b(?:vi|jest|sinon)\s*\.(?:fn|mock|doMock|spyOn|stub|unstable_)/.test(text),
);
/** A fake that a test imports, or that its runner puts in a module's place, may have any name. Unlike a wrapper, it passes its `del` on to no client. */
const IMPLEMENTS_DEL = defineFact(
  'implements del',
  (text: string) => /(?<![.\w])del\s*[:(]/.test(text) && !/\.(?:del|unlink)\b|await del\(/.test(text),
);
const MAY_BE_TEST = definePathFilter(
  'may be a test',
  (path) => isTestFile(path, '') || TEST_SUPPORT.test(path),
);
const HAS_CASES = defineFact('test cases', (text: string) =>
  /(?:describe|it|test)[.(](?<=^\s*(?:describe|it|test).)/m.test(text),
);

/** A mock without a factory, or another generated double. */
const NAMES_NO_METHOD =
  /\.(?:mock|doMock)\([^,\n)]+\)|\b(?:createMock|mockDeep|createStubInstance|stubInterface|mockObject|useMocker)\b|new Proxy|\bmock<|['"](?:redis-mock|fakeredis|redis-js)/;

const MAY_NOTICE_UNNAMED = defineFact(
  'notices a command without naming it',
  (text: string) =>
    (CLIENT_WORD.test(text) && NAMES_NO_METHOD.test(text)) ||
    /[mM]ock\w*\(['"](?:node:)?crypto|\.(?:mock|doMock)\(\w+[,)]/.test(text),
);

/** A fix depends on each answer that it gets from these searches, and not on the other tests of the project. */
export const isTestCode = stored('is test code', (project: Sources, path: string) =>
  indexTests(project).all.has(path),
);

export const isEntry = stored('is test entry', (project: Sources, path: string) =>
  indexTests(project).entries.has(path),
);

export const isImportedByTests = stored('is imported by tests', (project: Sources, path: string) =>
  indexTests(project).importers.has(path),
);

export const hasTests = stored('has tests', (project: Sources) => indexTests(project).all.size > 0);

export const listSetups = stored('setups', (project: Sources) => indexTests(project).setups);

export const listManualMocks = stored('manual mocks', (project: Sources) => indexTests(project).manualMocks);

/** A helper, and the test code that imports it, directly or not. */
export const listTestImporters = stored('test importers', (project: Sources, helper: string) =>
  withImporters(indexTests(project), [helper]),
);

export const withImporters = ({ importers }: TestIndex, paths: readonly string[]): string[] =>
  closureOf(paths, (path) => importers.get(path) ?? []);

export const indexTests = stored('test files', (project: Sources): TestIndex => {
  const mocking = ['vi', 'jest', 'sinon'].flatMap((word) => project.codeContaining(word, USES_FRAMEWORK));
  const named = project
    .filesContaining('', MAY_BE_TEST)
    .filter((path) => project.isTest(path) || isSupport(project, path));
  const withCases = new Set<string>();
  const withUnnamedDoubles = new Set<string>();
  const importers = new Map<string, string[]>();
  // All facts of a file are read in one go, because the texts of a large project's tests do not stay in memory.
  const read = (path: string): void => {
    if (project.passes(path, HAS_CASES)) withCases.add(path);
    if (project.passes(path, MAY_NOTICE_UNNAMED)) withUnnamedDoubles.add(path);
    for (const imported of project.importsOf(path)) addTo(importers, imported, path);
  };
  const known = new Set([...named, ...mocking].filter(isScript));
  known.forEach(read);
  const fakes = project
    .codeContaining('del', IMPLEMENTS_DEL)
    .filter((path) => !known.has(path) && (importers.has(path) || !!findConfiguredFolder(project, path)));
  fakes.forEach(read);
  const all = [...known, ...fakes];
  const manualMocks = all.filter((path) => /[\\/]__mocks__[\\/]/.test(path));
  const setups = all
    .filter((path) => !withCases.has(path) && !/\.(?:test|spec)\.\w+$/.test(path))
    .flatMap((path): Setup | [] => {
      const configured = findConfiguredFolder(project, path);
      if (configured) return { path, folder: configured, isConfigured: true };
      const mayBeSetup =
        !importers.has(path) && !manualMocks.includes(path) && project.passes(path, USES_FRAMEWORK);
      return mayBeSetup ? { path, folder: packageFolderOf(project, path), isConfigured: false } : [];
    });
  const entries = all.filter(
    (path) =>
      withCases.has(path) || (project.isTest(path) && !importers.has(path) && !manualMocks.includes(path)),
  );
  return {
    all: new Set(all),
    entries: new Set(entries),
    importers,
    setups,
    manualMocks,
    withUnnamedDoubles: [...withUnnamedDoubles].sort(),
  };
});

/** The name of the folder that a package is checked out in says nothing about its files. */
function isSupport(project: Sources, path: string): boolean {
  if (!TEST_SUPPORT.test(path)) return false;
  const folder = packageFolderOf(project, path);
  // A linked `lockproof/testing` is a dependency, and runs scripts.
  if (jsonAt(join(folder, 'package.json'))?.json.name === RUNTIME) return false;
  return TEST_SUPPORT.test(path.slice(folder.length)) || TEST_PACKAGE.test(folder);
}

export function packageFolderOf({ files }: Sources, path: string): string {
  const folders = foldersAbove(path);
  return folders.find((folder) => files.exists(join(folder, 'package.json'))) ?? folders[0] ?? '';
}

/** The folder of the runner's configuration that names a file, as a setup file or as the target of an alias. */
function findConfiguredFolder(project: Sources, path: string): string | undefined {
  const { files } = project;
  const [home, name] = [packageFolderOf(project, path), moduleNameOf(path)];
  const namesFile = (config: string, folder: string): boolean => {
    const whole = files.readText(config) ?? '';
    const text = config.endsWith('package.json') ? (whole.match(RUNNER_SETTINGS) ?? []).join(' ') : whole;
    const written = text.includes(name) ? (text.match(/[\w@./-]+/g) ?? []) : [];
    return written
      .filter((word) => word.includes(name) && /[./]/.test(word))
      .flatMap((word) => ROOT_FOLDERS.map((root) => `${root}/${word}`))
      .some((specifier) => project.resolve(join(folder, 'package.json'), specifier) === path);
  };
  return foldersAbove(path)
    .filter((folder) => folder.length >= home.length || files.exists(join(folder, 'package.json')))
    .find((folder) =>
      files.listFolder(folder, RUNNER_CONFIG).some((each) => namesFile(join(folder, each), folder)),
    );
}

/** The configurations of the runners that may run a file's tests. */
export const listRunnerConfigs = ({ files }: Sources, path: string): string[] =>
  foldersAbove(path)
    .filter((folder) => files.exists(join(folder, 'package.json')))
    .flatMap((folder) => files.listFolder(folder, RUNNER_CONFIG).map((name) => join(folder, name)));

/** The files that `starts` import, directly or not, with `starts` themselves. */
export function followImports(
  project: Sources,
  starts: readonly string[],
  enters: (path: string) => boolean,
): Set<string> {
  const found = new Set(starts);
  for (const path of found)
    for (const next of project.importsOf(path)) if (!found.has(next) && enters(next)) found.add(next);
  return found;
}

/** The module that a file in `__mocks__` stands in for: the file beside that folder, or else a package. */
export function moduleMockedBy(project: Sources, path: string): string {
  const [folder = '', file = ''] = path.split(/[\\/]__mocks__[\\/]/);
  const name = file.replaceAll('\\', '/').replace(/\.\w+$/, '');
  const from = join(folder, 'package.json');
  return project.resolve(from, `./${name}`) ?? project.resolve(from, name) ?? name.replace(/\/index$/, '');
}

const PASSED_SPECIFIER = /(?:Actual(?:<.*>)?\(\s*['"]|\(\s*['"](?=\.))([^'"\s]+)['"]/g;

/** The files that a test names in calls such as `proxyquire('./a')` and `jest.requireActual('@/a')`. */
export const listLoadedByCall = (project: Sources, path: string): string[] =>
  [...(project.textOf(path) ?? '').matchAll(PASSED_SPECIFIER)].flatMap(
    ([, specifier = '']) => project.resolve(path, specifier) ?? [],
  );

const COMPUTED_IMPORT = /\b(?:import|require)\(\s*[\w`]/;

/** True for a computed specifier, build output, and an alias that only the runner's configuration resolves. */
export function importsUnknownFile(project: Sources, path: string): boolean {
  const text = project.textOf(path) ?? '';
  const isUnresolved = (specifier: string): boolean =>
    /^(?:[#~$]|@\/|@?src\/|@app\/|\..*\/(?:dist|build)\/)/.test(specifier) &&
    !specifier.endsWith('.json') &&
    project.resolve(path, specifier) === null;
  return COMPUTED_IMPORT.test(text) || listSpecifiers(text).some(isUnresolved);
}

/** True for a test file that another test does not name. An alias or a stale path in that test cannot lead to its cases. */
export function isSeparateTest(project: Sources, test: string, path: string): boolean {
  const text = project.textOf(test) ?? '';
  const isTest = /[.-](?:test|spec)\.\w+$/.test(path) && project.passes(path, HAS_CASES);
  return isTest && !COMPUTED_IMPORT.test(text) && !text.includes(moduleNameOf(path));
}

/** An import that cannot be resolved leads into another package only if the test names that package's folder or the file. */
function mayNameFile(project: Sources, test: string, path: string): boolean {
  const folder = packageFolderOf(project, path);
  const text = project.textOf(test) ?? '';
  return (
    foldersAbove(test).includes(folder) || [folder, path].some((one) => text.includes(moduleNameOf(one)))
  );
}

/** True if the application imports a file that is named like test code, such as a fake for development. */
export function isUsedByApplication(node: Node): boolean {
  const { path, project } = fileOf(node);
  return project
    .codeContaining(moduleNameOf(path))
    .some((other) => !isTestCode(project, other) && project.importsOf(other).includes(path));
}

/** Returns a test for whether a test file imports one of the targets, directly or not. */
export function mayImport(project: Sources, targets: readonly string[]): (entry: string) => boolean {
  const related = new Set(targets);
  const followed = new Set<string>();
  const importers = new Map<string, string[]>();
  return (entry) => {
    if (importsUnknownFile(project, entry) && targets.some((path) => mayNameFile(project, entry, path)))
      return true;
    const starts = [entry, ...listLoadedByCall(project, entry)];
    const added = followImports(project, starts, (path) => !followed.has(path));
    const found = new Set<string>();
    for (const path of added) {
      followed.add(path);
      for (const imported of project.importsOf(path))
        if (related.has(imported)) found.add(path);
        else addTo(importers, imported, path);
    }
    for (const path of found) {
      related.add(path);
      for (const importer of importers.get(path) ?? []) found.add(importer);
    }
    return starts.some((path) => related.has(path));
  };
}
