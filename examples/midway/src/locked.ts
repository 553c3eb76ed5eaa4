/** `@Locked` runs a method for one caller per key at a time, across processes. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { DecoratorManager, httpError, type IMethodAspect } from '@midwayjs/core';
import { LockBusyError, type AcquireOptions, type LockLease, type Locks } from 'lockproof';

export const LOCKED = 'decorator:locked';

export interface LockedMetadata {
  keyOf: (...args: never[]) => string;
  options: AcquireOptions;
}

/** @param keyOf the key of the lock, from the arguments of the method */
export const Locked = (keyOf: LockedMetadata['keyOf'], options: AcquireOptions = {}): MethodDecorator =>
  DecoratorManager.createCustomMethodDecorator(LOCKED, { keyOf, options } satisfies LockedMetadata);

const leases = new AsyncLocalStorage<LockLease>();

/** Returns the lease of the running `@Locked` method. */
export function currentLease(): LockLease {
  const lease = leases.getStore();
  if (!lease) throw new Error('currentLease() is for methods with @Locked');
  return lease;
}

/** The aspect around each `@Locked` method. A caller whose wait times out gets 409 Conflict. */
export const createLockAspect = (locks: Locks, { keyOf, options }: LockedMetadata): IMethodAspect => ({
  around: async (call) => {
    const args = call.args as never[];
    // Unless the function that it wraps is `async`, Midway clears `call.proceed` before the lock is acquired.
    const proceed = call.proceed?.bind(call);
    try {
      return await locks.withLock(keyOf(...args), options, (lease) =>
        leases.run(lease, () => proceed?.(...args) as unknown),
      );
    } catch (error) {
      if (error instanceof LockBusyError) throw new httpError.ConflictError(error.message);
      throw error;
    }
  },
});
