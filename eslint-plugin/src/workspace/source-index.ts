/**
 * Plain facts about each source file, read from its text: what it imports and exports, and its words. A fact is read
 * when it is first asked for, and dropped when its file changes. No file is parsed or lowered.
 */
import { basename, dirname, extname, isAbsolute } from 'node:path';
import { addTo } from '../support/groups.js';
import { Cache, type Inputs } from './cache.js';
import { isGenerated } from './generated.js';
import { isScript } from './languages.js';
import type { ModuleResolver } from './resolver.js';
import { LAYOUT, textOf, type FileStore } from './store.js';
import type { Listing } from './walk.js';
import { listSpecifiers, readExports, type ModuleExports } from './module-facts.js';
import { containsWords, hashWords, hasWord, readWords, type Words } from './words.js';

const MAX_SEARCHES = 20_000;
/** Larger generated files count as empty: a few committed bundles would match every search. */
const MAX_GENERATED_BYTES = 100_000;
const NO_WORDS: Words = readWords(new Uint8Array());

/** A further condition of a search. Equal ids must mean equal tests. One object is tested once per file, whatever the search. */
export interface TextFilter {
  readonly id: string;
  readonly test: (text: string) => boolean;
}

interface Facts {
  words?: Words;
  /** Resolved, so they also depend on which files exist. */
  imports?: readonly string[];
  exports?: ModuleExports;
}

interface Search {
  readonly listing: Listing;
  readonly matches: (path: string) => boolean;
  /** Sorted. */
  paths: readonly string[];
}

/** The words of each file of a listing, in its order, and the files with each word that was asked for. */
interface ListedWords {
  readonly words: readonly Words[];
  readonly files: Map<number, readonly string[]>;
}

export class SourceIndex {
  private readonly store: FileStore;
  private readonly inputs: Inputs;
  private readonly resolver: ModuleResolver;
  private readonly facts = new Map<string, Facts>();
  /** Past results, kept current so that an edit invalidates only the searches whose result it changes. */
  private readonly searches = new Map<string, Search>();
  private wordsByListing = new WeakMap<Listing, ListedWords>();
  private readonly passed = new WeakMap<TextFilter, WeakMap<Facts, boolean>>();
  private readonly exportedNames: Cache<ReadonlySet<string> | null>;
  private readonly passedOn: Cache<ReadonlySet<string>>;

  constructor(store: FileStore, inputs: Inputs, resolver: ModuleResolver) {
    this.store = store;
    this.inputs = inputs;
    this.resolver = resolver;
    this.exportedNames = new Cache(inputs, Infinity);
    this.passedOn = new Cache(inputs, Infinity);
    store.onChange((input) => {
      if (input === LAYOUT) for (const facts of this.facts.values()) delete facts.imports;
      else this.update(input);
    });
  }

  /** The project's files that a JavaScript or TypeScript file imports. Other languages import by their frontend's rules. */
  importsOf(path: string): readonly string[] {
    this.inputs.markRead(path);
    this.inputs.markRead(LAYOUT);
    return (this.factsOf(path).imports ??= this.importsIn(path, this.readScript(path)));
  }

  /** The same for a text that the store may not have. */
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

  /** A module, and all those whose exports it passes on. */
  modulesBehind(path: string): ReadonlySet<string> {
    return this.passedOn.get(path, () => this.follow(path, 'reExports'));
  }

  /** False if neither a module nor those behind its `export *` have the export. */
  mayExport(path: string, name: string): boolean {
    const names = this.exportedNames.get(path, () => {
      const lists = [...this.follow(path, 'stars')].map((each) => this.exportsOf(each).names);
      return lists.includes(null) ? null : new Set(lists.flatMap((list) => [...(list ?? [])]));
    });
    return names?.has(name) ?? true;
  }

  /**
   * The files that import one of the paths, directly or not. A path that no longer exists is imported by the files with an
   * unresolved specifier that ends in its name.
   */
  dependentsOf({ sources }: Listing, paths: readonly string[]): string[] {
    const importers = new Map<string, string[]>();
    for (const source of sources) for (const path of this.importsOf(source)) addTo(importers, path, source);
    const found = new Set(
      paths.flatMap((path) =>
        this.store.isFile(path) ? (importers.get(path) ?? []) : this.findBrokenImporters(sources, path),
      ),
    );
    for (const path of found) for (const importer of importers.get(path) ?? []) found.add(importer);
    return [...found].sort();
  }

  /** False if a file lacks one of the words of a text. */
  mayMention(path: string, text: string): boolean {
    this.inputs.markRead(path);
    return this.hasWords(path, hashWords(text));
  }

  /** The files that contain every needle, and not merely as part of a longer word. The first search reads all files. */
  search(listing: Listing, needles: readonly string[], filter?: TextFilter): string[] {
    const id = `<search> ${listing.sources[0] ?? ''} ${listing.sources.length}\n${filter?.id ?? ''}\n${needles.join('\n')}`;
    this.inputs.markRead(id);
    let search = this.searches.get(id);
    if (search?.listing !== listing) {
      const hashes = hashWords(needles.join(' '));
      // A single word needs no look at the text.
      const phrases = needles.filter((needle) => !/^[a-z\d]+$/i.test(needle));
      const matches = (path: string): boolean =>
        this.hasWords(path, hashes) &&
        phrases.every((each) => containsWords(textOf(this.store.peek(path)) ?? '', each)) &&
        (!filter || this.passes(path, filter));
      search = { listing, matches, paths: this.filesWith(listing, hashes).filter(matches).sort() };
      this.searches.set(id, search);
    }
    return [...search.paths];
  }

  trim(): void {
    if (this.searches.size < MAX_SEARCHES) return;
    for (const id of this.searches.keys()) this.inputs.markChanged(id);
    this.searches.clear();
    this.wordsByListing = new WeakMap();
  }

  /** The files with the first of the words. Scans one array, because a lookup by path for each file would cost more than the test. */
  private filesWith(listing: Listing, [hash]: Int32Array): readonly string[] {
    const { sources } = listing;
    const listed: ListedWords = this.wordsByListing.get(listing) ?? {
      words: sources.map((path) => this.wordsOf(path)),
      files: new Map(),
    };
    this.wordsByListing.set(listing, listed);
    if (hash === undefined) return sources;
    const files =
      listed.files.get(hash) ?? sources.filter((_, at) => hasWord(listed.words[at] ?? NO_WORDS, hash));
    listed.files.set(hash, files);
    return files;
  }

  /** The filter's answer for a file. The caller does not come to depend on the file. */
  passes(path: string, filter: TextFilter): boolean {
    const results = this.passed.get(filter) ?? new WeakMap<Facts, boolean>();
    const facts = this.factsOf(path);
    const result = results.get(facts) ?? filter.test(textOf(this.store.peek(path)) ?? '');
    this.passed.set(filter, results.set(facts, result));
    return result;
  }

  private update(path: string): void {
    // A file that no search has read is in none of their listings.
    const wasSearched = this.facts.get(path)?.words !== undefined;
    this.facts.delete(path);
    if (wasSearched) this.wordsByListing = new WeakMap();
    for (const [id, search] of wasSearched ? this.searches : []) {
      const { listing, matches, paths } = search;
      const wasFound = paths.includes(path);
      if (matches(path) === wasFound || !listing.sources.includes(path)) continue;
      search.paths = wasFound ? paths.filter((each) => each !== path) : [...paths, path].sort();
      this.inputs.markChanged(id);
    }
  }

  private factsOf(path: string): Facts {
    let facts = this.facts.get(path);
    if (!facts) this.facts.set(path, (facts = {}));
    return facts;
  }

  private wordsOf(path: string): Words {
    return (this.factsOf(path).words ??= this.loadWords(path));
  }

  private hasWords(path: string, hashes: Int32Array): boolean {
    const words = this.wordsOf(path);
    for (const hash of hashes) if (!hasWord(words, hash)) return false;
    return true;
  }

  private loadWords(path: string): Words {
    const bytes = this.store.peekBytes(path);
    const isBundle = bytes.length > MAX_GENERATED_BYTES && isGenerated(path, bytes.toString('latin1'));
    return isBundle ? NO_WORDS : readWords(bytes);
  }

  private exportsOf(path: string): ModuleExports {
    this.inputs.markRead(path);
    return (this.factsOf(path).exports ??= readExports(this.readScript(path)));
  }

  private follow(path: string, kind: 'reExports' | 'stars'): Set<string> {
    const modules = new Set([path]);
    for (const module of modules)
      for (const next of this.resolveAll(module, this.exportsOf(module)[kind])) modules.add(next);
    return modules;
  }

  private findBrokenImporters(sources: readonly string[], path: string): string[] {
    const nameOf = (each: string): string | undefined =>
      /([^\\/]+?)(?:[\\/]index)?(?:\.[cm]?[jt]sx?)?$/.exec(each)?.[1];
    const name = nameOf(path) ?? '';
    return sources.filter(
      (source) =>
        this.mayMention(source, name) &&
        listSpecifiers(this.readScript(source)).some(
          (specifier) => nameOf(specifier) === name && this.resolver.resolve(source, specifier) === null,
        ),
    );
  }

  private resolveAll(from: string, specifiers: readonly string[]): string[] {
    return [...new Set(specifiers.flatMap((specifier) => this.resolver.resolve(from, specifier) ?? []))];
  }

  private readScript(path: string): string {
    return isScript(path) ? (textOf(this.store.peek(path)) ?? '') : '';
  }
}
