/** The methods of `Locks` as functions that take the client first. */
import type { LockKeys, OptionsInput } from './arguments.js';
import { adapterOf, type RedisClient } from './clients/index.js';
import type { LockLease } from './lease.js';
import { Locks } from './locks.js';
import type { Work } from './work.js';

const locksByClient = new WeakMap<object, Locks>();

function locksOf(client: RedisClient): Locks {
  const redis = adapterOf(client);
  let locks = locksByClient.get(client);
  if (!locks) {
    locks = new Locks(redis, {});
    locksByClient.set(client, locks);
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
