/** Adapts callback-style locks, such as `withLock(key, work)`, to separate acquire and release functions. */
import type { LockFunctions } from './prove.js';
import type { LockUnderTest } from './run.js';
import type { Actor } from './timelines.js';

/** Runs `work` while holding the lock. */
export type Section = (work: () => Promise<void>, who: Actor) => Promise<unknown>;

/** A section that holds its lock until `leave` is called. */
export interface Entered {
  leave: () => void;
  ended: Promise<unknown>;
}

/** Makes acquire and release of a critical section: acquired once its work has begun, released when the section has ended. */
export function fromSection(section: Section): LockUnderTest<Entered> {
  return {
    acquire: (who) =>
      new Promise((resolve, reject) => {
        const work = (): Promise<void> =>
          new Promise((leave) => {
            resolve({ leave, ended });
          });
        const ended = Promise.resolve().then(() => section(work, who));
        // A section that ends without its work was refused.
        ended.then(() => {
          resolve(null);
        }, reject);
      }),
    release: async ({ leave, ended }) => {
      leave();
      return ended;
    },
  };
}

/**
 * Makes lock functions for `proveLock` of a function such as `withLock(key, work)`. A section that ends with an error refuses;
 * one that ends well says nothing about its lock.
 */
export function functionsOfSection(
  section: (key: string, work: () => Promise<void>) => Promise<unknown>,
): LockFunctions<Entered> {
  return {
    acquire: (key) => fromSection((work) => section(key, work)).acquire('A'),
    release: async (_key, { leave, ended }) => {
      leave();
      await ended;
    },
  };
}
