/** One test file as its runner loads it: with its helpers, setup files and mocks. */
import { tracked } from 'lockproof-engine/caches';
import { fileOf, openProgram, projectOf, type Sources } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { foldersAbove } from '../../../workspace/files.ts';
import { stored } from '../../../workspace/stored.ts';
import { listModuleMocks, listOriginals, type ModuleMock } from './frameworks.ts';
import {
  followImports,
  importsUnknownFile,
  isSeparateTest,
  isTestCode,
  listLoadedByCall,
  listManualMocks,
  listSetups,
  moduleMockedBy,
  packageFolderOf,
} from './test-files.ts';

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

export function openSuite(from: Node, entry: string): Suite {
  const project = projectOf(from);
  const withHelpers = (starts: readonly string[]): string[] => [
    ...followImports(project, starts, (path) => isTestCode(project, path)),
  ];
  const setups = listSetups(project).filter(({ folder }) => foldersAbove(entry).includes(folder));
  const paths = withHelpers([entry, ...setups.map(({ path }) => path)]);
  const open = (files: readonly string[]): Node[] => files.flatMap((path) => openProgram(from, path) ?? []);
  const written = open(paths).flatMap(listModuleMocks);
  const isOwn = ({ call }: ModuleMock): boolean => fileOf(call).path === entry;
  const overridden = written.filter(
    (mock) => !isOwn(mock) && written.some((other) => isOwn(other) && other.module === mock.module),
  );
  const mocks = written.filter((mock) => !overridden.includes(mock));
  const manual = listManualMocks(project).filter((path) => {
    const module = moduleMockedBy(project, path);
    const mock = mocks.find((each) => each.module === module);
    if (mock) return !mock.factory;
    // Jest applies the manual mock of a package without being asked.
    return !project.files.exists(module) && foldersAbove(entry).includes(packageFolderOf(project, path));
  });
  const named = paths.flatMap((path) => listLoadedByCall(project, path));
  const own = withHelpers([...paths, ...manual, ...named.filter((path) => isTestCode(project, path))]);
  const programs = open(own);
  const originals = programs.flatMap(listOriginals);
  const guessed = setups.flatMap(({ path, isConfigured }) => (isConfigured ? [] : path));
  const replaced = new Set(
    mocks.flatMap(({ module, isPartial, call }) =>
      isPartial || originals.includes(module) || guessed.includes(fileOf(call).path) ? [] : module,
    ),
  );
  const graph = JSON.stringify([[...own, ...named.filter((path) => !replaced.has(path))], [...replaced]]);
  const hasUnknownImport = tracked(() => importsUnknownFile(project, entry));
  const mayLoadUnseen = (path: string): boolean =>
    hasUnknownImport() && !isSeparateTest(project, entry, path);
  return {
    programs,
    mocks,
    overridden,
    loads: (path) => !replaced.has(path) && (mayLoadUnseen(path) || isLoaded(project, graph, path)),
  };
}

/** A fix depends on this answer, and not on the other files that the suite loads. */
const isLoaded = stored('is loaded', (project: Sources, graph: string, target: string): boolean =>
  listLoaded(project, graph).has(target),
);

/** @param graph as JSON, the files that the runner starts from, and the modules that mocks replace */
const listLoaded = stored('loaded files', (project: Sources, graph: string): ReadonlySet<string> => {
  const [starts, replaced] = JSON.parse(graph) as [string[], string[]];
  return followImports(project, starts, (path) => !replaced.includes(path));
});
