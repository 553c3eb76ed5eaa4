/** One test file as its runner loads it: with its helpers, setup files and mocks. */
import { fileOf, openProgram, projectOf } from '../../../semantic/sources.js';
import { lazy } from '../../../support/once.js';
import type { Node } from '../../../support/types.js';
import { foldersAbove } from '../../../workspace/files.js';
import { listModuleMocks, listOriginals, type ModuleMock } from './frameworks.js';
import {
  followImports,
  importsUnknownFile,
  listLoadedByCall,
  moduleMockedBy,
  packageFolderOf,
  setupsOf,
  testFilesOf,
} from './test-files.js';

export interface Suite {
  /** The test file, then the other test code. */
  readonly programs: readonly Node[];
  /** The mocks that are in force. */
  readonly mocks: readonly ModuleMock[];
  /** The mocks of setup files that the test file replaces with its own. */
  readonly overridden: readonly ModuleMock[];
  /** False if none of a file's code can run. */
  readonly loads: (path: string) => boolean;
}

/**
 * The suites whose test code has one of the files.
 * @param targets if any are given, a test that cannot import one of them is not parsed
 */
export function listSuites(from: Node, files: ReadonlySet<string>, targets: readonly string[]): Suite[] {
  const [project, tests] = [projectOf(from), testFilesOf(from)];
  const mockedFolders = tests.manualMocks
    .filter((path) => withHelpers(from, [path]).some((each) => files.has(each)))
    .map((path) => packageFolderOf(project, path));
  const unrelated = new Set<string>();
  const mayLoadTarget = (entry: string): boolean => {
    if (targets.length === 0 || importsUnknownFile(project, entry)) return true;
    const imported = followImports(
      project,
      [entry, ...listLoadedByCall(project, entry)],
      (path) => !unrelated.has(path),
    );
    if (targets.some((path) => imported.has(path))) return true;
    for (const path of imported) unrelated.add(path);
    return false;
  };
  return tests.entries.flatMap((entry) => {
    const own = withHelpers(from, [entry, ...setupsOf(tests, entry).map(({ path }) => path)]);
    const isRelevant =
      own.some((path) => files.has(path)) ||
      mockedFolders.some((folder) => foldersAbove(entry).includes(folder));
    return isRelevant && mayLoadTarget(entry) ? openSuite(from, entry, own) : [];
  });
}

const withHelpers = (from: Node, paths: readonly string[]): string[] => {
  const { all } = testFilesOf(from);
  return [...followImports(projectOf(from), paths, (path) => all.has(path))];
};

function openSuite(from: Node, entry: string, paths: readonly string[]): Suite {
  const [project, tests] = [projectOf(from), testFilesOf(from)];
  const open = (files: readonly string[]): Node[] => files.flatMap((path) => openProgram(from, path) ?? []);
  const written = open(paths).flatMap(listModuleMocks);
  const isOwn = ({ call }: ModuleMock): boolean => fileOf(call).path === entry;
  const overridden = written.filter(
    (mock) => !isOwn(mock) && written.some((other) => isOwn(other) && other.module === mock.module),
  );
  const mocks = written.filter((mock) => !overridden.includes(mock));
  const manual = tests.manualMocks.filter((path) => {
    const module = moduleMockedBy(project, path);
    const mock = mocks.find((each) => each.module === module);
    if (mock) return !mock.factory;
    // Jest applies the manual mock of a package without being asked.
    return !project.files.exists(module) && foldersAbove(entry).includes(packageFolderOf(project, path));
  });
  const named = paths.flatMap((path) => listLoadedByCall(project, path));
  const own = withHelpers(from, [...paths, ...manual, ...named.filter((path) => tests.all.has(path))]);
  const programs = open(own);
  const originals = programs.flatMap(listOriginals);
  const guessed = setupsOf(tests, entry).flatMap(({ path, isConfigured }) => (isConfigured ? [] : path));
  const isReplaced = (path: string): boolean =>
    !originals.includes(path) &&
    mocks.some(
      ({ module, isPartial, call }) => module === path && !isPartial && !guessed.includes(fileOf(call).path),
    );
  const loaded = lazy(() =>
    followImports(
      project,
      [...own, ...named.filter((path) => !isReplaced(path))],
      (path) => !isReplaced(path),
    ),
  );
  const hasUnknownImport = lazy(() => importsUnknownFile(project, entry));
  return {
    programs,
    mocks,
    overridden,
    loads: (path) => !isReplaced(path) && (hasUnknownImport() || loaded().has(path)),
  };
}
