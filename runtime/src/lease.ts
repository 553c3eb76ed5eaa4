import { checkTtl, wrongType } from './arguments.ts';
import { reportRelease, type ReleaseOutcome } from './commands/release.ts';
import type { LeaseState } from './lease-state.ts';
import type { SendAs } from './scripts/run.ts';
import { showKey } from './show-key.ts';

/**
 * One acquisition of a lock, returned by `acquire`, `tryAcquire` and `resume`, and passed to the work of `withLock`.
 * `JSON.stringify` and `util.inspect` show `key` and `ttlMs`, never the token.
 */
export class LockLease {
  /** @internal The build minifies names, and logs show this one. */
  static readonly name: string = 'LockLease';
  /** The key that you passed; several keys are joined with commas. */
  readonly key: string;
  /** The TTL, in milliseconds. */
  readonly ttlMs: number;
  readonly #state: LeaseState;
  readonly #isBorrowed: boolean;

  /** @internal Use `acquire`. A borrowed lease cannot release the lock. */
  constructor(state: LeaseState, isBorrowed = false) {
    this.#isBorrowed = isBorrowed;
    this.key = state.owned.key;
    this.ttlMs = state.acquisition.ttlMs;
    this.#state = state;
  }

  /** @internal Returns undefined for other values, and for a lease of another copy of this package. */
  static stateOf(lease: object): LeaseState | undefined {
    return #state in lease ? lease.#state : undefined;
  }

  /** All keys of the lock, as `resume`, `renewLease` and `releaseLease` accept them. */
  get keys(): string[] {
    return [...this.#state.owned.locks];
  }

  /** The token that Redis stores for this acquisition. Log `hashToken(lease.token)`, never the token. */
  get token(): string {
    return this.#state.owned.token;
  }

  /**
   * The fencing token: a safe integer that is larger than all earlier ones of the same key. Let the database reject writes with
   * a smaller one.
   *
   * @throws TypeError if the lock was acquired without `fence: true`
   */
  get fence(): number {
    if (this.#state.owned.fences.length > 0) return this.#state.acquisition.fence;
    return wrongType(
      `"${showKey(this.key)}" was acquired without a fence: pass { fence: true } to createLocks or to the acquire`,
    );
  }

  /** Whether you still hold the lock, by the clock of this process. False after the release. */
  get held(): boolean {
    return this.#state.checkHeld();
  }

  /**
   * Aborts when the lease ends for any reason. `signal.reason` is a `LeaseLostError`, with the `reason` `'released'` after a release,
   * or an error with the code `LOCKPROOF_CLOSED` after `close()`. Reading `aborted` checks the clock, so it is correct even right
   * after a pause of the process.
   */
  get signal(): AbortSignal {
    return this.#state.signal;
  }

  /**
   * Call this before any write that needs the lock.
   *
   * @throws LeaseLostError if the lock was lost or released
   */
  throwIfLost(): void {
    const { endReason } = this.#state;
    if (endReason) throw endReason;
  }

  /**
   * Extends the lease. The new TTL starts now.
   *
   * @param ttlMs the new TTL in milliseconds; by default the lease's own
   * @returns true if Redis confirmed it; false if you no longer hold the lock, or after `letExpire()`
   * @throws LockUnavailableError if Redis did not reply. You still hold the lock until its TTL ends
   */
  async renew(ttlMs: number | string = this.ttlMs): Promise<boolean> {
    return this.#state.renew(checkTtl(ttlMs));
  }

  /**
   * Releases the lock if it is still yours. Never rejects: a failure emits a process warning. You can call it more than once.
   * A lock that is shared by `reentrant` stays held until the last `withLock` under it ends.
   *
   * @returns the outcome, the same each time. `absent` and `taken` mean that the lock was lost
   */
  release(): Promise<ReleaseOutcome> {
    return this.releaseAs('hash', false);
  }

  /** @internal Use `releaseLease`. */
  releaseAs(sendAs: SendAs, throws: boolean): Promise<ReleaseOutcome> {
    if (this.#isBorrowed ? this.held : this.#state.deferRelease()) return Promise.resolve({ released: true });
    return this.#state.release(sendAs, (result) => reportRelease(this.#state.owned, result, throws));
  }

  /**
   * Stops renewing the lock, and keeps it until its TTL ends. Use this if you cannot tell when the work ends, if it must not run
   * again too soon, or if another process continues with `resume`.
   */
  letExpire(): void {
    this.#state.letExpire();
  }

  /** Releases the lock at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }
}
