/** Memoization with automatic dependency tracking: a cached value is reused until an input that it read changes. */
import { once } from '../support/once.js';
import { InputGroups, type InputGroup } from './input-groups.js';

const MANY_INPUTS = 32;

/** The large sets that a set has received, with their size at the time. Sets only grow, so one of equal size has nothing new. */
const copiedInto = once(() => new WeakMap<ReadonlySet<string>, number>());

/** Records when each input (a file, a search, the folder layout) last changed, and which computation is reading it. */
export class Inputs {
  revision = 0;
  readonly groups = new InputGroups();
  private readonly changedAt = new Map<string, number>();
  private reading: Set<string> | null = null;

  markRead(input: string): void {
    this.reading?.add(input);
  }

  markAllRead(inputs: ReadonlySet<string>): void {
    const { reading } = this;
    if (!reading || reading === inputs) return;
    if (inputs.size > MANY_INPUTS) {
      const copied = copiedInto(reading);
      if (copied.get(inputs) === inputs.size) return;
      copied.set(inputs, inputs.size);
    }
    for (const input of inputs) reading.add(input);
  }

  markChanged(input: string): void {
    this.revision++;
    for (const each of this.groups.withGroups(input)) this.changedAt.set(each, this.revision);
  }

  /** Returns one input that changes whenever a member does. */
  group(members: InputGroup): string {
    const id = this.groups.add(members);
    const last = members.reduce((max, member) => Math.max(max, this.changedAt.get(member) ?? 0), 0);
    if (last > 0) this.changedAt.set(id, last);
    return id;
  }

  hasChanged(inputs: Iterable<string>, since: number): boolean {
    if (since === this.revision) return false;
    for (const input of inputs) if ((this.changedAt.get(input) ?? 0) > since) return true;
    return false;
  }

  changedSince(revision: number): string[] {
    return revision === this.revision
      ? []
      : [...this.changedAt].flatMap(([input, at]) => (at > revision ? input : []));
  }

  /** Computes a value on first use, and again after one of its inputs has changed. Every use depends on those inputs. */
  lazy<T>(compute: () => T): () => T {
    const cache = new Cache<T>(this, 1);
    return () => cache.get('', compute);
  }

  /** Runs `compute` without making the enclosing computation depend on what it reads. */
  untracked<T>(compute: () => T): T {
    const outer = this.reading;
    this.reading = null;
    try {
      return compute();
    } finally {
      this.reading = outer;
    }
  }

  /** Runs `compute` and adds what it reads to `inputs`. The enclosing computation then depends on all of `inputs`. */
  track<T>(inputs: Set<string>, compute: () => T): T {
    const outer = this.reading;
    this.reading = inputs;
    try {
      return compute();
    } finally {
      this.reading = outer;
      this.markAllRead(inputs);
    }
  }
}

interface Entry<T> {
  readonly value: T;
  readonly reads: Set<string>;
  weight: number;
  revision: number;
  usedAt: number;
}

/** The current entries of a cache. Many have the same inputs, so each entry lists their positions in `inputs`. */
export interface CacheState<T> {
  readonly inputs: readonly string[];
  readonly groups: readonly InputGroup[];
  readonly entries: readonly (readonly [key: string, value: T, reads: readonly number[]])[];
}

export class Cache<T> {
  private readonly entries = new Map<string, Entry<T>>();
  private readonly inputs: Inputs;
  private readonly capacity: number;
  private readonly weigh: (value: T) => number;
  private weight = 0;
  private clock = 0;

  constructor(inputs: Inputs, capacity: number, weigh: (value: T) => number = () => 1) {
    this.inputs = inputs;
    this.capacity = capacity;
    this.weigh = weigh;
  }

  /** Nothing is cached if `compute` throws. A value with lazy parts tracks their inputs in `reads` later. */
  get(key: string, compute: (reads: Set<string>) => T): T {
    const { inputs } = this;
    const cached = this.entries.get(key);
    if (cached && !inputs.hasChanged(cached.reads, cached.revision)) {
      cached.revision = inputs.revision;
      cached.usedAt = ++this.clock;
      inputs.markAllRead(cached.reads);
      return cached.value;
    }
    this.remove(key);
    const reads = new Set<string>();
    const value = inputs.track(reads, () => compute(reads));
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
    if (!this.isFull()) return false;
    for (const [key] of [...this.entries].sort(([, a], [, b]) => a.usedAt - b.usedAt)) {
      if (this.weight <= this.capacity * 0.75) break;
      if (!isPinned(key)) this.remove(key);
    }
    return true;
  }

  isFull(): boolean {
    return this.weight > this.capacity;
  }

  /** True if a cached value depends on the input. */
  hasRead(input: string): boolean {
    return [...this.entries.values()].some(({ reads }) => reads.has(input));
  }

  exportState(): CacheState<T> {
    const positions = new Map<string, number>();
    const positionOf = (input: string): number =>
      positions.get(input) ?? positions.set(input, positions.size).size - 1;
    const entries = [...this.entries]
      .filter(([, { reads, revision }]) => !this.inputs.hasChanged(reads, revision))
      .map(([key, { value, reads }]) => [key, value, Array.from(reads, positionOf)] as const);
    const inputs = [...positions.keys()];
    return { inputs, groups: this.inputs.groups.listBehind(inputs), entries };
  }

  /** @param revision at which the entries were current */
  importState({ inputs, groups, entries }: CacheState<T>, revision: number): void {
    for (const members of groups) this.inputs.group(members);
    const changed = new Set(this.inputs.changedSince(revision));
    const isChanged = inputs.map((input) => changed.has(input));
    for (const [key, value, positions] of entries) {
      if (this.entries.has(key) || positions.some((at) => isChanged[at])) continue;
      const reads = new Set(positions.map((at) => inputs[at] ?? ''));
      const weight = this.weigh(value);
      this.entries.set(key, { value, reads, weight, revision: this.inputs.revision, usedAt: 0 });
      this.weight += weight;
    }
  }

  clear(): void {
    this.entries.clear();
    this.weight = 0;
  }

  private remove(key: string): void {
    this.weight -= this.entries.get(key)?.weight ?? 0;
    this.entries.delete(key);
  }
}
