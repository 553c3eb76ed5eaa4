/** The time until which a lease can be trusted, whatever the network does. */

/** The part of a TTL that is not trusted, to allow for clock drift and for the work to react. */
export const marginOf = (ttlMs: number): number => Math.max(25, ttlMs * 0.01);

/** @param start a time before the command was sent; the server's TTL starts later */
export const deadlineOf = (start: number, ttlMs: number): number => start + ttlMs - marginOf(ttlMs);

export interface Renewal {
  locks: readonly string[];
  ttlMs: number;
  /** The time before the command was sent. */
  start: number;
  /** From `nextOrder`. Two commands can have the same `start`, as the clock of an edge runtime stands still while code runs. */
  order: number;
}

let renewals = 0;

/** Numbers the renewals in the order in which they are sent. */
export const nextOrder = (): number => (renewals += 1);

/** The deadline of a lease: the earliest of its keys, which `renewLease` can change one at a time. */
export class Deadline {
  at: number;
  readonly #locks: readonly string[];
  #byLock: number[] | null = null;
  #lastShortening = 0;

  constructor(locks: readonly string[], start: number, ttlMs: number) {
    this.#locks = locks;
    this.at = deadlineOf(start, ttlMs);
  }

  /** Applies a confirmed renewal, unless a shorter TTL was sent after it. */
  extend({ locks, start, ttlMs, order }: Renewal): void {
    if (order >= this.#lastShortening) this.#update(locks, Math.max, deadlineOf(start, ttlMs));
  }

  shorten({ locks, start, ttlMs, order }: Renewal): void {
    this.#lastShortening = Math.max(this.#lastShortening, order);
    this.#update(locks, Math.min, deadlineOf(start, ttlMs));
  }

  #update(locks: readonly string[], pick: (a: number, b: number) => number, deadline: number): void {
    const changed = new Set(locks);
    this.#byLock = this.#locks.map((lock, i) => {
      const current = this.#byLock?.[i] ?? this.at;
      return changed.has(lock) ? pick(current, deadline) : current;
    });
    this.at = Math.min(...this.#byLock);
  }
}
