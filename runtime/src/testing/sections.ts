/** Adapts callback-style locks, such as `withLock(key, work)`, to separate acquire and release functions. */
import type { LockFunctions } from './prove.ts';
import type { LockUnderTest } from './run.ts';
import type { Actor } from './timelines.ts';

/** Runs `work` while holding the lock. */
export type Section = (work: () => Promise<void>, who: Actor) => Promise<unknown>;

/** A section that holds its lock until `leave` is called. */
export interface Entered {
  leave: () => void;
  ended: Promise<unknown>;
}

/** Adapts a critical section: it has acquired once its work starts, and released once it returns. */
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
 * Adapts a function such as `withLock(key, work)` for `proveLock`. A section that throws reports a lost lock;
 * one that returns reports nothing.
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
