/** The locks of one client: acquire, run under a lock, shut down. */
import {
  checkFlag,
  checkKeys,
  checkMs,
  checkOptions,
  checkToken,
  checkWork,
  type CheckedOptions,
  type LockKey,
  type LockKeys,
  type OptionName,
  type OptionsInput,
  type OptionsWithTtl,
  type ResumeOptions,
} from './arguments.ts';
import { Bag } from './bag.ts';
import type { RedisAdapter } from './clients/adapter.ts';
import { adapterOf, checkGrantsLeases, type RedisClient } from './clients/index.ts';
import { sleep } from './clock.ts';
import { sendInspect } from './commands/inspect.ts';
import { releaseOrphan } from './commands/release.ts';
import { sendResume } from './commands/renew.ts';
import { LockBusyError, LocksClosedError, LockUnavailableError } from './errors.ts';
import type { Observe } from './events/publish.ts';
import { resolveTarget, type LockTarget } from './keys.ts';
import { LeaseState, type Acquisition } from './lease-state.ts';
import { LockLease } from './lease.ts';
import { announce } from './losses.ts';
import { Metrics, type LockStats } from './metrics.ts';
import { onAbort, reasonOf } from './on-abort.ts';
import { findHoldToReenter, isHeldByCaller } from './reentrancy.ts';
import { COMMAND_TIMEOUT_MS, withTimeout } from './timeout.ts';
import { resolveTokenCall } from './token-calls.ts';
import { hashToken, newToken } from './token.ts';
import { acquireOnce } from './waiting/acquire-once.ts';
import { acquireWithin } from './waiting/acquire-within.ts';
import { subscriberOf } from './waiting/subscriber.ts';
import { Wait } from './waiting/wait.ts';
import { runWork, type Work } from './work.ts';

/** The holder of a lock. */
export interface LockHolder {
  /** The `hashToken` of the holder's token. */
  tokenHash: string;
  /** The remaining TTL in milliseconds; Infinity for a key without one. */
  leftMs: number;
}

type OnBusy<Result> = (target: LockTarget, options: CheckedOptions) => Result;

const throwBusy: OnBusy<never> = (target, { waitMs }) => {
  throw new LockBusyError(target.key, waitMs, isHeldByCaller(target));
};

const toLease = (state: LeaseState): LockLease => new LockLease(state);

export class Locks {
  /** @internal The build minifies names, and dependency injection shows this one. */
  static readonly name: string = 'Locks';
  readonly #redis: RedisAdapter;
  readonly #defaults: OptionsInput;
  readonly #leases = new Bag<LeaseState>();
  #runningWork = 0;
  #closed = false;
  /** Cancels each pending acquire on `close()`. */
  readonly #pendingAcquires = new Bag<() => void>();
  /** Each ends the grace period of a `close()`, once nothing is held any more. */
  readonly #graces: AbortController[] = [];
  readonly #metrics = new Metrics();
  readonly #observe: Observe = (event) => {
    this.#metrics.record(event);
    announce(event);
  };

  /** @internal Use `createLocks`. */
  constructor(redis: RedisAdapter, defaults: OptionsInput) {
    this.#redis = redis;
    this.#defaults = defaults;
  }

  /**
   * Tries to acquire the lock. Waits at most `waitMs`.
   *
   * @param key the Redis key, used unchanged; or a list of keys, of which you get all or none
   * @returns the lease, or null if someone else holds the lock
   * @throws LockUnavailableError if Redis refused or did not reply
   */
  tryAcquire(key: LockKeys, options?: OptionsInput): Promise<LockLease | null> {
    return this.#acquireLease(key, options, () => null);
  }

  /**
   * Acquires the lock, like `tryAcquire`, but throws if it is busy.
   *
   * @throws LockBusyError if someone else holds the lock
   */
  acquire(key: LockKeys, options?: OptionsInput): Promise<LockLease> {
    return this.#acquireLease(key, options, throwBusy);
  }

  /**
   * Runs your work while it holds the lock. The lock is renewed, unless you set `renew: false`, and released at the end.
   *
   * @returns the result of your work
   * @throws the error of your work, if it throws; LockBusyError if someone else holds the lock; LeaseLostError if the lock was lost
   *   before the work ended, with the work's `result`
   */
  withLock<T>(key: LockKeys, work: Work<T>): Promise<T>;
  withLock<T>(key: LockKeys, options: OptionsInput, work: Work<T>): Promise<T>;
  async withLock<T>(key: LockKeys, ...rest: [Work<T>] | [OptionsInput, Work<T>]): Promise<T> {
    const [options, work] = rest.length === 1 ? [undefined, rest[0]] : rest;
    checkWork(work);
    const checked = checkOptions(this.#defaults, options, true);
    const target = this.#resolveTarget(key, checked);
    const { reentrant } = checked;
    let hold = reentrant ? findHoldToReenter(target, reentrant) : null;
    if (hold) {
      this.#throwIfCancelled(target.key, checked.signal);
    } else {
      const state = await this.#acquire(target, checked, (acquired) => acquired, throwBusy);
      // `close()` did not know yet that this lease is for work, and has stopped its renewal.
      if (this.#closed) {
        void state.release('hash', () => undefined);
        throw new LocksClosedError(target.key);
      }
      hold = { state, lease: new LockLease(state), isBorrowed: false };
    }
    this.#runningWork += 1;
    try {
      return await runWork(hold, work, this.#observe, checked.trackContext);
    } finally {
      this.#runningWork -= 1;
      this.#signalIfIdle();
    }
  }

  /**
   * Takes over a lock from another process, which sends you `lease.keys` and `lease.token` and calls `letExpire()`. The lease gets
   * a new token, so only the first `resume` succeeds if that message is delivered twice.
   *
   * @param options as for `acquire`, and `rotate`. With `fence: true` the lease gets a new, larger fencing token
   * @returns the lease, or null if the lock has expired or has another token
   * @throws LockUnavailableError if Redis refused or did not reply
   */
  async resume(
    key: LockKeys,
    token: string,
    options?: OptionsInput<ResumeOptions>,
  ): Promise<LockLease | null> {
    const { clock } = this.#redis;
    const checked = checkOptions(this.#defaults, options, false, 'rotate');
    const rotate = checkFlag('rotate', options?.rotate ?? true);
    const { ttlMs, renew, maxHoldMs } = checked;
    checkGrantsLeases(this.#redis);
    const previousToken = checkToken(token);
    const { owned, affected } = resolveTokenCall(this.#redis, key, previousToken, checked.fence);
    this.#throwIfCancelled(owned.key, checked.signal);
    if (rotate) owned.token = newToken();
    // No other process knows a rotated token, so without a lease it would block the lock until the TTL ends.
    const discard = (): void => {
      if (rotate) releaseOrphan(owned);
    };
    const start = clock.now();
    const command = sendResume(owned, previousToken, ttlMs);
    const fence = await withTimeout(clock, command, COMMAND_TIMEOUT_MS, discard).catch((error: unknown) => {
      discard();
      throw new LockUnavailableError(owned.key, 'resume', error);
    });
    if (rotate && fence !== null) for (const { lease } of affected) lease.end();
    if (this.#closed || fence === null) discard();
    if (this.#closed) throw new LocksClosedError(owned.key);
    if (fence === null) return null;
    return new LockLease(
      this.#startLease({ owned, ttlMs, start, now: clock.now(), fence, renew, maxHoldMs }),
    );
  }

  /**
   * Returns the holder of a lock and its remaining TTL.
   *
   * @returns null if the lock is free
   * @throws LockUnavailableError if Redis refused or did not reply
   */
  async inspect(key: LockKey): Promise<LockHolder | null> {
    const [lock = ''] = checkKeys(key);
    const holder = await sendInspect(this.#redis, lock).catch((error: unknown) => {
      throw new LockUnavailableError(lock, 'inspect', error);
    });
    return holder && { tokenHash: hashToken(holder.token), leftMs: holder.leftMs };
  }

  /**
   * Returns what these locks have measured so far: counts, and distributions in milliseconds. Pass it to `adviseTtl` from
   * `lockproof/events` to find the right TTL.
   */
  stats(): LockStats {
    return this.#metrics.stats();
  }

  /**
   * Shuts down. From now on nothing can acquire a lock, and waiting calls reject. The `signal` of each lease tells running work to stop;
   * it can still release its lock. A running `withLock` is renewed until its work ends, and other locks are left to their TTL.
   *
   * @param options.graceMs how long to wait for running work, in milliseconds. After that, no lock is renewed any more
   */
  async close(options: { graceMs?: number } = {}): Promise<void> {
    const { graceMs } = options;
    if (graceMs !== undefined) checkMs('graceMs', graceMs, 0, Infinity);
    this.#closed = true;
    for (const close of this.#pendingAcquires.items()) close();
    for (const lease of this.#leases.items()) lease.abort(new LocksClosedError(lease.owned.key));
    const grace = new AbortController();
    this.#graces.push(grace);
    this.#signalIfIdle();
    if (graceMs) await sleep(this.#redis.clock, graceMs, grace.signal);
    for (const lease of this.#leases.items()) {
      if (graceMs === undefined) lease.stopRenewingAfterWork();
      else lease.stopRenewing();
    }
    subscriberOf(this.#redis).closeWhenIdle(0);
  }

  #resolveTarget(key: LockKeys, options: CheckedOptions): LockTarget {
    checkGrantsLeases(this.#redis);
    return resolveTarget(this.#redis, checkKeys(key), options.fence);
  }

  /** Not async, because each further promise on the way of a reply slows every acquire. */
  #acquireLease<Busy>(
    key: LockKeys,
    options: OptionsInput | undefined,
    onBusy: OnBusy<Busy>,
  ): Promise<LockLease | Busy> {
    try {
      const checked = checkOptions(this.#defaults, options, false);
      return this.#acquire(this.#resolveTarget(key, checked), checked, toLease, onBusy);
    } catch (error) {
      // oxlint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- passed on as it is
      return Promise.reject(error);
    }
  }

  async #acquire<Held, Busy>(
    target: LockTarget,
    options: CheckedOptions,
    onAcquired: (state: LeaseState) => Held,
    onBusy: OnBusy<Busy>,
  ): Promise<Held | Busy> {
    const { clock } = this.#redis;
    const { key } = target;
    const { ttlMs, signal, waitMs } = options;
    const start = clock.now();
    const waitedMs = (): number => clock.now() - start;
    try {
      this.#throwIfCancelled(key, signal);
      const wait = waitMs > 0 ? new Wait(clock, waitMs) : null;
      const pending = wait ? acquireWithin(target, options, wait) : acquireOnce(target, options, start);
      const acquisition = await (wait || signal
        ? this.#makeCancellable(key, pending, signal, () => wait?.cancel())
        : pending);
      if (acquisition && this.#closed) {
        releaseOrphan(acquisition.owned);
        throw new LocksClosedError(key);
      }
      const attempts = wait?.attempts ?? 1;
      if (acquisition) {
        this.#observe({ type: 'acquired', key, ttlMs, waitMs: acquisition.now - start, attempts });
        return onAcquired(this.#startLease(acquisition));
      }
      this.#observe({ type: 'busy', key, waitMs: waitedMs(), attempts });
    } catch (error) {
      this.#observe({ type: 'failed', key, waitMs: waitedMs(), error });
      throw error;
    }
    return onBusy(target, options);
  }

  #startLease(acquisition: Acquisition): LeaseState {
    const lease: LeaseState = new LeaseState(acquisition, this.#observe, () => {
      this.#leases.remove(entry);
      this.#signalIfIdle();
    });
    const entry = this.#leases.add(lease);
    return lease;
  }

  #throwIfCancelled(key: string, signal: AbortSignal | null): void {
    if (this.#closed) throw new LocksClosedError(key);
    if (signal?.aborted) throw reasonOf(signal);
  }

  /** Rejects as soon as the signal aborts or `close()` is called. A lock that is acquired afterwards is released. */
  #makeCancellable(
    key: string,
    pending: Promise<Acquisition | null>,
    signal: AbortSignal | null,
    cancel: () => void,
  ): Promise<Acquisition | null> {
    return new Promise((resolve, reject) => {
      let isCancelled = false;
      const stop = (reason: unknown): void => {
        isCancelled = true;
        end();
        cancel();
        // oxlint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- the reason may be the caller's own
        reject(reason);
      };
      const entry = this.#pendingAcquires.add(() => {
        stop(new LocksClosedError(key));
      });
      const removeListener =
        signal &&
        onAbort(signal, () => {
          stop(reasonOf(signal));
        });
      const end = (): void => {
        this.#pendingAcquires.remove(entry);
        removeListener?.();
      };
      pending.then(
        (acquisition) => {
          end();
          if (isCancelled && acquisition) releaseOrphan(acquisition.owned);
          resolve(acquisition);
        },
        (error: unknown) => {
          end();
          // oxlint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- passed on as it is
          reject(error);
        },
      );
    });
  }

  #signalIfIdle(): void {
    if (this.#closed && this.#leases.size === 0 && this.#runningWork === 0) {
      for (const grace of this.#graces.splice(0)) grace.abort();
    }
  }
}

/** Locks without a default `ttlMs`. A call that gives none would throw, so it does not compile. */
export interface LocksWithoutTtl extends Locks {
  tryAcquire<Names extends OptionName = OptionName>(
    key: LockKeys,
    options: OptionsWithTtl<Names> | undefined,
  ): Promise<LockLease | null>;
  acquire<Names extends OptionName = OptionName>(
    key: LockKeys,
    options: OptionsWithTtl<Names> | undefined,
  ): Promise<LockLease>;
  /** No work has this type: pass options with `ttlMs` before it. */
  withLock<T>(key: LockKeys, work: Work<T> & { ttlMs: never }): Promise<T>;
  withLock<T, Names extends OptionName = OptionName>(
    key: LockKeys,
    options: OptionsWithTtl<Names>,
    work: Work<T>,
  ): Promise<T>;
  /** Cannot be called. It makes this a subtype of `Locks`, so that `given ?? createLocks(client)` has one callable type. */
  withLock<T>(key: LockKeys, options: never, work: Work<T>): Promise<T>;
  resume<Names extends keyof ResumeOptions = keyof ResumeOptions>(
    key: LockKeys,
    token: string,
    options: OptionsWithTtl<Names, OptionsInput<ResumeOptions>> | undefined,
  ): Promise<LockLease | null>;
}

/**
 * Creates locks that use your Redis client.
 *
 * @param client a client of ioredis 5 or 6, iovalkey, node-redis 4, 5 or 6, valkey-glide 2, @upstash/redis 1 or Bun, which is
 *   not changed; or a list of clients of at least 3 independent servers, a majority of which must agree
 * @param defaults options for all calls; a single call can override them
 * @throws TypeError for any other client; the message says what to pass
 */
export function createLocks<Names extends OptionName = OptionName>(
  client: RedisClient,
  defaults: Pick<OptionsInput, Names> | undefined,
): 'ttlMs' extends Names ? Locks : LocksWithoutTtl;
/** Creates locks without default options, so each call has to give a `ttlMs`. */
export function createLocks(client: RedisClient): LocksWithoutTtl;
export function createLocks(client: RedisClient, defaults?: OptionsInput): Locks;
export function createLocks(client: RedisClient, defaults: OptionsInput = {}): Locks {
  const redis = adapterOf(client);
  // The TTL may be missing here if every call gives one.
  checkOptions({ ttlMs: 1_000 }, defaults, false);
  return new Locks(redis, defaults);
}
