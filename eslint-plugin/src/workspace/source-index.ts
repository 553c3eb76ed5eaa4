/**
 * Plain facts about each source file, read from its text: what it imports and exports, and its words. A fact is read
 * when it is first asked for, and again when its file changes. No file is parsed or lowered.
 */
import { basename, dirname, extname, isAbsolute } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tracked } from 'lockproof-engine/caches';
import { markRead, recall, remember, type Remembered } from 'lockproof-engine/reads';
import { addTo, closureOf, getOrInsert } from '../support/groups.ts';
import { inputOfFact, type Inputs } from './inputs.ts';
import { isScript } from './languages.ts';
import type { ModuleResolver } from './resolver.ts';
import { textOf, type FileStore } from './store.ts';
import type { Listing } from './repository.ts';
import { listExportedNames, listReExports, listSpecifiers, listStars } from './module-facts.ts';
import { Searches } from './searches.ts';
import { defineFact, findFact, type TextFact } from './text-facts.ts';
import { hashWords } from './words.ts';

/**
 * A further condition of a search. Equal ids must mean equal tests. One object is tested once per file, whatever the search.
 * Make it by `matching`, `defineFact` or `defineFacts`: a later process cannot test any other, and takes each edit of a candidate for a new result.
 */
export interface TextFilter {
  readonly id: string;
  /** Words that each passing file has. The index rules out the others, which are then not read. */
  readonly words?: string;
  readonly test: (text: string) => boolean;
}

const SPECIFIERS = defineFact('specifiers', (text, path) => (isScript(path) ? listSpecifiers(text) : []));
const NAMES = defineFact('exported names', (text, path) => listExportedNames(isScript(path) ? text : ''));
const STARS = defineFact('stars', (text, path) => listStars(isScript(path) ? text : ''));
const RE_EXPORTS = defineFact('re-exports', (text, path) => listReExports(isScript(path) ? text : ''));
/** Starts the id of the fact that a file has the words which follow. */
const MENTIONS = 'mentions ';

/** The facts of one file, by id. */
type Facts = Map<string, unknown>;

export type IndexState = ReadonlyMap<string, Facts>;

export class SourceIndex {
  readonly searches: Searches;
  /** A module, and all those whose exports it passes on. */
  readonly modulesBehind: (path: string) => ReadonlySet<string>;
  private readonly store: FileStore;
  private readonly inputs: Inputs;
  private readonly resolver: ModuleResolver;
  private readonly facts = new Map<string, Facts>();
  /** Resolved, so they also depend on which files exist. */
  private readonly imports = new Map<string, Remembered<readonly string[]>>();
  private readonly passed = new WeakMap<TextFact<unknown>, WeakMap<Facts, boolean>>();
  /** Null if a module may export any name. */
  private readonly exportedNames: (path: string) => ReadonlySet<string> | null;

  constructor(store: FileStore, inputs: Inputs, resolver: ModuleResolver) {
    this.store = store;
    this.inputs = inputs;
    this.resolver = resolver;
    this.modulesBehind = tracked((path: string) => this.follow(path, RE_EXPORTS), inputs);
    this.exportedNames = tracked((path: string) => {
      const lists = [...this.follow(path, STARS)].map((each) => this.read(each, NAMES));
      return lists.includes(null) ? null : new Set(lists.flatMap((list) => [...(list ?? [])]));
    }, inputs);
    this.searches = new Searches(store, inputs, (path, filter) => this.testFilter(path, filter));
  }

  /** The project's files that a JavaScript or TypeScript file imports. Other languages import by their frontend's rules. */
  importsOf(path: string): readonly string[] {
    let imports = this.imports.get(path);
    if (imports) return recall(imports);
    imports = remember((from) => this.resolveAll(from, this.read(from, SPECIFIERS)), path);
    this.imports.set(path, imports);
    return imports.value;
  }

  /** The files that a file imports, also through modules that pass their exports on. */
  modulesUsedBy(path: string): string[] {
    return [...new Set(this.importsOf(path).flatMap((module) => [...this.modulesBehind(module)]))];
  }

  /** As `importsOf`, for a text that the store may not have. */
  importsIn(path: string, text: string): string[] {
    // Text from standard input or a test has no folder to resolve from.
    return isAbsolute(path) ? this.resolveAll(path, listSpecifiers(text)) : [];
  }

  /**
   * True if a file imports another, directly or through modules that pass its exports on. Go, Java and Python count as importing the
   * files of their own folder, and those whose file or folder name they mention.
   */
  mayImport(path: string, target: string): boolean {
    if (isScript(path)) return this.importsOf(path).some((each) => this.modulesBehind(each).has(target));
    const names = [basename(dirname(target)), basename(target, extname(target))];
    return (
      extname(path) === extname(target) &&
      (dirname(path) === dirname(target) || names.some((name) => this.mayMention(path, name)))
    );
  }

  /** False if neither a module nor those behind its `export *` have the export. */
  mayExport(path: string, name: string): boolean {
    return this.exportedNames(path)?.has(name) ?? true;
  }

  /** The specifiers of a module's `export *`. */
  listStars(path: string): readonly string[] {
    return this.read(path, STARS);
  }

  /** The specifiers of a module's `export *` that may supply a name. */
  listStarsWith(path: string, name: string): string[] {
    return this.listStars(path).filter((specifier) => {
      const module = this.resolver.resolve(path, specifier);
      return module === null || !isScript(module) || this.mayExport(module, name);
    });
  }

  /**
   * The files that import one of the paths, directly or not. A path that no longer exists is imported by the files with an
   * unresolved specifier that ends in its name.
   */
  dependentsOf({ sources }: Listing, paths: readonly string[]): string[] {
    const importers = new Map<string, string[]>();
    for (const source of sources) for (const path of this.importsOf(source)) addTo(importers, path, source);
    const importersOf = (path: string): string[] => importers.get(path) ?? [];
    const direct = paths.flatMap((path) =>
      this.store.isFile(path) ? importersOf(path) : this.findBrokenImporters(sources, path),
    );
    return closureOf(direct, importersOf).sort();
  }

  /** False if a file lacks one of the words of a text. */
  mayMention(path: string, text: string): boolean {
    markRead(inputOfFact(path, MENTIONS + text));
    return this.peek(path, MENTIONS + text) as boolean;
  }

  /** The caller comes to depend on this fact of the file, and not on the rest of its text. @param fact from `defineFact` */
  read<Value>(path: string, { id }: TextFact<Value>): Value {
    markRead(inputOfFact(path, id));
    return this.peek(path, id) as Value;
  }

  /** A filter's answer for one file. The caller comes to depend on the whole file, unless the filter is a defined fact. */
  passes(path: string, filter: TextFilter): boolean {
    markRead(findFact(filter.id) === filter ? inputOfFact(path, filter.id) : path);
    return this.testFilter(path, filter);
  }

  /** Evaluates the facts of a changed file again, and invalidates those that differ. */
  update(path: string): void {
    const before = this.facts.get(path) ?? [];
    this.facts.delete(path);
    this.imports.delete(path);
    this.searches.forgetWords(path);
    for (const [id, value] of before)
      if (!isDeepStrictEqual(value, this.peek(path, id))) this.inputs.markChanged(inputOfFact(path, id));
  }

  forgetImports(): void {
    this.imports.clear();
  }

  exportState(): IndexState {
    return this.facts;
  }

  importState(state: IndexState): void {
    for (const [path, facts] of state) {
      const own = this.facts.get(path);
      this.facts.set(path, own ? new Map([...own, ...facts]) : facts);
    }
  }

  private peek(path: string, id: string): unknown {
    const facts = this.factsOf(path);
    if (!facts.has(id))
      facts.set(
        id,
        id.startsWith(MENTIONS)
          ? this.searches.hasWords(path, hashWords(id.slice(MENTIONS.length)))
          : findFact(id)?.test(this.peekText(path), path),
      );
    return facts.get(id);
  }

  private testFilter(path: string, filter: TextFact<unknown>): boolean {
    if (filter.ignoresText) return !!filter.test('', path);
    if (findFact(filter.id) === filter) return !!this.peek(path, filter.id);
    const results = getOrInsert(this.passed, filter, () => new WeakMap());
    return getOrInsert(results, this.factsOf(path), () => !!filter.test(this.peekText(path), path));
  }

  private factsOf(path: string): Facts {
    return getOrInsert(this.facts, path, () => new Map());
  }

  private follow(path: string, specifiers: TextFact<string[]>): Set<string> {
    return new Set(closureOf([path], (module) => this.resolveAll(module, this.read(module, specifiers))));
  }

  private findBrokenImporters(sources: readonly string[], path: string): string[] {
    const nameOf = (each: string): string | undefined =>
      /([^\\/]+?)(?:[\\/]index)?(?:\.[cm]?[jt]sx?)?$/.exec(each)?.[1];
    const name = nameOf(path) ?? '';
    return sources.filter(
      (source) =>
        this.mayMention(source, name) &&
        this.read(source, SPECIFIERS).some(
          (specifier) => nameOf(specifier) === name && this.resolver.resolve(source, specifier) === null,
        ),
    );
  }

  private resolveAll(from: string, specifiers: readonly string[]): string[] {
    return [...new Set(specifiers.flatMap((specifier) => this.resolver.resolve(from, specifier) ?? []))];
  }

  private peekText(path: string): string {
    return textOf(this.store.peek(path)) ?? '';
  }
}
