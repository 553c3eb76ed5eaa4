/** A lock whose two halves stand apart, in each form that a JavaScript module gives them: both must be seen as one. */
import { expectMarked, START } from './analyzed.ts';

expectMarked(
  [
    'blindDelete',
    'compareInClient',
    'fixedValue',
    'missingExpiry',
    'nonAtomicExpiry',
    'uncheckedAcquire',
    'uncheckedRelease',
    'weakToken',
  ],
  {
    'a factory that returns both halves': `${START}
    export function createLock(key) {
      return {
        acquire: async () => (await redis.set(key, '1', 'PX', 1000, 'NX')) === 'OK', // ! fixedValue
        release: async () => { await redis.del(key); }, // ! blindDelete
      };
    }`,
    'a function that only takes the lock, and calls itself so': `${START}
    export async function lock(desk) {
      const mine = await redis.setnx(desk, 'x'); // ! nonAtomicExpiry
      await redis.expire(desk, 9);
      return !!mine;
    }`,
    'the answer of a release is dropped by the caller': `${START}
    const free = (desk, mine) => redis.eval(UNLOCK, 1, desk, mine);
    export async function sit(desk, work) {
      const mine = randomUUID();
      if ((await redis.set(desk, mine, 'EX', 9, 'NX')) !== 'OK') return;
      try { await work(); } finally { await free(desk, mine); } // ! uncheckedRelease
    }`,
    'a factory that remembers whether it holds the lock': `${START}
    module.exports = function desk({ id }) {
      let held = false;
      async function grab() {
        held = (await redis.set('desk:' + id, process.pid, 'EX', 5, 'NX')) === 'OK'; // ! weakToken
        return held;
      }
      async function free() {
        if (held) await redis.del('desk:' + id); // ! blindDelete
        held = false;
      }
      return { grab, free };
    };`,
    'a constructor function with methods on its prototype': `${START}
    function Lock(name) { this.name = name; }
    Lock.prototype.acquire = function (done) {
      redis.set(this.name, 'x', 'EX', 10, 'NX', (error, reply) => done(error, reply === 'OK')); // ! fixedValue
    };
    Lock.prototype.release = function (done) { redis.del(this.name, done); }; // ! blindDelete
    module.exports = Lock;`,
    'the same within a function that keeps its names to itself': `${START}
    (function () {
      function Lock(name) { this.name = name; }
      Lock.prototype.acquire = function (done) {
        redis.set(this.name, 'x', 'EX', 10, 'NX', (error, reply) => done(error, reply === 'OK')); // ! fixedValue
      };
      Lock.prototype.release = function (done) { redis.del(this.name, done); }; // ! blindDelete
      module.exports = Lock;
    }).call(this);`,
    'hooks before and after a job, in a class that is named after its lock': `${START}
    export class JobLock {
      constructor(job) { this.job = job; }
      async before() {
        const reply = await redis.set('job:' + this.job, '1', 'EX', 60, 'NX'); // ! fixedValue
        return !!reply && reply.toString().toUpperCase() === 'OK';
      }
      async after() { await redis.del('job:' + this.job); } // ! blindDelete
    }`,
    'a helper that extends any key says nothing of locks': `${START}
    export const acquireLock = (id) => redis.set('lock:' + id, randomUUID(), 'EX', 9, 'NX');
    export const releaseLock = (id, token) => redis.eval(UNLOCK, 1, 'lock:' + id, token);
    export const expire = (key, seconds) => redis.expire(key, seconds);`,
    'a stock that is filled once, and scripts that can not be read: they are given several keys': `${START}
    const read = (name) => readFileSync(join(__dirname, name), 'utf8');
    export class Stock {
      constructor(redis) {
        this.redis = redis;
        redis.defineCommand('giveBack', { numberOfKeys: 2, lua: read('give-back.lua') });
      }
      fill(product, amount) { return this.redis.set('stock:' + product, amount, 'NX'); }
      release(product, order) { return this.redis.giveBack('stock:' + product, 'order:' + order, order); }
    }`,
    'a client that may be away: both halves ask for it first': `${START}
    let store = null;
    const slots = new Map();
    try {
      const Redis = require('ioredis');
      store = new Redis(process.env.REDIS_URL);
      store.connect().catch(() => { store = null; });
    } catch { console.warn('alone'); }
    async function acquire(key) {
      if (store) return (await store.set(key, '1', 'EX', 60, 'NX')) === 'OK'; // ! fixedValue
      if (slots.has(key)) return false;
      slots.set(key, true);
      return true;
    }
    async function release(key) {
      if (store) {
        await store.del(key); // ! blindDelete
        return;
      }
      slots.delete(key);
    }
    module.exports = { acquire, release };`,
    'a request is free again when it failed, and only then: all that can be seen is how it fails': `${START}
    export async function refund(id, chargeId, pay) {
      const key = 'refund:' + id;
      if ((await redis.set(key, '1', 'EX', 86400, 'NX')) !== 'OK') throw new Error('again');
      if (chargeId.length === 0) {
        await redis.del(key);
        throw new Error('which charge?');
      }
      try {
        await pay(chargeId);
        throw new Error('not yet');
      } catch (error) {
        await redis.del(key);
        throw error;
      }
    }`,
    'a transaction can not be cut in two: the lock has its TTL': `${START}
    export async function fill(work) {
      const [[, isFirst]] = await redis.multi().setnx('fill:lock', '1').expire('fill:lock', 60).exec(); // ! fixedValue
      if (isFirst === 0) return;
      await work();
      await redis.del('fill:lock'); // ! blindDelete
    }`,
    'two routes of a server, named by their paths': `${START}
    router.post('/seats/lock', async (req, res) => {
      if (!(await redis.set('seat:' + req.body.seat, req.user.id, 'EX', 300, 'NX'))) return res.sendStatus(409);
      return res.sendStatus(200);
    });
    router.post('/seats/unlock', async (req, res) => {
      await redis.del('seat:' + req.body.seat); // ! blindDelete
      return res.sendStatus(200);
    });
    router.post('/seats/seen', async (req, res) => {
      await redis.set('seen:' + req.body.seat, req.user.id, 'EX', 300, 'NX');
      return res.sendStatus(200);
    });`,
    'each item of a list has a lock of its own': `${START}
    export async function lockSeats(seats, userId) {
      for (const seat of seats)
        if (!(await redis.set('seat:' + seat, userId, 'EX', 300, 'NX'))) throw new Error(seat);
    }
    export async function releaseSeats(seats) {
      for (const seat of seats) await redis.del('seat:' + seat); // ! blindDelete
    }`,
    'a timer that may end with the process is no work': `${START}
    export function stand(job) {
      const me = randomUUID();
      let leads = false;
      const ask = async () => { leads = (await redis.set('leader:' + job, me, 'EX', 9, 'NX')) === 'OK'; };
      const stay = async () => { leads = (await redis.eval(EXTEND, 1, 'leader:' + job, me, 9000)) === 1; };
      return { begin() { void ask(); setInterval(() => void (leads ? stay() : ask()), 3000).unref(); }, leads: () => leads };
    }`,
    'a check of the server under a key that nobody else can know': `${START}
    export async function isWell() {
      const key = 'health:' + Math.random().toString(36);
      const reply = await redis.set(key, 'ping', 'PX', 1000, 'NX');
      await redis.del(key);
      return reply === 'OK';
    }`,
    'a handler that is only kept, for whoever calls it some day': `${START}
    const handlers = new Map();
    const on = (name, handler) => { handlers.set(name, handler); };
    on('renew', async (service) => {
      if (!(await redis.set('renewals', '1', 'EX', 1800, 'NX'))) return; // ! fixedValue
      try { await service.renew(); } finally { await redis.del('renewals'); } // ! blindDelete
    });`,
    'a handler that a response keeps': `${START}
    export async function once(request, response, next) {
      if (!(await redis.set('lock:' + request.id, '1', 'EX', 30, 'NX'))) return response.status(409); // ! fixedValue
      const send = response.json.bind(response);
      response.json = (body) => {
        redis.del('lock:' + request.id).catch(() => undefined); // ! blindDelete
        return send(body);
      };
      next();
    }`,
    'a decorator of methods': `${START}
    export const Once = (name) => (target, method, descriptor) => {
      const work = descriptor.value;
      descriptor.value = async function (...args) {
        if (!(await redis.set('job:' + name, '1', 'EX', 30, 'NX'))) return; // ! fixedValue
        try { await work.apply(this, args); } finally { await redis.del('job:' + name); } // ! blindDelete
      };
      return descriptor;
    };`,
    'checks before the lock that throw by a helper': `${START}
    export class Desk {
      throwIfLate(at) { throw new Error('late ' + at); }
      async move(seat, at, save) {
        if (at <= seat.at) { this.throwIfLate(at); }
        if (!(await redis.set('seat:' + seat.id, 'moving', 'EX', 30, 'NX'))) return false; // ! fixedValue
        try { await save(seat); } finally { await redis.del('seat:' + seat.id); } // ! blindDelete
        return true;
      }
    }`,
    'redlock with callbacks': `${START}
    const redlock = new (require('redlock'))([redis]);
    export function pay(id, charge, done) {
      redlock.lock('pay:' + id, 1000, (error, lock) => {
        if (error) return done(error);
        charge(id, (failure) => lock.unlock(() => done(failure)));
      });
    }`,
    'replies of several servers are counted': `${START}
    export class Quorum {
      constructor(clients) { this.clients = clients; }
      async acquire(key) {
        const token = randomUUID();
        const replies = await Promise.allSettled(this.clients.map((client) => client.set(key, token, 'PX', 9000, 'NX')));
        if (replies.filter(({ value }) => value === 'OK').length > this.clients.length / 2) return token;
        await this.release(key, token);
        return null;
      }
      async release(key, token) {
        const replies = await Promise.allSettled(this.clients.map((client) => client.eval(UNLOCK, 1, key, token)));
        return replies.filter(({ value }) => value === 1).length > this.clients.length / 2;
      }
    }`,
  },
);
