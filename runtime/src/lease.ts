/** A lease: one acquisition of one key, and the truth about it. */
import { checkTtl, wrongType } from './arguments.js';
import { Bag } from './bag.js';
import { Alarm } from './clock.js';
import {
  ANSWER_MS,
  giveBack,
  lossOf,
  sendRelease,
  sendRenew,
  type Held,
  type ReleaseOutcome,
} from './commands.js';
import { deadlineOf } from './deadline.js';
import { LeaseLostError, LockUnavailableError, type LossCause } from './errors.js';
import type { Lost, Observe } from './events/publish.js';
import { truthfulSignal, type TruthfulSignal } from './truthful-signal.js';

/** Renewals a TTL: at a third, and where the answer is missing at each further sixth. */
const RENEW_EVERY = 1 / 3;
const RETRY_EVERY = 1 / 6;
/** A timer that is later than this was held up by the process itself. */
const STALL_MS = 50;

/** Those of this process that are not over. */
const leases = new Bag<LockLease>();

/** Code that keeps the token alone may release a lease that others still work under. */
export const leaseWith = (key: string, token: string): LockLease | undefined =>
  leases.find((lease) => lease.token === token && lease.key === key);

/** What an acquire knows of the lease that it has taken. */
export interface Taken {
  held: Held;
  ttlMs: number;
  /** Before the acquire was sent. */
  start: number;
  /** When it was answered. */
  now: number;
  fence: number;
  renew: boolean;
  maxHoldMs: number;
}

/**
 * Made by `acquire`, `tryAcquire`, `resume` and `withLock`. `JSON.stringify` and `inspect` show `key` and `ttlMs`, never the
 * token.
 */
export class LockLease {
  /** The key that you passed; several keys are joined with commas. */
  readonly key: string;
  /** The TTL, in milliseconds. */
  readonly ttlMs: number;
  readonly #taken: Taken;
  readonly #held: Held;
  readonly #observe: Observe;
  /** Made when somebody asks for the signal: most leases are never asked. */
  #signal: TruthfulSignal | null = null;
  #abortedBy: Error | null = null;
  #isOver = false;
  /** Why it was lost. */
  #loss: LeaseLostError | null = null;
  /** What Redis has said, or will say, to the end of the lease. */
  #outcome: Promise<ReleaseOutcome> | null = null;
  #deadline: number;
  /** Goes off at the next renewal, or at the deadline. */
  #alarm: Alarm;
  #renews: boolean;
  /** A renewal was sent and not confirmed since. */
  #unconfirmed = false;
  #leftToTtl = false;
  #ended: (() => void) | null;
  readonly #entry = leases.add(this);

  /** @internal Use `acquire`. */
  constructor(taken: Taken, observe: Observe, ended: () => void) {
    this.key = taken.held.key;
    this.ttlMs = taken.ttlMs;
    this.#taken = taken;
    this.#held = taken.held;
    this.#observe = observe;
    this.#ended = ended;
    this.#deadline = deadlineOf(taken.start, taken.ttlMs);
    this.#renews = taken.renew;
    this.#alarm = this.#newAlarm(RENEW_EVERY, taken.now);
  }

  /** The token that Redis holds for this acquisition. Log `hashToken(lease.token)`, never the token. */
  get token(): string {
    return this.#held.token;
  }

  /**
   * The fencing number of this acquisition: larger than all earlier numbers of the same key. Let the database reject writes with
   * a smaller number. It is a safe integer.
   *
   * @throws TypeError if you took the lock without `fence: true`
   */
  get fence(): number {
    if (this.#held.hashes.length > 0) return this.#taken.fence;
    return wrongType(
      `"${this.key}" was taken without a fence: pass { fence: true } to createLocks or to the acquire`,
    );
  }

  /** Do you still hold the lock? Checks the clock of this process. False after the release. */
  get held(): boolean {
    return this.#isHeld(this.#clock.now());
  }

  /**
   * Aborts when the lease ends for any reason. `signal.reason` is a `LeaseLostError`, with the `reason` `'released'` after a release,
   * or an error with the code `LOCKPROOF_CLOSED` after `close()`. Reading `aborted` checks the clock, so it is correct even right
   * after a pause of the process.
   */
  get signal(): AbortSignal {
    if (this.#signal) return this.#signal.signal;
    this.#look();
    this.#signal = truthfulSignal(() => {
      this.#look();
    });
    const reason = this.#abortedBy ?? this.#end();
    if (reason) this.#signal.abort(reason);
    return this.#signal.signal;
  }

  /**
   * Call this before any write that needs the lock.
   *
   * @throws LeaseLostError if the lock was lost or released
   */
  throwIfLost(): void {
    this.#look();
    const end = this.#end();
    if (end) throw end;
  }

  /**
   * Extends the lease. The new TTL starts now.
   *
   * @param ttlMs the new TTL in milliseconds; by default the lease's own
   * @returns true if Redis confirmed it; false if you no longer hold the lock, or after `letExpire()`
   * @throws LockUnavailableError if Redis did not answer. You still hold the lock until its TTL ends
   */
  async renew(ttlMs: number = this.ttlMs): Promise<boolean> {
    return this.#renewNow(checkTtl(ttlMs), 0);
  }

  /**
   * Releases the lock, but only if it is still yours. Never rejects. You can call it more than once.
   *
   * @returns what happened to the lock, the same each time. `absent` and `taken` mean that the lock was lost
   */
  release(): Promise<ReleaseOutcome> {
    const now = this.#clock.now();
    this.#look(now);
    if (this.#outcome) return this.#outcome;
    if (this.#leftToTtl) return Promise.resolve({ released: false, reason: 'unconfirmed' });
    return this.endWith(this.#sendRelease(now));
  }

  /** @internal Its release is under way. */
  endWith(outcome: Promise<ReleaseOutcome>): Promise<ReleaseOutcome> {
    this.#outcome = outcome;
    // Renewals stop first: one that comes late must not take the released lock for a lost one.
    this.#finish();
    if (this.#signal) this.abort(this.#end());
    return outcome;
  }

  /**
   * Stops renewing the lock, and keeps it until its TTL ends. Nobody else can take it before that. Use this if you can't tell when
   * the work ends, if it must not run again too soon, or if another process continues with `resume`.
   */
  letExpire(): void {
    if (this.#isOver) return;
    this.#leftToTtl = true;
    this.stopRenewing();
  }

  /** @internal The lease ends with its TTL, unless its work ends before that and releases it. */
  stopRenewing(): void {
    this.#renews = false;
    this.#tellEnd();
  }

  /** @internal Tells the work of a lease to end. */
  abort(reason: Error | null): void {
    this.#abortedBy ??= reason;
    this.#signal?.abort(this.#abortedBy);
  }

  /** @internal Why it was lost; null for a lease that is held, or was released in time. */
  get loss(): LeaseLostError | null {
    this.#look();
    return this.#loss;
  }

  /** Releases the lock at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }

  get #clock() {
    return this.#held.redis.clock;
  }

  #holdMs(now: number): number {
    return now - this.#taken.start;
  }

  #leftMs(now: number): number {
    return Math.min(this.#deadline - now, this.#taken.maxHoldMs - this.#holdMs(now));
  }

  /** What its work is told when the lease is over. */
  #end(): LeaseLostError | null {
    if (this.#loss || !this.#isOver) return this.#loss;
    return new LeaseLostError(this.key, 'released');
  }

  #look(now = this.#clock.now()): void {
    if (!this.#isOver && this.#leftMs(now) <= 0) this.#passDeadline(now);
  }

  #isHeld(now: number): boolean {
    this.#look(now);
    return !this.#isOver;
  }

  #sendRelease(now: number): Promise<ReleaseOutcome> {
    const { key, ttlMs } = this;
    const late = this.#loss !== null;
    const holdMs = this.#holdMs(now);
    return sendRelease(this.#held, ANSWER_MS, holdMs).then((outcome) => {
      const roundTripMs = this.#clock.now() - now;
      const answer = outcome.released ? 'released' : outcome.reason;
      this.#observe({ type: 'released', key, ttlMs, outcome: answer, holdMs, roundTripMs, late });
      const reason = late ? null : lossOf(outcome);
      if (reason) this.#observe({ type: 'lost', key, reason, at: 'release', holdMs, stalledMs: 0 });
      return outcome;
    });
  }

  #passDeadline(now: number): void {
    const { maxHoldMs } = this.#taken;
    const heldOut = this.#holdMs(now) >= maxHoldMs && this.#deadline > now;
    const stalledMs = this.#alarm.lateMs(now);
    if (heldOut) {
      this.#lose(now, 'expired', 'deadline', 0, `it was held for maxHoldMs, ${maxHoldMs} ms`);
    } else if (stalledMs > STALL_MS) {
      this.#lose(now, 'stalled', 'deadline', stalledMs);
    } else {
      this.#lose(now, this.#unconfirmed ? 'unreachable' : 'expired', 'deadline', 0);
    }
    // A renewal whose answer was lost may have kept the key alive: no orphan is left behind.
    if (this.#unconfirmed && !heldOut) giveBack(this.#held);
  }

  #lose(now: number, reason: LossCause, at: Lost['at'], stalledMs: number, detail = ''): void {
    this.#loss = new LeaseLostError(this.key, reason, { detail, stalledMs });
    const holdMs = this.#holdMs(now);
    this.#finish();
    if (!this.#leftToTtl) this.#observe({ type: 'lost', key: this.key, reason, at, holdMs, stalledMs });
    this.abort(this.#loss);
  }

  #finish(): void {
    this.#isOver = true;
    this.#renews = false;
    this.#alarm.stop();
    leases.remove(this.#entry);
    this.#tellEnd();
  }

  #tellEnd(): void {
    this.#ended?.();
    this.#ended = null;
  }

  /** @param part of the TTL until the next renewal, should there be one */
  #newAlarm(part: number, now: number): Alarm {
    const left = this.#leftMs(now);
    const ms = this.#renews ? Math.min(left, this.ttlMs * part) : left;
    return new Alarm(this.#clock, now, ms, this.#wake);
  }

  #setAlarm(part: number, now: number): void {
    this.#alarm.stop();
    this.#alarm = this.#newAlarm(part, now);
  }

  readonly #wake = (): void => {
    const now = this.#clock.now();
    const lateMs = this.#alarm.lateMs(now);
    if (!this.#isHeld(now)) return;
    // An answer that does not come must not hold up the next try.
    this.#setAlarm(RETRY_EVERY, now);
    if (this.#renews) void this.#renewByItself(lateMs);
  };

  /** Whoever else renews leaves the alarm alone: it would go off in the asynchronous context of that caller from then on. */
  async #renewByItself(lateMs: number): Promise<void> {
    const isKept = await this.#renewNow(this.ttlMs, lateMs).catch(() => false);
    if (isKept && !this.#isOver) this.#setAlarm(RENEW_EVERY, this.#clock.now());
  }

  /** @param lateMs how late the renewal is: a lease that expired meanwhile was lost by that */
  async #renewNow(ttlMs: number, lateMs: number): Promise<boolean> {
    const start = this.#clock.now();
    const isWanted = (): boolean => !this.#isOver && !this.#leftToTtl;
    if (!this.#isHeld(start) || !isWanted()) return false;
    const { key } = this;
    this.#unconfirmed = true;
    const withinMs = Math.min(this.#leftMs(start), ANSWER_MS);
    const answer = await sendRenew(this.#held, ttlMs, withinMs, isWanted).catch((error: unknown) => {
      this.#observe({ type: 'renewal-failed', key, error });
      throw new LockUnavailableError(key, 'renew', error);
    });
    if (this.#isOver) return false;
    const now = this.#clock.now();
    if (answer !== true) {
      // The next try is due by now when the process stood still between the question and its answer.
      const stalledMs = Math.max(lateMs, this.#alarm.lateMs(now));
      const stalled = answer === 'expired' && stalledMs > STALL_MS;
      const reason = answer === 'taken' ? 'taken' : 'absent';
      this.#outcome = Promise.resolve({ released: false, reason });
      this.#lose(now, stalled ? 'stalled' : answer, 'renewal', stalled ? stalledMs : 0);
      return false;
    }
    this.#unconfirmed = false;
    this.#deadline = Math.max(this.#deadline, deadlineOf(start, ttlMs));
    this.#observe({ type: 'renewed', key, ttlMs, roundTripMs: now - start });
    return this.held;
  }
}
