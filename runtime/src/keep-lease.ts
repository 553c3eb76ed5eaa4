/** A renewing lease for a lock that other code acquires and releases. The token and the key link the acquire to the work. */
import {
  checkKeepOptions,
  checkKey,
  toRedisString,
  wrongType,
  type KeepOptions,
  type LockKey,
} from './arguments.ts';
import { membersOf, type ClientAdapter } from './clients/adapter.ts';
import type { RedisClient } from './clients/index.ts';
import {
  findAttempts,
  forgetAttempt,
  isOverdue,
  recordAttempt,
  toAcquisition,
  type Attempt,
} from './kept/attempts.ts';
import { keepAll } from './kept/several-clients.ts';
import { findLeases } from './lease-index.ts';
import { LeaseState } from './lease-state.ts';
import { LockLease } from './lease.ts';
import { announce } from './losses.ts';
import { monotonicMs } from './node.ts';
import { treatsAsMock } from './scripts/replies.ts';
import type { StoredToken } from './token-calls.ts';

/**
 * Records your own `SET key token NX`, so that `keepLease(token, key)` can renew it. Call it directly before each such SET, because the
 * lease counts from this call. It sends nothing, starts nothing and never throws.
 *
 * @param token the value to store, which no other acquire of this key may use at the same time
 * @param ttlMs the TTL of the SET, in milliseconds
 */
export function trackLease(
  client: RedisClient,
  key: LockKey,
  token: StoredToken,
  ttlMs: number | string,
): void {
  recordAttempt({
    client,
    key,
    token: toRedisString(token) ?? '',
    ttlMs,
    sentAt: monotonicMs(),
  });
}

/**
 * Starts to renew a lock directly after your tracked SET, or an acquire of this package, has succeeded. Call `letExpire()` on the
 * result in a `finally`, and then release as before.
 *
 * @param key the key of the SET. It may be missing only together with the token
 * @returns the lease; null for an unknown token, as when your helper went on without sending its SET
 * @throws TypeError or RangeError for a missing key, a wrong option, or a wrong argument of `trackLease`
 */
export function keepLease(
  token: StoredToken,
  key: LockKey | null | undefined,
  options?: KeepOptions,
): LockLease | null {
  const { maxHoldMs } = checkKeepOptions(options);
  const value = toRedisString(token);
  if (!value) return null;
  const lock = checkKey(key ?? wrongType('keepLease needs the key of the lock: call keepLease(token, key)'));
  const attempts = findAttempts(value, lock);
  const latest = attempts.pop();
  const earlier = attempts.filter((attempt) => !isOverdue(attempt));
  if (latest) return earlier.length > 0 ? keepAll(latest, earlier, maxHoldMs) : startLease(latest, maxHoldMs);
  const held = findLeases(value).find(({ isLeftToExpire, owned }) => !isLeftToExpire && owned.key === lock);
  return held ? new SharedLease(held, maxHoldMs) : null;
}

/** A second handle of an acquired lease. Its `letExpire()` only ends its own renewal, so the first handle can still release. */
class SharedLease extends LockLease {
  readonly #endRenewal: () => void;

  constructor(state: LeaseState, maxHoldMs: number) {
    super(state);
    this.#endRenewal = state.startRenewing(maxHoldMs);
  }

  override letExpire(): void {
    this.#endRenewal();
  }
}

/** The OK of the application's SET may be the reply to another command, or come from a former primary. */
const mayGrantWrongly = (client: ClientAdapter): boolean =>
  (client.mixesReplies === true || client.onPrimary !== undefined) && !treatsAsMock(client);

function startLease(attempt: Attempt, maxHoldMs: number): LockLease {
  forgetAttempt(attempt);
  const acquisition = toAcquisition(attempt, maxHoldMs);
  const state = new LeaseState(acquisition, announce, () => undefined);
  // A renewal shows whose lock it is.
  if (membersOf(acquisition.owned.redis).some(mayGrantWrongly))
    state.renew(acquisition.ttlMs).catch(() => undefined);
  return new LockLease(state);
}
