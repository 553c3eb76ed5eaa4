/** Keeps a project's trees, analyses and results until their inputs change. ESLint, `lockproof check` and the editor share it. */
import { isAbsolute } from 'node:path';
import type { SourceFile as Module, Trace } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { collect, markRead, track, untracked, type Read } from 'lockproof-engine/reads';
import type { Model, OpenFile } from './interfaces.ts';
import { createOpenFile } from './open-file.ts';
import type { LockproofSettings } from '../workspace/settings.ts';
import type { Program } from '../support/types.ts';
import { outlineOf } from '../frontends/parse/observed.ts';
import type { BoundedCache } from './cache/bounded-cache.ts';
import { flatten, inputOfSettings, positionsIn } from '../workspace/inputs.ts';
import { Results, type ResultsState } from '../workspace/results.ts';
import { computeStored } from '../workspace/stored.ts';
import { defineFact } from '../workspace/text-facts.ts';
import { Edits, type EditsState } from './cache/edits/index.ts';
import { joinKey, splitKey } from './cache/keys.ts';
import { attempt, HeapError } from '../workspace/errors.ts';
import { HelperGraph, type HelpersState } from './helpers/graph.ts';
import { languageOfFile, type LanguageId } from '../workspace/languages.ts';
import { codeOf, isComponent } from '../frontends/parse/components.ts';
import { parseFile, type Frontend, type ParsedFile } from '../frontends/parse/index.ts';
import { grammarErrorsOf } from '../frontends/parse/javascript.ts';
import { exceedsHeap } from '../frontends/parse/limits.ts';
import { LAYOUT } from '../workspace/store.ts';
import type { Workspace } from '../workspace/workspace.ts';
import type { SourceFile } from '../semantic/sources.ts';
import { createAnalysisCache, createTreeCache } from './cache/memory.ts';
import { FileSelection } from './helpers/selection.ts';
import { createSourceFile } from './cache/source-file.ts';
import { countParse } from './cache/work.ts';

/** The largest file that is parsed. */
export const MAX_FILE_BYTES = 4 * 1024 * 1024;
const MAX_IMPORTED_CHARS = 300_000;
/** The original, the fixed file, and that of the previous candidate. */
const TREES_PER_FIX = 3;

/** Recording the reads of a tree takes memory for each variable, which a huge file cannot spare. */
const MAX_DIVIDED_CHARS = 1_000_000;

interface ModelState {
  readonly results: ResultsState;
  readonly edits: EditsState;
  readonly helpers: HelpersState;
}

interface ModelOptions {
  /** Tells the models of one workspace apart: by their parser and settings. */
  readonly id?: string;
  /** Null if this view cannot parse the language. */
  readonly frontendFor: (language: LanguageId | null) => Frontend | null;
  readonly settingsFor: (path: string) => LockproofSettings;
  /** The message ids that only disabled rules have, for a file. */
  readonly listUnreported?: (path: string) => ReadonlySet<string>;
  /** Throws to abandon the running request. */
  readonly checkCancelled?: () => void;
}

const IS_IMPORTABLE = defineFact(
  'importable',
  (text, path) => codeOf(text, path).length <= MAX_IMPORTED_CHARS,
);

export class ProjectModel implements Model {
  readonly id: string;
  hasUnsavedWork = false;
  hasFailed = false;
  readonly workspace: Workspace;
  readonly withFindings = new Set<string>();
  readonly results: Results;
  readonly helpers: HelperGraph = new HelperGraph(this);
  readonly files: FileSelection = new FileSelection(this);
  readonly settingsFor: ModelOptions['settingsFor'];
  readonly listUnreported: ModelOptions['listUnreported'];
  readonly checkCancelled: () => void;
  private readonly frontendFor: ModelOptions['frontendFor'];
  private readonly parsed: BoundedCache<SourceFile | Error>;
  private readonly opened: BoundedCache<OpenFile>;
  private readonly edits: Edits;
  /** What the running fix plan has read. */
  private plan: { readonly reads: Set<Read>; readonly files: Set<OpenFile> } | null = null;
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
    this.parsed = createTreeCache(inputs);
    this.opened = createAnalysisCache(inputs);
    this.edits = new Edits(workspace, (path, text) => this.parseText(path, text, 'compare'));
    this.results = new Results(inputs, {
      evaluate: (key) => {
        const [id = '', ...values] = splitKey(key);
        return computeStored(this, id, values);
      },
      move: (result, since) => this.edits.move(result, splitKey(result.key)[1] ?? '', since),
    });
  }

  refresh(): void {
    this.edits.refresh();
    this.helpers.refresh();
  }

  /** Uses the linter's tree in place of the model's own, until the next `trim`. Its analysis serves no other file. */
  adopt(parsed: ParsedFile): OpenFile {
    this.edits.refresh();
    this.forgetRunsThrough(parsed.path);
    this.current = null;
    this.adopted = createOpenFile(this, createSourceFile(this, this.observe(parsed)), new Set());
    return this.adopted;
  }

  generation(): object {
    const { revision } = this.workspace.inputs;
    if (this.current?.revision !== revision) this.current = { revision };
    return this.current;
  }

  parse(path: string): SourceFile | Error {
    // A search through parsed files can be long, and neither parses nor runs anything.
    this.checkCancelled();
    const reads = new Set<Read>();
    const file =
      this.adopted?.path === path
        ? this.adopted
        : collect(reads, () =>
            this.parsed.get(path, () => this.parseText(path, this.workspace.store.readText(path), 'parse')),
          );
    const isObserved = !(file instanceof Error) && isDivisible(file);
    for (const read of isObserved ? [outlineOf(path), LAYOUT] : [path, reads]) markRead(read);
    markRead(positionsIn(path));
    // The settings of a file are part of its tree's record, and a host may change them.
    if (isObserved) markRead(inputOfSettings(path));
    return file;
  }

  parseEdited(path: string, text: string): Program | null {
    if (exceedsHeap(text, TREES_PER_FIX)) {
      this.hasFailed = true;
      throw new HeapError();
    }
    const parsed = this.parseText(path, text, 'verify');
    if (parsed instanceof Error) return null;
    // An edit may keep an error that the file had, such as the `return` of a pasted function body, but add none.
    const errors = grammarErrorsOf(parsed.sourceCode.ast);
    const before =
      errors &&
      this.parseText(
        path,
        this.adopted?.path === path ? this.adopted.sourceCode.text : this.workspace.store.readText(path),
        'compare',
      );
    const isKept =
      !before || (!(before instanceof Error) && grammarErrorsOf(before.sourceCode.ast) === errors);
    return isKept ? parsed.sourceCode.ast : null;
  }

  open(path: string): OpenFile | null {
    const parsed = this.parse(path);
    if (parsed instanceof Error) return null;
    const create = (reads: Set<Read>): OpenFile => {
      this.parse(path);
      return createOpenFile(this, parsed, reads);
    };
    const file = this.adopted?.path === path ? this.adopted : untracked(() => this.opened.get(path, create));
    this.sharePlanReads(file);
    return file;
  }

  parseModule(path: string): Module | null {
    const parsed = this.workspace.index.read(path, IS_IMPORTABLE) ? this.parse(path) : null;
    return !parsed || parsed instanceof Error ? null : { path, program: parsed.sourceCode.ast };
  }

  answer(id: string, values: readonly string[]): unknown {
    return this.results.get('query', joinKey(id, values), () => computeStored(this, id, values));
  }

  store<T>(kind: 'fixed' | 'movable', name: string, path: string, compute: () => T): T {
    return this.results.get(kind, joinKey(name, [path]), compute);
  }

  trackPlan<T>(file: OpenFile, plan: () => T): T {
    const outer = this.plan;
    const { reads, files } = (this.plan = outer ?? { reads: new Set<Read>(), files: new Set<OpenFile>() });
    try {
      this.sharePlanReads(file);
      const result = track(reads, plan);
      // Nested reads would make each later plan of the file walk through all earlier ones.
      for (const read of outer ? [] : flatten(reads)) for (const { planReads } of files) planReads.add(read);
      return result;
    } catch (error) {
      // A full heap cancels a plan, and then has no room for a copy of the reads in each file.
      if (!outer) for (const { planReads } of files) planReads.add(reads);
      throw error;
    } finally {
      this.plan = outer;
    }
  }

  exportState(): ModelState {
    this.hasUnsavedWork = false;
    const { results, edits, helpers } = this;
    return { results: results.exportState(), edits: edits.exportState(), helpers: helpers.exportState() };
  }

  importState({ results, edits, helpers }: ModelState, revision: number): void {
    this.results.importState(results, revision);
    this.edits.importState(edits, revision);
    this.helpers.importState(helpers, revision);
  }

  readCode(path: string): string {
    return codeOf(this.workspace.store.readText(path) ?? '', path);
  }

  retain(path: string, traces: readonly Trace[]): void {
    this.hasUnsavedWork = true;
    for (const { run } of traces) this.opened.addWeight(path, run.steps + run.hiddenSteps);
  }

  trim(): void {
    const { opened, parsed } = this;
    if (this.adopted) {
      this.forgetRunsThrough(this.adopted.path);
      this.adopted = this.current = null;
    }
    // Fixes are planned after all files have been analysed.
    const wasFull = opened.trim((path) => this.withFindings.has(path));
    opened.trim();
    // The caches that hang on the generation would keep the evicted analyses alive.
    if (wasFull) this.current = null;
    // Traces hold nodes of imported files, which must not be parsed a second time while they live.
    const held = tracked(() => opened.listReads());
    if (parsed.trim((path) => held().has(positionsIn(path)))) this.current = null;
    if (parsed.isFull()) {
      opened.clear();
      parsed.trim();
    }
    this.results.trim();
  }

  /** Frees all trees and traces. The stored results stay. */
  dropTrees(): void {
    this.opened.clear();
    this.parsed.clear();
    this.adopted = this.current = null;
  }

  private sharePlanReads(file: OpenFile): void {
    this.plan?.files.add(file);
    this.plan?.reads.add(file.planReads);
  }

  private observe(parsed: ParsedFile): ParsedFile {
    return isDivisible(parsed) ? this.edits.observe(parsed) : parsed;
  }

  /** A fix finds a helper's calls in its callers' traces by identity, so those may not hold another tree of the helper. */
  private forgetRunsThrough(path: string): void {
    // Asking for the helpers may parse the file a second time, and reads all that it imports.
    if (this.opened.isEmpty()) return;
    if (this.helpers.exportedBy(path).length > 0 && this.opened.listReads().has(positionsIn(path)))
      this.opened.clear();
  }

  private parseText(
    path: string,
    text: string | null,
    purpose: 'compare' | 'parse' | 'verify',
  ): SourceFile | Error {
    this.checkCancelled();
    const language = languageOfFile(path, text ?? '');
    const frontend = language === 'lua' ? null : this.frontendFor(language);
    if (!frontend || text === null || text.length > MAX_FILE_BYTES) return new Error(`Cannot parse ${path}`);

    const parsed = attempt(() => {
      const file = parseFile(frontend, path, text);
      countParse(path, purpose, file.calls.length);
      return createSourceFile(this, purpose === 'parse' ? this.observe(file) : file);
    });
    this.hasUnsavedWork = true;
    if (parsed instanceof Error) countParse(path, purpose, 0);
    if (parsed instanceof Error && !('lineNumber' in parsed)) this.hasFailed = true;
    return parsed;
  }
}

/** True if results can depend on single parts of the file. A frontend reads other files to lower one, and a component has markup. */
const isDivisible = ({ path, traits, sourceCode }: ParsedFile): boolean =>
  !traits.language &&
  isAbsolute(path) &&
  !isComponent(path) &&
  !Object.isFrozen(sourceCode.ast) &&
  sourceCode.ast.range[1] <= MAX_DIVIDED_CHARS;
