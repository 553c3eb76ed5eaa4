/** The ownership of one key as inferred from MONITOR, which shows no replies: expiry and refusals are computed from the TTL. */
import { BoundedMap } from '../../testing/bounded-map.ts';
import { Ownership, type StaleClaim } from '../../testing/ownership.ts';
import { toKeyPattern } from '../redis/key-pattern.ts';
import type { Hold } from './finding.ts';
import type { Origin } from './steps.ts';

/** On a busy server, a MONITOR timestamp can differ this much from the time that decided an expiry. */
const CLOCK_TOLERANCE_MS = 50;
const MAX_WAITERS = 1_000;
const MAX_SUSPECTS = 8;

/** An unguarded delete over another connection than the holder's. Pools and hand-overs do this legitimately. */
export interface SuspectDelete {
  readonly origin: Origin;
  readonly hold: Hold;
  readonly stale: StaleClaim<Hold> | null;
  readonly isFromOtherProgram: boolean;
}

/** Redis counts whole milliseconds and expires a key after its last one. */
const computeExpiry = (atMs: number, ttlMs: number | null): number =>
  Math.floor(atMs) + (ttlMs ?? Infinity) + 1;

export function setTtl(hold: Hold, ttlMs: number | null, atMs: number): void {
  hold.ttlMs = ttlMs;
  hold.untilMs = computeExpiry(atMs, ttlMs);
}

export class WatchedKey extends Ownership<Hold> {
  readonly db: number;
  readonly name: string;
  readonly pattern: string;
  /** Since when the key may have been held without a visible acquire; null once that is ruled out. */
  #unknownSinceMs: number | null;
  #expiredAtMs = -Infinity;
  // Most keys are uncontended, so these are allocated on demand.
  #refusedNearExpiry: readonly Hold[] | undefined;
  #waitingSince: BoundedMap<string, number> | undefined;
  #suspects: readonly SuspectDelete[] | undefined;

  constructor(db: number, name: string, watchedSinceMs: number) {
    super();
    this.db = db;
    this.name = name;
    this.pattern = toKeyPattern(name);
    this.#unknownSinceMs = watchedSinceMs;
  }

  /** True if no release is outstanding. */
  get isIdle(): boolean {
    return this.holder?.state !== 'normal' && this.lost.length === 0;
  }

  createHold({ by, atMs }: Origin, value: string, ttlMs: number | null, followsMiss = false): Hold {
    const isSure = this.#unknownSinceMs === null || atMs - this.#unknownSinceMs > (ttlMs ?? Infinity);
    return {
      by,
      value,
      takenAtMs: atMs,
      untilMs: computeExpiry(atMs, ttlMs),
      ttlMs,
      isSure,
      followsMiss,
      state: 'normal',
    };
  }

  /** Applies the TTL. Returns true if a holder has lost its lease. */
  expire(nowMs: number): boolean {
    const { holder } = this;
    if (!holder || holder.untilMs > nowMs) return false;
    this.#expiredAtMs = holder.untilMs;
    this.#refusedNearExpiry = this.refused.filter(
      ({ takenAtMs }) => holder.untilMs - takenAtMs < CLOCK_TOLERANCE_MS,
    );
    if (holder.state === 'ignored') this.settle(holder);
    else this.loseLease();
    return holder.state !== 'ignored';
  }

  /** After a delete, the key is known to be free. */
  markDeleted(): void {
    if (this.holder) this.settle(this.holder);
    this.#unknownSinceMs = null;
    this.#expiredAtMs = -Infinity;
    this.#refusedNearExpiry = undefined;
  }

  /** True if a matching attempt that was computed as refused may have succeeded instead of the holder's. */
  mayBeHeldBy(matches: (hold: Hold) => boolean): boolean {
    const { holder } = this;
    const isUncertain =
      holder !== null && (!holder.isSure || holder.takenAtMs - this.#expiredAtMs < CLOCK_TOLERANCE_MS);
    return (isUncertain && this.refused.some(matches)) || (this.#refusedNearExpiry?.some(matches) ?? false);
  }

  addSuspect(suspect: SuspectDelete): void {
    this.#suspects = [...(this.#suspects ?? []), suspect].slice(-MAX_SUSPECTS);
  }

  takeSuspect(matches: (hold: Hold) => boolean): SuspectDelete | undefined {
    const found = this.#suspects?.findLast(({ hold }) => matches(hold));
    if (found) this.#suspects = this.#suspects?.filter((suspect) => suspect !== found);
    return found;
  }

  startWaiting(request: string, atMs: number): void {
    this.#waitingSince ??= new BoundedMap(MAX_WAITERS);
    if (!this.#waitingSince.has(request)) this.#waitingSince.set(request, atMs);
  }

  /** Returns the time of the request's first attempt. */
  stopWaiting(request: string): number | undefined {
    const sinceMs = this.#waitingSince?.get(request);
    this.#waitingSince?.delete(request);
    return sinceMs;
  }
}
