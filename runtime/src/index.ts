/** Redis locks that only their holder can release. */
export type {
  AcquireOptions,
  KeepOptions,
  LockKey,
  LockKeys,
  OptionsInput,
  ResumeOptions,
} from './arguments.js';
export type { RedisClient, SingleClient } from './clients/index.js';
export type { ReleaseOutcome } from './commands/release.js';
export * from './deprecated.js';
export { LeaseLostError, LockBusyError, LockError, LockUnavailableError } from './errors.js';
export type { LockErrorCode, LossCause } from './errors.js';
export { acquireLease, tryAcquireLease, withLock } from './functional.js';
export { keepLease, trackLease } from './keep-lease.js';
export { LockLease } from './lease.js';
export { createLocks, Locks, type LockHolder, type LocksWithoutTtl } from './locks.js';
export { releaseLease, renewLease } from './token-calls.js';
export type { ReleaseOptions, RenewOptions, StoredToken } from './token-calls.js';
export type { Work } from './work.js';
