/** The locks of one client: acquire, run under a lock, shut down. */
import {
  checkKeys,
  checkMs,
  checkOptions,
  checkToken,
  checkWork,
  type OptionsInput,
  type CheckedOptions,
  type LockKeys,
} from './arguments.js';
import { lockedBy } from './acquiring.js';
import { Bag } from './bag.js';
import type { RedisAdapter } from './clients/adapter.js';
import { adapterOf, type RedisClient } from './clients/index.js';
import { sleep } from './clock.js';
import { ANSWER_MS, giveBack, sendInspect, sendResume, type Held, type Locked } from './commands.js';
import { LockBusyError, LocksClosedError, LockUnavailableError } from './errors.js';
import type { Observe } from './events/publish.js';
import { LockLease, type Taken } from './lease.js';
import { announce } from './losses.js';
import { Metrics, type LockStats } from './metrics.js';
import { onAbort, reasonOf } from './on-abort.js';
import { hashToken } from './token.js';
import { acquireWithin } from './waiting/acquire-within.js';
import { askOnce } from './waiting/ask-once.js';
import { subscriberOf } from './waiting/subscriber.js';
import { Wait } from './waiting/wait.js';
import { runUnder, type Work } from './work.js';

/** Who holds a lock. */
export interface LockHolder {
  /** What `hashToken` makes of the holder's token. */
  tokenHash: string;
  /** How long until the lock expires if nobody renews it, in milliseconds; Infinity for a key without a TTL. */
  leftMs: number;
}

export class Locks {
  readonly #redis: RedisAdapter;
  readonly #defaults: OptionsInput;
  readonly #leases = new Bag<LockLease>();
  /** How many works run. */
  #works = 0;
  #closed = false;
  /** What ends each acquire that is under way when these locks are closed. */
  readonly #asking = new Bag<() => void>();
  /** Aborts once these locks are closed and nothing is held any more. */
  readonly #idle = new AbortController();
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
   * Tries to take the lock. Waits at most `waitMs`.
   *
   * @param key the Redis key, used unchanged; or a list of keys, of which you get all or none
   * @returns the lease, or null if someone else holds the lock
   * @throws LockUnavailableError if Redis refused or did not answer
   */
  async tryAcquire(key: LockKeys, options?: OptionsInput): Promise<LockLease | null> {
    const checked = checkOptions(this.#defaults, options, false);
    return this.#acquire(this.#lockedBy(key, checked), checked);
  }

  /**
   * Takes the lock, like `tryAcquire`, but throws if it is busy.
   *
   * @throws LockBusyError if someone else holds the lock
   */
  async acquire(key: LockKeys, options?: OptionsInput): Promise<LockLease> {
    const checked = checkOptions(this.#defaults, options, false);
    return this.#need(this.#lockedBy(key, checked), checked);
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
    const lease = await this.#need(this.#lockedBy(key, checked), checked);
    this.#works += 1;
    try {
      return await runUnder(lease, work, this.#redis.clock, this.#observe);
    } finally {
      this.#works -= 1;
      this.#tellIfIdle();
    }
  }

  /**
   * Continues with a lock that another process has taken. That process sends you the key and the token, and calls `letExpire()`.
   *
   * @param key the key or the list of keys that is locked
   * @param token the token of the other process's lease
   * @param options as for `acquire`; with `fence: true` the lease has a new number, larger than that of the first holder
   * @returns the lease, or null if the lock has expired or someone else holds it
   * @throws LockUnavailableError if Redis refused or did not answer
   */
  async resume(key: LockKeys, token: string, options?: OptionsInput): Promise<LockLease | null> {
    const { clock } = this.#redis;
    const checked = checkOptions(this.#defaults, options, false);
    const { ttlMs, renew, maxHoldMs } = checked;
    const held: Held = { token: checkToken(token), ...this.#lockedBy(key, checked) };
    this.#throwIfOver(held.key, checked.signal);
    const start = clock.now();
    const fence = await sendResume(held, ttlMs, ANSWER_MS).catch((error: unknown) => {
      throw new LockUnavailableError(held.key, 'resume', error);
    });
    if (this.#closed) throw new LocksClosedError(held.key);
    if (fence === null) return null;
    return this.#lease({ held, ttlMs, start, now: clock.now(), fence, renew, maxHoldMs });
  }

  /**
   * Tells who holds a lock, and for how long.
   *
   * @returns null if the lock is free
   * @throws LockUnavailableError if Redis refused or did not answer
   */
  async inspect(key: string): Promise<LockHolder | null> {
    const [lock = ''] = checkKeys(key);
    const holder = await sendInspect(this.#redis, lock).catch((error: unknown) => {
      throw new LockUnavailableError(lock, 'inspect', error);
    });
    if (!holder) return null;
    const { token, leftMs } = holder;
    return { tokenHash: hashToken(token), leftMs: leftMs < 0 ? Infinity : leftMs };
  }

  /**
   * Returns what these locks have measured so far: counts, and distributions in milliseconds. Pass it to `adviseTtl` from
   * `lockproof/events` to find the right TTL.
   */
  stats(): LockStats {
    return this.#metrics.stats();
  }

  /**
   * Shuts down. From now on nothing can take a lock, and waiting calls reject. The `signal` of each lease tells running work to stop;
   * it can still release its lock. Locks that are still held after `graceMs` are no longer renewed, so their TTL ends them.
   *
   * @param options.graceMs how long to wait for running work, in milliseconds; 0 by default
   */
  async close(options: { graceMs?: number } = {}): Promise<void> {
    const { graceMs = 0 } = options;
    checkMs('graceMs', graceMs, 0, Infinity);
    this.#closed = true;
    for (const close of this.#asking.items()) close();
    for (const lease of this.#leases.items()) lease.abort(new LocksClosedError(lease.key));
    this.#tellIfIdle();
    if (graceMs > 0) await sleep(this.#redis.clock, graceMs, this.#idle.signal);
    for (const lease of this.#leases.items()) lease.stopRenewing();
    subscriberOf(this.#redis).closeWhenIdle(0);
  }

  #lockedBy(key: LockKeys, options: CheckedOptions): Locked {
    return lockedBy(this.#redis, checkKeys(key), options);
  }

  async #need(locked: Locked, options: CheckedOptions): Promise<LockLease> {
    const lease = await this.#acquire(locked, options);
    if (!lease) throw new LockBusyError(locked.key, options.waitMs);
    return lease;
  }

  async #acquire(locked: Locked, options: CheckedOptions): Promise<LockLease | null> {
    const { clock } = this.#redis;
    const { key } = locked;
    const { ttlMs, signal, waitMs } = options;
    const start = clock.now();
    const waitedMs = (): number => clock.now() - start;
    try {
      this.#throwIfOver(key, signal);
      const wait = waitMs > 0 ? new Wait(clock, waitMs) : null;
      const asking = wait ? acquireWithin(locked, options, wait) : askOnce(locked, options, start);
      const taken = await (wait || signal
        ? this.#unlessOver(key, asking, signal, () => wait?.giveUp())
        : asking);
      if (taken && this.#closed) {
        giveBack(taken.held);
        throw new LocksClosedError(key);
      }
      const attempts = wait?.asked ?? 1;
      if (!taken) {
        this.#observe({ type: 'busy', key, waitMs: waitedMs(), attempts });
        return null;
      }
      this.#observe({ type: 'acquired', key, ttlMs, waitMs: taken.now - start, attempts });
      return this.#lease(taken);
    } catch (error) {
      this.#observe({ type: 'failed', key, waitMs: waitedMs(), error });
      throw error;
    }
  }

  #lease(taken: Taken): LockLease {
    const lease: LockLease = new LockLease(taken, this.#observe, () => {
      this.#leases.remove(entry);
      this.#tellIfIdle();
    });
    const entry = this.#leases.add(lease);
    return lease;
  }

  #throwIfOver(key: string, signal: AbortSignal | null): void {
    if (this.#closed) throw new LocksClosedError(key);
    if (signal?.aborted) throw reasonOf(signal);
  }

  /** Rejects as soon as the signal aborts or these locks are closed; what is taken after that is given back. */
  #unlessOver(
    key: string,
    asking: Promise<Taken | null>,
    signal: AbortSignal | null,
    giveUp: () => void,
  ): Promise<Taken | null> {
    return new Promise((resolve, reject) => {
      let over = false;
      const stop = (reason: unknown): void => {
        over = true;
        end();
        giveUp();
        // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- the reason may be the caller's own
        reject(reason);
      };
      const entry = this.#asking.add(() => {
        stop(new LocksClosedError(key));
      });
      const forget =
        signal &&
        onAbort(signal, () => {
          stop(reasonOf(signal));
        });
      const end = (): void => {
        this.#asking.remove(entry);
        forget?.();
      };
      asking.then(
        (taken) => {
          end();
          if (over && taken) giveBack(taken.held);
          resolve(taken);
        },
        (error: unknown) => {
          end();
          // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- passed on as it is
          reject(error);
        },
      );
    });
  }

  #tellIfIdle(): void {
    if (this.#closed && this.#leases.size === 0 && this.#works === 0) this.#idle.abort();
  }
}

/**
 * Creates locks that use your Redis client.
 *
 * @param client a client of ioredis 5 or 6, iovalkey, node-redis 4, 5 or 6, valkey-glide 2, @upstash/redis 1 or Bun, which is
 *   not changed; or a list of clients of at least 3 independent servers, most of which must agree
 * @param defaults options for all calls; a single call can override them
 * @throws TypeError for any other client; the message says what to pass
 */
export function createLocks(client: RedisClient, defaults: OptionsInput = {}): Locks {
  const redis = adapterOf(client);
  // A TTL may also be given per call alone.
  checkOptions({ ttlMs: 1_000 }, defaults, false);
  return new Locks(redis, defaults);
}
