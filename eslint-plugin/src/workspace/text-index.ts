/** Finds the files that contain a string: an inverted index of hashed words narrows the search, and the text confirms it. */
import type { Inputs } from './cache.js';
import { isGenerated } from './generated.js';
import { textOf, type FileStore } from './store.js';

const BUCKETS = 2 ** 16;
/** Building the index costs about as much as this many scans of all files, and most projects need fewer. */
const MAX_SCANS = 12;
/** The texts of more files may not fit in the store's cache, so each scan would read them again. */
const MAX_SCANNED_FILES = 4_000;
const MAX_SEARCHES = 20_000;
/** Larger generated files are not searched: a few committed bundles would dominate every scan and evict the store's cache. */
const MAX_GENERATED_CHARS = 100_000;

/** A further condition of a search. Equal ids must mean equal tests. */
export interface TextFilter {
  readonly id: string;
  readonly test: (text: string) => boolean;
}

export class TextIndex {
  private readonly store: FileStore;
  private readonly inputs: Inputs;
  /** Entries are never removed; a stale one only costs a look at the text. */
  private readonly buckets = new Array<string[] | undefined>(BUCKETS);
  private readonly files = new Set<string>();
  /** Past results, kept current so that an edit invalidates only the searches whose result it changes. */
  private readonly searches = new Map<string, { matches: (text: string) => boolean; paths: Set<string> }>();
  /** New or changed files, which every search scans. */
  private readonly pending = new Set<string>();

  /** For each large file that was read, whether it is generated. */
  private readonly bundles = new Map<string, boolean>();

  private scans = 0;

  constructor(store: FileStore, inputs: Inputs) {
    this.store = store;
    this.inputs = inputs;
    store.onChange((path) => {
      if (!this.files.has(path)) return;
      this.bundles.delete(path);
      this.pending.add(path);
      this.updateSearches(path);
    });
  }

  add(paths: readonly string[]): void {
    for (const path of paths) {
      if (this.files.has(path)) continue;
      this.files.add(path);
      this.pending.add(path);
      this.updateSearches(path);
    }
  }

  /** The files that contain every needle, and not merely as part of a longer word. */
  search(needles: readonly string[], filter?: TextFilter): string[] {
    const id = `<search> ${filter?.id ?? ''}\n${needles.join('\n')}`;
    this.inputs.markRead(id);
    let paths = this.searches.get(id)?.paths;
    if (!paths) {
      if (++this.scans > MAX_SCANS || this.pending.size > MAX_SCANNED_FILES) this.indexPending();
      const longestFirst = needles.toSorted((a, b) => b.length - a.length);
      const matches = (text: string): boolean =>
        longestFirst.every((needle) => containsWords(text, needle)) && (filter?.test(text) ?? true);
      const [rarest = this.files] = hashWords(needles.join(' '))
        .map((hash) => this.buckets[hash] ?? [])
        .sort((a, b) => a.length - b.length);
      paths = new Set([...rarest, ...this.pending].filter((path) => matches(this.read(path))));
      this.searches.set(id, { matches, paths });
    }
    return [...paths].sort();
  }

  trim(): void {
    if (this.searches.size < MAX_SEARCHES) return;
    for (const id of this.searches.keys()) this.inputs.markChanged(id);
    this.searches.clear();
  }

  private indexPending(): void {
    // A few files that are being edited are cheaper to scan than to index again.
    if (this.pending.size <= MAX_SCANS) return;
    for (const path of this.pending)
      for (const hash of hashWords(this.read(path))) (this.buckets[hash] ??= []).push(path);
    this.pending.clear();
    this.scans = 0;
  }

  private updateSearches(path: string): void {
    for (const [id, { matches, paths }] of this.searches) {
      if (matches(this.read(path)) === paths.has(path)) continue;
      if (!paths.delete(path)) paths.add(path);
      this.inputs.markChanged(id);
    }
  }

  private read(path: string): string {
    if (this.bundles.get(path)) return '';
    const text = textOf(this.store.peek(path)) ?? '';
    if (text.length > MAX_GENERATED_CHARS && !this.bundles.has(path))
      this.bundles.set(path, isGenerated(path, text));
    return this.bundles.get(path) ? '' : text;
  }
}

const ALPHANUMERIC = Uint8Array.from({ length: 256 }, (_, code) =>
  Number(/[a-z\d]/i.test(String.fromCharCode(code))),
);

const isAlphanumeric = (code: number): boolean => ALPHANUMERIC[code] === 1;

/** Scratch space of `hashWords`; all zero between calls. */
const isSeen = new Uint8Array(BUCKETS);

/** The distinct hashes of a text's words. A loop over bytes, because it allocates no strings. */
function hashWords(text: string): number[] {
  const hashes: number[] = [];
  const bytes = Buffer.from(`${text} `);
  let hash = 0;
  // eslint-disable-next-line @typescript-eslint/prefer-for-of -- an iterator is several times slower here
  for (let index = 0; index < bytes.length; index++) {
    const code = bytes[index] ?? 0;
    if (ALPHANUMERIC[code] === 1) hash = (hash * 31 + code) & (BUCKETS - 1);
    else if (hash !== 0) {
      if (isSeen[hash] === 0) hashes.push(hash);
      isSeen[hash] = 1;
      hash = 0;
    }
  }
  for (const each of hashes) isSeen[each] = 0;
  return hashes;
}

function containsWords(text: string, needle: string): boolean {
  const splitsWord = (at: number): boolean =>
    isAlphanumeric(text.charCodeAt(at - 1)) && isAlphanumeric(text.charCodeAt(at));
  for (let at = text.indexOf(needle); at >= 0; at = text.indexOf(needle, at + 1))
    if (!splitsWord(at) && !splitsWord(at + needle.length)) return true;
  return false;
}
