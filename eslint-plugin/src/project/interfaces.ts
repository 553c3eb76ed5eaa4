/** What can be asked of a project and of a file. `model.ts` and `open-file.ts` build both from the folders of this layer. */
import type { Helper, Host, SourceFile as Module, Trace } from 'lockproof-engine';
import type { Read } from 'lockproof-engine/reads';
import type { Language } from '../frontends/traits.ts';
import type { FileLock, Locks } from '../locks/index.ts';
import type { SourceFile } from '../semantic/sources.ts';
import type { Program } from '../support/types.ts';
import type { Results } from '../workspace/results.ts';
import type { LockproofSettings } from '../workspace/settings.ts';
import type { TextFilter } from '../workspace/source-index.ts';
import type { Workspace } from '../workspace/workspace.ts';
import type { LockFragment } from './records/index.ts';

export interface Model {
  readonly id: string;
  readonly workspace: Workspace;
  readonly results: Results;
  readonly helpers: Helpers;
  readonly files: Files;
  readonly settingsFor: (path: string) => LockproofSettings;
  readonly listUnreported: ((path: string) => ReadonlySet<string>) | undefined;
  readonly checkCancelled: () => void;
  /** True if a file was parsed or analysed since the last export. */
  hasUnsavedWork: boolean;
  /** True after an error that another run may not have, such as a parser that did not load. */
  hasFailed: boolean;
  /** The files that have had a finding. Their analyses are the last to be dropped. */
  readonly withFindings: Set<string>;
  /** Finds out what the changes of files mean. Call it before each request, and after each change. */
  refresh(): void;
  trim(): void;
  exportState(): object;
  /** @param revision at which the state was current */
  importState(state: object, revision: number): void;
  /** The same object for as long as no file changes or is parsed anew. Caches that hold nodes hang on it. */
  generation(): object;
  /** The text of a file, without a component's markup; empty if it cannot be read. */
  readCode(path: string): string;
  parse(path: string): SourceFile | Error;
  /** Null if the file is too large to import, or does not parse. */
  parseModule(path: string): Module | null;
  /** Stricter than `parse`, because the edit may have caused a grammar error. @throws HeapError */
  parseEdited(path: string, text: string): Program | null;
  /** The caller depends on the parts of the analysis that it goes on to use. */
  open(path: string): OpenFile | null;
  /** The answer of a function from `stored`. Its first value is a file. */
  readonly answer: (id: string, values: readonly string[]) => unknown;
  /**
   * Stores plain data about a file whose computation needs more than strings, such as a host's request. Each `name` has one type.
   * Unlike with `stored`, the caller depends on all that `compute` reads.
   * @param kind `movable` data outlives more edits, but may have only the positions that `edits/move.ts` can shift
   */
  store<T>(kind: 'fixed' | 'movable', name: string, path: string, compute: () => T): T;
  /** The plans that open one file share work through caches that hang on its locks, so each depends on what the others have read. */
  trackPlan<T>(file: OpenFile, plan: () => T): T;
  /** Counts the traces of an analysis towards the size of the cache. */
  retain(path: string, traces: readonly Trace[]): void;
}

/** Which modules export lock helpers. */
export interface Helpers {
  /** The helpers that a module's exports lead to. */
  exportedBy(path: string): readonly Helper[];
  /** True if a module exports a helper of this name. The module does not become one of the caller's dependencies. */
  hasHelper(path: string, name: string): boolean;
  /** True if a text may call a helper that one of its imports leads to. */
  isUsedIn(text: string, imports: readonly string[]): boolean;
  /** The helpers that a text calls by name: functions of the modules that it imports, and methods of any module that these lead to. */
  calledIn(text: string, imports: readonly string[]): Helper[];
  /** True if imports lead to a module that may send an acquire, or uses a lock library. */
  leadsToAcquire(imports: readonly string[]): boolean;
}

/** Selects the files that a request reads. */
export interface Files {
  /** False for tests and generated files, whose commands are no part of the application's locks. */
  readonly isApplicationCode: (path: string) => boolean;
  mayContainLock(path: string): boolean;
  /** True if a file's text shows a lock, the user has declared one, or it may call a helper that it imports or receives. */
  isRelevant(path: string, text: string, listImports: () => readonly string[]): boolean;
  isSkippedTest(path: string): boolean;
  /** True for the output of a compiler, bundler or minifier. */
  isGenerated(path: string): boolean;
  /** The files in the repository of `from` that contain every needle, apart from the tests that are not analysed. */
  search(from: string, needles: readonly string[], filter?: TextFilter): string[];
  /** The caller depends on the search itself, which a new test with its words puts in doubt. */
  searchAnew(from: string, needles: readonly string[], filter?: TextFilter): string[];
}

/** One file under analysis, with live syntax nodes. */
export interface OpenFile extends SourceFile {
  /** The project's root folder. */
  readonly root: string;
  /** Analyses another file, whatever the prefilter says. Null if it cannot be read or parsed. */
  readonly open: (path: string) => OpenFile | null;
  /** Null for JavaScript. */
  readonly language: Language | null;
  /** The analysis of this file and its imports, before other files' halves of its locks are known. */
  readonly localLocks: () => Locks;
  readonly locks: () => Locks;
  readonly host: () => Host;
  /** The lock with its uses and gaps in the whole repository. */
  readonly recordOf: (lock: FileLock) => LockFragment;
  /** Caches plain data of a fix plan, between runs too. It must hold no edit. */
  readonly recall: <T>(key: string, compute: () => T) => T;
  /** What the fix plans that have used this analysis have read. */
  readonly planReads: Set<Read>;
  /** Parses an edited version of the file; null on a syntax error. */
  readonly parse: (text: string) => Program | null;
}
