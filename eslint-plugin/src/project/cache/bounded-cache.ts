/** Keeps a model's trees and analyses, which are too large to keep all. Each is reused until anything that it has read changes. */
import { markRead, track, type Read } from 'lockproof-engine/reads';
import { flatten, type Inputs } from '../../workspace/inputs.ts';

interface Entry<T> {
  readonly value: T;
  readonly reads: Set<Read>;
  weight: number;
  revision: number;
  usedAt: number;
}

/** The capacity that a request gets for its successors, as a multiple of what it has used. */
const ROOM_PER_REQUEST = 1.5;

export class BoundedCache<T> {
  private readonly entries = new Map<string, Entry<T>>();
  private readonly inputs: Inputs;
  private capacity: number;
  private readonly maxCapacity: number;
  private readonly weigh: (value: T) => number;
  private weight = 0;
  private clock = 0;
  private trimmedAt = 0;

  constructor(inputs: Inputs, capacity: number, weigh: (value: T) => number, maxCapacity: number) {
    this.inputs = inputs;
    this.capacity = Math.min(capacity, maxCapacity);
    this.maxCapacity = maxCapacity;
    this.weigh = weigh;
  }

  /** Nothing is cached if `compute` throws. A value with lazy parts adds their inputs to `reads` later. */
  get(key: string, compute: (reads: Set<Read>) => T): T {
    const { inputs } = this;
    const cached = this.entries.get(key);
    if (cached && !inputs.hasChanged(cached.reads, cached.revision)) {
      cached.revision = inputs.revision;
      cached.usedAt = ++this.clock;
      markRead(cached.reads);
      return cached.value;
    }
    this.remove(key);
    const reads = new Set<Read>();
    const value = track(reads, () => compute(reads));
    const entry = {
      value,
      reads,
      weight: this.weigh(value),
      revision: inputs.revision,
      usedAt: ++this.clock,
    };
    this.entries.set(key, entry);
    this.weight += entry.weight;
    return entry.value;
  }

  /** For a value whose lazy parts have grown. */
  addWeight(key: string, weight: number): void {
    const entry = this.entries.get(key);
    if (!entry) return;
    entry.weight += weight;
    this.weight += weight;
  }

  /** Evicts the least recently used entries, and returns whether it was full. Never called while a request holds nodes. */
  trim(isPinned: (key: string) => boolean = () => false): boolean {
    if (this.isFull()) this.growForLastRequest();
    this.trimmedAt = this.clock;
    if (!this.isFull()) return false;
    for (const [key] of [...this.entries].sort(([, a], [, b]) => a.usedAt - b.usedAt)) {
      if (this.weight <= this.capacity * 0.75) break;
      if (!isPinned(key)) this.remove(key);
    }
    return true;
  }

  isEmpty(): boolean {
    return this.entries.size === 0;
  }

  isFull(): boolean {
    return this.weight > this.capacity;
  }

  /** What the cached values have read themselves, without what stands behind an answer. */
  listReads(): ReadonlySet<Read> {
    return new Set(flatten(Array.from(this.entries.values(), ({ reads }) => reads)));
  }

  clear(): void {
    this.entries.clear();
    this.weight = 0;
  }

  /** The plan of a helper reads all of its callers, and so does the plan of each caller. Evicting them would repeat that for every file. */
  private growForLastRequest(): void {
    let used = 0;
    for (const { usedAt, weight } of this.entries.values()) if (usedAt > this.trimmedAt) used += weight;
    this.capacity = Math.max(this.capacity, Math.min(used * ROOM_PER_REQUEST, this.maxCapacity));
  }

  private remove(key: string): void {
    this.weight -= this.entries.get(key)?.weight ?? 0;
    this.entries.delete(key);
  }
}
