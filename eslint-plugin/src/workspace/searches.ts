/** Searches for words in a repository. Each search is an input, which changes when an edited, new or deleted file changes its result. */
import { markRead, untracked } from 'lockproof-engine/reads';
import { getOrInsert } from '../support/groups.ts';
import type { Inputs } from './inputs.ts';
import { isGenerated } from './generated.ts';
import { textOf, type FileStore } from './store.ts';
import { findFact, type TextFact } from './text-facts.ts';
import { containsWords, hashWords, hasWord, readWords, type Words } from './words.ts';

const MAX_SEARCHES = 20_000;
/** Larger generated files count as empty: a few committed bundles would match every search. */
const MAX_GENERATED_BYTES = 100_000;
const NO_WORDS = readWords(new Uint8Array());

export interface SearchScope {
  /** Stays the same while files come and go. */
  readonly id: string;
  readonly sources: readonly string[];
  /** Files of the repository that are never searched, such as tests. */
  readonly omitted?: ReadonlySet<string> | undefined;
}

interface Search extends Pick<SearchScope, 'omitted'> {
  readonly needles: readonly string[];
  readonly hashes: Int32Array;
  /** Only its id is left of a filter that another process made for one search. */
  readonly filter: TextFact<unknown> | string | undefined;
  /** Sorted. */
  readonly paths: readonly string[];
  /** The changed files that have its words, and that no filter has tested yet. */
  readonly untested: readonly string[];
}

export type SearchesState = readonly (readonly [
  id: string,
  Omit<Search, 'filter' | 'hashes'>,
  filter: string | undefined,
])[];

/** The words of each file of a scope, in its order, and the files with each word that was asked for. */
interface ListedWords {
  readonly words: readonly Words[];
  readonly files: Map<number, readonly string[]>;
}

export class Searches {
  private readonly store: FileStore;
  private readonly inputs: Inputs;
  private readonly passes: (path: string, filter: TextFact<unknown>) => boolean;
  private readonly searches = new Map<string, Search>();
  private readonly words = new Map<string, Words>();
  private wordsByScope = new WeakMap<SearchScope, ListedWords>();

  constructor(store: FileStore, inputs: Inputs, passes: Searches['passes']) {
    this.store = store;
    this.inputs = inputs;
    this.passes = passes;
  }

  /** The files that contain every needle, and not merely as part of a longer word. The first search reads all files. */
  find(
    scope: SearchScope,
    given: readonly string[],
    filter?: TextFact<boolean> & { readonly words?: string },
  ): string[] {
    const needles = [...given, ...(filter?.words?.split(' ') ?? [])];
    const id = `<search> ${scope.id}\n${filter?.id ?? ''}\n${needles.join('\n')}`;
    markRead(id);
    let search = this.searches.get(id);
    if (!search || search.untested.length > 0) {
      const query = { needles, hashes: hashWords(needles.join(' ')), filter, omitted: scope.omitted };
      const listed = new Set(search ? scope.sources : []);
      const candidates =
        search?.untested.filter((path) => listed.has(path)) ?? this.filesWith(scope, query.hashes);
      const found = untracked(() => candidates.filter((path) => this.matches(path, query)));
      this.searches.set(
        id,
        (search = { ...query, paths: [...(search?.paths ?? []), ...found].sort(), untested: [] }),
      );
    }
    return [...search.paths];
  }

  hasWords(path: string, hashes: Int32Array): boolean {
    const words = this.wordsOf(path);
    for (const hash of hashes) if (!hasWord(words, hash)) return false;
    return true;
  }

  forgetWords(path: string): void {
    if (this.words.delete(path)) this.wordsByScope = new WeakMap();
  }

  /** Tests a changed file against each search. @param isListed false if no scope has the file now */
  update(path: string, isListed: boolean): void {
    for (const [id, search] of this.searches) {
      if (search.omitted?.has(path)) continue;
      const wasFound = search.paths.includes(path);
      if (!search.untested.includes(path) && (isListed && this.matches(path, search)) === wasFound) continue;
      // Only the next request knows the scope, and the filter if it is no defined fact.
      const others = (paths: readonly string[]): string[] => paths.filter((each) => each !== path);
      this.searches.set(id, {
        ...search,
        paths: others(search.paths),
        untested: [...others(search.untested), path],
      });
      this.inputs.markChanged(id);
    }
  }

  clear(): void {
    for (const id of this.searches.keys()) this.inputs.markChanged(id);
    this.searches.clear();
    this.wordsByScope = new WeakMap();
  }

  trim(): void {
    if (this.searches.size >= MAX_SEARCHES) this.clear();
  }

  exportState(): SearchesState {
    return Array.from(this.searches, ([id, { needles, omitted, paths, untested, filter }]) => [
      id,
      { needles, omitted, paths, untested },
      typeof filter === 'object' ? filter.id : filter,
    ]);
  }

  importState(state: SearchesState): void {
    for (const [id, search, filter] of state)
      this.searches.set(id, {
        ...search,
        hashes: hashWords(search.needles.join(' ')),
        filter: filter && (findFact(filter) ?? filter),
      });
  }

  /** Null if the answer depends on a filter that this process does not have. */
  private matches(
    path: string,
    { needles, hashes, filter }: Omit<Search, 'paths' | 'untested'>,
  ): boolean | null {
    // A single word needs no look at the text.
    const contains = (needle: string): boolean =>
      /^[a-z\d]*$/i.test(needle) || containsWords(textOf(this.store.peek(path)) ?? '', needle);
    if (!this.hasWords(path, hashes) || !needles.every(contains)) return false;
    return typeof filter === 'string' ? null : !filter || this.passes(path, filter);
  }

  /** The files with the first of the words. Scans one array, because a lookup by path for each file would cost more than the test. */
  private filesWith(scope: SearchScope, [hash]: Int32Array): readonly string[] {
    const { sources } = scope;
    const { words, files } = getOrInsert(this.wordsByScope, scope, () => ({
      words: sources.map((path) => this.wordsOf(path)),
      files: new Map(),
    }));
    if (hash === undefined) return sources;
    return getOrInsert(files, hash, () => sources.filter((_, at) => hasWord(words[at] ?? NO_WORDS, hash)));
  }

  private wordsOf(path: string): Words {
    return getOrInsert(this.words, path, () => {
      const bytes = this.store.peekBytes(path);
      const isBundle = bytes.length > MAX_GENERATED_BYTES && isGenerated(path, bytes.toString('latin1'));
      return isBundle ? NO_WORDS : readWords(bytes);
    });
  }
}
