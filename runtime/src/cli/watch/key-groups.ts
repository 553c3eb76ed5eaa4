/** Keeps one value per key pattern, in bounded memory. A position with many different words, such as user names, becomes `*`. */
import { splitPattern } from '../redis/key-pattern.ts';

const MAX_PATTERNS = 1_000;
const MAX_VARIANTS = 20;
/** The first segment usually names the lock, so it is generalised later. */
const MAX_FIRST_VARIANTS = 50;

/** Identifies a position among the patterns of the same prefix and length. */
const positionOf = (parts: readonly string[], index: number): string =>
  `${parts.length} ${parts.slice(0, index).join('')}`;

export class KeyGroups<Group extends { merge(other: Group): void }> {
  readonly #createGroup: () => Group;
  readonly #groups = new Map<string, Group>();
  readonly #variants = new Map<string, Set<string>>();
  readonly #wildcards = new Set<string>();

  constructor(createGroup: () => Group) {
    this.#createGroup = createGroup;
  }

  get entries(): [pattern: string, group: Group][] {
    return [...this.#groups];
  }

  /** Do not keep the result: a later call may merge it into another group. */
  get(pattern: string): Group {
    const exact = this.#groups.get(pattern);
    if (exact) return exact;
    const general = this.#generalize(pattern);
    const isFull = this.#groups.size + this.#wildcards.size >= MAX_PATTERNS;
    const name = isFull && !this.#groups.has(general) ? '*' : general;
    if (!this.#groups.has(name)) this.#insert(name, this.#createGroup());
    return this.get(name);
  }

  #generalize(pattern: string): string {
    const parts = splitPattern(pattern);
    for (let index = 0; index < parts.length; index += 2) {
      if (this.#wildcards.has(positionOf(parts, index))) parts[index] = '*';
    }
    return parts.join('');
  }

  #insert(pattern: string, group: Group): void {
    const existing = this.#groups.get(pattern);
    if (existing) {
      existing.merge(group);
      return;
    }
    this.#groups.set(pattern, group);
    const parts = splitPattern(pattern);
    for (let index = 0; index < parts.length; index += 2) {
      const position = positionOf(parts, index);
      const variants = this.#variants.get(position) ?? new Set();
      this.#variants.set(position, variants.add(parts[index] ?? ''));
      if (variants.size > (index === 0 ? MAX_FIRST_VARIANTS : MAX_VARIANTS)) {
        this.#addWildcard(position);
        return;
      }
    }
  }

  #addWildcard(position: string): void {
    const { entries } = this;
    this.#wildcards.add(position);
    this.#groups.clear();
    this.#variants.clear();
    for (const [pattern, group] of entries) this.#insert(this.#generalize(pattern), group);
  }
}
