/** Releases of lock libraries that fail, and libraries with their own way of refusing or releasing. */
import { expectMarked } from './analyzed.ts';

const REDLOCK = `
  import Redlock from 'redlock';
  import { using } from 'bluebird';
  const redlock = new Redlock([redis]);`;

const underLock = (body: string): string => `${REDLOCK}
  export async function price(seat) {
    const lock = await redlock.acquire(['seat:' + seat], 8000);
    ${body}
  }`;

expectMarked(['rejectingRelease', 'releasedTwice'], {
  'a rejection in a finally replaces the price': underLock(`
    try { return await lookUp(seat); } finally { await lock.release(); } // ! rejectingRelease`),
  'so does one in a promise chain': underLock(`
    return lookUp(seat).finally(() => redlock.release(lock)); // ! rejectingRelease`),
  'a rejection ends in the handler for failed work': underLock(`
    try {
      const found = await lookUp(seat);
      await lock.release(); // ! rejectingRelease
      return found;
    } catch { return null; }`),
  'a wrapper is reported once, whatever its callers': `${REDLOCK}
    const unlock = (lock) => lock.release(); // ! rejectingRelease
    async function locked(key, work) {
      const lock = await redlock.acquire([key], 8000);
      try { return await work(); } finally { await unlock(lock); }
    }
    export const book = (seat) => locked('seat:' + seat, () => sell(seat));
    export const free = (seat) => locked('seat:' + seat, () => refund(seat));`,
  'a caught rejection': underLock(`
    try { return await lookUp(seat); } finally {
      try { await lock.release(); } catch (error) { console.warn(error); }
    }`),
  'an expired lock is not released': underLock(`
    try { return await lookUp(seat); } finally { if (lock.expiration > Date.now()) await lock.release(); }`),
  'using reports a lost lock on purpose': `${REDLOCK}
    export const price = (seat) => redlock.using(['seat:' + seat], 8000, () => lookUp(seat));`,
  'an early return releases, and the finally again': underLock(`
    try {
      if (await isSold(seat)) {
        await lock.release().catch(console.warn);
        return null;
      }
      return await lookUp(seat);
    } finally {
      await lock.release().catch(console.warn); // ! releasedTwice
    }`),
  'a flag prevents the second release': underLock(`
    let isReleased = false;
    try {
      await lookUp(seat);
      isReleased = true;
      await lock.release().catch(console.warn);
    } finally {
      if (!isReleased) await lock.release().catch(console.warn);
    }`),
  'each round of a loop releases its own lock': `${REDLOCK}
    export async function poll() {
      for (let round = 0; round < 3; round++) {
        const lock = await redlock.acquire(['poll'], 8000);
        try { await fetchAll(); } finally { await lock.release().catch(console.warn); }
      }
    }`,
});

expectMarked(
  [
    'floatingRelease',
    'leavesLocked',
    'nestedAcquire',
    'rejectingRelease',
    'throwsLocked',
    'uncheckedAcquire',
    'wrongUnit',
  ],
  {
    'a disposer releases after the callback, and catches a failure': `${REDLOCK}
    export function book(seat) {
      using(redlock.disposer('seat:' + seat, 8000, (error) => console.warn(error)), () => sell(seat));
    }`,
    'a disposer is not re-entrant': `${REDLOCK}
    const locked = (key, work) => using(redlock.disposer(key, 8000), work);
    export const book = (seat) => locked('seat:' + seat, async () => {
      await locked('seat:' + seat, () => sell(seat)); // ! nestedAcquire
    });`,
    ...Object.fromEntries(
      Object.entries({
        'the result is tested': `const held = await locks.acquireLock(seat, 8000);
        if (!held.success) return;`,
        'a refusal is an object, and so is truthy': `const held = await locks.acquireLock(seat, 8000); // ! uncheckedAcquire
        if (!held) return;`,
        'a limited wait can end without the lock':
          'const held = await locks.waitAcquireLock(seat, 8000, 500); // ! uncheckedAcquire',
        'an unlimited wait cannot': 'const held = await locks.waitAcquireLock(seat, 8000);',
        'the TTL is in milliseconds': 'const held = await locks.waitAcquireLock(seat, 30); // ! wrongUnit',
        'an early return keeps the lock': `const held = await locks.waitAcquireLock(seat, 8000);
        if (await isSold(seat)) return; // ! leavesLocked`,
      }).map(([name, acquire]) => [
        `ioredfour: ${name}`,
        `const Lock = require('ioredfour');
      const locks = new Lock({ redis });
      exports.book = async (seat) => {
        ${acquire}
        try { await sell(seat); } finally { await locks.releaseLock(held); }
      };`,
      ]),
    ),
  },
);
