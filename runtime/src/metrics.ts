/** Lock statistics in constant memory. */
import type { RecordableHistogram } from 'node:perf_hooks';
import { unref } from './clock.ts';
import type { LossCause } from './errors.ts';
import type { LockEvent, Lost, Released } from './events/publish.ts';
import { builtin, monotonicMs } from './node.ts';

/** Percentiles, accurate to three significant digits. */
export interface Distribution {
  count: number;
  p50: number;
  p90: number;
  p95: number;
  p99: number;
  max: number;
}

/** What `stats` returns: plain data. A distribution is null when nothing was measured. */
export interface LockStats {
  /** Locks that were acquired. */
  acquired: number;
  /** Acquisitions that ended because someone else held the lock. */
  busy: number;
  /** Acquisitions that ended with an error. */
  failures: number;
  /** Renewals that Redis confirmed. */
  renewals: number;
  renewalFailures: number;
  /** Releases that were sent, with any outcome. */
  releases: number;
  /** Releases that came after the lease was lost. */
  lateReleases: number;
  /** Releases without a reply. */
  unconfirmedReleases: number;
  /** Lost leases, by cause. */
  losses: Record<LossCause, number>;
  /** Losses in the first ten seconds of the process. */
  lossesAtStart: number;
  /** The share of acquisitions, from 0 to 1, that needed several attempts or were refused. */
  contention: number | null;
  /** Holds that were longer than their TTL. */
  holdsOverTtl: number;
  /** From the call to the lease, in milliseconds. */
  waitMs: Distribution | null;
  /** From acquiring the lock to its release, or to the renewal that found it lost, in milliseconds. */
  holdMs: Distribution | null;
  /** The work of `withLock`, in milliseconds. */
  workMs: Distribution | null;
  /** From sending a renewal or a release to its reply, in milliseconds. */
  roundTripMs: Distribution | null;
  /** Event-loop lag while locks were in use, in milliseconds. */
  pauseMs: Distribution | null;
  /** A hold's share of its TTL, in percent. */
  ttlUsedPercent: Distribution | null;
  /** The age of the process, in milliseconds. */
  processMs: number;
}

/** A loss within this time of the process start counts as a start-up loss. */
export const START_MS = 10_000;
/** The duration of one event-loop lag probe. The next event starts another. */
const PROBE_MS = 20;
/** With more than one event per millisecond, probes start this far apart: a pending short timer slows every round trip. */
const BUSY_PROBE_EVERY_MS = 250;
const BATCH_SIZE = 100;

/** Counts and measures events. */
export class Metrics {
  readonly #losses: Record<LossCause, number> = { expired: 0, taken: 0, stalled: 0, unreachable: 0 };
  readonly #wait = new LazyHistogram();
  readonly #hold = new LazyHistogram();
  readonly #work = new LazyHistogram();
  readonly #roundTrip = new LazyHistogram();
  readonly #pause = new LazyHistogram();
  readonly #ttlUsed = new LazyHistogram();
  #acquired = 0;
  #contended = 0;
  #busy = 0;
  #failures = 0;
  #renewals = 0;
  #renewalFailures = 0;
  #releases = 0;
  #lateReleases = 0;
  #unconfirmedReleases = 0;
  #lossesAtStart = 0;
  #holdsOverTtl = 0;
  #nextProbeAt = 0;
  #probedAt = -Infinity;
  #eventsSinceProbe = 0;
  /** Events that are not counted yet. */
  #events: LockEvent[] = [];

  /** Events are counted in batches, to keep histogram updates off the acquire path. */
  record(event: LockEvent): void {
    // A release starts no probe: it may have ended the last lease.
    if (event.type !== 'released') this.#probe();
    this.#events.push(event);
    if (this.#events.length === BATCH_SIZE || event.type === 'lost') this.#countAll();
  }

  #countAll(): void {
    const events = this.#events;
    this.#events = [];
    for (const event of events) this.#count(event);
  }

  #count(event: LockEvent): void {
    switch (event.type) {
      case 'acquired':
        this.#acquired += 1;
        if (event.attempts > 1) this.#contended += 1;
        this.#wait.record(event.waitMs);
        break;
      case 'busy':
        this.#busy += 1;
        break;
      case 'failed':
        this.#failures += 1;
        break;
      case 'renewed':
        this.#renewals += 1;
        this.#roundTrip.record(event.roundTripMs);
        break;
      case 'renewal-failed':
        this.#renewalFailures += 1;
        break;
      case 'released':
        this.#recordRelease(event);
        break;
      case 'lost':
        this.#recordLoss(event);
        break;
      case 'worked':
        this.#work.record(event.workMs);
        break;
    }
  }

  stats(): LockStats {
    this.#countAll();
    const requests = this.#acquired + this.#busy;
    return {
      acquired: this.#acquired,
      busy: this.#busy,
      failures: this.#failures,
      renewals: this.#renewals,
      renewalFailures: this.#renewalFailures,
      releases: this.#releases,
      lateReleases: this.#lateReleases,
      unconfirmedReleases: this.#unconfirmedReleases,
      losses: { ...this.#losses },
      lossesAtStart: this.#lossesAtStart,
      contention: requests === 0 ? null : (this.#contended + this.#busy) / requests,
      holdsOverTtl: this.#holdsOverTtl,
      waitMs: this.#wait.distribution(),
      holdMs: this.#hold.distribution(),
      workMs: this.#work.distribution(),
      roundTripMs: this.#roundTrip.distribution(),
      pauseMs: this.#pause.distribution(),
      ttlUsedPercent: this.#ttlUsed.distribution(),
      processMs: processMs(),
    };
  }

  #recordRelease({ ttlMs, outcome, holdMs, roundTripMs, late }: Released): void {
    this.#releases += 1;
    if (late || outcome === 'absent' || outcome === 'taken') this.#lateReleases += 1;
    this.#hold.record(holdMs);
    this.#ttlUsed.record((holdMs / ttlMs) * 100);
    if (holdMs > ttlMs) this.#holdsOverTtl += 1;
    // Without a reply, the time is a timeout and not a round trip.
    if (outcome === 'unconfirmed') this.#unconfirmedReleases += 1;
    else this.#roundTrip.record(roundTripMs);
  }

  #recordLoss({ reason, at, holdMs, stalledMs }: Lost): void {
    this.#losses[reason] += 1;
    if (processMs() < START_MS) this.#lossesAtStart += 1;
    if (stalledMs > 0) this.#pause.record(stalledMs);
    // Other losses are followed by a release event, which has the full hold time.
    if (at === 'renewal' && holdMs !== null) this.#hold.record(holdMs);
  }

  /** Samples event-loop lag, with one timer at a time and only while locks are in use. */
  #probe(): void {
    const now = monotonicMs();
    this.#eventsSinceProbe += 1;
    // Compares times, because a faked timer may never fire.
    if (now < this.#nextProbeAt) return;
    this.#nextProbeAt =
      now + (this.#eventsSinceProbe > now - this.#probedAt ? BUSY_PROBE_EVERY_MS : PROBE_MS);
    this.#probedAt = now;
    this.#eventsSinceProbe = 0;
    const timer = setTimeout(() => {
      this.#pause.record(Math.max(0, monotonicMs() - now - PROBE_MS));
    }, PROBE_MS);
    unref(timer);
  }
}

const processMs = (): number => Math.round(monotonicMs());

/** Histograms hold integers: thousandths of what is recorded. */
const PARTS = 1_000;
const LARGEST = 24 * 60 * 60 * 1_000 * PARTS;

const perfHooks = builtin('node:perf_hooks');

/** Allocates its histogram on the first value. It stays empty outside Node. */
class LazyHistogram {
  #histogram: RecordableHistogram | null = null;

  record(value: number): void {
    this.#histogram ??= perfHooks?.createHistogram({ lowest: 1, highest: LARGEST, figures: 3 }) ?? null;
    this.#histogram?.record(Math.min(Math.max(1, Math.round(value * PARTS)), LARGEST));
  }

  distribution(): Distribution | null {
    const histogram = this.#histogram;
    if (histogram === null) return null;
    const at = (percent: number): number => histogram.percentile(percent) / PARTS;
    return {
      count: histogram.count,
      p50: at(50),
      p90: at(90),
      p95: at(95),
      p99: at(99),
      max: histogram.max / PARTS,
    };
  }
}
