/** A renewing lease for a lock that the application acquires with its own SET. The token links the SET to the work. */
import { checkOptions, toRedisString, type LockKey } from './arguments.js';
import { adapterOf, type RedisClient } from './clients/index.js';
import { LeaseState } from './lease-state.js';
import { LockLease } from './lease.js';
import { announce } from './losses.js';
import { resolveTokenCall, type StoredToken } from './token-calls.js';

interface Attempt {
  readonly client: RedisClient;
  readonly key: LockKey;
  readonly ttlMs: number | string;
  readonly sentAt: number;
}

/** By token, oldest first. A refused attempt is never taken out, so old ones are dropped. */
const attempts = new Map<string, Attempt>();

/** An attempt has to outlast its SET, which may wait in a client's offline queue. */
const KEEP_MS = 600_000;
const MANY_ATTEMPTS = 10_000;
const KEEP_MANY_MS = 30_000;

/**
 * Records your own `SET key token NX`, so that `keepLease(token)` can renew it. Call it directly before each such SET, because the
 * lease counts from this call. It sends nothing, starts nothing and never throws.
 *
 * @param token the value to store, which no other acquire in this process may use at the same time
 * @param ttlMs the TTL of the SET, in milliseconds
 */
export function trackLease(
  client: RedisClient,
  key: LockKey,
  token: StoredToken,
  ttlMs: number | string,
): void {
  const sentAt = performance.now();
  for (const [other, attempt] of attempts) {
    if (sentAt - attempt.sentAt < (attempts.size < MANY_ATTEMPTS ? KEEP_MS : KEEP_MANY_MS)) break;
    attempts.delete(other);
  }
  const id = toRedisString(token);
  if (!id) return;
  attempts.delete(id);
  attempts.set(id, { client, key, ttlMs, sentAt });
}

/**
 * Starts to renew a lock after your SET has succeeded. Call `letExpire()` on the lease in a `finally`, and then release as before.
 *
 * @returns the lease; null if `trackLease` has not seen the token, as when your helper went on without sending its SET
 * @throws TypeError or RangeError for a wrong argument of `trackLease`
 */
export function keepLease(token: StoredToken): LockLease | null {
  const id = toRedisString(token) ?? '';
  const attempt = attempts.get(id);
  if (!attempt) return null;
  attempts.delete(id);
  const { owned } = resolveTokenCall(adapterOf(attempt.client), attempt.key, id);
  const { ttlMs, renew, maxHoldMs } = checkOptions({}, { ttlMs: attempt.ttlMs }, true);
  const now = owned.redis.clock.now();
  const start = now - (performance.now() - attempt.sentAt);
  return new LockLease(
    new LeaseState({ owned, ttlMs, start, now, fence: 0, renew, maxHoldMs }, announce, () => undefined),
  );
}
