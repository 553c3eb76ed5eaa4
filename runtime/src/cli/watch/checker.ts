/**
 * Checks deletes and renewals against a key's ownership.
 *
 * An unguarded change by a client that has lost its lease is an accident. One by any other client may be a pool or a hand-over:
 * it becomes an accident when the holder's own release finds the lock gone, or if the sender was refused and such locks are
 * otherwise released by their holders.
 */
import type { StaleClaim } from '../../testing/ownership.ts';
import type { Hold } from './finding.ts';
import type { SuspectDelete, WatchedKey } from './key.ts';
import type { Reporter } from './reporter.ts';
import type { Origin, Step } from './steps.ts';

/** An EXPIRE that has not followed its SETNX by then is missing. */
const EXPIRE_DEADLINE_MS = 5_000;

export class Checker {
  readonly #reporter: Reporter;
  readonly #reportedWithoutExpiry = new WeakSet<Hold>();

  constructor(reporter: Reporter) {
    this.#reporter = reporter;
  }

  checkRenewal(key: WatchedKey, hold: Hold, step: Step): void {
    this.#checkForeignChange('extended', key, hold, step);
  }

  checkDelete(key: WatchedKey, hold: Hold, step: Step): void {
    const stale = this.#checkForeignChange('deleted', key, hold, step);
    const stats = this.#reporter.statsOf(key);
    if (stale) {
      this.#settleStale(key, stale, step);
      stats.counts.lost += 1;
      hold.state = 'stolen';
      key.loseLease();
      return;
    }
    stats.addRelease(hold, step.atMs);
    if (step.guard !== 'value' && step.by !== hold.by) this.#addSuspect(key, hold, step);
    if (hold.ttlMs !== null) return;
    stats.counts.releasedWithoutTtl += 1;
    // An uncertain SETNX without its EXPIRE was probably refused, unless the same connection releases it.
    if (
      hold.isSure ||
      hold.by === step.by ||
      stats.counts.releasedWithoutTtl > stats.counts.expirySetLater + 1
    ) {
      this.#reporter.reportUnlessMarker({ fault: 'endless', key, origin: step, hold, isConclusive: true });
    }
  }

  /** Handles a release or renewal that found the sender's lease gone. */
  checkMissingLease(key: WatchedKey, origin: Origin, tokens: readonly string[]): void {
    const hasToken = tokens.length > 0;
    const isOwn = (hold: Hold): boolean => (hasToken ? tokens.includes(hold.value) : hold.by === origin.by);
    const isFromPool = (hold: Hold): boolean =>
      !hasToken && !this.#reporter.clients.areDifferentPrograms(hold.by, origin.by);
    const own = key.lost.findLast(isOwn);
    const suspect = own ? undefined : key.takeSuspect(isOwn);
    if (suspect) {
      this.#confirmSuspect(key, suspect, hasToken);
      return;
    }
    const hold = own ?? key.lost.findLast(isFromPool);
    if (!hold) return;
    this.#settleStale(key, { claim: hold, reason: 'lost' }, origin);
    if (hold.state === 'stolen') return;
    const isConclusive =
      hasToken || (hold === own && this.#reporter.statsOf(key).counts.releasedInPool === 0);
    const incident = { fault: 'late', key, origin, hold, isConclusive } as const;
    if (hasToken) this.#reporter.report(incident);
    else this.#reporter.reportUnlessMarker(incident);
  }

  checkMissingExpiry(key: WatchedKey, nowMs: number): void {
    const { holder: hold } = key;
    if (hold?.ttlMs !== null || hold.state !== 'normal' || nowMs - hold.takenAtMs <= EXPIRE_DEADLINE_MS)
      return;
    const { counts, normallySetsExpiryLater: isConclusive } = this.#reporter.statsOf(key);
    if (counts.expirySetLater <= counts.releasedWithoutTtl || this.#reportedWithoutExpiry.has(hold)) return;
    this.#reportedWithoutExpiry.add(hold);
    const origin = { by: hold.by, command: 'SETNX', atMs: nowMs };
    this.#reporter.reportUnlessMarker({ fault: 'half taken', key, origin, hold, isConclusive });
  }

  /** For the end of the watch, when no release can follow any more. */
  checkUnreleased(key: WatchedKey): void {
    const hold = key.lost.find(({ state }) => state === 'normal');
    if (!hold || !(this.#reporter.hasDeclaredKeys || this.#reporter.statsOf(key).isNormallyReleased)) return;
    const origin = { by: hold.by, command: 'SET', atMs: hold.untilMs };
    this.#reporter.reportUnlessMarker({ fault: 'unreleased', key, origin, hold, isConclusive: false });
  }

  /** Returns the sender's stale claim if the change was reported. */
  #checkForeignChange(
    fault: 'deleted' | 'extended',
    key: WatchedKey,
    hold: Hold,
    step: Step,
  ): StaleClaim<Hold> | null {
    if (step.by === hold.by) return null;
    const isSender = this.#matchSender(step, hold);
    const stale = key.findStale(isSender);
    if (!stale || key.mayBeHeldBy(isSender)) return null;
    // A comparison protects the holder, unless the former holder stored the same value.
    if (step.guard === 'value' && (stale.reason === 'refused' || stale.claim.value !== hold.value))
      return null;
    const stats = this.#reporter.statsOf(key);
    const isOtherProgram = this.#reporter.clients.areDifferentPrograms(step.by, hold.by);
    const isUnusual = isOtherProgram
      ? this.#reporter.hasDeclaredKeys || stats.isReleasedByOwnProgram
      : stats.isReleasedByOwnConnection;
    if (stale.reason === 'refused' && !isUnusual) return null;
    const incident = {
      fault,
      key,
      origin: step,
      hold,
      stale,
      isConclusive: isOtherProgram && isUnusual && stale.claim.isSure,
    };
    // Markers that are set with SETNX and EXPIRE also leave expired claims, and are extended by refused clients.
    if (stale.reason === 'lost' && (fault === 'deleted' || !key.refused.some(isSender)))
      this.#reporter.report(incident);
    else this.#reporter.reportUnlessMarker(incident);
    return stale;
  }

  /** Matches the sender's connection and, if the holder is another program, the rest of the sender's pool. */
  #matchSender({ by }: Origin, hold: Hold): (claim: Hold) => boolean {
    const isOtherProgram = this.#reporter.clients.areDifferentPrograms(by, hold.by);
    return (claim) =>
      claim.by === by || (isOtherProgram && !this.#reporter.clients.areDifferentPrograms(claim.by, by));
  }

  #addSuspect(key: WatchedKey, hold: Hold, { by, command, atMs }: Origin): void {
    const origin = { by, command, atMs };
    const stale = key.findStale(this.#matchSender(origin, hold));
    const suspect = {
      origin,
      hold,
      stale,
      isFromOtherProgram: this.#reporter.clients.areDifferentPrograms(by, hold.by),
    };
    key.addSuspect(suspect);
    this.#countSuspect(key, suspect, 1);
  }

  /** @param hasToken the holder compared its token, which only the holder of a lock does */
  #confirmSuspect(key: WatchedKey, suspect: SuspectDelete, hasToken: boolean): void {
    const { origin, hold, stale, isFromOtherProgram } = suspect;
    this.#countSuspect(key, suspect, -1);
    this.#reporter.statsOf(key).counts.lost += 1;
    const incident = {
      fault: 'deleted',
      key,
      origin,
      hold,
      stale,
      isConclusive: isFromOtherProgram,
    } as const;
    if (stale) this.#settleStale(key, stale, origin);
    if (stale || hasToken) this.#reporter.report(incident);
    else this.#reporter.reportUnlessMarker(incident);
  }

  #countSuspect(key: WatchedKey, { stale, isFromOtherProgram }: SuspectDelete, change: 1 | -1): void {
    const { counts } = this.#reporter.statsOf(key);
    counts[isFromOtherProgram ? 'releasedElsewhere' : 'releasedInPool'] += change;
    if (stale?.reason === 'lost' || (stale && isFromOtherProgram)) counts.undecided += change;
  }

  /** The sender of a stale claim has released, so the duration of its work is known. */
  #settleStale(key: WatchedKey, { claim, reason }: StaleClaim<Hold>, { atMs }: Origin): void {
    key.settle(claim);
    if (reason === 'refused') return;
    const stats = this.#reporter.statsOf(key);
    stats.addRelease(claim, atMs);
    if (claim.state === 'stolen') return;
    stats.counts.lost += 1;
    stats.counts.abandoned -= 1;
  }
}
