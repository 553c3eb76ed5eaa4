/** Derives a TTL from measured holds. */
import { checkMs, SHORTEST_TTL_MS } from '../arguments.ts';
import { marginOf } from '../deadline.ts';
import { START_MS, type LockStats } from '../metrics.ts';

export interface AdviceOptions {
  /**
   * How long a write may take from the last check of the lease to its commit, in milliseconds. By default the P99 of a round
   * trip to Redis is used.
   */
  commitMs?: number;
}

/** The components of the advised TTL, in milliseconds. */
export interface AdviceBasis {
  holdP95Ms: number;
  holdP99Ms: number;
  /** The P99 of a round trip. */
  roundTripMs: number;
  /** The `commitMs` option, or else the P99 of a round trip. */
  commitMarginMs: number;
  /** The P99 of the pauses of this process. */
  pauseMarginMs: number;
}

/** A warning, as data and as a message. */
export type AdviceWarning = { message: string } & (
  | { code: 'too-few-holds'; holds: number; neededHolds: number }
  /** The P99 of the holds took more than half of their TTL. */
  | { code: 'hold-near-ttl'; p99Percent: number }
  /** At least one hold was longer than its TTL. */
  | { code: 'hold-over-ttl'; holds: number; longestHoldMs: number; renewals: number }
  /** At least half of the losses came when the process was paused. */
  | { code: 'losses-at-stalls'; losses: number; allLosses: number }
  /** At least half of the losses came right after the start of the process. */
  | { code: 'losses-at-start'; losses: number; allLosses: number; withinMs: number }
);

/** The result of `adviseTtl`. */
export interface TtlAdvice {
  /** The TTL to set, in milliseconds; null when too little is known. */
  ttlMs: number | null;
  /** How many holds were measured. */
  holds: number;
  /** Null when too little is known. */
  basis: AdviceBasis | null;
  warnings: AdviceWarning[];
}

/** The statistics that the advice uses. */
export type AdviceStats = Pick<
  LockStats,
  | 'holdMs'
  | 'roundTripMs'
  | 'pauseMs'
  | 'ttlUsedPercent'
  | 'holdsOverTtl'
  | 'renewals'
  | 'losses'
  | 'lossesAtStart'
  | 'processMs'
>;

const NEEDED_HOLDS = 20;
/** A single loss is no pattern. */
const MIN_LOSSES = 2;

/**
 * Advises a TTL: the P99 of the holds, a round trip, and margins for the commit, pauses and clock drift.
 * The advice is only meaningful for similar work, so use one `createLocks` for each kind.
 *
 * @param stats what `locks.stats()` returns
 * @param options.commitMs from the last check of the lease to the commit of the write, in milliseconds
 * @returns `ttlMs`, or null with fewer than 20 holds, and warnings
 * @throws TypeError, RangeError unless `commitMs` is a non-negative number
 */
export function advise(stats: AdviceStats, { commitMs }: AdviceOptions = {}): TtlAdvice {
  if (commitMs !== undefined) checkMs('commitMs', commitMs);
  const holds = stats.holdMs?.count ?? 0;
  const warnings = [...warningsOfHolds(stats), ...warningsOfLosses(stats)];
  if (stats.holdMs === null || holds < NEEDED_HOLDS) {
    const message = `${holds} holds were measured, but advice needs at least ${NEEDED_HOLDS}`;
    const tooFew = { code: 'too-few-holds' as const, holds, neededHolds: NEEDED_HOLDS, message };
    return { ttlMs: null, holds, basis: null, warnings: [tooFew, ...warnings] };
  }
  const roundTripMs = stats.roundTripMs?.p99 ?? 0;
  const basis: AdviceBasis = {
    holdP95Ms: stats.holdMs.p95,
    holdP99Ms: stats.holdMs.p99,
    roundTripMs,
    commitMarginMs: commitMs ?? roundTripMs,
    pauseMarginMs: stats.pauseMs?.p99 ?? 0,
  };
  const { holdP99Ms, commitMarginMs, pauseMarginMs } = basis;
  const neededMs = holdP99Ms + roundTripMs + commitMarginMs + pauseMarginMs;
  // A lease ends a margin before its TTL does.
  const ttlMs = roundUp(neededMs + marginOf(roundUp(neededMs)));
  return { ttlMs, holds, basis, warnings };
}

/** Rounds up to 100 ms, to 500 ms above one second, and to a second above ten. */
function roundUp(ms: number): number {
  const step = ms <= 1_000 ? 100 : ms <= 10_000 ? 500 : 1_000;
  return Math.max(SHORTEST_TTL_MS, Math.ceil(ms / step) * step);
}

function warningsOfHolds({ ttlUsedPercent, holdsOverTtl, holdMs, renewals }: AdviceStats): AdviceWarning[] {
  const warnings: AdviceWarning[] = [];
  const p99Percent = ttlUsedPercent?.p99 ?? 0;
  if (p99Percent > 50) {
    const message = `1 hold in 100 takes ${Math.round(p99Percent)} % of its TTL or more: keep it below half`;
    warnings.push({ code: 'hold-near-ttl', p99Percent, message });
  }
  if (holdsOverTtl > 0) {
    const longestHoldMs = holdMs?.max ?? 0;
    const renewed = renewals > 0 ? 'only renewals keep such a lease' : 'nothing was renewed';
    const message = `${holdsOverTtl} holds were longer than their TTL, the longest hold took ${Math.round(longestHoldMs)} ms: ${renewed}`;
    warnings.push({ code: 'hold-over-ttl', holds: holdsOverTtl, longestHoldMs, renewals, message });
  }
  return warnings;
}

function warningsOfLosses({ losses, lossesAtStart, processMs }: AdviceStats): AdviceWarning[] {
  const allLosses = Object.values(losses).reduce((sum, count) => sum + count, 0);
  const isPattern = (count: number): boolean => count >= MIN_LOSSES && count * 2 >= allLosses;
  const warnings: AdviceWarning[] = [];
  if (isPattern(losses.stalled)) {
    const message = `${losses.stalled} of ${allLosses} losses came when the process was paused: avoid blocking the event loop; a longer TTL only hides this`;
    warnings.push({ code: 'losses-at-stalls', losses: losses.stalled, allLosses, message });
  }
  // In a new process every loss is early, which is no evidence.
  if (isPattern(lossesAtStart) && processMs >= 2 * START_MS) {
    const message = `${lossesAtStart} of ${allLosses} losses came in the first ${START_MS / 1_000} s of the process: acquire locks after warm-up`;
    warnings.push({
      code: 'losses-at-start',
      losses: lossesAtStart,
      allLosses,
      withinMs: START_MS,
      message,
    });
  }
  return warnings;
}
