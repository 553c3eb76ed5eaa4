/** The same mistakes, as different teams write them. A miss tells a team that all is well; a false alarm makes it stop listening. */
import { expectMarked, START } from './analyzed.ts';

expectMarked(['fixedValue', 'weakToken', 'blindDelete'], {
  'an object as the value': `${START}
    export async function print(desk, work) {
      if (!(await redis.set('desk:' + desk, { since: Date.now() }, { nx: true, ex: 9 }))) return; // ! fixedValue
      try { await work(); } finally { await redis.del('desk:' + desk); } // ! blindDelete
    }`,
  'a client that is called db': `
    export async function print(db, desk, work) {
      if (!(await db.set('desk:' + desk, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      try { await work(); } finally { await db.del('desk:' + desk); } // ! blindDelete
    }`,
  'one of several clients of Egg': `
    export async function print(app, desk, work) {
      if (!(await app.redis.get('office').setnx('desk:' + desk, 1))) return; // ! fixedValue
      try { await work(); } finally { await app.redis.get('office').del('desk:' + desk); } // ! blindDelete
    }`,
  'nothing but sendCommand': `${START}
    export async function print(desk, work) {
      if (!(await redis.sendCommand(['SET', 'desk:' + desk, '1', 'EX', '9', 'NX']))) return; // ! fixedValue
      try { await work(); } finally { await redis.sendCommand(['DEL', 'desk:' + desk]); } // ! blindDelete
    }`,
  'a transaction that sends other commands, too': `${START}
    export async function print(desk, work) {
      if (!(await redis.set('desk:' + desk, randomUUID(), 'EX', 9, 'NX'))) return;
      await work();
      await redis.multi().del('desk:' + desk).publish('free', desk).exec(); // ! blindDelete
    }`,
  'a release in the catch of a promise': `${START}
    export async function print(desk, work) {
      if (!(await redis.set('lock:' + desk, randomUUID(), 'EX', 9, 'NX'))) return;
      await work().catch(async (error) => {
        await redis.del('lock:' + desk); // ! blindDelete
        throw error;
      });
      await redis.del('lock:' + desk); // ! blindDelete
    }`,
  'a release that a default hides': `${START}
    export async function print(desk, work, { ending = 'compare' }) {
      const token = randomUUID();
      if (!(await redis.set('lock:' + desk, token, 'EX', 9, 'NX'))) return;
      await work();
      if (ending === 'quick') await redis.del('lock:' + desk); // ! blindDelete
      else await redis.eval(UNLOCK, 1, 'lock:' + desk, token);
    }`,
  'a release at the end of a stream': `${START}
    export async function print(desk, work) {
      if (!(await redis.set('lock:' + desk, randomUUID(), 'EX', 9, 'NX'))) return;
      return new ReadableStream({
        async start(pages) { await work(pages); await redis.del('lock:' + desk); }, // ! blindDelete
      });
    }`,
  'a release within a span': `${START}
    export async function print(tracer, desk, work) {
      if (!(await redis.set('lock:' + desk, randomUUID(), 'EX', 9, 'NX'))) return;
      await work();
      await tracer.startActiveSpan('leave', () => redis.del('lock:' + desk)); // ! blindDelete
    }`,
  'steps in a list': `${START}
    import { series } from 'async';
    export const print = (desk, work) => series([
      (next) => redis.set('lock:' + desk, '1', 'EX', 9, 'NX', next), // ! fixedValue
      (next) => work(next),
      (next) => redis.del('lock:' + desk, next), // ! blindDelete
    ]);`,
  'a second try': `${START}
    export async function print(desk, work) {
      if (!(await redis.set('desk:' + desk, '1', 'EX', 9, 'NX'))) { // ! fixedValue
        await sleep(50);
        if (!(await redis.set('desk:' + desk, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      }
      try { await work(); } finally { await redis.del('desk:' + desk); } // ! blindDelete
    }`,
  'a start and a finish': `${START}
    export const startPrint = (desk) => redis.set('desk:' + desk, '1', 'EX', 9, 'NX'); // ! fixedValue
    export const finishPrint = (desk) => redis.del('desk:' + desk); // ! blindDelete`,
  'a key that travels with a job': `${START}
    export async function order(queue, desk) {
      const lockKey = 'lock:' + desk;
      if (await redis.set(lockKey, randomUUID(), 'EX', 9, 'NX')) await queue.add({ lockKey });
    }
    export async function print(job, work) {
      await work();
      await redis.del(job.lockKey); // ! blindDelete
    }`,
  'a worker that ends the lock of whoever sent the job': `${START}
    export async function print(job, work) {
      try { await work(); } finally { await redis.del('desk:lock:' + job.desk); } // ! blindDelete
    }`,
  "a user's id and the time: a double click has both twice": `${START}
    export async function print(userId, work) {
      const mine = userId + ':' + Date.now();
      if (!(await redis.set('desk', mine, 'EX', 9, 'NX'))) return; // ! weakToken
      try { await work(); } finally { await redis.eval(UNLOCK, 1, 'desk', mine); }
    }`,
});

expectMarked(
  ['checkThenSet', 'blindDelete', 'compareInClient', 'deleteAfterLost', 'blindRenew', 'compareThenRenew'],
  {
    'a flag that is compared with a word': `${START}
    export async function print(work) {
      if ((await redis.get('printer')) === 'on') return;
      await redis.set('printer', 'on', 'EX', 9); // ! checkThenSet
      try { await work(); } finally { await redis.del('printer'); } // ! blindDelete
    }`,
    'a flag that is waited for': `${START}
    export async function print(work) {
      while (await redis.exists('printer:lock')) await sleep(50);
      await redis.set('printer:lock', 'on', 'EX', 9); // ! checkThenSet
      try { await work(); } finally { await redis.del('printer:lock'); } // ! blindDelete
    }`,
    'an old lock that is taken over': `${START}
    async function enter(key, mine) {
      if (await redis.set(key, mine, 'EX', 900, 'NX')) return true;
      if (Date.now() - JSON.parse(await redis.get(key)).at < 9000) return false;
      await redis.del(key); // ! compareInClient
      return enter(key, mine);
    }
    export async function print(desk, work) {
      const mine = JSON.stringify({ id: randomUUID(), at: Date.now() });
      if (!(await enter('desk:' + desk, mine))) return;
      try { await work(); } finally { await redis.eval(UNLOCK, 1, 'desk:' + desk, mine); }
    }`,
    'a release without a name that deletes after a 0': `${START}
    export async function lock(desk) {
      const token = randomUUID();
      if (!(await redis.set('desk:' + desk, token, 'EX', 9, 'NX'))) return null;
      return async () => {
        if (!(await redis.eval(UNLOCK, 1, 'desk:' + desk, token))) await redis.del('desk:' + desk); // ! deleteAfterLost
      };
    }`,
    'a renewal in each hundredth round': `${START}
    export async function print(pages, work) {
      const token = randomUUID();
      if (!(await redis.set('printer', token, 'EX', 9, 'NX'))) return;
      for (let page = 1; page <= pages.length; page++) {
        await work(page);
        if (page % 100 === 0) await redis.expire('printer', 9); // ! blindRenew
      }
      await redis.eval(UNLOCK, 1, 'printer', token);
    }`,
    'a renewal that is named after its command': `${START}
    export const lock = (desk) => redis.set('lock:' + desk, randomUUID(), 'EX', 9, 'NX');
    export const setTtl = (desk, seconds) => redis.expire('lock:' + desk, seconds); // ! blindRenew`,
  },
);

expectMarked(['uncheckedAcquire', 'droppedRenewal', 'businessValue', 'blindDelete'], {
  'a timer that asks again until the lock is free': `${START}
    const enter = (key, token) => new Promise((resolve) => {
      const ask = () => redis.set(key, token, 'EX', 9, 'NX').then((reply) => { if (reply) resolve(); else setTimeout(ask, 50); });
      ask();
    });
    export async function print(work) {
      const token = randomUUID();
      await enter('printer', token);
      try { await work(); } finally { await redis.eval(UNLOCK, 1, 'printer', token); }
    }`,
  'the error of a renewal is kept, and thrown after the work': `${START}
    import Redlock from 'redlock';
    export async function print(work) {
      let lock = await new Redlock([redis]).acquire(['printer'], 9000);
      let failure;
      const timer = setInterval(() => lock.extend(9000).then((next) => { lock = next; }, (error) => { failure = error; }), 3000);
      await work();
      clearInterval(timer);
      if (failure) throw failure;
      await lock.release();
    }`,
  'a fencing token as the value': `${START}
    export async function print(work) {
      const fence = await redis.incr('fences');
      if (!(await redis.set('printer', fence, 'EX', 9, 'NX'))) return;
      try { await work(fence); } finally { await redis.eval(UNLOCK, 1, 'printer', fence); }
    }`,
  "a helper that can't be read gets the token": `${START}
    import { releaseLock } from '@office/locks';
    export async function print(desk, work) {
      const token = randomUUID();
      if (!(await redis.set('desk:' + desk, token, 'EX', 9, 'NX'))) return;
      try { await work(); } finally { await releaseLock('desk:' + desk, token); }
    }`,
});

expectMarked(['fixedValue', 'weakToken', 'blindDelete', 'compareInClient', 'checkThenSet', 'missingExpiry'], {
  'no lock: a badge is locked out': `${START}
    export async function enter(door, badge) {
      if (await redis.get('badge:lock:' + badge)) return;
      if (!(await door.knows(badge))) await redis.set('badge:lock:' + badge, '1', 'EX', 900);
    }`,
  'no lock: a room is closed until somebody opens it': `${START}
    export const lockRoom = (room) => redis.setnx('room:' + room + ':locked', '1');
    export const unlockRoom = (room) => redis.del('room:' + room + ':locked');`,
  'no lock: a code is sent, and asked for': `${START}
    export async function invite(mail, guest) {
      const code = String(Math.random());
      if (await redis.set('guest:' + guest, code, 'EX', 90, 'NX')) await mail.send(guest, code);
    }
    export async function admit(guest, said) {
      if ((await redis.get('guest:' + guest)) === said) return redis.del('guest:' + guest);
    }`,
  'no lock: a stock is counted down': `${START}
    export async function lockPaper(tray, sheets) {
      await redis.setnx('paper:' + tray, 500);
      return redis.decrby('paper:' + tray, sheets);
    }
    export const releaseTray = (tray) => redis.del('paper:' + tray);`,
});

const renewing = (whenLost: string, given: string, mark = ''): string => `${START}
  export async function print(work) {
    const token = randomUUID();
    if (!(await redis.set('printer', token, 'EX', 9, 'NX'))) return;
    let lost = false;
    const state = { lost };
    const timer = setInterval(async () => {
      if (!(await redis.eval(EXTEND, 1, 'printer', token, 9000))) ${whenLost}; ${mark}
    }, 3000);
    try { await work(${given}); } finally { clearInterval(timer); await redis.eval(UNLOCK, 1, 'printer', token); }
  }`;

expectMarked(['droppedRenewal'], {
  'the work can ask whether the lock is lost': renewing(
    'lost = true',
    "() => { if (lost) throw new Error('lost'); }",
  ),
  'the work can read whether the lock is lost': renewing('state.lost = true', 'state'),
  'the work can do neither': renewing('lost = state.lost = true', '', '// ! droppedRenewal'),
});

expectMarked(['missingExpiry'], {
  'node-redis drops a time to live that setNX is given': `import { createClient } from 'redis';
    const redis = createClient();
    export async function print(work) {
      if (!(await redis.setNX('printer', '1', { EX: 9 }))) return; // ! missingExpiry
      try { await work(); } finally { await redis.del('printer'); }
    }`,
});

expectMarked(['fixedValue', 'cannotFail'], {
  "a house's own client has its own word for NX, and its own answer": `
    export async function print(store, work) {
      if ((await store.set('printer', '1', { ifNotExists: true, ttlMs: 9000 })) === false) return; // ! fixedValue
      try { await work(); } finally { await store.del('printer'); }
    }`,
});

expectMarked(['compareInClient'], {
  'WATCH guards a key that the release calls by another name': `${START}
    export const acquireLock = (desk, token) => redis.set('desk:' + desk, token, 'EX', 9, 'NX');
    export async function releaseLock(lockKey, token) {
      await redis.watch(lockKey);
      if ((await redis.get(lockKey)) === token) await redis.multi().del(lockKey).exec();
    }`,
});

expectMarked(['fixedValue', 'missingExpiry', 'blindDelete', 'compareInClient', 'uncheckedAcquire'], {
  'no lock: what is counted under one': `${START}
    export async function countUnderLock(books) {
      const token = randomUUID();
      if (!(await redis.set('pages:lock', token, 'EX', 9, 'NX'))) return;
      if ((await redis.incr('pages')) === 1) {
        await books.open();
        await redis.del('pages');
      }
      await redis.eval(UNLOCK, 1, 'pages:lock', token);
    }`,
  'no lock: a claim against a double click, given back only after an error': `${START}
    export async function order(user, work) {
      const lockKey = 'ordered:' + user;
      if (!(await redis.set(lockKey, '1', 'EX', 9, 'NX'))) return;
      try { await work(); } catch (error) { await redis.del(lockKey); throw error; }
    }`,
  'a desk is deleted with all its keys': `${START}
    export const lock = (desk, token) => redis.set('lock:' + desk, token, 'EX', 9, 'NX');
    export const unlock = (desk, token) => redis.eval(UNLOCK, 1, 'lock:' + desk, token);
    export const deleteDesk = (desk) => redis.del('desk:' + desk, 'lock:' + desk);`,
  'a reply that comes through Effect': `${START}
    import { Effect } from 'effect';
    export const print = (work) => Effect.gen(function* () {
      const taken = yield* Effect.promise(() => redis.set('lock:printer', randomUUID(), 'EX', 9, 'NX'));
      if (taken === null) return;
      yield* work();
      yield* Effect.promise(() => redis.del('lock:printer')); // ! blindDelete
    });`,
  'a lock among many functions of a cache': `${START}
    ${Array.from({ length: 15 }, (_, n) => `export const put${n} = (v) => redis.setex('k${n}', 9, v), wipe${n} = () => redis.del('k${n}');`).join('\n')}
    export const acquireLock = (desk) => redis.set('desk:' + desk, '1', 'EX', 9, 'NX'); // ! fixedValue
    export const releaseLock = (desk) => redis.del('desk:' + desk); // ! blindDelete`,
});

expectMarked(['fixedValue', 'blindRenew', 'compareThenRenew'], {
  'a helper that names its command is to blame for its value, and not its caller': `${START}
    const enter = (key) => redis.call('SET', key, '1', 'EX', 9, 'NX'); // ! fixedValue
    export async function print(work) {
      if (!(await enter('printer'))) return;
      try { await work(); } finally { await redis.del('printer'); }
    }`,
  'a leader that is new, or has looked at the owner': `${START}
    const me = randomUUID();
    export async function isLeader() {
      if (!(await redis.set('leader', me, 'EX', 9, 'NX')) && (await redis.get('leader')) !== me) return false;
      return redis.expire('leader', 9); // ! compareThenRenew
    }`,
});
