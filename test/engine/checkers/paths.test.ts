/** What stands before and around a lock must not hide it: a user would be told that all is well. */
import { expectMarked, START } from './analyzed.ts';

expectMarked(['fixedValue', 'blindDelete'], {
  'settings that are read with defaults, before anything else': `${START}
    import { z } from 'zod';
    const shape = z.object({
      isQuiet: z.preprocess((value) => (value === undefined ? true : value === 'yes'), z.boolean()),
      names: z.string().transform((value) => value.split(',').filter(Boolean)),
    });
    const read = shape.safeParse(process.env);
    if (!read.success) process.exit(1);
    const settings = read.data;
    export async function sit(desk, work) {
      const key = settings.names[0] + ':lock:' + desk;
      if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      try { await work(); } finally { await redis.del(key); } // ! blindDelete
    }`,
  'amounts that are nothing, as far as can be seen, and a lock for when they are more': `${START}
    const meals = ['lunch', 'dinner'];
    const amount = (price) => (typeof price === 'number' ? price : 0);
    const owedIn = (bill) => {
      const owed = {};
      for (const meal of meals) if (amount(bill?.[meal]) > 9) owed[meal] = bill[meal];
      return owed;
    };
    export async function pay(desk, work) {
      const name = 'pay:' + desk;
      const key = name + ':lock';
      const owed = owedIn(work.isOpen ? {} : null);
      if (meals.some((meal) => amount(owed[meal]) > 0)) {
        if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
        try { await work.pay(owed); } finally { await redis.del(key); } // ! blindDelete
      }
    }`,
  'work in batches, until a list is empty': `${START}
    export async function drain(work) {
      if (!(await redis.set('lock:drain', '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      let isLost = false;
      try {
        while (!isLost) {
          const jobs = (await work.next(10)).map(({ id }) => ({ job: id }));
          if (jobs.length === 0) break;
          await work.run(jobs[jobs.length - 1].job);
        }
      } finally { await redis.del('lock:drain'); } // ! blindDelete
    }`,
  'one of several servers, told by the key': `${START}
    const servers = [new Redis(1), new Redis(2)];
    export async function sit(desk, work) {
      const server = servers[hash(desk) % servers.length];
      if (!(await server.set('lock:' + desk, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      try { await work(); } finally { await server.del('lock:' + desk); } // ! blindDelete
    }`,
  'a service that closes on a signal, and no longer listens then': `${START}
    class Desk {
      constructor(name) {
        this.name = 'lock:' + name;
        process.on('SIGTERM', this.close);
      }
      close = async () => {
        process.removeListener('SIGTERM', this.close);
        await this.leave();
      };
      sit = async () => (await redis.set(this.name, '1', 'EX', 9, 'NX')) === 'OK'; // ! fixedValue
      leave = () => redis.del(this.name); // ! blindDelete
    }
    export default Desk;`,
  'one of many shops is left out when it is locked, and the others are not': `${START}
    export async function sync(shops) {
      for (const { id } of await shops.all()) {
        if (await redis.get('sync-lock:' + id)) continue;
        await redis.setex('sync-lock:' + id, 300, '1'); // ! fixedValue
        try { await shops.sync(id); } finally { await redis.del('sync-lock:' + id); } // ! blindDelete
      }
    }`,
  'a lock in memory takes the place of the one in Redis, where there is none': `${START}
    import { store } from './store';
    import { memory } from './memory';
    export async function lock(desk) {
      if (store) {
        if (!(await store.set('lock:' + desk, '1', 'EX', 9, 'NX'))) throw new Error('busy'); // ! fixedValue
        return async () => { await store.del('lock:' + desk); }; // ! blindDelete
      } else {
        const mine = await memory.acquire(desk);
        return () => mine.release();
      }
    }`,
  'a release that gets no answer, and a plain DEL in its place': `${START}
    export async function sit(desk, work) {
      const mine = randomUUID();
      if ((await redis.set('lock:' + desk, mine, 'EX', 9, 'NX')) !== 'OK') return;
      await work();
      try {
        await redis.eval(UNLOCK, 1, 'lock:' + desk, mine);
      } catch {
        await redis.del('lock:' + desk); // ! blindDelete
      }
    }`,
  'what a request leaves out is usually there': `${START}
    export async function POST(request) {
      const desk = String((await request.json())?.desk || '');
      if (!desk) return new Response('no desk', { status: 400 });
      if (!(await redis.set('desk:lock:' + desk, '1', 'EX', 9, 'NX'))) return new Response('busy'); // ! fixedValue
      try { return await sit(desk); } finally { await redis.del('desk:lock:' + desk); } // ! blindDelete
    }`,
  'a signature is checked in a list of secrets': `${START}
    export async function webhook(request, secrets) {
      const good = secrets.some((secret) => request.headers.signature === sign(secret, request.body));
      if (!good) return 'wrong signature';
      const key = 'lock:event:' + request.body.id;
      if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return 'busy'; // ! fixedValue
      try { await handle(request.body); } finally { await redis.del(key); } // ! blindDelete
    }`,
  'a token that comes with more': `${START}
    export async function sit(desk, user, work) {
      const token = await sessions.getUserToken(user);
      if (!token.data.isValid) return;
      if (!(await redis.set('lock:' + desk, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      try { await work(); } finally { await redis.del('lock:' + desk); } // ! blindDelete
    }`,
  'a client that a build does without': `
    import { Redis } from 'ioredis';
    const isBuild = process.env.PHASE === 'build';
    const store = isBuild ? null : new Redis();
    export async function lock(desk) {
      if (!store) return true;
      return (await store.set('lock:' + desk, '1', 'EX', 9, 'NX')) === 'OK'; // ! fixedValue
    }
    export async function unlock(desk) { if (store) await store.del('lock:' + desk); } // ! blindDelete`,
  'a stand-in for Redis that is made where there is none': `
    import { Redis } from '@upstash/redis';
    let store;
    if (process.env.REDIS_URL) {
      store = Redis.fromEnv();
    } else {
      const kept = new Map();
      store = { set: async (key, value, options) => kept.set(key, value, options), del: async (key) => kept.delete(key) };
    }
    export const lock = async (desk) => (await store.set('lock:' + desk, '1', { nx: true, ex: 9 })) === 'OK'; // ! fixedValue
    export const unlock = (desk) => store.del('lock:' + desk); // ! blindDelete`,
  'a client that an option brings, where the default brings none': `
    module.exports = class Desks {
      constructor(options = {}) { this.getClient = options.getClient || (() => null); }
      get client() { return this.getClient(); }
      async lock(desk) {
        if (!this.client) return false;
        return (await this.client.set('lock:' + desk, '1', { NX: true, EX: 9 })) === 'OK'; // ! fixedValue
      }
      async unlock(desk) { if (this.client) await this.client.del('lock:' + desk); } // ! blindDelete
    };`,
  'a client that is handed over after the object was made': `
    module.exports = () => {
      let client;
      const init = (given) => { client = given; };
      const lock = async (desk) => {
        if (!client) throw new Error('not ready');
        return (await client.set('lock:' + desk, '1', 'EX', 9, 'NX')) === 'OK'; // ! fixedValue
      };
      const unlock = async (desk) => { if (client) await client.del('lock:' + desk); }; // ! blindDelete
      return { init, lock, unlock };
    };`,
  'a client that another file puts into an object, and that is asked for first': `
    class Api { store: Store; }
    declare module globalThis { let api: Api; }
    const api = new Api();
    function client() {
      if (api.store) { return api.store.client; } else { throw new Error('not connected'); }
    }
    export namespace desks {
      export const lock = async (desk) => (await client().set('lock:' + desk, '1', 'EX', 9, 'NX')) === 'OK'; // ! fixedValue
      export const unlock = (desk) => client().del('lock:' + desk); // ! blindDelete
    }`,
  'a TTL that may be left out': `${START}
    export async function lock(desk, seconds = 0) {
      if (seconds) return (await redis.set('lock:' + desk, 'x', 'EX', seconds, 'NX')) === 'OK'; // ! fixedValue
      return false;
    }
    export const unlock = (desk) => redis.del('lock:' + desk); // ! blindDelete`,
  'the name of a holder that may be left out, when the lock is taken and when it is given back': `${START}
    export const lock = async (desk, owner) => (await redis.set('lock:' + desk, owner ? owner.id : 'x', 'EX', 9, 'NX')) === 'OK'; // ! fixedValue
    export async function unlock(desk, owner) {
      if (owner) await redis.eval(UNLOCK, 1, 'lock:' + desk, owner.id);
      else await redis.del('lock:' + desk); // ! blindDelete
    }`,
  'a release without a token, which ends the function': `${START}
    export const lock = async (desk, token = 'x') => (await redis.set('lock:' + desk, token, 'EX', 9, 'NX')) === 'OK'; // ! fixedValue
    export async function unlock(desk, token) {
      if (!token) {
        await redis.del('lock:' + desk); // ! blindDelete
        return;
      }
      await redis.eval(UNLOCK, 1, 'lock:' + desk, token);
    }`,
  'the job gives it back, unless it could not be sent': `${START}
    export async function render(request, response) {
      const key = 'lock:render:' + request.user;
      if (!(await redis.set(key, '1', 'EX', 300, 'NX'))) return response.send('busy'); // ! fixedValue
      try {
        const job = await jobs.send({ key, text: request.text });
        return response.json({ id: job.id });
      } catch (error) {
        await redis.del(key); // ! blindDelete
        return response.send('failed');
      }
    }`,
  'each guard of a long function gives it back': `${START}
    export async function answer(message) {
      const key = 'lock:answer:' + message.user;
      if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return; // ! fixedValue
      const words = [];
      ${Array.from('abcdefghijk', (part) => `if (message.${part}) words.push('${part}');`).join('\n      ')}
      ${Array.from('vwxyz', (part) => `if (message.${part}) { await redis.del(key); return; } // ! blindDelete`).join('\n      ')}
      await send(words);
      await redis.del(key); // ! blindDelete
    }`,
  'an answer that comes from somebody who is not seen': `${START}
    const asked = new Map();
    export async function draw(user) {
      const key = 'lock:draw:' + user;
      if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      const answer = await new Promise((resolve) => asked.set(user, resolve));
      await pay(user, answer);
      await redis.del(key); // ! blindDelete
    }`,
  'keys are looked through before': `${START}
    export async function clean(room) {
      const [cursor, found] = await redis.scan('0', 'MATCH', 'old:*');
      if (found.length === 0) return;
      if (!(await redis.set('lock:' + room, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      await sweep(cursor);
      await redis.del('lock:' + room); // ! blindDelete
    }`,
  'a handler that is deep in a function which never gets there': `${START}
    export async function play(message) {
      const game = await open(message);
      if (game.state !== 'new') return;
      while (!game.isReady()) await game.wait();
      game.players.on('ready', () => {
        game.board.on('move', async (move) => {
          const key = 'lock:move:' + game.id;
          if (!(await redis.set(key, '1', 'EX', 5, 'NX'))) return; // ! fixedValue
          try { await game.apply(move); } finally { await redis.del(key); } // ! blindDelete
        });
      });
    }`,
});

expectMarked(['nonAtomicExpiry'], {
  'only its TTL ends the lock, and that comes late': `${START}
    export async function send(user) {
      if (!(await redis.setnx('lock:mail:' + user, '1'))) return; // ! nonAtomicExpiry
      await redis.expire('lock:mail:' + user, 60);
      await mail(user);
    }`,
});

expectMarked(['compareInClient'], {
  'a script that writes the same value again renews the lock': `${START}
    const RENEW = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1";
    export const take = async (desk, owner) => (await redis.set('desk:' + desk, owner, 'PX', 900, 'NX')) === 'OK';
    export const renew = async (desk, owner) => (await redis.eval(RENEW, 2, 'desk:' + desk, 'row:' + desk, owner, 900)) === 1;
    export async function release(desk, owner) {
      if ((await redis.get('desk:' + desk)) === owner) await redis.del('desk:' + desk); // ! compareInClient
    }`,
});

expectMarked(['leavesLocked', 'uncheckedRelease'], {
  'given back only when the work fails, a lock is meant to stay': `${START}
    export async function render(user) {
      const token = randomUUID();
      if (!(await redis.set('lock:render:' + user, token, 'EX', 300, 'NX'))) return;
      try { await jobs.send(user); } catch { await redis.eval(UNLOCK, 1, 'lock:render:' + user, token); }
    }`,
});

expectMarked(['checkThenSet', 'setWithoutNx'], {
  'only its TTL ends the lock, but two can take it': `${START}
    export async function send(user) {
      if (await redis.exists('lock:mail:' + user)) return;
      await redis.set('lock:mail:' + user, '1', 'EX', 60); // ! checkThenSet
      await mail(user);
    }`,
  'a token for each holder, and a SET that takes it from the one before': `${START}
    export class Locks {
      async acquireLock(desk) {
        const token = randomUUID();
        const taken = await redis.set('lock:' + desk, token, 'EX', 9); // ! setWithoutNx
        if (taken) return token;
        throw new Error('busy');
      }
      async releaseLock(desk, token) { return redis.eval(UNLOCK, 1, 'lock:' + desk, token); }
      async withLock(desk, work) {
        const token = await this.acquireLock(desk);
        try { return await work(); } finally { await this.releaseLock(desk, token); }
      }
    }`,
});

expectMarked(['blindRenew', 'weakToken'], {
  'a result is kept beside its lock, under the same name without an end': `${START}
    export class Answers {
      async acquireLock(question) {
        const token = randomUUID();
        return (await redis.set(question + ':lock', token, 'EX', 9, 'NX')) === 'OK' ? token : null;
      }
      async complete(question, answer, token) {
        await redis.set(question, answer, 'EX', 900);
        await redis.eval(UNLOCK, 1, question + ':lock', token);
      }
    }`,
  'nobody asks for the value of a lock that is only extended': `${START}
    export const acquireLock = async (member) =>
      (await redis.set('lock:' + member, String(Date.now()), 'EX', 30, 'NX')) === 'OK';
    export const extendLock = (member) => redis.expire('lock:' + member, 30); // ! blindRenew`,
});
