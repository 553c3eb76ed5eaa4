/** One file under analysis, with live syntax nodes. Everything is computed on first use and shared by all rules and fixes. */
import type { Host } from 'lockproof-engine';
import type { Language } from '../frontends/traits.js';
import { findLocks, type Lock, type Locks } from '../locks/index.js';
import { lazy } from '../support/once.js';
import { findAnnotation } from '../semantic/annotations.js';
import { findConfirmedByCallers } from './callers.js';
import { crossCheck } from './cross-check.js';
import { foldersAbove, join } from '../workspace/files.js';
import { describeLock } from './fragments.js';
import { majorsFor } from '../workspace/packages.js';
import type { ProjectModel } from './model.js';
import type { ParsedFile } from '../frontends/parse/index.js';
import { findCrossFileFacts } from './partners.js';
import type { LockFragment } from './records.js';
import type { FileStore } from '../workspace/store.js';
import type { TextFilter } from '../workspace/text-index.js';
import type { LockproofSettings } from '../workspace/settings.js';
import { readFile, type FileFacts } from '../semantic/file.js';
import type { Program } from '../support/types.js';

export interface OpenFile {
  readonly path: string;
  readonly project: ProjectView;
  readonly settings: LockproofSettings;
  /** Null for JavaScript. */
  readonly language: Language | null;
  readonly facts: () => FileFacts;
  /** The analysis of this file and its imports, before other files' halves of its locks are known. */
  readonly localLocks: () => Locks;
  readonly locks: () => Locks;
  readonly host: () => Host;
  /** The lock with its uses and gaps in the whole repository. */
  readonly recordOf: (lock: Lock) => LockFragment;
  /** Parses an edited version of the file; null on a syntax error. */
  readonly parse: (text: string) => Program | null;
}

/** The repository around an open file. */
interface ProjectView {
  /** Ignores the prefilter. Null if the file cannot be read or parsed. */
  readonly open: (path: string) => OpenFile | null;
  readonly files: Pick<FileStore, 'exists' | 'listFolder' | 'readText'>;
  readonly textOf: (path: string) => string | null;
  readonly resolve: (from: string, specifier: string) => string | null;
  /** Includes tests. `text` must not start or end in the middle of a word. */
  readonly filesContaining: (text: string, filter?: TextFilter) => string[];
  /** Code in languages that are not analysed, such as PHP or shell. */
  readonly listForeignSources: () => readonly string[];
  readonly isIndexComplete: () => boolean;
  readonly isTest: (path: string) => boolean;
  /** True if a check of the project analyses the file. */
  readonly isChecked: (path: string) => boolean;
}

/** @param reads collects the inputs that the analysis depends on */
export function createOpenFile(model: ProjectModel, parsed: ParsedFile, reads: Set<string>): OpenFile {
  const { path, sourceCode, traits } = parsed;
  const settings = model.settingsFor(path);
  const tracked = <T>(compute: () => T): (() => T) => {
    const memoized = lazy(compute);
    return () => model.workspace.inputs.track(reads, memoized);
  };
  const facts = lazy(() => readFile(sourceCode, parsed.calls, settings));
  const localHost = lazy(() => createHost(model, parsed, settings));
  const localLocks = tracked(() => findLocks(facts(), localHost()));
  const host = tracked((): Host => {
    const crossFile = findCrossFileFacts(model, file);
    const confirmed = findConfirmedByCallers(model, file);
    if (!crossFile && confirmed.size === 0) return localHost();
    return {
      ...localHost(),
      ...(crossFile && { crossFile }),
      isConfirmedByCaller: (site) => confirmed.has(site),
    };
  });
  const locks = tracked(() => (host() === localHost() ? localLocks() : findLocks(facts(), host())));
  const parse = (text: string): Program | null => model.parseEdited(path, text);
  const file: OpenFile = {
    path,
    project: createView(model, path),
    settings,
    language: traits.language,
    facts,
    localLocks,
    locks,
    host,
    recordOf: (lock) => crossCheck(model, describeLock(file, lock), path),
    parse,
  };
  return file;
}

function createHost(model: ProjectModel, { path, traits }: ParsedFile, settings: LockproofSettings): Host {
  // Client versions come from the manifests, so a change to one must invalidate the analysis.
  for (const folder of foldersAbove(path)) model.workspace.store.exists(join(folder, 'package.json'));
  return {
    path,
    resolve: (from, specifier) => (settings.imports ? model.importModule(from, specifier) : null),
    isUnresolved: (from, specifier) => settings.imports && model.isUnresolved(from, specifier),
    mayProvideLock: (from, specifier) =>
      settings.imports && model.workspace.providers.mayProvideLock(from, specifier),
    names: settings,
    throws: traits.throws,
    hasThreads: traits.language !== null,
    majors: traits.language ? {} : majorsFor(path),
    annotationAt: findAnnotation,
    checkCancelled: model.checkCancelled,
  };
}

function createView(model: ProjectModel, from: string): ProjectView {
  const { workspace } = model;
  return {
    open: (path) => model.open(path),
    files: workspace.store,
    textOf: workspace.store.readText,
    resolve: (importer, specifier) => workspace.resolver.resolve(importer, specifier),
    filesContaining: (text, filter) => workspace.search(from, [text], filter),
    listForeignSources: () => workspace.list(from).foreignSources,
    isIndexComplete: () => workspace.list(from).isComplete,
    isTest: (path) => workspace.isTest(path),
    isChecked: (path) => model.isApplicationCode(path) && model.mayContainLock(path),
  };
}
