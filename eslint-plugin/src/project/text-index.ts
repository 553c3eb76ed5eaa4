/** Finds the files that contain a string: an inverted index of hashed words narrows the search, and the text confirms it. */
import type { Inputs } from './cache.js';
import { textOf, type FileStore } from './store.js';

const BUCKETS = 2 ** 16;
const MAX_SEARCHES = 20_000;

export class TextIndex {
  private readonly store: FileStore;
  private readonly inputs: Inputs;
  /** Entries are never removed; a stale one only costs a look at the text. */
  private readonly buckets = new Array<string[] | undefined>(BUCKETS);
  private readonly indexed = new Set<string>();
  /** Past results, kept current so that an edit invalidates only the searches whose result it changes. */
  private readonly searches = new Map<string, { needles: readonly string[]; paths: Set<string> }>();
  /** Changed since they were indexed, so every search reads them. */
  private readonly edited = new Set<string>();

  constructor(store: FileStore, inputs: Inputs) {
    this.store = store;
    this.inputs = inputs;
    store.onChange((path) => {
      if (!this.indexed.has(path)) return;
      this.edited.add(path);
      this.updateSearches(path);
    });
  }

  add(paths: readonly string[]): void {
    for (const path of paths) {
      if (this.indexed.has(path)) continue;
      this.indexed.add(path);
      for (const hash of hashWords(this.read(path))) (this.buckets[hash] ??= []).push(path);
      this.updateSearches(path);
    }
  }

  /** The files that contain every needle, and not merely as part of a longer word. */
  search(needles: readonly string[]): string[] {
    const id = `<search> ${needles.join('\n')}`;
    this.inputs.markRead(id);
    let paths = this.searches.get(id)?.paths;
    if (!paths) {
      const [rarest = this.indexed] = hashWords(needles.join(' '))
        .map((hash) => this.buckets[hash] ?? [])
        .sort((a, b) => a.length - b.length);
      paths = new Set([...rarest, ...this.edited].filter((path) => containsAll(this.read(path), needles)));
      this.searches.set(id, { needles, paths });
    }
    return [...paths].sort();
  }

  trim(): void {
    if (this.searches.size < MAX_SEARCHES) return;
    for (const id of this.searches.keys()) this.inputs.markChanged(id);
    this.searches.clear();
  }

  private updateSearches(path: string): void {
    const text = this.read(path);
    for (const [id, { needles, paths }] of this.searches) {
      if (containsAll(text, needles) === paths.has(path)) continue;
      if (!paths.delete(path)) paths.add(path);
      this.inputs.markChanged(id);
    }
  }

  private read(path: string): string {
    return textOf(this.store.peek(path)) ?? '';
  }
}

const isAlphanumeric = (code: number): boolean =>
  (code >= 97 && code <= 122) || (code >= 65 && code <= 90) || (code >= 48 && code <= 57);

/** Scratch space of `hashWords`; all zero between calls. */
const isSeen = new Uint8Array(BUCKETS);

/** The distinct hashes of a text's words. A character loop, because it allocates no strings. */
function hashWords(text: string): number[] {
  const hashes: number[] = [];
  let hash = 0;
  for (let index = 0; index <= text.length; index++) {
    const code = index < text.length ? text.charCodeAt(index) : 0;
    if (isAlphanumeric(code)) hash = (hash * 31 + code) & (BUCKETS - 1);
    else if (hash !== 0) {
      if (isSeen[hash] === 0) hashes.push(hash);
      isSeen[hash] = 1;
      hash = 0;
    }
  }
  for (const each of hashes) isSeen[each] = 0;
  return hashes;
}

const containsAll = (text: string, needles: readonly string[]): boolean =>
  needles.every((needle) => containsWords(text, needle));

function containsWords(text: string, needle: string): boolean {
  const splitsWord = (at: number): boolean =>
    isAlphanumeric(text.charCodeAt(at - 1)) && isAlphanumeric(text.charCodeAt(at));
  for (let at = text.indexOf(needle); at >= 0; at = text.indexOf(needle, at + 1))
    if (!splitsWord(at) && !splitsWord(at + needle.length)) return true;
  return false;
}
