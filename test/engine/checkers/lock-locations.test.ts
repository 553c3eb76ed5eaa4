/** Locks in places where people put them: prototypes, routes, objects that a framework takes apart. */
import { expectMarked, START } from './analyzed.ts';

expectMarked(['blindDelete', 'checkThenSet', 'compareInClient', 'compareThenRenew', 'nonAtomicExpiry'], {
  'callbacks that are bound to their object': `${START}
    function Captain(crew) {
      this.id = randomUUID();
      this.ship = 'captain:' + crew;
    }
    Captain.prototype.commands = function (done) {
      redis.get(this.ship, function (error, id) { done(error, id === this.id); }.bind(this));
    };
    Captain.prototype.stay = function () {
      this.commands(function (error, mine) {
        if (mine) redis.pexpire(this.ship, 9000); // ! compareThenRenew
      }.bind(this));
    };
    Captain.prototype.rise = function () {
      redis.set(this.ship, this.id, 'PX', 9000, 'NX', function (error, reply) {
        if (reply) setInterval(Captain.prototype.stay.bind(this), 3000);
      }.bind(this));
    };
    Captain.prototype.retire = function () {
      this.commands(function (error, mine) {
        if (mine) redis.del(this.ship); // ! compareInClient
      }.bind(this));
    };
    module.exports = Captain;`,
  'one route takes the lock, another one gives it back': `${START}
    router.post('/lock', async (request, response) => {
      const { page } = request.body;
      if (await redis.get(page)) return response.json({ mine: false });
      const id = randomUUID();
      await redis.setex(page, 60, id); // ! checkThenSet
      response.json({ mine: true, id });
    });
    router.post('/unlock', async (request, response) => {
      const { page, id } = request.body;
      if ((await redis.get(page)) === id) await redis.del(page); // ! compareInClient
      response.end();
    });`,
  'a file that makes a class for a framework, and a table with unknown names': `${START}
    module.exports = (app) => class Prizes extends app.Controller {
      async draw() {
        const prizes = {};
        (await this.ctx.service.prizes()).forEach((prize) => { prizes[prize.rank] = prize; });
        if (!(await redis.setnx('lock', 'x'))) return; // ! nonAtomicExpiry
        await redis.expire('lock', 5);
        const prize = prizes[this.ctx.query.rank];
        if (prize.left > 0) await this.ctx.service.give(prize);
        await redis.del('lock'); // ! blindDelete
      }
    };`,
  'a getter of an object that a framework adds to its own': `
    const LOCKS = Symbol('locks');
    module.exports = {
      get locks() {
        this[LOCKS] ??= {
          lock: (key, value) => this.redis.set(key, value, 'EX', 30, 'NX'),
          unlock: (key) => this.redis.del(key), // ! blindDelete
        };
        return this[LOCKS];
      },
    };`,
  'no word says that others are kept out, but they are': `${START}
    export async function oneAtATime(request, response, next) {
      const key = 'user:' + request.user;
      if (await redis.get(key)) throw new Error('Please wait');
      await redis.set(key, 'active', 'EX', 30); // ! checkThenSet
      response.on('finish', () => redis.del(key)); // ! blindDelete
      next();
    }`,
  'a page that is kept and thrown away is no lock': `${START}
    export async function show(id, render) {
      const key = 'page:' + id;
      const kept = await redis.get(key);
      if (kept) return kept;
      const page = await render(id);
      await redis.set(key, page, 'EX', 30);
      if (page.isDraft) await redis.del(key);
      return page;
    }`,
  'two functions take a lock with the same helper': `${START}
    const setnx = (key, value) => new Promise((resolve) => redis.setnx(key, value, (error, reply) => resolve(reply)));
    export async function lock(key) {
      const mine = await setnx(key, randomUUID()); // ! nonAtomicExpiry
      if (mine) await redis.expire(key, 30);
      return mine;
    }
    export async function lockLong(key) {
      const mine = await setnx(key, randomUUID()); // ! nonAtomicExpiry
      if (mine) await redis.expire(key, 900);
      return mine;
    }`,
});

expectMarked(['fixedValue', 'blindDelete'], {
  'a Redis that speaks HTTP gets its commands by a function that puts the address together': `
    const base = process.env.UPSTASH_REDIS_REST_URL;
    async function redis(command, ...words) {
      const url = \`\${base}/\${command}/\${words.map((word) => encodeURIComponent(String(word))).join('/')}\`;
      const reply = await fetch(url, { headers: { Authorization: 'Bearer ' + process.env.TOKEN } });
      if (!reply.ok) throw new Error(\`\${command}: \${reply.status}\`);
      return (await reply.json()).result;
    }
    export async function print(page, work) {
      if (!(await redis('set', 'page:' + page, 'x', 'EX', 30, 'NX'))) return; // ! fixedValue
      try { await work(page); } finally { await redis('del', 'page:' + page); } // ! blindDelete
    }`,
  'the same function, in a file that cannot be read': `
    import { redis } from 'our-redis';
    export async function print(page, work) {
      if (!(await redis('set', 'page:' + page, 'x', 'EX', 30, 'NX'))) return; // ! fixedValue
      try { await work(page); } finally { await redis('del', 'page:' + page); } // ! blindDelete
    }`,
  'a Redis that speaks HTTP gets its commands by fetch': `
    const url = process.env.UPSTASH_REDIS_REST_URL;
    const headers = { Authorization: 'Bearer ' + process.env.UPSTASH_REDIS_REST_TOKEN };
    export async function lockJob(job) {
      const reply = await fetch(\`\${url}/set/job:\${encodeURIComponent(job)}/1?NX=true&EX=60\`, { headers }); // ! fixedValue
      return (await reply.json()).result === 'OK';
    }
    export const unlockJob = (job) => fetch(\`\${url}/del/job:\${encodeURIComponent(job)}\`, { headers }); // ! blindDelete
    async function send(...command) {
      const reply = await fetch(url, { method: 'POST', headers, body: JSON.stringify(command) });
      return (await reply.json()).result;
    }
    export async function print(page, work) {
      if ((await send('SET', 'page:' + page, 'x', 'EX', 30, 'NX')) !== 'OK') return; // ! fixedValue
      try { await work(page); } finally { await send('DEL', 'page:' + page); } // ! blindDelete
    }`,
});

expectMarked(['compareInClient'], {
  'locks are kept in memory while Redis is away': `${START}
    const held = new Map();
    let offline = null;
    async function isOffline(check) {
      if (offline === null) {
        offline = !(await check());
        if (offline) console.warn('no Redis');
      }
      return offline;
    }
    export async function leave(desk, clerk, check) {
      const key = 'lock:' + desk;
      if (await isOffline(check)) return held.delete(key);
      if ((await redis.get(key)) !== clerk) return false;
      await redis.del(key); // ! compareInClient
      return true;
    }`,
});

expectMarked(['fixedValue', 'businessValue', 'weakToken', 'nonAtomicExpiry'], {
  'accounts that are locked out, and let in again': `${START}
    export async function fail(user) {
      const tries = await redis.incr('lockout:' + user);
      if (tries === 1) await redis.expire('lockout:' + user, 900);
      if (tries >= 5) await redis.set('lockout:until:' + user, '1', 'EX', 900, 'NX');
      return tries;
    }
    export const adminUnlock = (user) => redis.del('lockout:' + user, 'lockout:until:' + user);`,
  'the value repeats the key and the TTL, so it tells nobody': `${START}
    const tryLock = async (job, seconds) =>
      (await redis.set(job, job + ':' + seconds, 'EX', seconds, 'NX')) === 'OK'; // ! businessValue
    export const lockJob = (name) => tryLock('cron:' + name, 60);
    export const unlockJob = (name) => redis.del('cron:' + name);`,
  'a user and a time tell who holds the seat, where the release looks': `${START}
    export const hold = async (seat, userId) => {
      const value = userId + ':' + Date.now();
      return (await redis.set('seat:lock:' + seat, value, 'EX', 60, 'NX')) === 'OK' ? value : null;
    };
    export const release = (seat, value) => redis.eval(UNLOCK, 1, 'seat:lock:' + seat, value);`,
  'the same, where another request may also find it taken': `${START}
    export async function show(room, film) {
      const shown = JSON.stringify({ film: film.id, at: Date.now() });
      if (!(await redis.set('lock:room:' + room, shown, 'NX'))) return false; // ! nonAtomicExpiry
      return redis.expire('lock:room:' + room, 60);
    }
    export async function close(room, film) {
      const shown = JSON.parse(await redis.get('lock:room:' + room));
      if (shown.film === film.id) await redis.del('lock:room:' + room);
    }`,
});

expectMarked(['uncheckedAcquire', 'setWithoutNx'], {
  'a lock service that stores a new token over whatever is there, and always says yes': `${START}
    import { store } from './store';
    export class Desks {
      async tryLock(desk) {
        const key = 'lock:' + desk;
        try {
          await store.set(key, randomUUID(), 5000); // ! setWithoutNx
          return true;
        } catch { return false; }
      }
      async unlock(desk) { await store.del('lock:' + desk); }
    }`,
  'the helper answers, and its caller does not listen': `${START}
    async function tryLock(key) {
      const token = randomUUID();
      return (await redis.set(key, token, 'PX', 5000, 'NX')) === 'OK' ? token : null;
    }
    export async function accept(game, store) {
      const token = await tryLock('game:' + game); // ! uncheckedAcquire
      try {
        await store.finish(game);
      } finally {
        if (token) await redis.eval(UNLOCK, 1, 'game:' + game, token);
      }
    }`,
  'one of several jobs is refused, and the others run': `${START}
    async function run(name, job) {
      const token = randomUUID();
      if ((await redis.set('job:' + name, token, 'EX', 60, 'NX')) !== 'OK') return;
      try { await job(); } finally { await redis.eval(UNLOCK, 1, 'job:' + name, token); }
    }
    export function start(jobs) {
      for (const name of ['mail', 'bills', 'stock']) void run(name, jobs[name]);
    }`,
  'a plain SET always returns OK': `${START}
    export async function exclusive(name, work) {
      const token = randomUUID();
      if (!(await redis.set('lock:' + name, token, 'PX', 5000))) throw new Error('busy'); // ! setWithoutNx
      try {
        return await work();
      } finally {
        if ((await redis.get('lock:' + name)) === token) await redis.del('lock:' + name);
      }
    }`,
  'whoever has waited in vain works all the same': `${START}
    export async function once(id, work) {
      const mine = await redis.set('lock:' + id, randomUUID(), 'EX', 30, 'NX'); // ! uncheckedAcquire
      if (!mine)
        for (let round = 0; round < 5; round++) {
          const result = await redis.get('result:' + id);
          if (result) return result;
        }
      const result = await work(id);
      await redis.set('result:' + id, result, 'EX', 600);
      await redis.del('lock:' + id);
      return result;
    }`,
});

expectMarked(['blindDelete', 'blindRenew', 'businessValue', 'deleteAfterLost', 'uncheckedAcquire'], {
  'a plain DEL after a renewal that was told of the loss': `${START}
    export async function work(job) {
      const token = randomUUID();
      if (!(await redis.set('lock:' + job, token, 'PX', 9000, 'NX'))) return;
      const timer = setInterval(async () => {
        if (!(await redis.eval(EXTEND, 1, 'lock:' + job, token, 9000))) clearInterval(timer);
      }, 3000);
      try { await run(job); } finally {
        clearInterval(timer);
        await redis.del('lock:' + job); // ! blindDelete
      }
    }`,
  'a DEL for any key beside locks that are given back by a script': `${START}
    export class Store {
      async acquire(key) {
        const token = randomUUID();
        return (await redis.set(key, token, 'PX', 9000, 'NX')) ? token : null;
      }
      release(key, token) { return redis.eval(UNLOCK, 1, key, token); }
      async del(key) { await redis.del(key); }
    }`,
  'a prefix that all keys of a service begin with': `${START}
    export class Queue {
      constructor(prefix) { this.prefix = prefix; }
      async lock(name, token) { return (await redis.set(this.prefix + name, token, 'PX', 9000, 'NX')) === 'OK'; }
      unlock(name, token) { return redis.eval(UNLOCK, 1, this.prefix + name, token); }
      async register(worker) {
        await redis.hset(this.prefix + 'workers', worker, 1);
        await redis.pexpire(this.prefix + 'workers', 9000);
      }
      async clear() { await redis.del(...(await redis.keys(this.prefix + '*'))); }
    }`,
  'a page that a person holds from one message to the next': `${START}
    export function serve(socket) {
      socket.on('open', async ({ page }) => {
        const mine = await redis.set('page:' + page, socket.userId, 'EX', 300, 'NX');
        socket.emit(mine ? 'opened' : 'taken');
      });
      socket.on('close', async ({ page }) => {
        if ((await redis.get('page:' + page)) === socket.userId) await redis.del('page:' + page);
      });
    }`,
  'a cache that one request fills, while the others wait for it': `${START}
    export async function cached(key, load) {
      const token = randomUUID();
      if (!(await redis.set('fill:lock:' + key, token, 'EX', 9, 'NX'))) {
        await sleep(100);
        const found = await redis.get(key);
        if (found) return found;
      }
      try {
        const value = await load();
        await redis.set(key, value, 'EX', 60);
        return value;
      } finally { await redis.eval(UNLOCK, 1, 'fill:lock:' + key, token); }
    }`,
  'a timer that the process does not wait for': `${START}
    let leads = false;
    let timer = null;
    const token = randomUUID();
    async function tick() {
      if (leads) leads = (await redis.eval(EXTEND, 1, 'leader', token, 9000)) === 1;
      else leads = (await redis.set('leader', token, 'PX', 9000, 'NX')) === 'OK';
    }
    export function start() {
      tick();
      timer = setInterval(tick, 3000);
      if (timer.unref) timer.unref();
    }
    export const isLeader = () => leads;`,
});

expectMarked(['setWithoutNx', 'fixedValue'], {
  'a lock function that overwrites the lock of whoever has it': `${START}
    export async function acquireLock(key) {
      return (await redis.setex('lock:' + key, 30, '1')) === 'OK'; // ! fixedValue setWithoutNx
    }
    export const releaseLock = (key) => redis.del('lock:' + key);`,
});

expectMarked(['uncheckedAcquire', 'fixedValue', 'blindDelete'], {
  'several jobs, each with its own lock, that is written to while they work': `${START}
    export const all = (jobs) => Promise.all(jobs.map(async (job) => {
      const token = randomUUID();
      if (!(await redis.set('lock:' + job.id, token, 'PX', 9000, 'NX'))) return;
      try { await begin(job, token); } finally { await redis.eval(UNLOCK, 1, 'lock:' + job.id, token); }
    }));
    async function begin(job, token) {
      await redis.eval(EXTEND, 1, 'lock:' + job.id, token, 60000);
      await build(job.size);
    }`,
  'a number that is set and counted up': `${START}
    export async function next(account) {
      const key = 'sequence:lock:' + account;
      if (await redis.set(key, '7', 'EX', 60, 'NX')) return 7;
      return redis.incr(key);
    }
    export const forget = (account) => redis.del('sequence:lock:' + account);`,
});
