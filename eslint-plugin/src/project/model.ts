/** The synchronous core that ESLint, `lockproof check` and the language server share: parsed and analysed files, cached. */
import type { SourceFile as Module } from 'lockproof-engine';
import { createOpenFile, type OpenFile } from './open-file.js';
import { hasAnnotation, mayContainLock, maySetAndDelete, namesIn } from '../workspace/prefilter.js';
import type { LockproofSettings } from '../workspace/settings.js';
import type { Program } from '../support/types.js';
import { Cache, type CacheState } from '../workspace/cache.js';
import { attempt, ConfigError, HeapError } from '../workspace/errors.js';
import { isGenerated } from '../workspace/generated.js';
import { isWorthExecuting } from './import-relevance.js';
import { HelperGraph, type HelpersState } from './helpers.js';
import { isScript, languageOfFile, type LanguageId } from '../workspace/languages.js';
import { extractScripts, isComponent } from '../frontends/parse/components.js';
import { parseFile, type Frontend, type ParsedFile } from '../frontends/parse/index.js';
import { exceedsHeap } from '../frontends/parse/limits.js';
import { once } from '../support/once.js';
import type { TextFilter } from '../workspace/source-index.js';
import type { SearchScope } from '../workspace/searches.js';
import { SharedReads } from '../workspace/shared-reads.js';
import { LAYOUT } from '../workspace/store.js';
import type { Workspace } from '../workspace/workspace.js';
import type { SourceFile } from '../semantic/sources.js';
import { mayCallHelper } from './providers.js';
import { createSourceFile } from './source-file.js';
import { countParse } from './work.js';

/** The largest file that is parsed. */
export const MAX_FILE_BYTES = 4 * 1024 * 1024;
const MAX_IMPORTED_CHARS = 300_000;
/** The original, the fixed file, and that of the previous candidate. */
const TREES_PER_FIX = 3;

/** In characters of source. A tree takes about 40 bytes per character. */
const PARSED_CAPACITY = { own: 3_000_000, guest: 800_000 };
/** In characters. A guest leaves the store at its default, since V8 grows a heap to four times its live size. */
const OWN_TEXT_CAPACITY = 12_000_000;
/** In interpreter steps of the traces that are kept. */
const OPEN_CAPACITY = { own: 700_000, guest: 60_000 };
const OPEN_OVERHEAD = 500;
/** Each file of a project takes a few, and one that is evicted may cost another analysis. */
const DERIVED_ENTRIES = 100_000;

export interface ModelState {
  readonly derived: CacheState<unknown>;
  readonly helpers: HelpersState;
}

interface ModelOptions {
  /** Tells the models of one workspace apart: by their parser and settings. */
  readonly id?: string;
  /** Null if this view cannot parse the language. */
  readonly frontendFor: (language: LanguageId | null) => Frontend | null;
  readonly settingsFor: (path: string) => LockproofSettings;
  /** True for a host whose memory is ours alone. It keeps more trees and traces, which joining locks and planning fixes ask for again. */
  readonly ownsProcess?: boolean;
  /** The message ids that only disabled rules have, for a file. */
  readonly listUnreported?: (path: string) => ReadonlySet<string>;
  /** Throws to abandon the running request. */
  readonly checkCancelled?: () => void;
}

export class ProjectModel {
  readonly id: string;
  /** True if a file was parsed or analysed since the last export. */
  hasUnsavedWork = false;
  /** True after an error that another run may not have, such as a parser that did not load. */
  hasFailed = false;
  readonly workspace: Workspace;
  readonly helpers = new HelperGraph(this);
  readonly settingsFor: ModelOptions['settingsFor'];
  readonly listUnreported: ModelOptions['listUnreported'];
  readonly checkCancelled: () => void;
  private readonly frontendFor: ModelOptions['frontendFor'];
  private readonly parsed: Cache<SourceFile | Error>;
  private readonly opened: Cache<OpenFile | null>;
  private readonly derived: Cache<unknown>;
  private readonly viewed: Cache<unknown>;
  private readonly planReads: SharedReads;
  private adopted: OpenFile | null = null;
  private current: { revision: number } | null = null;

  constructor(workspace: Workspace, options: ModelOptions) {
    const { inputs } = workspace;
    this.id = options.id ?? '';
    this.workspace = workspace;
    this.frontendFor = options.frontendFor;
    this.settingsFor = options.settingsFor;
    this.listUnreported = options.listUnreported;
    this.checkCancelled = options.checkCancelled ?? (() => undefined);
    if (options.ownsProcess) workspace.store.capacity = OWN_TEXT_CAPACITY;
    const share = options.ownsProcess ? 'own' : 'guest';
    this.parsed = new Cache<SourceFile | Error>(inputs, PARSED_CAPACITY[share], (file) =>
      file instanceof Error ? 1 : file.sourceCode.text.length,
    );
    this.opened = new Cache<OpenFile | null>(inputs, OPEN_CAPACITY[share], () => OPEN_OVERHEAD);
    this.planReads = new SharedReads(inputs);
    this.derived = new Cache(inputs, DERIVED_ENTRIES);
    this.viewed = new Cache(inputs, DERIVED_ENTRIES);
  }

  /** Uses a tree that the linter has already parsed, until the next `trim`. */
  adopt(parsed: ParsedFile, listUnreported: ModelOptions['listUnreported']): OpenFile {
    this.forgetRunsThrough(parsed.path);
    this.current = null;
    this.adopted = createOpenFile(
      this,
      createSourceFile(this, parsed),
      new Set([parsed.path, LAYOUT]),
      listUnreported,
    );
    return this.adopted;
  }

  /** The same object for as long as no file changes or is parsed anew. Caches that hold nodes hang on it. */
  generation(): object {
    const { revision } = this.workspace.inputs;
    if (this.current?.revision !== revision) this.current = { revision };
    return this.current;
  }

  parse(path: string): SourceFile | Error {
    this.workspace.inputs.markRead(path);
    if (this.adopted?.path === path) return this.adopted;
    return this.parsed.get(path, () => this.parseText(path, this.workspace.store.readText(path), 'parse'));
  }

  /** Stricter than `parse`, because the edit may have caused a grammar error. @throws HeapError */
  parseEdited(path: string, text: string): Program | null {
    if (exceedsHeap(text, TREES_PER_FIX)) {
      this.hasFailed = true;
      throw new HeapError();
    }
    const parsed = this.parseText(path, text, 'verify');
    return parsed instanceof Error || 'hasGrammarErrors' in parsed.sourceCode.ast
      ? null
      : parsed.sourceCode.ast;
  }

  open(path: string): OpenFile | null {
    this.workspace.inputs.markRead(path);
    if (this.adopted?.path === path) return this.adopted;
    return this.opened.get(path, (reads) => {
      const parsed = this.parse(path);
      return parsed instanceof Error ? null : createOpenFile(this, parsed, reads.add(LAYOUT));
    });
  }

  /** The module behind an import, if it is worth executing. */
  importModule(from: string, specifier: string): Module | null {
    const path = this.workspace.resolver.resolve(from, specifier);
    return path !== null && isWorthExecuting(this, from, path) ? this.parseModule(path) : null;
  }

  /** Null if the file is too large to import, or does not parse. */
  parseModule(path: string): Module | null {
    const isSmall = this.derive('importable', path, () => this.readCode(path).length <= MAX_IMPORTED_CHARS);
    const parsed = isSmall ? this.parse(path) : null;
    return !parsed || parsed instanceof Error ? null : { path, program: parsed.sourceCode.ast };
  }

  /** True if a specifier should name a source file of the project, but that is missing or cannot be analysed. */
  isUnresolved(from: string, specifier: string): boolean {
    const path = this.workspace.resolver.resolve(from, specifier);
    if (path === null) return /^(?:[.#~$]|@\/|src\/)/.test(specifier) && !/\.(?:json|lua)$/.test(specifier);
    return this.parseModule(path) === null;
  }

  /** Caches plain data, which outlives the trees that it came from and is stored between runs. Each `kind` has one type. */
  derive<T>(kind: string, key: string, compute: (reads: ReadonlySet<string>) => T): T {
    return this.derived.get(`${kind} ${key}`, compute) as T;
  }

  /** Like `derive`, for a value that is cheaper to compute again than to store. */
  view<T>(kind: string, key: string, compute: (reads: ReadonlySet<string>) => T): T {
    return this.viewed.get(`${kind} ${key}`, compute) as T;
  }

  /** Fix plans share searches through caches that record no inputs, so each plan depends on all that earlier ones have read. */
  trackPlan<T>(plan: () => T): T {
    return this.planReads.track(plan);
  }

  exportState(): ModelState {
    this.hasUnsavedWork = false;
    return { derived: this.derived.exportState(), helpers: this.helpers.exportState() };
  }

  /** @param revision at which the state was current */
  importState({ derived, helpers }: ModelState, revision: number): void {
    this.derived.importState(derived, revision);
    this.helpers.importState(helpers, revision);
  }

  /** The text of a file, without a component's markup; empty if it cannot be read. */
  readCode(path: string): string {
    const text = this.workspace.store.readText(path) ?? '';
    return isComponent(path) ? (extractScripts(text) ?? '') : text;
  }

  mayContainLock(path: string): boolean {
    return this.derive('prefilter', path, () =>
      this.isRelevant(path, this.readCode(path), () => this.workspace.index.importsOf(path)),
    );
  }

  /** True if a file's text shows a lock, the user has declared one, or it may call a helper that it imports or receives. */
  isRelevant(path: string, text: string, listImports: () => readonly string[]): boolean {
    const settings = this.settingsFor(path);
    return (
      mayContainLock(text, [...namesIn(settings), ...settings.lockKeys]) ||
      (settings.lockKeys.length > 0 && maySetAndDelete(text)) ||
      hasAnnotation(text) ||
      (settings.imports && isScript(path) && mayCallHelper(this, { path, text, imports: listImports() }))
    );
  }

  /** True if a file imports a module, or an export that leads to one of that module's lock helpers. */
  mayUse(path: string, module: string): boolean {
    const { index } = this.workspace;
    const names = new Set(this.helpers.exportedBy(module).map(({ name }) => name));
    return (
      index.mayImport(path, module) ||
      index.importsOf(path).some((each) => this.helpers.exportedBy(each).some(({ name }) => names.has(name)))
    );
  }

  /** The files in the repository of `from` that contain every needle, apart from the tests that are not analysed. */
  search(from: string, needles: readonly string[], filter?: TextFilter): string[] {
    const { index } = this.workspace;
    return index.searches.find(this.withoutTests(this.workspace.list(from)), needles, filter);
  }

  /** Tests are often half of a project's text. */
  private readonly withoutTests = once((listing: SearchScope): SearchScope => {
    const tests = listing.sources.filter((path) => {
      try {
        return this.isSkippedTest(path);
      } catch (error) {
        // An invalid configuration is reported only if a search finds one of its files.
        if (error instanceof ConfigError) return false;
        throw error;
      }
    });
    const omitted = new Set(tests);
    const sources = listing.sources.filter((path) => !omitted.has(path));
    return { id: `${listing.id}\0code ${this.id}`, sources, omitted };
  });

  isSkippedTest(path: string): boolean {
    return this.workspace.isTest(path) && !this.settingsFor(path).tests;
  }

  /** Counts the traces of an analysis towards the size of the cache. */
  retain(path: string, steps: number): void {
    this.hasUnsavedWork = true;
    this.opened.addWeight(path, steps);
  }

  /** False for tests and generated files, whose commands are no part of the application's locks. */
  isApplicationCode(path: string): boolean {
    return this.derive('application', path, () => !this.isSkippedTest(path) && !this.isGenerated(path));
  }

  /** True for the output of a compiler, bundler or minifier. */
  isGenerated(path: string): boolean {
    return this.workspace.buildOutput.includes(path) || isGenerated(path, this.readCode(path));
  }

  trim(): void {
    const { opened, parsed } = this;
    if (this.adopted) {
      this.forgetRunsThrough(this.adopted.path);
      this.adopted = this.current = null;
    }
    opened.trim();
    // Traces hold nodes of imported files, which must not be parsed a second time while they live.
    if (parsed.trim((path) => opened.hasRead(path))) this.current = null;
    if (parsed.isFull()) {
      opened.clear();
      parsed.trim();
    }
    this.derived.trim();
    this.viewed.trim();
  }

  /** A fix finds a helper's calls in its callers' traces by identity, so those may not hold another tree of the helper. */
  private forgetRunsThrough(path: string): void {
    if (this.opened.hasRead(path) && this.helpers.exportedBy(path).length > 0) this.opened.clear();
  }

  private parseText(path: string, text: string | null, purpose: string): SourceFile | Error {
    this.checkCancelled();
    const language = languageOfFile(path, text ?? '');
    const frontend = language === 'lua' ? null : this.frontendFor(language);
    if (!frontend || text === null || text.length > MAX_FILE_BYTES) return new Error(`Cannot parse ${path}`);

    const parsed = attempt(() => createSourceFile(this, parseFile(frontend, path, text)));
    this.hasUnsavedWork = true;
    countParse(path, purpose, parsed instanceof Error ? 0 : parsed.calls.length);
    if (parsed instanceof Error && !('lineNumber' in parsed)) this.hasFailed = true;
    return parsed;
  }
}
