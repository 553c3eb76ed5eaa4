/** The recorded measurements, by key pattern. */
import type { AdviceStats } from '../../events/advice.ts';
import type { LossCause } from '../../errors.ts';
import { toBars, trimBars, type Bar } from './bars.ts';
import { Histogram } from './histogram.ts';

export class LockRecord {
  readonly roundTrips = new Histogram();
  /** Cumulative Prometheus buckets, by upper bound in milliseconds. */
  readonly holdBuckets = new Histogram();
  readonly roundTripBuckets = new Histogram();
  readonly losses: Record<LossCause, number> = { expired: 0, taken: 0, stalled: 0, unreachable: 0 };
  renewals = 0;
  /** The longest TTL recorded. */
  ttlMs = 0;
  readonly #holds = new Histogram();
  readonly #ttlUsedPercent = new Histogram();

  addHolds(holdMs: number, ttlMs: number | null, count = 1): void {
    this.#holds.add(holdMs, count);
    this.ttlMs = Math.max(this.ttlMs, ttlMs ?? 0);
    if (ttlMs) this.#ttlUsedPercent.add((holdMs / ttlMs) * 100, count);
  }

  get holds(): Histogram {
    return combine(this.#holds, this.holdBuckets);
  }

  /** Metrics keep their own bucket bounds. */
  get bars(): Bar[] {
    const { entries } = this.holds;
    return this.#holds.total > 0
      ? toBars(entries)
      : trimBars(entries.map(([toMs, count]) => ({ toMs, count })));
  }

  get stats(): AdviceStats {
    return {
      holdMs: this.holds.distribution,
      roundTripMs: combine(this.roundTrips, this.roundTripBuckets).distribution,
      ttlUsedPercent: this.#ttlUsedPercent.distribution,
      holdsOverTtl: this.#ttlUsedPercent.countAbove(100),
      renewals: this.renewals,
      losses: this.losses,
      // Recordings do not include these.
      pauseMs: null,
      lossesAtStart: 0,
      processMs: 0,
    };
  }
}

/** Each value in a bucket counts as the bucket's upper bound. */
function combine(values: Histogram, buckets: Histogram): Histogram {
  const combined = new Histogram();
  combined.merge(values);
  let below = 0;
  for (const [bound, cumulative] of buckets.entries) {
    combined.add(bound, Math.max(0, cumulative - below));
    below = cumulative;
  }
  return combined;
}

export class Records {
  readonly #records = new Map<string, LockRecord>();

  get(pattern: string): LockRecord {
    const record = this.#records.get(pattern) ?? new LockRecord();
    this.#records.set(pattern, record);
    return record;
  }

  /** The patterns with holds: busiest first, then by name. */
  get sorted(): { pattern: string; record: LockRecord }[] {
    return [...this.#records]
      .map(([pattern, record]) => ({ pattern, record, holds: record.holds.total }))
      .filter(({ holds }) => holds > 0)
      .sort((a, b) => b.holds - a.holds || (a.pattern < b.pattern ? -1 : 1));
  }
}
