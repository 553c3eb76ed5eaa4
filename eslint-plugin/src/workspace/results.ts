/**
 * The results that are stored between runs: plain data, each with the inputs that it has read. There are three kinds.
 *
 * - A `fixed` result is computed again after any edit of a file whose tree it has read.
 * - A `movable` one is kept while the parts that it has read stay the same, and its positions are shifted.
 * - A `query` is movable too, and can be computed from its key alone. Other results therefore depend on its answer: when its
 *   inputs change it is computed again first, and if the answer is equal, nothing follows.
 */
import { channel } from 'node:diagnostics_channel';
import { isDeepStrictEqual } from 'node:util';
import { collect, markRead, untracked, type Read } from 'lockproof-engine/reads';
import { attempt } from './errors.ts';
import { Answer, flatten, isPositions, type Inputs } from './inputs.ts';
import { getOrInsert } from '../support/groups.ts';

export type ResultKind = 'fixed' | 'movable' | 'query';

export interface ResultHost {
  /** Computes the query with this key. */
  readonly evaluate: (key: string) => unknown;
  /** Shifts the positions in a result by the edits since a revision. Null if one of them has no place in the new text. */
  readonly move: (result: Moved & { key: string }, since: number) => Moved | null;
}

export interface Moved {
  readonly value: unknown;
}

/** Published on `lockproof:result` before a result is computed, and again with `isDone` afterwards. */
export interface Computation {
  readonly key: string;
  /** The input or the answer that has changed; null for a result that was not stored. */
  readonly cause: string | null;
  readonly isDone: boolean;
}

const COMPUTATIONS = channel('lockproof:result');

class Entry extends Answer {
  readonly key: string;
  readonly kind: ResultKind;
  value: unknown;
  /** The revision up to which the positions in the value are right, and the inputs are known to be unchanged. */
  revision = -1;
  /** Why the value is out of date. A query keeps such a value, to compare the next one with. */
  cause: string | null = null;
  /** True while it is checked or computed. */
  isBusy = false;
  usedAt = 0;

  constructor(key: string, kind: ResultKind) {
    super();
    this.key = key;
    this.kind = kind;
  }
}

/** Many results have the same inputs, so a read is an index: into `inputs`, or as its complement into `entries`. */
export interface ResultsState {
  readonly inputs: readonly string[];
  readonly entries: readonly (readonly [
    key: string,
    kind: ResultKind,
    value: unknown,
    reads: readonly number[],
    cause: string | null,
  ])[];
}

/** Each file of a project takes a few, and one that is evicted may cost another analysis. */
const MAX_ENTRIES = 150_000;

export class Results {
  private readonly entries = new Map<string, Entry>();
  private readonly inputs: Inputs;
  private readonly host: ResultHost;
  private clock = 0;

  constructor(inputs: Inputs, host: ResultHost) {
    this.inputs = inputs;
    this.host = host;
  }

  /** Nothing is stored if `compute` throws. */
  get<T>(kind: ResultKind, key: string, compute: () => T): T {
    const entry = getOrInsert(this.entries, key, () => new Entry(key, kind));
    // A query may be asked while its own old inputs are being checked.
    if (entry.isBusy) return compute();
    entry.usedAt = ++this.clock;
    if (entry.revision !== this.inputs.revision || entry.cause !== null) this.update(entry, compute);
    markRead(kind === 'query' ? entry : entry.reads);
    return entry.value as T;
  }

  /** Evicts the least recently used results. */
  trim(): void {
    if (this.entries.size <= MAX_ENTRIES) return;
    const oldest = [...this.entries.values()].sort((a, b) => a.usedAt - b.usedAt);
    for (const { key } of oldest.slice(0, -MAX_ENTRIES * 0.75)) this.entries.delete(key);
  }

  /** A result that no request has asked for since an edit is kept too, unless it is known to be out of date. */
  exportState(): ResultsState {
    const inputs = new Map<Read, number>();
    const listed = new Map<Entry, number>();
    const indexIn = <Key>(table: Map<Key, number>, key: Key): number =>
      getOrInsert(table, key, () => table.size);
    for (const entry of this.entries.values())
      if (entry.revision >= 0 && entry.cause === null && this.findChangedInput(entry) === null)
        indexIn(listed, entry);
    const entries = Array.from(listed.keys(), (entry) => {
      const moved = this.inputs.hasChanged(entry.reads, entry.revision) ? this.move(entry) : entry;
      const { key, kind } = entry;
      const cause = entry.cause ?? this.findChangedInput(entry) ?? (moved ? null : 'positions');
      const reads = entry.reads.map((read) =>
        read instanceof Entry ? ~indexIn(listed, read) : indexIn(inputs, read),
      );
      return [key, kind, moved?.value, reads, cause] as const;
    });
    return { inputs: [...inputs.keys()].filter((input) => typeof input === 'string'), entries };
  }

  /** @param revision at which the results were current */
  importState({ inputs, entries }: ResultsState, revision: number): void {
    const imported = entries.map(([key, kind]) => new Entry(key, kind));
    for (const [index, [key, , value, reads, cause]] of entries.entries()) {
      const entry = imported[index];
      if (!entry) break;
      entry.value = value;
      entry.cause = cause;
      entry.revision = revision;
      entry.reads = reads.map((at) => (at < 0 ? imported[~at] : inputs[at]) ?? '');
      // This thread's own entry may be an old one, which the other thread has computed again.
      const own = this.entries.get(key);
      if (own?.revision !== revision || own.cause !== null) this.entries.set(key, entry);
    }
    // A run over some files leaves queries out of date. Their readers are checked only at a later revision.
    if (
      revision === this.inputs.revision &&
      imported.some(({ kind, cause }) => kind === 'query' && cause !== null)
    )
      this.inputs.markChanged('<stored queries>');
  }

  private update(entry: Entry, compute: () => unknown): void {
    entry.isBusy = true;
    try {
      if (entry.revision >= 0) entry.cause ??= untracked(() => this.check(entry));
      if (entry.revision < 0 || entry.cause !== null) this.compute(entry, compute);
      entry.cause = null;
      entry.revision = this.inputs.revision;
    } finally {
      entry.isBusy = false;
    }
  }

  /** Brings the positions of a result up to date. Returns what has changed, if that is not enough. */
  private check(entry: Entry): string | null {
    const { reads, revision } = entry;
    const changed = this.findChangedInput(entry);
    if (changed !== null) return changed;
    let shifted: string | null = null;
    for (const read of reads as readonly (string | Entry)[]) {
      if (typeof read === 'string') {
        if (this.inputs.changedAt(read) > revision) shifted = read;
      } else if (!this.refresh(read) || read.changedAt > revision) return read.key;
      else if (read.movedAt > revision) shifted = read.key;
    }
    if (shifted === null) return null;
    const moved = this.move(entry);
    if (!moved) return shifted;
    if (moved.value !== entry.value) entry.movedAt = this.inputs.revision;
    entry.value = moved.value;
    return null;
  }

  /** False if a query cannot be answered now. */
  private refresh(query: Entry): boolean {
    if (query.isBusy) return false;
    if (query.revision === this.inputs.revision && query.cause === null) return true;
    const failure = attempt(() => {
      this.update(query, () => this.host.evaluate(query.key));
    });
    return !(failure instanceof Error);
  }

  /** The first change that is known without computing anything. */
  private findChangedInput({ reads, revision }: Entry): string | null {
    if (revision === this.inputs.revision) return null;
    for (const read of reads as readonly (string | Entry)[])
      if (typeof read !== 'string') {
        if (read.changedAt > revision) return read.key;
      } else if (this.inputs.isOutdated(read, revision) && !isPositions(read)) return read;
    return null;
  }

  private move(entry: Entry): Moved | null {
    return entry.kind === 'fixed' ? null : this.host.move(entry, entry.revision);
  }

  private compute(entry: Entry, compute: () => unknown): void {
    const { key, cause } = entry;
    const reads = new Set<Read>();
    let value: unknown;
    COMPUTATIONS.publish({ key, cause, isDone: false } satisfies Computation);
    try {
      value = collect(reads, compute);
    } catch (error) {
      // The caller may turn the error into a result, which then depends on what led to it.
      markRead(reads);
      throw error;
    } finally {
      COMPUTATIONS.publish({ key, cause, isDone: true } satisfies Computation);
    }
    if (entry.kind === 'query' && entry.revision >= 0) {
      const before = this.move(entry);
      if (!before || !isDeepStrictEqual(before.value, value)) entry.changedAt = this.inputs.revision;
      else if (before.value !== entry.value) entry.movedAt = this.inputs.revision;
    }
    entry.value = value;
    entry.reads = flatten(reads);
  }
}
