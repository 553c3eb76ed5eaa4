/** A renewing lease for a lock that other code acquires and releases. The token links the acquire to the work. */
import { checkKeepOptions, toRedisString, type KeepOptions, type LockKey } from './arguments.js';
import { membersOf } from './clients/adapter.js';
import type { RedisClient } from './clients/index.js';
import {
  currentTurn,
  findAttempts,
  forgetAttempt,
  idOf,
  recordAttempt,
  toAcquisition,
  type Attempt,
} from './kept/attempts.js';
import { hasBatch, joinBatch } from './kept/batch.js';
import { findLeases } from './lease-index.js';
import { LeaseState } from './lease-state.js';
import { LockLease } from './lease.js';
import { announce } from './losses.js';
import { monotonicMs } from './node.js';
import { treatsAsMock } from './scripts/replies.js';
import type { StoredToken } from './token-calls.js';

/**
 * Records your own `SET key token NX`, so that `keepLease(token)` can renew it. Call it directly before each such SET, because the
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
    turn: currentTurn(),
  });
}

/**
 * Starts to renew a lock directly after your tracked SET, or an acquire of this package, has succeeded. Call `letExpire()` on the
 * result in a `finally`, and then release as before.
 *
 * @param key the key of the SET. Without it, locks that share a token are kept together, and the loss of one is reported to all
 * @returns the lease; null for an unknown token, as when your helper went on without sending its SET
 * @throws TypeError or RangeError for a wrong option, or a wrong argument of `trackLease`
 */
export function keepLease(token: StoredToken, key?: LockKey, options?: KeepOptions): LockLease | null {
  const { maxHoldMs } = checkKeepOptions(options);
  const value = toRedisString(token) ?? '';
  const id = idOf(value, key);
  const attempts = findAttempts(id);
  if (attempts.length > 1 || hasBatch(id)) return joinBatch(id, maxHoldMs);
  if (attempts[0]) return startLease(attempts[0], maxHoldMs);
  const held = findLeases(value).find(
    ({ isLeftToExpire, owned }) => !isLeftToExpire && (key === undefined || owned.key === toRedisString(key)),
  );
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

function startLease(attempt: Attempt, maxHoldMs: number): LockLease {
  forgetAttempt(attempt);
  const acquisition = toAcquisition(attempt, maxHoldMs);
  const state = new LeaseState(acquisition, announce, () => undefined);
  // The OK of the application's SET has no id, and may be the reply to another command. A renewal shows whose lock it is.
  if (membersOf(acquisition.owned.redis).some((client) => client.mixesReplies && !treatsAsMock(client)))
    state.renew(acquisition.ttlMs).catch(() => undefined);
  return new LockLease(state);
}
