/**
 * An input is anything that a result can read: a file's text, one fact or function of a file, a search, the folder layout. It is
 * named by a string. Reads are recorded by `lockproof-engine/reads`; this module knows when each input last changed.
 */
import type { Read } from 'lockproof-engine/reads';

/** The input that stands for one fact or part of one file. */
export const inputOfFact = (path: string, id: string): string => `${path}\0${id}`;

/** The file that an input stands for, whole or in part; null for a search and the like. */
export function pathOfInput(input: string): string | null {
  if (input.startsWith('<')) return null;
  const end = input.indexOf('\0');
  return end < 0 ? input : input.slice(0, end);
}

/** Changes with every edit of a file. Whatever holds a node or a position of the file has read it. */
export const positionsIn = (path: string): string => inputOfFact(path, 'positions');

export const isPositions = (input: string): boolean => input.endsWith('\0positions');

/** Stands for what a host has configured for one file. */
export const inputOfSettings = (path: string): string => `<settings> ${path}`;

/** A stored result as the input of others. It changes only when its value does, however often it is computed again. */
export abstract class Answer implements Iterable<Read> {
  /** The revision at which the value last changed. */
  changedAt = 0;
  /** The revision at which the positions in the value last changed. */
  movedAt = 0;
  reads: readonly (string | Answer)[] = [];

  [Symbol.iterator](): Iterator<Read> {
    return this.reads[Symbol.iterator]();
  }
}

/**
 * The inputs and answers among nested reads, each once, in the order of their first use.
 * @param entersAnswers also lists what the answers have read
 */
export function flatten(reads: Iterable<Read>, entersAnswers = false): (string | Answer)[] {
  const seen = new Set<Read>();
  const found: (string | Answer)[] = [];
  // A chain of cached queries may be longer than the call stack allows.
  const stack = [reads[Symbol.iterator]()];
  for (let top = stack.at(-1); top; top = stack.at(-1)) {
    const next = top.next();
    if (next.done) stack.pop();
    else if (!seen.has(next.value)) {
      const read = next.value;
      seen.add(read);
      const isInput = typeof read === 'string' || read instanceof Answer;
      if (isInput) found.push(read);
      if (typeof read !== 'string' && (entersAnswers || !isInput)) stack.push(read[Symbol.iterator]());
    }
  }
  return found;
}

/** The names of all inputs behind some reads. */
export const listInputs = (reads: Iterable<Read>): string[] =>
  flatten(reads, true).filter((read) => typeof read === 'string');

export class Inputs {
  revision = 0;
  /** Inputs that count as changed for now, but may come back as they were. A stored result that nothing asks for meanwhile survives. */
  readonly suspended = new Set<string>();
  private readonly changes = new Map<string, number>();

  markChanged(input: string): void {
    this.changes.set(input, ++this.revision);
  }

  /** True if a stored result of that revision cannot rely on an input. */
  isOutdated(input: string, since: number): boolean {
    return this.changedAt(input) > since || this.suspended.has(input);
  }

  /** The revision of an input's last change; 0 if it has not changed. */
  changedAt(input: string): number {
    return this.changes.get(input) ?? 0;
  }

  /** True if anything behind the reads has changed, even if an answer in between might turn out the same. */
  hasChanged(reads: Iterable<Read>, since: number): boolean {
    return (
      since !== this.revision &&
      flatten(reads, true).some(
        (read) =>
          (typeof read === 'string' ? this.changedAt(read) : Math.max(read.changedAt, read.movedAt)) > since,
      )
    );
  }

  changedSince(revision: number): string[] {
    return revision === this.revision
      ? []
      : [...this.changes].flatMap(([input, at]) => (at > revision ? input : []));
  }
}
