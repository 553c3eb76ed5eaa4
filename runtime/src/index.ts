/** Redis locks that only their holder can release. */
export type {
  AcquireOptions,
  KeepOptions,
  LockKey,
  LockKeys,
  OptionsInput,
  ResumeOptions,
} from './arguments.ts';
export type { RedisClient, SingleClient } from './clients/index.ts';
export type { ReleaseOutcome } from './commands/release.ts';
export { LeaseLostError, LockBusyError, LockError, LockUnavailableError } from './errors.ts';
export type { LockErrorCode, LossCause } from './errors.ts';
export { acquireLease, tryAcquireLease, withLock } from './functional.ts';
export { keepLease, trackLease } from './keep-lease.ts';
export { LockLease } from './lease.ts';
export { createLocks, Locks, type LockHolder, type LocksWithoutTtl } from './locks.ts';
export { releaseLease, renewLease } from './token-calls.ts';
export type { ReleaseOptions, RenewOptions, StoredToken } from './token-calls.ts';
export type { Work } from './work.ts';
