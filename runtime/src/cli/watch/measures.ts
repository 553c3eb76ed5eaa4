/** Statistics per key pattern: the reported times, and the counts behind the heuristics that set a finding's confidence. */
import type { Distribution } from '../../metrics.ts';
import { Histogram } from '../ttl/histogram.ts';
import type { Hold } from './finding.ts';
import { KeyGroups } from './key-groups.ts';

/** An entry of `locks` in the JSON output, which `lockproof ttl` reads. */
export interface Measured {
  readonly kind: string;
  /** The longest TTL seen; null if there was none. */
  readonly ttlMs: number | null;
  readonly holdMs: Distribution | null;
  /** Of the requests that acquired the lock. */
  readonly waitMs: Distribution | null;
  /** Leases that ended before their holder released them. */
  readonly lost: number;
  readonly renewals: number;
  /** The number of holds by duration in milliseconds, rounded up to two significant digits. */
  readonly holds: Readonly<Record<string, number>>;
}

/** A behaviour counts as the norm when it is this many times as frequent as its exceptions. */
const NORM = 10;

/** Bounds the size of a histogram. Rounding up keeps TTL advice on the safe side. */
function roundUp(ms: number): number {
  if (ms <= 0) return 0;
  const step = 10 ** (Math.floor(Math.log10(ms)) - 1);
  return Number((Math.ceil(ms / step) * step).toPrecision(2));
}

export class PatternStats {
  readonly holds = new Histogram();
  readonly waits = new Histogram();
  ttlMs = 0;
  readonly counts = {
    acquired: 0,
    renewed: 0,
    /** Includes late releases. */
    released: 0,
    /** Unguarded releases over another connection of the holder's program, and by another program. */
    releasedInPool: 0,
    releasedElsewhere: 0,
    releasedWithoutTtl: 0,
    /** Expired, with no release so far. */
    abandoned: 0,
    lost: 0,
    /** SETNX followed by EXPIRE. */
    expirySetLater: 0,
    /** Deletes that are accidents if these keys are locks. */
    undecided: 0,
  };

  addAcquire(waitMs: number): void {
    this.counts.acquired += 1;
    this.waits.add(roundUp(waitMs));
  }

  addRelease({ takenAtMs, ttlMs }: Hold, atMs: number): void {
    this.counts.released += 1;
    this.holds.add(roundUp(atMs - takenAtMs));
    this.ttlMs = Math.max(this.ttlMs, ttlMs ?? 0);
  }

  /** Deduplication marks and cooldowns are also set with NX, but few of them are deleted. */
  get isRarelyReleased(): boolean {
    return this.counts.acquired > 2 * this.counts.released + 1;
  }

  get isNormallyReleased(): boolean {
    return this.counts.released >= NORM * Math.max(1, this.counts.abandoned);
  }

  get isReleasedByOwnProgram(): boolean {
    return this.counts.released >= NORM * (this.counts.releasedElsewhere + 1);
  }

  /** Any client invalidates a cache entry, whereas only its holder releases a lock. */
  get isReleasedOnlyByHolders(): boolean {
    return this.isNormallyReleased && this.counts.releasedInPool + this.counts.releasedElsewhere === 0;
  }

  /** A lightly loaded pool reuses one connection for a long time, so this takes a larger sample. */
  get isReleasedByOwnConnection(): boolean {
    return this.counts.releasedInPool === 0 && this.counts.released >= NORM * NORM;
  }

  get normallySetsExpiryLater(): boolean {
    return this.counts.expirySetLater >= NORM * Math.max(1, this.counts.releasedWithoutTtl);
  }

  merge(other: PatternStats): void {
    this.holds.merge(other.holds);
    this.waits.merge(other.waits);
    this.ttlMs = Math.max(this.ttlMs, other.ttlMs);
    for (const name of Object.keys(this.counts) as (keyof PatternStats['counts'])[])
      this.counts[name] += other.counts[name];
  }
}

export class Measures extends KeyGroups<PatternStats> {
  constructor() {
    super(() => new PatternStats());
  }

  /** The patterns with completed holds, busiest first. */
  get all(): Measured[] {
    return this.entries
      .filter(([, { counts }]) => counts.released > 0)
      .sort(([, a], [, b]) => b.counts.released - a.counts.released)
      .map(([kind, { holds, waits, ttlMs, counts }]) => ({
        kind,
        ttlMs: ttlMs || null,
        holdMs: holds.distribution,
        waitMs: waits.distribution,
        lost: counts.lost,
        renewals: counts.renewed,
        holds: Object.fromEntries(holds.entries),
      }));
  }

  get undecided(): { kind: string; count: number }[] {
    return this.entries
      .map(([kind, { counts }]) => ({ kind, count: counts.undecided }))
      .filter(({ count }) => count > 0);
  }
}
