/** The state machine behind a `LockLease`: deadline, renewal, loss and release. */
import { Alarm, type Clock } from './clock.ts';
import { lossOf, releaseOrphan, sendRelease, type ReleaseResult } from './commands/release.ts';
import { sendRenew, type RenewalResult } from './commands/renew.ts';
import { Deadline, nextOrder, type Renewal } from './deadline.ts';
import { LeaseLostError, LockUnavailableError, type LossCause } from './errors.ts';
import type { Lost, Observe } from './events/publish.ts';
import type { OwnedLock } from './keys.ts';
import { registerLease, unregisterLease } from './lease-index.ts';
import { createLeaseSignal, type LeaseSignal } from './lease-signal.ts';
import type { SendAs } from './scripts/run.ts';
import { COMMAND_TIMEOUT_MS } from './timeout.ts';

/** Shares of the TTL: the time between renewals, and between retries of an unconfirmed one. */
const RENEW_EVERY = 1 / 3;
const RETRY_EVERY = 1 / 6;
/** A timer that is later than this means that the process was paused. */
const STALL_MS = 50;

export interface Acquisition {
  owned: OwnedLock;
  ttlMs: number;
  /** The time before the acquire was sent. */
  start: number;
  /** The time of its reply. */
  now: number;
  fence: number;
  renew: boolean;
  maxHoldMs: number;
}

export class LeaseState {
  readonly acquisition: Acquisition;
  readonly owned: OwnedLock;
  /** The `withLock` calls that share the lease if one of them acquired it. The last to finish releases it. */
  calls = 0;
  /** The `withLock` calls that run under the lease if it came from `acquire`. */
  borrowers = 0;
  /** Its owner has released it under a borrower, so the last borrower sends the release. */
  isReleaseDeferred = false;
  /** Its locks were closed under a borrower, so the last borrower stops the renewal. */
  isStopDeferred = false;
  readonly #clock: Clock;
  readonly #observe: Observe;
  readonly #deadline: Deadline;
  readonly #registration = registerLease(this);
  /** Created on first use, as most leases never need one. */
  #signal: LeaseSignal | null = null;
  #abortReason: Error | null = null;
  #hasEnded = false;
  #loss: LeaseLostError | null = null;
  #release: Promise<ReleaseResult> | null = null;
  /** Fires at the next renewal or at the deadline. It keeps the async context of its request alive. */
  #alarm: Alarm | null = null;
  #autoRenews: boolean;
  #maxHoldMs: number;
  #hasUnconfirmedRenewal = false;
  #isLeftToExpire = false;
  #onDetach: (() => void) | null;

  /** @param onDetach called once, when `close()` no longer has to wait for this lease */
  constructor(acquisition: Acquisition, observe: Observe, onDetach: () => void) {
    const { owned, start, ttlMs } = acquisition;
    this.acquisition = acquisition;
    this.owned = owned;
    this.#clock = owned.redis.clock;
    this.#observe = observe;
    this.#onDetach = onDetach;
    this.#deadline = new Deadline(owned.locks, start, ttlMs);
    this.#autoRenews = acquisition.renew;
    this.#maxHoldMs = acquisition.maxHoldMs;
    this.#setAlarm(RENEW_EVERY, acquisition.now, start);
  }

  /** Ends the lease if its deadline has passed, and returns whether it is still held. */
  checkHeld(now = this.#clock.now()): boolean {
    if (!this.#hasEnded && this.#leftMs(now) <= 0) this.#expire(now);
    return !this.#hasEnded;
  }

  /** Null if the lease is held or was released in time. */
  get loss(): LeaseLostError | null {
    this.checkHeld();
    return this.#loss;
  }

  /** Null if the lease is held. */
  get endReason(): LeaseLostError | null {
    return this.checkHeld() ? null : (this.#loss ?? new LeaseLostError(this.owned.key, 'released'));
  }

  /** Returns true if a release now would free the lock under a running `withLock`. The last such call then releases it. */
  deferRelease(): boolean {
    if ((this.calls <= 1 && this.borrowers === 0) || !this.checkHeld()) return false;
    this.isReleaseDeferred = true;
    return true;
  }

  /** Such a lease reports no loss. */
  get isLeftToExpire(): boolean {
    return this.#isLeftToExpire;
  }

  get signal(): AbortSignal {
    if (!this.#signal) {
      const reason = this.#abortReason ?? this.endReason;
      this.#signal = createLeaseSignal(() => this.checkHeld());
      if (reason) this.#signal.abort(reason);
      else if (!this.#alarm) this.#setAlarm(RENEW_EVERY, this.#clock.now());
    }
    return this.#signal.signal;
  }

  abort(reason: Error | null): void {
    this.#abortReason ??= reason;
    this.#signal?.abort(this.#abortReason);
  }

  /** @param report turns the result into the caller's, without the cost of another promise */
  release<T>(sendAs: SendAs, report: (result: ReleaseResult) => T): Promise<T> {
    const now = this.#clock.now();
    this.checkHeld(now);
    if (this.#release) return this.#release.then(report);
    if (this.#isLeftToExpire)
      return Promise.resolve<ReleaseResult>({ outcome: { released: false, reason: 'unconfirmed' } }).then(
        report,
      );
    return this.trackRelease(sendRelease(this.owned, { holdMs: this.#holdMs(now), sendAs }), now, report);
  }

  /** Ends the lease with a release of all its keys, sent at `now`, and publishes the result. */
  trackRelease<T>(
    command: Promise<ReleaseResult>,
    now: number,
    report: (result: ReleaseResult) => T,
    byToken = false,
  ): Promise<T> {
    const { key } = this.owned;
    const { ttlMs } = this.acquisition;
    const late = this.#loss !== null;
    const holdMs = this.#holdMs(now);
    this.#release = command;
    const reported = command.then((result) => {
      const roundTripMs = this.#clock.now() - now;
      const outcome = result.outcome.released ? 'released' : result.outcome.reason;
      this.#observe({ type: 'released', key, ttlMs, outcome, holdMs, roundTripMs, late });
      const reason = late ? null : lossOf(result.outcome);
      if (reason)
        this.#observe({
          type: 'lost',
          key,
          reason,
          at: 'release',
          holdMs: byToken ? null : holdMs,
          stalledMs: 0,
        });
      return report(result);
    });
    this.end();
    return reported;
  }

  /** Ends the lease without a loss, and sends nothing. */
  end(): void {
    this.#stop();
    if (this.#signal) this.abort(this.endReason);
  }

  /** Ends the lease with the loss of another one that may stand for the same lock. */
  loseWith({ reason, at, stalledMs }: Lost): void {
    if (!this.#hasEnded) this.#lose(this.#clock.now(), reason, at, stalledMs);
  }

  /** Drops the references to a lease past its deadline. Its loss is left for its own request to report, if that still runs. */
  detachIfOverdue(): void {
    if (this.#leftMs(this.#clock.now()) > 0) return;
    unregisterLease(this.#registration);
    this.stopRenewing();
  }

  letExpire(): void {
    if (this.#hasEnded) return;
    this.#isLeftToExpire = true;
    this.stopRenewing();
    if (!this.#signal) this.#setAlarm(RENEW_EVERY, this.#clock.now());
  }

  /** Renews, within `maxHoldMs`, until the returned function is called. A lease that renews already is left as it is. */
  startRenewing(maxHoldMs = Infinity): () => void {
    const now = this.#clock.now();
    if (this.#autoRenews || !this.checkHeld(now)) return () => undefined;
    this.#autoRenews = true;
    this.#maxHoldMs = Math.min(maxHoldMs, this.acquisition.maxHoldMs);
    this.#setAlarm(RENEW_EVERY, now, this.acquisition.start);
    return () => {
      this.#autoRenews = false;
      this.#maxHoldMs = this.acquisition.maxHoldMs;
    };
  }

  stopRenewing(): void {
    this.#autoRenews = false;
    this.#onDetach?.();
    this.#onDetach = null;
  }

  /** Work that ignores its signal needs the lock until it ends. */
  stopRenewingAfterWork(): void {
    if (this.calls === 0 && this.borrowers === 0) this.stopRenewing();
    else this.isStopDeferred = true;
  }

  /** @param lateMs how late an automatic renewal is */
  async renew(ttlMs: number, lateMs = 0): Promise<boolean> {
    const start = this.#clock.now();
    const isWanted = (): boolean => !this.#hasEnded && !this.#isLeftToExpire;
    if (!this.checkHeld(start) || !isWanted()) return false;
    const { key, locks } = this.owned;
    const command = sendRenew(this.owned, ttlMs, Math.min(this.#leftMs(start), COMMAND_TIMEOUT_MS), isWanted);
    this.trackRenewal(command, { locks, ttlMs, start, order: nextOrder() }, lateMs);
    await command.catch((error: unknown) => {
      throw new LockUnavailableError(key, 'renew', error);
    });
    return this.checkHeld();
  }

  /** Applies the result of a renewal when it arrives, before later handlers of `command` run. */
  trackRenewal(command: Promise<RenewalResult>, renewal: Renewal, lateMs = 0): void {
    this.#hasUnconfirmedRenewal = true;
    command.then(
      (result) => {
        if (this.#hasEnded) return;
        if (result === 'renewed') this.#extend(renewal);
        else this.#loseAtRenewal(result, lateMs);
      },
      (error: unknown) => {
        this.#observe({ type: 'renewal-failed', key: this.owned.key, error });
      },
    );
  }

  /** Brings the deadline closer for a command that may set a shorter TTL, even if its reply is lost. */
  shorten(renewal: Renewal): void {
    const before = this.#deadline.at;
    this.#deadline.shorten(renewal);
    const now = this.#clock.now();
    if (this.#deadline.at < before && this.checkHeld(now)) this.#setAlarm(RENEW_EVERY, now);
  }

  #extend(renewal: Renewal): void {
    const { start, ttlMs } = renewal;
    this.#hasUnconfirmedRenewal = false;
    this.#deadline.extend(renewal);
    this.#observe({ type: 'renewed', key: this.owned.key, ttlMs, roundTripMs: this.#clock.now() - start });
  }

  #holdMs(now: number): number {
    return now - this.acquisition.start;
  }

  #leftMs(now: number): number {
    return Math.min(this.#deadline.at - now, this.#maxHoldMs - this.#holdMs(now));
  }

  #expire(now: number): void {
    if (this.#deadline.at > now) {
      this.#lose(now, 'expired', 'deadline', 0, `it was held for maxHoldMs, ${this.#maxHoldMs} ms`);
      return;
    }
    const stalledMs = this.#lateMs(now);
    if (stalledMs > STALL_MS) this.#lose(now, 'stalled', 'deadline', stalledMs);
    else this.#lose(now, this.#hasUnconfirmedRenewal ? 'unreachable' : 'expired', 'deadline', 0);
    // A renewal whose reply was lost may have kept the key alive. After `letExpire()`, another process may be using it.
    if (this.#hasUnconfirmedRenewal && !this.#isLeftToExpire) releaseOrphan(this.owned);
  }

  #loseAtRenewal(cause: 'expired' | 'taken', lateMs: number): void {
    const now = this.#clock.now();
    // The alarm is overdue if the process was paused between the command and its reply.
    const stalledMs = Math.max(lateMs, this.#lateMs(now));
    const stalled = cause === 'expired' && stalledMs > STALL_MS;
    // With several keys, the release still has to free the remaining ones.
    if (this.owned.locks.length === 1) {
      this.#release = Promise.resolve({
        outcome: { released: false, reason: cause === 'taken' ? 'taken' : 'absent' },
      });
    }
    this.#lose(now, stalled ? 'stalled' : cause, 'renewal', stalled ? stalledMs : 0);
  }

  #lose(now: number, reason: LossCause, at: Lost['at'], stalledMs: number, detail = ''): void {
    const { key } = this.owned;
    this.#loss = new LeaseLostError(key, reason, { detail, stalledMs });
    this.#stop();
    if (!this.#isLeftToExpire)
      this.#observe({ type: 'lost', key, reason, at, holdMs: this.#holdMs(now), stalledMs });
    this.abort(this.#loss);
  }

  #stop(): void {
    this.#hasEnded = true;
    this.#alarm?.stop();
    unregisterLease(this.#registration);
    this.stopRenewing();
  }

  #lateMs(now: number): number {
    return this.#alarm?.lateMs(now) ?? 0;
  }

  /** @param since when the TTL began: a slow reply has used up part of the time until the next renewal */
  #setAlarm(ttlShare: number, now: number, since = now): void {
    this.#alarm?.stop();
    const renewInMs = this.#autoRenews ? since + this.acquisition.ttlMs * ttlShare - now : Infinity;
    const delayMs = Math.max(0, Math.min(this.#leftMs(now), renewInMs));
    // A lease that is left to expire reports no loss, so only a signal waits for its deadline.
    const isAwaited = !this.#isLeftToExpire || this.#signal;
    this.#alarm = isAwaited ? new Alarm(this.#clock, now, delayMs, this.#onAlarm) : null;
  }

  readonly #onAlarm = (): void => {
    const now = this.#clock.now();
    const lateMs = this.#lateMs(now);
    if (!this.checkHeld(now)) return;
    // A missing reply must not delay the retry.
    this.#setAlarm(RETRY_EVERY, now);
    if (this.#autoRenews) void this.#autoRenew(now, lateMs);
  };

  /** Manual renewals leave the alarm alone, or it would fire in their caller's async context. */
  async #autoRenew(start: number, lateMs: number): Promise<void> {
    const isRenewed = await this.renew(this.acquisition.ttlMs, lateMs).catch(() => false);
    if (isRenewed && !this.#hasEnded) this.#setAlarm(RENEW_EVERY, this.#clock.now(), start);
  }
}
