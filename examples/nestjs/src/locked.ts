/** `@Locked` runs a method for one caller per key at a time, across processes. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { ConflictException, Inject } from '@nestjs/common';
import { LockBusyError, Locks, type AcquireOptions, type LockLease } from 'lockproof';

const leases = new AsyncLocalStorage<LockLease>();

/** Returns the lease of the running `@Locked` method. */
export function currentLease(): LockLease {
  const lease = leases.getStore();
  if (!lease) throw new Error('currentLease() is for methods with @Locked');
  return lease;
}

const LOCKS = Symbol('locks');

interface Service {
  readonly [LOCKS]: Locks;
}

/** Nest keeps guards, routes and schedules on the method's function, so a bare wrapper would drop those below `@Locked`. */
function copyMetadata(method: { name: string }, wrapper: object): void {
  for (const key of Reflect.getMetadataKeys(method))
    Reflect.defineMetadata(key, Reflect.getMetadata(key, method), wrapper);
  // Guards and rate limiters tell handlers apart by their names.
  Object.defineProperty(wrapper, 'name', { value: method.name });
}

/**
 * Runs the method under a lock. A caller whose wait times out gets 409 Conflict.
 *
 * @param keyOf the key of the lock, from the arguments of the method
 */
export const Locked =
  <Args extends unknown[]>(keyOf: (...args: Args) => string, options: AcquireOptions = {}) =>
  <Result>(
    prototype: object,
    _name: string,
    descriptor: TypedPropertyDescriptor<(...args: Args) => Promise<Result>>,
  ): void => {
    const method = descriptor.value;
    if (!method) throw new TypeError('@Locked is for methods');
    Inject(Locks)(prototype, LOCKS);
    descriptor.value = async function (this: Service, ...args) {
      try {
        return await this[LOCKS].withLock(keyOf(...args), options, (lease) =>
          leases.run(lease, () => method.apply(this, args)),
        );
      } catch (error) {
        if (error instanceof LockBusyError) throw new ConflictException(error.message, { cause: error });
        throw error;
      }
    };
    copyMetadata(method, descriptor.value);
  };
