/** Memoization with automatic dependency tracking: a cached value is reused until an input that it read changes. */

/** Records when each input (a file, a search, the folder layout) last changed, and which computation is reading it. */
export class Inputs {
  revision = 0;
  private readonly changedAt = new Map<string, number>();
  private reading: Set<string> | null = null;

  markRead(input: string): void {
    this.reading?.add(input);
  }

  markChanged(input: string): void {
    this.changedAt.set(input, ++this.revision);
  }

  hasChanged(inputs: Iterable<string>, since: number): boolean {
    if (since === this.revision) return false;
    for (const input of inputs) if ((this.changedAt.get(input) ?? 0) > since) return true;
    return false;
  }

  /** Runs `compute` and adds what it reads to `inputs`. The enclosing computation then depends on all of `inputs`. */
  track<T>(inputs: Set<string>, compute: () => T): T {
    const outer = this.reading;
    this.reading = inputs;
    try {
      return compute();
    } finally {
      this.reading = outer;
      if (outer && outer !== inputs) for (const input of inputs) outer.add(input);
    }
  }
}

interface Entry<T> {
  readonly value: T;
  readonly reads: Set<string>;
  readonly weight: number;
  revision: number;
}

export class Cache<T> {
  /** The most recently used entry comes last. */
  private readonly entries = new Map<string, Entry<T>>();
  private readonly inputs: Inputs;
  private readonly capacity: number;
  private readonly weigh: (value: T) => number;
  private weight = 0;

  constructor(inputs: Inputs, capacity: number, weigh: (value: T) => number = () => 1) {
    this.inputs = inputs;
    this.capacity = capacity;
    this.weigh = weigh;
  }

  /** Nothing is cached if `compute` throws. A value with lazy parts tracks their inputs in `reads` later. */
  get(key: string, compute: (reads: Set<string>) => T): T {
    const { inputs } = this;
    let entry = this.remove(key);
    if (entry && !inputs.hasChanged(entry.reads, entry.revision)) {
      entry.revision = inputs.revision;
      for (const input of entry.reads) inputs.markRead(input);
    } else {
      const reads = new Set<string>();
      const value = inputs.track(reads, () => compute(reads));
      entry = { value, reads, weight: this.weigh(value), revision: inputs.revision };
    }
    this.entries.set(key, entry);
    this.weight += entry.weight;
    return entry.value;
  }

  /** Evicts the least recently used entries, and returns whether it did. Never called while a request holds nodes. */
  trim(): boolean {
    if (this.weight <= this.capacity) return false;
    for (const key of this.entries.keys()) {
      if (this.weight <= this.capacity * 0.75) break;
      this.remove(key);
    }
    return true;
  }

  clear(): void {
    this.entries.clear();
    this.weight = 0;
  }

  private remove(key: string): Entry<T> | undefined {
    const entry = this.entries.get(key);
    this.entries.delete(key);
    this.weight -= entry?.weight ?? 0;
    return entry;
  }
}
