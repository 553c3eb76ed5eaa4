/** Mistakes that the usual way through a function does not show. If no run gets there, a team is told that all is well. */
import { expectMarked, START } from './analyzed.ts';

const earlyExit = (number: number): string => `
      if (job.step${String(number)} && job.isDone${String(number)}) {
        await redis.del(lockKey); // ! blindDelete
        return;
      }`;

expectMarked(['blindDelete', 'blindRenew', 'compareInClient'], {
  'the clean-up of a leader': `${START}
    const ID = randomUUID();
    let isLeading = false;
    export const campaign = async () => (isLeading = (await redis.set('leader', ID, 'EX', 9, 'NX')) === 'OK');
    export const cleanup = () => isLeading && redis.del('leader'); // ! blindDelete`,
  'a client that says when it is ready': `${START}
    export async function print(desk, work) {
      let isReady = false;
      redis.on('ready', () => { isReady = true; });
      const take = () => isReady && redis.set('desk:' + desk, randomUUID(), 'EX', 9, 'NX');
      await redis.connect();
      if (!(await take())) return;
      try { await work(); } finally { await redis.del('desk:' + desk); } // ! blindDelete
    }`,
  'SCAN with its pattern among options': `${START}
    export const lock = (desk, owner) => redis.set('lock:' + desk, owner, 'EX', 9, 'NX');
    export async function stop(owner) {
      for (const key of (await redis.scan('0', { MATCH: 'lock:*' })).keys)
        if ((await redis.get(key)) === owner) await redis.del(key); // ! compareInClient
    }`,
  'sixteen early exits': `${START}
    export async function print(job, work) {
      const lockKey = 'lock:' + job.desk;
      if (!(await redis.set(lockKey, randomUUID(), 'EX', 9, 'NX'))) return;
      ${Array.from({ length: 16 }, (_, number) => earlyExit(number)).join('')}
      await work();
    }`,
  'the release of a value in an older format': `${START}
    export const lock = (desk, owner) => redis.set('lock:' + desk, JSON.stringify({ owner }), 'EX', 9, 'NX');
    export async function unlock(desk, owner) {
      const stored = await redis.get('lock:' + desk);
      try {
        if (JSON.parse(stored).owner === owner) await redis.del('lock:' + desk); // ! compareInClient
      } catch {
        if (stored === owner) await redis.del('lock:' + desk); // ! compareInClient
      }
    }`,
  'a plain DEL for a token that was forgotten': `${START}
    const tokens = new Map();
    export async function acquireLock(key) {
      const token = randomUUID();
      if (!(await redis.set(key, token, 'EX', 9, 'NX'))) return false;
      tokens.set(key, token);
      return true;
    }
    export async function releaseLock(key) {
      const token = tokens.get(key);
      if (token) return redis.eval(UNLOCK, 1, key, token);
      return redis.del(key); // ! blindDelete
    }`,
  'methods that a constructor function keeps in an object': `${START}
    export function Office() {
      this.desks = {
        lock: (key) => redis.set(key, randomUUID(), 'EX', 9, 'NX'),
        unlock: (key) => redis.del(key), // ! blindDelete
      };
    }`,
  'commands that an object keeps under names of its own': `
    import { promisify } from 'node:util';
    export class Printer {
      constructor(client) {
        this.store = promisify(client.set).bind(client);
        this.wipe = promisify(client.del).bind(client);
      }
      async print(desk, token, work) {
        if (!(await this.store('desk:' + desk, token, 'EX', 9, 'NX'))) return;
        try { await work(); } finally { await this.wipe('desk:' + desk); } // ! blindDelete
      }
    }`,
  'a helper that is handed the method to call': `${START}
    export async function print(desk, work) {
      if (!(await Q.ninvoke(redis, 'setnx', 'desk:' + desk, randomUUID()))) return;
      try { await work(); } finally { await promised(redis, redis.del, 'desk:' + desk); } // ! blindDelete
    }`,
  'an owner that is compared, and no word of locking': `${START}
    export const sit = (key, owner) => redis.set(key, owner, 'EX', 9, 'NX');
    export async function rise(key, owner) {
      if ((await redis.get(key)) === owner) await redis.del(key); // ! compareInClient
    }`,
  'a key made of a copy of the request': `${START}
    const keyOf = (job) => 'desk:' + job.desk;
    export async function print(job, work) {
      if (!(await redis.set(keyOf({ ...job, copies: 1 }), randomUUID(), 'EX', 9, 'NX'))) return;
      try { await work(); } finally { await redis.del(keyOf(job)); } // ! blindDelete
    }`,
  'GETEX, which extends before anybody has compared': `${START}
    export async function print(desk, work) {
      const token = randomUUID();
      if (!(await redis.set('lock:' + desk, token, 'EX', 9, 'NX'))) return;
      await work();
      return (await redis.getex('lock:' + desk, 'EX', 9)) === token; // ! blindRenew
    }`,
  'a flag for work in progress beside a record of what was seen': `${START}
    export async function receive(event, work) {
      const key = 'dedupe:' + event + ':processing';
      if (!(await redis.set(key, randomUUID(), 'EX', 9, 'NX'))) return;
      try { await work(); } finally { await redis.del(key); } // ! blindDelete
    }`,
});

expectMarked(['businessValue', 'fixedValue', 'sharedToken'], {
  'one token for all calls of a function that takes and releases': `${START}
    const OWNER = randomUUID();
    export async function withLock(key, work) {
      if (!(await redis.set(key, OWNER, 'EX', 9, 'NX'))) return; // ! sharedToken
      try { await work(); } finally { await redis.eval(UNLOCK, 1, key, OWNER); }
    }`,
  'a token that callers may leave out': `${START}
    export const acquireLock = (key, token) => redis.set(key, token ?? 'yes', 'EX', 9, 'NX'); // ! fixedValue
    export const releaseLock = (key) => redis.del(key);`,
  'the name of the pod for all keys': `${START}
    export const acquireLock = (key) => redis.set(key, process.env.POD, 'EX', 9, 'NX'); // ! businessValue
    export const releaseLock = (key) => redis.eval(UNLOCK, 1, key, process.env.POD);`,
});

expectMarked(['missingExpiry', 'nonAtomicExpiry'], {
  'a callback in a wrapper is no time to live': `${START}
    export function print(desk, work) {
      redis.setnx('lock:' + desk, randomUUID(), traced((error, taken) => { // ! missingExpiry
        if (taken) work(() => redis.del('lock:' + desk));
      }));
    }`,
  'a helper that sends SETNX and EXPIRE for any key': `${START}
    export async function setIfAbsent(key, value, seconds) {
      const taken = await redis.setnx(key, value); // ! nonAtomicExpiry
      if (taken) await redis.expire(key, seconds);
      return taken;
    }`,
});

expectMarked(['releaseWithoutAcquire', 'setWithoutNx', 'uncheckedRelease'], {
  'a lock that only a refused request deletes': `${START}
    export async function print(desk, work) {
      if (await redis.set('lock:' + desk, randomUUID(), 'EX', 9, 'NX')) return work();
      await redis.del('lock:' + desk); // ! releaseWithoutAcquire
    }`,
  'a plain SET whose reply is tested': `${START}
    export async function print(desk, work) {
      const taken = await redis.set('lock:' + desk, 'busy', 'EX', 9); // ! setWithoutNx
      if (!taken) return;
      try { await work(); } finally { await redis.del('lock:' + desk); }
    }`,
  'the second of two callers drops the answer': `${START}
    const sit = (key, token) => redis.set(key, token, 'EX', 9, 'NX');
    const rise = (key, token) => redis.eval(UNLOCK, 1, key, token);
    export async function scan(key, token, work) {
      if (await sit(key, token)) return work().then(() => rise(key, token));
    }
    export async function print(key, token, work) {
      if (!(await sit(key, token))) return;
      await work();
      await rise(key, token); // ! uncheckedRelease
    }`,
});
