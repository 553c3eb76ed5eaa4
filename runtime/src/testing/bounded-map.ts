/** A map that drops its least recently written entries when it outgrows its capacity. */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #capacity: number;

  constructor(capacity: number) {
    super();
    this.#capacity = capacity;
  }

  override set(key: Key, value: Value): this {
    this.delete(key);
    // Evicts in batches, because V8 rescans deleted slots each time an iteration starts.
    if (this.size >= this.#capacity) {
      for (const oldest of [...this.keys()].slice(0, Math.ceil(this.size / 4))) this.delete(oldest);
    }
    return super.set(key, value);
  }
}
