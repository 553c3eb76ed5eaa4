/** The runtime's errors. Each has a stable `code`, and none contains a token or prints a secret of its key. */
import { hideKeyIn, showKey } from './show-key.ts';

/** A code of {@link LockError}. */
export type LockErrorCode =
  'LOCKPROOF_BUSY' | 'LOCKPROOF_LOST' | 'LOCKPROOF_UNAVAILABLE' | 'LOCKPROOF_CLOSED';

/** Why a lease was lost. */
export type LossCause =
  /** Redis let the key expire: it was gone at the renewal or the release. */
  | 'expired'
  /** The key has another holder. */
  | 'taken'
  /** The process was paused past the deadline, for example by a blocked event loop or system sleep. */
  | 'stalled'
  /** Redis did not confirm a renewal before the deadline. */
  | 'unreachable';

/** The base class of all lock errors. */
export abstract class LockError extends Error {
  abstract readonly code: LockErrorCode;
  readonly #key: string;

  constructor(message: string, key: string, options?: { cause?: unknown }) {
    super(message, options);
    // Each class states its name, which a minifier would change.
    this.name = new.target.name;
    this.#key = key;
  }

  /** The whole key of the lock. It may hold a secret, so logs and JSON do not show it. */
  get key(): string {
    return this.#key;
  }
}

/** Another client holds the lock, and `waitMs` has elapsed. */
export class LockBusyError extends LockError {
  static override readonly name: string = 'LockBusyError';
  override readonly code = 'LOCKPROOF_BUSY';

  constructor(key: string, waitMs: number, isHeldByCaller = false) {
    const waited = waitMs > 0 ? ` (waited ${String(waitMs)} ms)` : '';
    const problem = isHeldByCaller
      ? `is already held by the caller itself${waited}: give the nested withLock { reentrant: lease }, or { reentrant: true }`
      : `is held by someone else${waited}`;
    super(`the lock "${showKey(key)}" ${problem}`, key);
  }
}

/** You no longer hold the lock, but your work is still running. Someone else may be working at the same time. */
export class LeaseLostError extends LockError {
  static override readonly name: string = 'LeaseLostError';
  override readonly code = 'LOCKPROOF_LOST';
  /** `released` means that the lock was released while some work was still running, for example a promise without `await`. */
  readonly reason: LossCause | 'released';
  /** How long the process had been paused when it noticed the loss, in milliseconds. */
  readonly stalledMs: number;
  #result: unknown;

  constructor(key: string, reason: LossCause | 'released', { detail = '', stalledMs = 0 } = {}) {
    const paused = `the process was paused for ${String(Math.round(stalledMs))} ms`;
    const why = reason === 'stalled' ? paused : detail;
    const what = reason === 'released' ? 'has been released' : `was lost (${reason})`;
    super(`the lease of "${showKey(key)}" ${what}${why && `: ${why}`}`, key);
    this.reason = reason;
    this.stalledMs = stalledMs;
  }

  /** The result of the work, if it finished after the lock was lost. It may hold secrets, so logs and JSON do not show it. */
  get result(): unknown {
    return this.#result;
  }

  /** Copies this error and adds the result of the work. */
  withResult(result: unknown): LeaseLostError {
    const error = new LeaseLostError(this.key, this.reason, { stalledMs: this.stalledMs });
    error.message = this.message;
    error.#result = result;
    return Object.assign(error, { cause: this });
  }
}

/**
 * Redis refused, could not be reached, or did not reply in time. If the lock was acquired anyway, the runtime releases it as soon as
 * possible.
 */
export class LockUnavailableError extends LockError {
  static override readonly name: string = 'LockUnavailableError';
  override readonly code = 'LOCKPROOF_UNAVAILABLE';
  /** The operation that failed, such as `acquire` or `renew`. */
  readonly action: string;

  constructor(key: string, action: string, cause: unknown) {
    super(`could not ${action} "${showKey(key)}": ${hideKeyIn(messageOf(cause), key)}`, key, { cause });
    this.action = action;
  }
}

/** `close()` was called. */
export class LocksClosedError extends LockError {
  static override readonly name: string = 'LocksClosedError';
  override readonly code = 'LOCKPROOF_CLOSED';

  constructor(key: string) {
    super(`these locks are closed, so "${showKey(key)}" is no longer available`, key);
  }
}

const messageOf = (cause: unknown): string => (cause instanceof Error ? cause.message : String(cause));
