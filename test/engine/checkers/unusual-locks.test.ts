/** Locks that are not a SET NX and a DEL on a key of their own. */
import { expectMarked, START } from './analyzed.ts';

expectMarked(
  ['missingExpiry', 'nonAtomicExpiry', 'uncheckedAcquire', 'setWithoutNx', 'releaseWithoutAcquire'],
  {
    'a GETSET flag stays for ever after a crash': `${START}
    export async function print(id) {
      if ((await redis.getset('printer:' + id, 'busy')) === 'busy') return; // ! missingExpiry
      try { await spool(id); } finally { await redis.del('printer:' + id); }
    }`,
    'a key named as a lock records that a message was seen': `${START}
    export async function receive(id) {
      if (!(await redis.setnx('inbox:lock:' + id, 'seen'))) return;
      await redis.expire('inbox:lock:' + id, 3600);
      await deliver(id);
    }`,
    'GETSET resets a counter': `${START}
    export async function flush(id) {
      const hits = await redis.getset('hits:' + id, 0);
      if (hits) return;
      await report(id);
      await redis.del('hits:' + id);
    }`,
    'a field of a hash stays for ever after a crash': `${START}
    export async function print(id) {
      if (!(await redis.hsetnx('printers', id, randomUUID()))) return; // ! missingExpiry
      try { await spool(id); } finally { await redis.hdel('printers', id); }
    }`,
    'a field stores its time, and a sweep removes the old ones': `${START}
    export async function print(id) {
      if (!(await redis.hsetnx('printers', id, Date.now()))) return;
      try { await spool(id); } finally { await redis.hdel('printers', id); }
    }
    export const sweep = async () => dropOld(await redis.hgetall('printers'));`,
    'a field gets its TTL in a second command': `${START}
    export async function print(id) {
      if (!(await redis.hsetnx('printer:' + id, 'owner', randomUUID()))) return; // ! nonAtomicExpiry
      await redis.hexpire('printer:' + id, 30, 'FIELDS', 1, 'owner');
      try { await spool(id); } finally { await redis.hdel('printer:' + id, 'owner'); }
    }`,
    'a refused request deletes the field': `${START}
    export async function print(id) {
      try {
        const [[, isSet]] = await redis.multi().hsetnx('printer:' + id, 'owner', randomUUID()).expire('printer:' + id, 30).exec();
        if (isSet) await spool(id);
      } finally {
        await redis.hdel('printer:' + id, 'owner'); // ! releaseWithoutAcquire
      }
    }`,
    'two functions lock and unlock a field': `${START}
    export const lockPrinter = (id) => redis.hsetnx('printers', id, randomUUID()); // ! missingExpiry
    export const unlockPrinter = (id) => redis.hdel('printers', id);`,
    'HSETNX reserves a user name, which a failure frees': `${START}
    export async function signUp(name, id) {
      if (!(await redis.hsetnx('names', name, id))) throw new Error('taken');
      try { await createAccount(id); } catch (error) { await redis.hdel('names', name); throw error; }
    }`,
  },
);

expectMarked(['blindDelete', 'cannotFail', 'checkThenSet', 'compareInClient', 'unguardedScript'], {
  'the owner is a field of the stored JSON': `${START}
    const ownerOf = (text) => {
      const { owner } = JSON.parse(text);
      return typeof owner === 'string' ? owner : null;
    };
    export async function print(id) {
      const owner = randomUUID();
      if (!(await redis.set(id, JSON.stringify({ owner, since: Date.now() }), 'PX', 8000, 'NX'))) return;
      try { await spool(id); } finally {
        const text = await redis.get(id);
        if (text && ownerOf(text) === owner) await redis.del(id); // ! compareInClient
      }
    }`,
  'a release by a TTL of a fraction of a second': `${START}
    export async function print(id) {
      if (!(await redis.set(id, randomUUID(), 'EX', 30, 'NX'))) return;
      try { await spool(id); } finally { await redis.set(id, '', 'EX', 1 / 1000); } // ! blindDelete
    }`,
  'GET, SET and EXPIRE behind a search': `${START}
    export async function print(job, printed) {
      let isPrinted = false;
      for (const id of printed) if (id === job.id) isPrinted = true;
      if (!isPrinted) {
        const locked = await redis.get('printing:' + job.id);
        if (locked) return;
        await redis.set('printing:' + job.id, 'yes'); // ! checkThenSet
        await redis.pexpire('printing:' + job.id, 8000);
        await spool(job);
      }
    }`,
  'a script stores its limit with NX and reads it back': `${START}
    const ENTER = \`redis.call('set', KEYS[2], ARGV[1], 'PX', 60000, 'NX')
      if redis.call('scard', KEYS[1]) >= tonumber(redis.call('get', KEYS[2])) then return 0 end
      return redis.call('sadd', KEYS[1], ARGV[2]) and 1\`;
    export const acquire = async (room, limit, guest) => (await redis.eval(ENTER, 2, room, room + ':limit', limit, guest)) === 1;
    export const release = (room) => redis.del(room + ':limit');`,
});

expectMarked(['blindDelete', 'compareInClient'], {
  'a GET that tells who won does not guard the release after the work': `${START}
    export async function print(key) {
      const me = randomUUID();
      await redis.set(key, me, 'EX', 9, 'NX');
      if ((await redis.get(key)) !== me) return;
      try { await spool(); } finally { await redis.del(key); } // ! blindDelete
    }`,
});

expectMarked(['compareInClient'], {
  'a stale lock is removed only if it still holds the value just read': `${START}
    import { releaseLease } from 'lockproof';
    export async function print(key) {
      const stamp = Date.now() + ':' + randomUUID();
      if (!(await redis.set(key, stamp, 'EX', 9, 'NX'))) {
        const seen = await redis.get(key);
        if (parseInt(seen) > Date.now() - 5000) return;
        await releaseLease(redis, key, seen);
        if (!(await redis.set(key, stamp, 'EX', 9, 'NX'))) return;
      }
      try { await spool(); } finally { await releaseLease(redis, key, stamp); }
    }`,
});

const untilDeadline = (deadline: string): string => `${START}
  const take = async (key, token) => ((await redis.set(key, token, 'PX', 9000, 'NX')) ? ${deadline} : null);
  export async function print(key) {
    const token = randomUUID();
    const until = await take(key, token);
    if (!until) return;
    try { await spool(until); } finally { await redis.eval(UNLOCK, 1, key, token); }
  }`;

expectMarked(['leavesLocked'], {
  'a deadline is never zero': untilDeadline('Date.now() + 9000'),
  'nor is a date': untilDeadline('new Date(Date.now() + 9000)'),
});

expectMarked(['uncheckedAcquire'], {
  'a helper that calls itself until it has the lock': `${START}
    async function waitFor(key, token) {
      if (await redis.set(key, token, 'EX', 9, 'NX')) return;
      await sleep(20);
      await waitFor(key, token);
    }
    export async function print(key) {
      const token = randomUUID();
      await waitFor(key, token);
      try { await spool(); } finally { await redis.eval(UNLOCK, 1, key, token); }
    }`,
});

expectMarked(['blindDelete'], {
  'the keys that were acquired are deleted if there are any': `${START}
    export async function book(seats) {
      const keys = seats.map((seat) => 'seat:' + seat);
      const replies = await Promise.all(keys.map((key) => redis.set(key, 'held', 'EX', 30, 'NX')));
      const mine = keys.filter((_, index) => replies[index] === 'OK');
      try {
        if (mine.length < keys.length) return;
        await sell(seats);
      } finally { if (mine.length > 0) await redis.del(...mine); } // ! blindDelete
    }`,
});
