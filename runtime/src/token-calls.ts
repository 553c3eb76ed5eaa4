/** Release and renewal by key and token. Leases of this process with that token follow the result. */
import {
  checkExactTtl,
  checkKeys,
  checkTtl,
  show,
  toRedisString,
  wrongType,
  type LockKey,
  type LockKeys,
} from './arguments.ts';
import { membersOf, toSingleArgument, type RedisAdapter, type ScriptArgument } from './clients/adapter.ts';
import { adapterOf, type RedisClient } from './clients/index.ts';
import { lossOf, reportRelease, sendRelease, type ReleaseOutcome } from './commands/release.ts';
import { sendRenew, sendSetTtl } from './commands/renew.ts';
import { nextOrder } from './deadline.ts';
import { LockUnavailableError } from './errors.ts';
import type { Lost } from './events/publish.ts';
import { resolveTarget, type StoredLock } from './keys.ts';
import { findLeases } from './lease-index.ts';
import type { LeaseState } from './lease-state.ts';
import { LockLease } from './lease.ts';
import { announce } from './losses.ts';
import type { SendAs } from './scripts/run.ts';

/** The value that an acquire stored, or the empty result of one that failed. */
export type StoredToken = LockKey | null | undefined | false;

export interface ReleaseOptions {
  /**
   * Reject if Redis fails; by default, that emits a process warning. A release by token then behaves as your own EVAL: it rejects with
   * your client's error, waits as long as your client does, and is not retried.
   */
  throws?: boolean;
}

export interface RenewOptions {
  /**
   * Behave as a PEXPIRE that compares: set any integer TTL, even a shorter one, reject with your client's error, and wait as long as
   * your client does.
   */
  exact?: boolean;
}

/** A quorum has no single client whose errors and patience could apply. */
const chooseSendAs = (redis: RedisAdapter, isOwnCommand: boolean): SendAs =>
  isOwnCommand && !('nodes' in redis) ? 'once' : 'text';

const isNullish = (token: StoredToken): token is null | undefined => token === null || token === undefined;

interface AffectedLease {
  lease: LeaseState;
  /** The keys of the lease that the call names. */
  locks: readonly string[];
}

/** Checks the arguments of a call by token. The joined `key` of a local multi-key lease stands for all of its keys. */
export function resolveTokenCall<Value extends ScriptArgument>(
  redis: RedisAdapter,
  key: LockKeys,
  token: Value,
  fence = false,
): { owned: StoredLock & { token: Value }; affected: AffectedLease[] } {
  const leases = findLeases(toRedisString(token) ?? '');
  const keys = leases.find(({ owned }) => owned.key === key)?.owned.locks ?? checkKeys(key);
  const fullKeys = new Set(keys.map((lock) => redis.keyPrefix + lock));
  const affected = leases.flatMap((lease) => {
    const locks = lease.owned.locks.filter((lock) => fullKeys.has(lease.owned.redis.keyPrefix + lock));
    return locks.length > 0 ? [{ lease, locks }] : [];
  });
  return { owned: { token, ...resolveTarget(redis, keys, fence) }, affected };
}

/**
 * Resolves a call with the application's token, as its client has stored that. Returns null if there is nothing to send.
 *
 * @param isOwnCommand the call replaces a command of the application, so the client alone judges the key and the token. For example,
 *   ioredis stores `''` for a header that is missing
 */
function resolveStoredLock(
  client: RedisClient,
  key: LockKeys,
  token: StoredToken,
  isOwnCommand: boolean,
): { owned: StoredLock; affected: AffectedLease[] } | null {
  if (token === false || (!isOwnCommand && (isNullish(token) || token === ''))) return null;
  const redis = adapterOf(client);
  const [member] = membersOf(redis);
  // A mock would confirm the release of a lock that was refused.
  if (isNullish(token) && member?.isMock?.()) return null;
  if (!isOwnCommand && toRedisString(token) === null && !ArrayBuffer.isView(token))
    wrongType(`token must be a string, a number or a buffer, got ${typeof token}`);
  const stored = typeof token === 'bigint' ? String(token) : (member?.toArgument ?? toSingleArgument)(token);
  if (stored === null) return null;
  if (!isOwnCommand || Array.isArray(key) || toRedisString(key)) return resolveTokenCall(redis, key, stored);
  // No lease can have a key that is empty or no text, so it has no waiters either. It is only handed on to the client.
  const locks = [key as string];
  return { owned: { token: stored, redis, key: String(key), locks, queues: [], fences: [] }, affected: [] };
}

/**
 * Releases a lock if it is still yours. The command runs before whatever you send next.
 *
 * @param lease a lease, or the null of a failed acquire, for which nothing is sent
 * @throws LockUnavailableError only with `throws: true`. The lock may stay until its TTL ends
 */
export function releaseLease(
  lease: LockLease | null | undefined,
  options?: ReleaseOptions,
): Promise<ReleaseOutcome>;
/**
 * Releases a lock whose token you have stored yourself.
 *
 * @param token the value that the acquire stored. For null, undefined, false or `''`, nothing is sent and the reason is `absent`.
 *   With `throws: true`, `''` is sent, and so is what your client stores for null and undefined; what it cannot store is `absent`
 * @throws TypeError for wrong arguments
 * @throws your client's error, or LockUnavailableError for a quorum, only with `throws: true`. The lock may stay until its TTL ends
 */
export function releaseLease(
  client: RedisClient,
  key: LockKeys,
  token: StoredToken,
  options?: ReleaseOptions,
): Promise<ReleaseOutcome>;
export async function releaseLease(...args: unknown[]): Promise<ReleaseOutcome> {
  if (args.length > 2) return releaseByToken(...(args as Parameters<typeof releaseByToken>));
  const [lease, options] = args as [unknown, ReleaseOptions?];
  if (!lease) return { released: false, reason: 'absent' };
  if (lease instanceof LockLease) return lease.releaseAs('text', options?.throws ?? false);
  // A lease from another copy of this package.
  if (typeof lease === 'object' && 'throwIfLost' in lease && 'release' in lease)
    return (lease as LockLease).release();
  return wrongType(
    `lease must be one that acquire returned, got ${show(lease)}; or call releaseLease(client, key, token)`,
  );
}

async function releaseByToken(
  client: RedisClient,
  key: LockKeys,
  token: StoredToken,
  { throws = false }: ReleaseOptions = {},
): Promise<ReleaseOutcome> {
  const call = resolveStoredLock(client, key, token, throws);
  if (!call) return { released: false, reason: 'absent' };
  const { owned, affected } = call;
  if (affected.some(({ lease }) => lease.deferRelease())) return { released: true };
  const now = owned.redis.clock.now();
  const sendAs = chooseSendAs(owned.redis, throws);
  const command = sendRelease(owned, { sendAs, isByToken: true });
  let isTracked = false;
  for (const { lease, locks } of affected) {
    if (locks.length < lease.owned.locks.length) {
      lease.end();
    } else {
      void lease.trackRelease(command, now, () => undefined, true);
      isTracked = true;
    }
  }
  const result = await command;
  if (result.error && sendAs === 'once') throw result.error.cause;
  const reason = lossOf(result.outcome);
  // A caller without a token may have been refused, and then it had nothing to lose.
  if (reason && isNullish(token)) return { released: false, reason: 'absent' };
  if (reason && !isTracked) announceLoss(owned, reason, 'release');
  return reportRelease(owned, result, throws);
}

/**
 * Extends a lock whose token you have stored yourself. It never creates a key.
 *
 * @param ttlMs the new TTL in milliseconds, an integer of at least 100. A longer remaining TTL is kept
 * @returns false if the lock is lost or the token is missing: then stop your work
 * @throws LockUnavailableError if Redis refused or did not reply, or with `exact: true` your client's error. You may still hold the lock
 */
export async function renewLease(
  client: RedisClient,
  key: LockKeys,
  token: StoredToken,
  ttlMs: number | string,
  options: RenewOptions = {},
): Promise<boolean> {
  const { exact = false } = options;
  const call = resolveStoredLock(client, key, token, exact);
  if (!call) return false;
  const { owned, affected } = call;
  const sendAs = chooseSendAs(owned.redis, exact);
  const renewal = {
    ttlMs: exact ? checkExactTtl(ttlMs) : checkTtl(ttlMs),
    start: owned.redis.clock.now(),
    order: nextOrder(),
  };
  const command = exact ? sendSetTtl(owned, renewal.ttlMs, sendAs) : sendRenew(owned, renewal.ttlMs);
  const shortenLeases = (): void => {
    if (exact) for (const { lease, locks } of affected) lease.shorten({ ...renewal, locks });
  };
  shortenLeases();
  for (const { lease, locks } of affected) lease.trackRenewal(command, { ...renewal, locks });
  // On a connection pool, a later renewal can overtake this command, so the shorter TTL is applied again.
  const result = await command.finally(shortenLeases).catch((error: unknown) => {
    throw sendAs === 'once' ? error : new LockUnavailableError(owned.key, 'renew', error);
  });
  if (result === 'renewed') return true;
  if (!isNullish(token) && affected.every(({ lease }) => lease.isLeftToExpire))
    announceLoss(owned, result, 'renewal');
  return false;
}

function announceLoss({ key }: StoredLock, reason: Lost['reason'], at: Lost['at']): void {
  announce({ type: 'lost', key, reason, at, holdMs: null, stalledMs: 0 });
}
