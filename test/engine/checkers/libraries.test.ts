/** Locks of libraries: each is wrong in its own way, and has its own way of telling. */
import { expectMarked } from './analyzed.ts';

const REDLOCK = `
  import Redlock from 'redlock';
  import { redis } from './redis';
  const redlock = new Redlock([redis]);`;

const book = (release: string): string => `${REDLOCK}
  export async function book(seat, sell) {
    const lock = await redlock.acquire(['seat:' + seat], 8000);
    try {
      await sell(seat);
    } finally {
      ${release}
    }
  }`;

expectMarked(
  ['missingMethod'],
  {
    'redlock 5 has no unlock(): nobody can book the seat until the TTL ends': book(
      'try { await lock.unlock(); } catch (error) { console.error(error); } // ! missingMethod',
    ),
    'redlock 5 has release()': book('await lock.release();'),
    'redlock 5 also has it on its own object': book('await redlock.release(lock);'),
  },
  { redlock: 5 },
);

expectMarked(
  ['missingMethod'],
  {
    'redlock 4 has unlock()': book('await lock.unlock();'),
    'redlock 4 has no release() on the lock': book('await lock.release(); // ! missingMethod'),
    'redlock 4 has it on its own object': book('await redlock.release(lock);'),
  },
  { redlock: 4 },
);

expectMarked(['missingMethod'], {
  'a version that is not known may have both': book('await lock.unlock();'),
});

const renewing = (renewal: string): string => `${REDLOCK}
  export async function book(seat, sell) {
    let lock = await redlock.acquire(['seat:' + seat], 8000);
    const beat = setInterval(async () => {
      ${renewal}
    }, 4000);
    try { await sell(seat); } finally { clearInterval(beat); await lock.release(); }
  }`;

expectMarked(
  ['outdatedLock'],
  {
    'redlock 5 extends each lock once: the second beat throws, and the seat is sold twice': renewing(
      'await lock.extend(8000); // ! outdatedLock',
    ),
    'nor by its own object': renewing('await redlock.extend(lock, 8000); // ! outdatedLock'),
    'each extension brings the lock for the next one': renewing('lock = await lock.extend(8000);'),
    'also the third extension has a valid lock': renewing(
      'lock = await lock.extend(8000); lock = await lock.extend(8000);',
    ),
    'one more step needs one extension': `${REDLOCK}
      export async function book(seat, pay, sell) {
        const lock = await redlock.acquire(['seat:' + seat], 8000);
        try {
          await pay(seat);
          await lock.extend(8000);
          await sell(seat);
        } finally {
          await lock.release();
        }
      }`,
  },
  { redlock: 5 },
);

expectMarked(
  ['outdatedLock'],
  { 'redlock 4 extends the same lock again and again': renewing('await lock.extend(8000);') },
  { redlock: 4 },
);

const HELPERS = `${REDLOCK}
  export class Locks {
    acquire(seat) { return redlock.acquire(['seat:' + seat], 8000); }`;

expectMarked(
  ['missingMethod', 'swallowedLoss'],
  {
    'a helper gives back the lock that another one has brought': `${HELPERS}
      async release(lock) {
        await lock.unlock(); // ! missingMethod
      }
    }`,
    'also where they are plain functions': `${REDLOCK}
      export const acquireSeat = (seat) => redlock.acquire(['seat:' + seat], 8000);
      export async function releaseSeat(seat, existingLock) {
        await existingLock.unlock(); // ! missingMethod
      }`,
    'whoever calls the helper never hears that the lock is lost': `${HELPERS}
      async extend(lock) {
        try { await lock.extend(8000); } catch (error) { console.error(error); } // ! swallowedLoss
      }
    }`,
    'a helper that needs the key gets no lock': `${HELPERS}
      async release(lockKey) { await lockKey.unlock(); }
    }`,
  },
  { redlock: 5 },
);

expectMarked(['uncheckedAcquire'], {
  'the failed acquire is only logged, and two requests sell the same seat': `${REDLOCK}
    export async function book(seat, sell) {
      let lock;
      try {
        lock = await redlock.lock('seat:' + seat, 8000); // ! uncheckedAcquire
      } catch (error) {
        console.error('no lock', error);
      }
      await sell(seat);
      if (lock) await lock.unlock();
    }`,
  'a busy seat ends the request': book('await lock.release();'),
  'ioredis-lock throws for a busy seat, and that is only logged': `
    const redislock = require('ioredis-lock');
    exports.book = async (redis, seat, sell) => {
      const lock = redislock.createLock(redis, { timeout: 8000 });
      try {
        await lock.acquire('seat:' + seat); // ! uncheckedAcquire
      } catch (error) {
        console.error('no lock', error);
      }
      await sell(seat);
      await lock.release();
    };`,
  'the answer of our own runtime is null for a busy seat': `
    import { releaseLease, tryAcquireLease } from 'lockproof';
    export async function book(redis, seat, sell) {
      const lease = await tryAcquireLease(redis, seat, { ttlMs: 8000 }); // ! uncheckedAcquire
      try { await sell(seat); } finally { await releaseLease(lease); }
    }`,
});

expectMarked(['uncheckedRelease', 'blindDelete'], {
  'redlock rejects when the lock was lost': book('await lock.release();'),
  'our own runtime tells of a loss by itself': `
    import { releaseLease, tryAcquireLease } from 'lockproof';
    export async function book(redis, seat, sell) {
      const lease = await tryAcquireLease(redis, seat, { ttlMs: 8000 });
      if (!lease) return;
      try { await sell(seat); } finally { await releaseLease(lease); }
    }`,
  'a mutex of redis-semaphore has nothing to look at': `
    import { Mutex } from 'redis-semaphore';
    export async function book(redis, seat, sell) {
      const mutex = new Mutex(redis, 'seat:' + seat);
      await mutex.acquire();
      try { await sell(seat); } finally { await mutex.release(); }
    }`,
  'redlock-universal answers false for a lost lock, and nobody hears it': `
    import { createLock } from 'redlock-universal';
    export async function book(adapter, seat, sell) {
      const lock = createLock({ adapter, key: 'seat:' + seat, ttl: 8000 });
      const handle = await lock.acquire();
      try { await sell(seat); } finally { await lock.release(handle); } // ! uncheckedRelease
    }`,
  'a section gives its lock back when the work has ended': `${REDLOCK}
    export const book = (seat, sell) => redlock.using(['seat:' + seat], 8000, () => sell(seat));`,
});

expectMarked(['droppedRenewal', 'swallowedLoss'], {
  'the lost lock ends in a log, and the seat is sold beside the next holder': `${REDLOCK}
    export async function book(seat, sell) {
      const lock = await redlock.acquire(['seat:' + seat], 8000);
      const beat = setInterval(async () => {
        try { await lock.extend(8000); } catch (error) { console.error(error); } // ! swallowedLoss
      }, 4000);
      try { await sell(seat); } finally { clearInterval(beat); await lock.release(); }
    }`,
  'nobody hears it at all': `${REDLOCK}
    export async function book(seat, sell) {
      const lock = await redlock.acquire(['seat:' + seat], 8000);
      const beat = setInterval(() => void lock.extend(8000), 4000); // ! droppedRenewal
      try { await sell(seat); } finally { clearInterval(beat); await lock.release(); }
    }`,
  'the work has the signal of its lease': `
    import { createLocks } from 'lockproof';
    export async function book(redis, seat, sell) {
      const lease = await createLocks(redis, { ttlMs: 8000 }).acquire(seat);
      const beat = setInterval(() => void lease.renew(), 2000);
      try { await sell(seat, lease.signal); } finally { clearInterval(beat); await lease.release(); }
    }`,
});
