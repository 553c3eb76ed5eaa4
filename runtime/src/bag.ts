/** An unordered collection with O(1) removal. Under high churn, the discarded tables of a `Set` delay garbage collection. */
export class Bag<T> {
  readonly #entries: Entry<T>[] = [];

  get size(): number {
    return this.#entries.length;
  }

  /** @returns the handle for `remove` */
  add(item: T): Entry<T> {
    const entry = { item, index: this.#entries.length };
    this.#entries.push(entry);
    return entry;
  }

  /** @returns false for an entry that was removed before */
  remove(entry: Entry<T>): boolean {
    if (this.#entries[entry.index] !== entry) return false;
    const last = this.#entries.pop();
    if (last && last !== entry) {
      this.#entries[entry.index] = last;
      last.index = entry.index;
    }
    return true;
  }

  items(): T[] {
    return this.#entries.map(({ item }) => item);
  }

  /** Removes and returns all items. */
  takeAll(): T[] {
    return this.#entries.splice(0).map(({ item }) => item);
  }
}

export interface Entry<T> {
  readonly item: T;
  index: number;
}
