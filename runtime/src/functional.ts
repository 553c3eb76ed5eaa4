/** The functional forms: the client first, for code that is repaired call by call. */
import {
  type LockKey,
  type LockKeys,
  checkExactTtl,
  checkKey,
  checkToken,
  checkTtl,
  show,
  wrongType,
  type OptionsInput,
} from './arguments.js';
import { adapterOf, type RedisClient } from './clients/index.js';
import { lockedBy } from './acquiring.js';
import {
  ANSWER_MS,
  askRelease,
  lossOf,
  sendRelease,
  sendRenew,
  sendSetTtl,
  type Held,
  type ReleaseOutcome,
} from './commands.js';
import { LockUnavailableError } from './errors.js';
import type { Lost } from './events/publish.js';
import { leaseWith, type LockLease } from './lease.js';
import { Locks } from './locks.js';
import { announce } from './losses.js';
import type { Work } from './work.js';

type StoredToken = LockKey | null | undefined | false;
type Options = { throws?: boolean } | undefined;

const functional = new WeakMap<object, Locks>();

/** The locks of the functional forms: one for each client. */
function locksOf(client: RedisClient): Locks {
  const redis = adapterOf(client);
  let locks = functional.get(client);
  if (!locks) {
    locks = new Locks(redis, {});
    functional.set(client, locks);
  }
  return locks;
}

/** {@link Locks.tryAcquire} with the client first. */
export async function tryAcquireLease(
  client: RedisClient,
  key: LockKeys,
  options: OptionsInput,
): Promise<LockLease | null> {
  return locksOf(client).tryAcquire(key, options);
}

/** {@link Locks.acquire} with the client first. */
export async function acquireLease(
  client: RedisClient,
  key: LockKeys,
  options: OptionsInput,
): Promise<LockLease> {
  return locksOf(client).acquire(key, options);
}

/** {@link Locks.withLock} with the client first. */
export async function withLock<T>(
  client: RedisClient,
  key: LockKeys,
  options: OptionsInput,
  work: Work<T>,
): Promise<T> {
  return locksOf(client).withLock(key, options, work);
}

/**
 * Releases a lock, but only if it is still yours. Never rejects because of a lost lock or a broken connection.
 *
 * @param lease a lease of this runtime
 * @returns what happened to the lock
 */
export function releaseLease(lease: LockLease | null | undefined, options?: Options): Promise<ReleaseOutcome>;
/**
 * Releases a lock whose token you have stored yourself.
 *
 * @param client the client that the lock was taken with
 * @param key the key of the lock
 * @param token the value that you stored when you took the lock
 * @param options with `throws: true` it rejects if Redis does not answer, as your client would
 * @throws TypeError for wrong arguments
 * @throws LockUnavailableError only with `throws: true`. The lock may stay until its TTL ends
 */
export function releaseLease(
  client: RedisClient,
  key: LockKey,
  token: StoredToken,
  options?: { throws?: boolean },
): Promise<ReleaseOutcome>;
export async function releaseLease(
  ...args: [LockLease | null | undefined, Options?] | [RedisClient, LockKey, StoredToken, Options?]
): Promise<ReleaseOutcome> {
  if (args.length === 1 || args.length === 2) {
    const [lease, options] = args;
    if (!lease) return { released: false, reason: 'absent' };
    if (isLease(lease)) {
      const outcome = await lease.release();
      if (!options?.throws || outcome.released || outcome.reason !== 'unconfirmed') return outcome;
      throw new LockUnavailableError(lease.key, 'release', 'Redis did not confirm it');
    }
    return wrongType(
      `lease must be one that acquire answered, got ${show(lease)}; or call releaseLease(client, key, token)`,
    );
  }
  const [client, given, token, { throws = false } = {}] = args as [
    RedisClient,
    LockKey,
    StoredToken,
    Options?,
  ];
  if (!token && token !== 0) return { released: false, reason: 'absent' };
  const held = heldBy(client, given, token);
  const { key } = held;
  const asking = (throws ? askRelease : sendRelease)(held, ANSWER_MS);
  const answered = asking.catch((): ReleaseOutcome => ({ released: false, reason: 'unconfirmed' }));
  void leaseWith(key, held.token)?.endWith(answered);
  const outcome = await (throws ? orThrow(asking, key) : answered);
  const reason = lossOf(outcome);
  if (reason) announce(lost(key, reason, 'release'));
  return outcome;
}

const orThrow = (asking: Promise<ReleaseOutcome>, key: string): Promise<ReleaseOutcome> =>
  asking.catch((error: unknown) => {
    throw new LockUnavailableError(key, 'release', error);
  });

const heldBy = (client: RedisClient, key: LockKey, token: LockKey): Held => ({
  ...lockedBy(adapterOf(client), [checkKey(key)], { fence: false }),
  token: checkToken(token),
});

const lost = (key: string, reason: Lost['reason'], at: Lost['at']): Lost => ({
  type: 'lost',
  key,
  reason,
  at,
  holdMs: null,
  stalledMs: 0,
});

/** By what it can do: a lease of the other build of this package is one as well. */
const isLease = (value: unknown): value is LockLease =>
  typeof value === 'object' && value !== null && 'throwIfLost' in value && 'release' in value;

/**
 * Extends a lock whose token you have stored yourself. It never creates a key and never shortens a TTL.
 *
 * @param ttlMs the new TTL in milliseconds, an integer of at least 100
 * @returns false if the lock is lost: then stop your work
 * @throws LockUnavailableError if Redis did not answer. You may still hold the lock
 */
export async function renewLease(
  client: RedisClient,
  key: LockKey,
  token: StoredToken,
  ttlMs: number | string,
  { exact = false }: { exact?: boolean } = {},
): Promise<boolean> {
  if (!token && token !== 0) return false;
  const held = heldBy(client, key, token);
  const renewal = exact
    ? sendSetTtl(held, checkExactTtl(ttlMs))
    : sendRenew(held, checkTtl(ttlMs), ANSWER_MS);
  const answer = await renewal.catch((error: unknown) => {
    throw new LockUnavailableError(held.key, 'renew', error);
  });
  if (answer !== true) announce(lost(held.key, answer, 'renewal'));
  return answer === true;
}
