/** The methods of `Locks` as functions that take the client first. */
import type { LockKeys, OptionName, OptionsInput, OptionsWithTtl } from './arguments.ts';
import { adapterOf, type RedisClient } from './clients/index.ts';
import { getOrCreate } from './get-or-create.ts';
import type { LockLease } from './lease.ts';
import { Locks } from './locks.ts';
import type { Work } from './work.ts';

const locksByClient = new WeakMap<object, Locks>();

const locksOf = (client: RedisClient): Locks =>
  getOrCreate(locksByClient, client, () => new Locks(adapterOf(client), {}));

/** {@link Locks.tryAcquire} with the client first. */
export async function tryAcquireLease<Names extends OptionName = OptionName>(
  client: RedisClient,
  key: LockKeys,
  options: OptionsInput & OptionsWithTtl<Names>,
): Promise<LockLease | null> {
  return locksOf(client).tryAcquire(key, options);
}

/** {@link Locks.acquire} with the client first. */
export async function acquireLease<Names extends OptionName = OptionName>(
  client: RedisClient,
  key: LockKeys,
  options: OptionsInput & OptionsWithTtl<Names>,
): Promise<LockLease> {
  return locksOf(client).acquire(key, options);
}

/** {@link Locks.withLock} with the client first. */
export async function withLock<T, Names extends OptionName = OptionName>(
  client: RedisClient,
  key: LockKeys,
  options: OptionsInput & OptionsWithTtl<Names>,
  work: Work<T>,
): Promise<T> {
  return locksOf(client).withLock(key, options, work);
}
