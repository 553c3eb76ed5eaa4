/** Code that looks wrong and is not. Each false alarm makes a team trust the next report less. */
import { expect, test } from 'vitest';
import { expectMarked, judged, START } from './analyzed.ts';

const LOCKS = `${START}
    export const acquireLock = (desk, token) => redis.set('lock:' + desk, token, 'EX', 9, 'NX');
    export const releaseLock = (desk, token) => redis.eval(UNLOCK, 1, 'lock:' + desk, token);`;

const forcedBy = (flag: string, mark = ''): string => `${START}
    async function release(desk, token, force) {
      if (force) return redis.del('lock:' + desk);
      return redis.eval(UNLOCK, 1, 'lock:' + desk, token);
    }
    export async function print(desk, isUrgent) {
      const token = randomUUID();
      if (!(await redis.set('lock:' + desk, token, 'EX', 9, 'NX'))) return;
      try { await press(); } finally { await release(desk, token, ${flag}); } ${mark}
    }`;

expectMarked(['blindDelete', 'compareInClient', 'compareThenRenew'], {
  'a function that clears a lock, beside its proper release': `${LOCKS}
    export const clearLock = (desk) => redis.del('lock:' + desk);`,
  'a function that clears all locks': `${LOCKS}
    export const clearAllLocks = async () => redis.del(...(await redis.keys('lock:*')));`,
  'but not one that does so at each start': `${LOCKS}
    export const start = async () => redis.del(...(await redis.keys('lock:*'))); // ! blindDelete`,
  'a caller asks for force': `${LOCKS}
    export async function print(desk, token, force) {
      if (force) await redis.del('lock:' + desk);
      return acquireLock(desk, token);
    }`,
  "a holder passes on its caller's wish for force": forcedBy('isUrgent'),
  'but not a holder that always forces its own release': forcedBy('true', '// ! blindDelete'),
  'the client checks the value, and a script that it is still there': `${START}
    export const lock = (desk, owner) => redis.set('lock:' + desk, owner + ':' + randomUUID(), 'EX', 9, 'NX');
    export async function unlock(desk, owner) {
      const stored = await redis.get('lock:' + desk);
      return stored && stored.startsWith(owner) ? redis.eval(UNLOCK, 1, 'lock:' + desk, stored) : 0;
    }`,
  'the client checks the owner in a record that a renewal has copied': `${START}
    const ME = randomUUID();
    const REPLACE = "if cjson.decode(redis.call('get', KEYS[1])).id == ARGV[1] then redis.call('set', KEYS[1], ARGV[2], 'PX', 9000) return 1 end return 0";
    export const renewLock = (held) =>
      redis.eval(REPLACE, 1, 'lock:' + held.desk, held.id, JSON.stringify({ ...held, at: Date.now() }));
    export async function releaseLock(desk) {
      const stored = await redis.get('lock:' + desk);
      if (JSON.parse(stored).owner === ME) await releaseLease(redis, 'lock:' + desk, stored);
    }
    import { releaseLease } from 'lockproof';`,
  'a record that NX keeps from being made twice': `${START}
    export const createGame = (game) => redis.set('game:' + game.id, JSON.stringify(game), 'EX', 900, 'NX');
    export async function cancelGame(id) {
      const game = JSON.parse(await redis.get('game:' + id));
      if (game.status !== 'waiting') return;
      await redis.del('game:' + id);
    }`,
  'redis-semaphore keeps its lock under another key': `${START}
    import { Mutex } from 'redis-semaphore';
    export async function empty(desk) {
      const mutex = new Mutex(redis, 'desk:' + desk);
      await mutex.acquire();
      try { await redis.del('desk:' + desk); } finally { await mutex.release(); }
    }`,
});

expectMarked(['releaseWithoutAcquire', 'uncheckedAcquire'], {
  'the next desk is free': `${LOCKS}
    export async function print(desks, token, work) {
      for (const desk of desks) {
        if (!(await acquireLock(desk, token))) continue;
        try { return await work(); } finally { await releaseLock(desk, token); }
      }
    }`,
  'two events of one socket are two requests': `${LOCKS}
    io.on('connection', (socket) => {
      socket.on('open', async (desk) => socket.emit('opened', await acquireLock(desk, socket.id)));
      socket.on('close', (desk) => redis.del('lock:' + desk));
    });`,
  'somebody else calls the two methods': `${START}
    export const printer = () => createPrinter({
      async acquire(desk) { return (await redis.set('lock:' + desk, randomUUID(), 'EX', 9, 'NX')) === 'OK'; },
      async release(desk) { await redis.del('lock:' + desk); },
    });`,
  'a request that finds the key taken does not go on to the release': `${START}
    export async function lock(desk) {
      if (await redis.exists('lock:' + desk)) return false;
      await redis.set('lock:' + desk, randomUUID(), 'EX', 9);
      return true;
    }
    export const unlock = (desk) => redis.del('lock:' + desk);`,
  'a refused request waits until the lock is handed to it': `${LOCKS}
    export async function print(desk, token, queue, work) {
      if (!(await acquireLock(desk, token))) await new Promise((wake) => { queue.next = wake; });
      try { await work(); } finally { await releaseLock(desk, token); }
    }`,
});

expectMarked(['checkThenSet', 'missingExpiry'], {
  'a look and a SET under another lock': `
    export const lockDesk = (kv, desk, token) =>
      kv.withLock('office', async () => {
        if (await kv.exists('lock:' + desk)) return false;
        await kv.set('lock:' + desk, token, { ttlSec: 9 });
        return true;
      });
    export const unlockDesk = (kv, desk) => kv.del('lock:' + desk);`,
});

expectMarked(['droppedRenewal', 'swallowedLoss'], {
  'the callback of redlock hears of a failed extension': `
    import Redlock from 'redlock';
    const redlock = new Redlock([]);
    export async function lead(stepDown) {
      const lock = await redlock.lock('leader', 9000);
      setInterval(() => { lock.extend(9000, (error) => { if (error) stepDown(); }); }, 3000);
    }`,
});

const PROCESS = `${START} import os from 'node:os';
    const ME = os.hostname() + ':' + process.pid;
    const release = (key) => redis.eval(UNLOCK, 1, key, ME);`;

expectMarked(['weakToken'], {
  'a leader that is named by its host and start time': `${START} import os from 'node:os';
    const ME = os.hostname() + ':' + Date.now();
    export const campaign = () => redis.set('leader', ME, 'EX', 9, 'NX');
    export const resign = () => redis.eval(UNLOCK, 1, 'leader', ME);`,
  "a process's id in its main loop": `${PROCESS}
    export async function serve(state) {
      while (!state.stopped) {
        if (!(await redis.set('lock:press', ME, 'EX', 9, 'NX'))) continue;
        try { await print(); } finally { await release('lock:press'); }
      }
    }`,
  'but not in each request': `${PROCESS}
    export async function serve(desk) {
      if (!(await redis.set('lock:' + desk, ME, 'EX', 9, 'NX'))) return; // ! weakToken
      try { await print(); } finally { await release('lock:' + desk); }
    }`,
  'a key that only assigns a desk to a process': `${PROCESS}
    export async function assign(desk) {
      if (!(await redis.set('lock:' + desk, ME, 'EX', 9, 'NX'))) console.debug('assigned to another process');
    }
    export const close = (desk) => release('lock:' + desk);`,
  'but not one whose caller learns the outcome': `${PROCESS}
    export const lock = (desk) => redis.set('lock:' + desk, ME, 'EX', 9, 'NX'); // ! weakToken
    export const unlock = (desk) => release('lock:' + desk);`,
});

const refused = (handling: string, release: string): string => `${LOCKS}
    export async function run(desk) {
      const token = randomUUID();
      let held = await acquireLock(desk, token); ${handling}
      try { await print(); } finally { ${release} }
    }`;
const RELEASE = 'await releaseLock(desk, token);';

expectMarked(['uncheckedAcquire', 'releaseWithoutAcquire'], {
  'a takeover from a holder that is gone': refused(
    `if (!held && !(await clerks.find(await redis.get('lock:' + desk)))) {
       await redis.del('lock:' + desk);
       held = await acquireLock(desk, token);
     }
     if (!held) return;`,
    RELEASE,
  ),
  'but not from any holder': refused(
    `if (!held) {
       await redis.del('lock:' + desk); // ! releaseWithoutAcquire
       held = await acquireLock(desk, token);
     }
     if (!held) return;`,
    RELEASE,
  ),
});

expectMarked(['endlessRenewal', 'sharedSlot'], {
  'one timer renews all locks of a service, each with its own token': `${START}
    export class Press {
      held = new Map();
      constructor() { setInterval(() => this.renew(), 3000); }
      async renew() { for (const [key, token] of this.held) await redis.eval(EXTEND, 1, key, token, 9000); }
      async run(desk) {
        const key = 'lock:' + desk, token = randomUUID();
        if (!(await redis.set(key, token, 'PX', 9000, 'NX'))) return;
        this.held.set(key, token);
        try { await print(); } finally { this.held.delete(key); await redis.eval(UNLOCK, 1, key, token); }
      }
    }`,
});

expectMarked(['setWithoutNx'], {
  'options that another file lists, after a fixed value': `${START}
    import { OPTIONS } from './options.js';
    export async function run(desk) {
      if (!(await redis.set('lock:' + desk, '1', ...OPTIONS))) return;
      try { await print(); } finally { await redis.del('lock:' + desk); }
    }`,
});

const sleepingUnder = (ttl: string): string => `${START}
  export async function rest(wanted) {
    const token = randomUUID();
    ${ttl};
    if (!(await redis.set('lock:dough', token, 'PX', ms, 'NX'))) return;
    try { await sleep(5000); } finally { await redis.eval(UNLOCK, 1, 'lock:dough', token); } }`;

expectMarked(['waitExceedsTtl'], {
  'a lower bound in an if': sleepingUnder('let ms = wanted; if (ms < 2000) ms = 2000'),
  'a lower bound in a conditional': sleepingUnder('const ms = wanted <= 2000 ? 2000 : wanted'),
  'a lower bound that does apply': `${sleepingUnder('let ms = 10; if (ms < 2000) ms = 2000')} // ! waitExceedsTtl`,
});

expectMarked(['uncheckedAcquire', 'releaseWithoutAcquire', 'sharedSlot', 'rejectingRelease'], {
  'two routes are two requests': `${START}
    export function mount(app) {
      app.post('/open', async () => { if (await redis.set('lock:gate', '1', 'EX', 60, 'NX')) await open(); });
      app.post('/shut', async () => { await redis.del('lock:gate'); });
    }`,
  'a pause marker borrows the lock helper': `${START}
    const tryLock = async (key, seconds) => (await redis.set(key, '1', 'EX', seconds, 'NX')) === 'OK';
    export async function visit(page) { await tryLock('page:' + page, 900); await crawl(page); }`,
  'a table of tokens serves only the shutdown': `${START}
    @Injectable() export class Locks {
      held = new Map();
      async acquire(key) {
        const token = randomUUID();
        if (!(await redis.set(key, token, 'EX', 9, 'NX'))) return null;
        this.held.set(key, token);
        return token;
      }
      release(key, token) { return redis.eval(UNLOCK, 1, key, token); }
      async onApplicationShutdown(signal) { for (const [key, token] of this.held) await this.release(key, token); }
    }`,
  'unread code may catch the rejection of a release': `import Redlock from 'redlock'; import to from 'await-to-js';
    const redlock = new Redlock([redis]);
    export async function run() {
      const lock = await redlock.acquire(['job'], 9000);
      try { return await work(); } finally { await to(lock.release()); }
    }`,
});

test('a special case of an argument does not name the key', () => {
  const { locks } = judged(`${START}
    export async function run(team) {
      const key = 'lock:' + (team === 'ops' ? team + ':old' : team);
      if (await redis.set(key, '1', 'EX', 9, 'NX')) try { await work(); } finally { await redis.del(key); }
    }`);
  expect(locks.map(({ keyState }) => keyState.pattern)).toEqual(['lock:*', 'lock:*:old']);
});

test('a spread of unknown length may supply the arguments of a script', () => {
  const countErrors = (rest: string): number =>
    judged(`${START}
      export async function take(count) {
        const seats = Array.from({ length: count }, () => randomUUID());
        return redis.eval("return redis.call('set', KEYS[1], ARGV[3], 'NX')", 1, 'lock:row', ${rest});
      }`).traces.flatMap(({ commands }) => commands.flatMap(({ scriptErrors }) => scriptErrors)).length;
  expect(countErrors('...seats')).toBe(0);
  expect(countErrors('seats[0]')).toBeGreaterThan(0);
});

expectMarked(['droppedRenewal'], {
  'unread code receives the reply of a renewal': `${START}
    export async function run() {
      const token = randomUUID();
      if (!(await redis.set('lock:sweep', token, 'EX', 9, 'NX'))) return;
      try { await sweep({ renew: () => redis.eval(EXTEND, 1, 'lock:sweep', token, 9000) }); }
      finally { await redis.eval(UNLOCK, 1, 'lock:sweep', token); }
    }`,
});
