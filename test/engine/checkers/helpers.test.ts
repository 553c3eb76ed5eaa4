/** Locks behind the small helpers that every house has: what they hide from a reader, they must not hide from the linter. */
import { expectMarked, START } from './analyzed.ts';

expectMarked(
  ['blindDelete', 'compareInClient', 'compareThenRenew', 'fixedValue', 'sharedToken', 'uncheckedAcquire'],
  {
    'one function sends all commands: the place to mend is where the command is named': `${START}
    const send = (...words) => redis.call(...words);
    export async function print(page, work) {
      if ((await send('SET', page, 'x', 'NX', 'EX', 30)) !== 'OK') return; // ! fixedValue
      try { await work(page); } finally { await send('DEL', page); } // ! blindDelete
    }`,
    'whoever has waited long enough does the work without the lock': `${START}
    export async function alone(seat, work) {
      const end = Date.now() + 5000;
      const token = randomUUID();
      while (Date.now() < end) {
        if ((await redis.set(seat, token, 'PX', 8000, 'NX')) === 'OK') { // ! uncheckedAcquire
          try { return await work(); } finally { await redis.eval(UNLOCK, 1, seat, token); }
        }
        await sleep(50);
      }
      return work();
    }`,
    'helpers that nobody can read are known by their names': `${START}
    import { setIfNotExistsWithExpiry, deleteRedisKey } from './cache';
    export async function print(page, work) {
      const lockKey = 'print:' + page;
      if (!(await setIfNotExistsWithExpiry(lockKey, 'x', 30))) return; // ! fixedValue
      try { await work(); } finally { await deleteRedisKey(lockKey); } // ! blindDelete
    }`,
    'a release in a finally that the caller may switch off': `${START}
    export async function print(page, work, options) {
      if (!(await redis.set('page:' + page, 'x', 'EX', 30, 'NX'))) return; // ! fixedValue
      try { await work(); } finally { if (!options.keep) await redis.del('page:' + page); } // ! blindDelete
    }`,
    'a release in a finally that only a late request skips': `${START}
    export async function print(page, work) {
      const end = Date.now() + Number(process.env.TTL_MS);
      if (!(await redis.set('page:' + page, 'x', 'EX', 30, 'NX'))) return; // ! fixedValue
      try { await work(); } finally { if (Date.now() < end) await redis.del('page:' + page); } // ! blindDelete
    }`,
    'a subclass that makes the token of its base class a fixed value': `${START}
    class Desks {
      badge() { return randomUUID(); }
      async work(desk, task) {
        const badge = this.badge();
        if (!(await redis.set('desk:' + desk, badge, 'EX', 30, 'NX'))) return; // ! fixedValue
        try { await task(); } finally { await redis.eval(UNLOCK, 1, 'desk:' + desk, badge); }
      }
    }
    export class PlainDesks extends Desks { badge() { return 'x'; } }`,
    'a poller that uses its own id for each of its keys': `${START}
    export class Poller {
      id = randomUUID();
      constructor({ desks }) { this.desks = desks; }
      async poll() {
        for (const desk of this.desks) {
          if (!(await redis.set('desk:' + desk, this.id, 'EX', 30, 'NX'))) continue; // ! sharedToken
          try { await read(desk); } finally { await redis.eval(UNLOCK, 1, 'desk:' + desk, this.id); }
        }
      }
    }`,
    'a cache removes what it has stored': `${START}
    export class Tokens {
      constructor(cache) { this.cache = cache; }
      async fetch(name, load) {
        if (!(await this.cache.setIfNotExist(name + ':lock', 'x', 30))) return null; // ! fixedValue
        try { return await load(name); } finally { await this.cache.remove(name + ':lock'); } // ! blindDelete
      }
    }`,
    'whoever resets a desk has not taken it': `${START}
    export async function serve(desk, mode, work) {
      const token = randomUUID();
      if (mode === 'alone') { if (!(await redis.set('lock:' + desk, token, 'PX', 8000, 'NX'))) return; }
      await work();
      if (mode === 'reset') { await redis.del('lock:' + desk); return; }
      if (mode === 'alone') { if (!(await redis.eval(UNLOCK, 1, 'lock:' + desk, token))) throw new Error('lost'); }
    }`,
    'one lock is given back in several places': `${START}
    export async function answer(chat, store) {
      if ((await redis.set('chat:' + chat, 'x', 'EX', 30, 'NX')) !== 'OK') return 'busy'; // ! fixedValue
      const { isClosed, isMuted } = await store.settings(chat);
      if (isClosed) {
        if (isMuted) {
          await redis.del('chat:' + chat); // ! blindDelete
          return 'muted';
        }
        await redis.del('chat:' + chat); // ! blindDelete
        return 'closed';
      }
      await store.reply(chat);
      await redis.del('chat:' + chat); // ! blindDelete
      return 'done';
    }`,
    'a number that was stored as a text tells who holds the ticket, but too early': `${START}
    const holderOf = async (ticket) => {
      const holder = await redis.get('desk:' + ticket);
      if (holder) return parseInt(holder, 10);
      return null;
    };
    export const take = async (ticket, clerk) =>
      (await redis.set('desk:' + ticket, clerk.toString(), 'EX', 30, 'NX')) === 'OK';
    export async function keep(ticket, clerk) {
      if ((await holderOf(ticket)) !== clerk) return false;
      await redis.expire('desk:' + ticket, 30); // ! compareThenRenew
      return true;
    }
    export async function free(ticket, clerk) {
      if ((await holderOf(ticket)) === clerk) {
        await redis.del('desk:' + ticket); // ! compareInClient
        return true;
      }
      return false;
    }`,
    'the outer catch hears of other failures than the inner one': `${START}
    export async function claim(id, store) {
      if ((await redis.set('claim:' + id, '1', 'EX', 60, 'NX')) !== 'OK') return 'taken'; // ! fixedValue
      try {
        await store.reserve(id);
        try {
          await store.create(id);
        } catch (error) {
          await redis.del('claim:' + id); // ! blindDelete
          return 'failed';
        }
      } catch (error) {
        await redis.del('claim:' + id); // ! blindDelete
        return 'sold out';
      }
      await redis.del('claim:' + id); // ! blindDelete
      return 'yours';
    }`,
    'error and reply in a pair': `${START}
    import { to } from './to';
    export async function take(seat) {
      const [error, reply] = await to(redis.set(seat, randomUUID(), 'PX', 8000, 'NX'));
      return !error && reply !== null;
    }
    export async function free(seat, token) { await redis.eval(UNLOCK, 1, seat, token); }`,
    'whoever is refused may go on where Redis is away, and that is not known here': `${START}
    export class Desk {
      constructor(ready) { ready.connect().then(() => ready.tell()); }
      async take(seat) {
        if ((await redis.set(seat, randomUUID(), 'PX', 8000, 'NX')) === 'OK') return true;
        return redis.status !== 'ready' ? true : false;
      }
      async sell(id, pay) {
        const seat = 'lock:' + id;
        if (!(await this.take(seat))) return;
        try { await pay(id); } finally { await redis.del(seat); } // ! blindDelete
      }
    }`,
    'whoever is refused reads who holds the page, and says so': `${START}
    import { open } from './open';
    export async function edit(page, user, notify) {
      const mine = JSON.stringify({ user, at: randomUUID() });
      if ((await redis.set('edit:' + page, mine, 'EX', 60, 'NX')) !== 'OK') {
        const other = open(await redis.get('edit:' + page));
        if (other) throw new Error(other.user);
      }
      notify(page);
      return mine;
    }
    export const leave = (page, mine) => redis.eval(UNLOCK, 1, 'edit:' + page, mine);`,
    'only the code calls it a lock, and one way out forgets to give it back': `${START}
    export async function answer(chat, load, send) {
      const lockKey = 'answering:' + chat;
      if (!(await redis.set(lockKey, 'x', 'EX', 30, 'NX'))) return; // ! fixedValue
      const { isPaused, text } = await load(chat);
      if (isPaused) return;
      await send(text);
      await redis.del(lockKey); // ! blindDelete
    }`,
    'what the code calls a marker is none, though failures take it back': `${START}
    export async function answer(chat, load, send) {
      const dedupeLockKey = 'answered:' + chat;
      if (!(await redis.set(dedupeLockKey, 'x', 'EX', 30, 'NX'))) return;
      if (await send(await load(chat))) return;
      await redis.del(dedupeLockKey);
    }`,
    'whoever is locked out holds no lock': `${START}
    const lockedKey = (user) => 'out:' + user;
    export async function fail(user, tries) {
      if (tries < 5) return false;
      await redis.set(lockedKey(user), '1', 'EX', 900, 'NX');
      return true;
    }
    export async function welcome(user) {
      await redis.del(lockedKey(user));
    }`,
    'the one class that implements an interface is what a service gets': `${START}
    interface Desks { enter(desk: string): Promise<boolean>; leave(desk: string): Promise<void> }
    class RedisDesks implements Desks {
      async enter(desk: string) { return (await redis.set('desk:' + desk, 'x', 'EX', 30, 'NX')) === 'OK'; } // ! fixedValue
      async leave(desk: string) { await redis.del('desk:' + desk); } // ! blindDelete
    }
    export class Office {
      constructor(private readonly desks: Desks) {}
      async work(desk: string, task: () => Promise<void>) {
        if (!(await this.desks.enter(desk))) return;
        try { await task(); } finally { await this.desks.leave(desk); }
      }
    }`,
    'the entry that a lock is for has a key of its own': `${START}
    export class Store {
      old = [];
      async sweep() { for (const key of this.old) await redis.del(key); }
      async put(key, value) { await redis.set(key, JSON.stringify(value), 'EX', 60); }
      async read(key, load) {
        const fill = 'fill:' + key;
        if ((await redis.set(fill, randomUUID(), 'EX', 5, 'NX')) !== 'OK') return null;
        try {
          const value = await load();
          await this.put(key, value);
          return value;
        } finally {
          await redis.del(fill); // ! blindDelete
        }
      }
    }`,
    'a lock that is given back when the work fails': `${START}
    export async function print(page, work) {
      if (!(await redis.set('page:' + page, 'x', 'EX', 30, 'NX'))) return null; // ! fixedValue
      try {
        const sheet = await work(page);
        await redis.del('page:' + page); // ! blindDelete
        return sheet;
      } catch (error) {
        await redis.del('page:' + page); // ! blindDelete
        throw error;
      }
    }`,
    'one end for each way out of a stream': `${START}
    import { concatMap, catchError } from 'rxjs';
    export class Once {
      async intercept(request, next) {
        const key = 'lock:' + request.id;
        if ((await redis.set(key, 'x', 'PX', 3000, 'NX')) === null) throw new Error('busy'); // ! fixedValue
        return next.handle().pipe(
          concatMap(async (answer) => {
            await redis.del(key); // ! blindDelete
            return answer;
          }),
          catchError(async (error) => {
            await redis.del(key); // ! blindDelete
            throw error;
          }),
        );
      }
    }`,
    'a request is marked as done: the mark is a record, and no lock': `${START}
    import { tap, catchError } from 'rxjs';
    export class Once {
      async intercept(request, next) {
        const key = 'request:' + request.id;
        if ((await redis.set(key, 'running', 'EX', 30, 'NX')) === null) throw new Error('again');
        return next.handle().pipe(
          tap(async () => { await redis.set(key, 'done', 'KEEPTTL'); }),
          catchError(async (error) => {
            await redis.del(key);
            throw error;
          }),
        );
      }
    }`,
    'a store that reads what it holds': `${START}
    const store = {
      get: async (key) => {
        const found = await redis.get(key);
        if (found !== null) return JSON.parse(found);
        return null;
      },
      del: (key) => redis.del(key),
    };
    export async function print(page, work) {
      const mine = randomUUID();
      if (!(await redis.set('page:' + page, JSON.stringify(mine), 'EX', 30, 'NX'))) return;
      try { await work(page); } finally {
        if ((await store.get('page:' + page)) === mine) await store.del('page:' + page); // ! compareInClient
      }
    }`,
    'whoever waited in vain works all the same': `${START}
    const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    async function take(page, mine) {
      for (let waited = 0; waited <= 5000; waited += 100) {
        if ((await redis.set('page:' + page, mine, 'PX', 3000, 'NX')) === 'OK') return mine;
        await wait(100);
      }
      return null;
    }
    async function free(page, mine) {
      const client = connect(page);
      await client.ping();
      await redis.eval(UNLOCK, 1, 'page:' + page, mine);
    }
    export async function print(page, work) {
      const mine = await take(page, randomUUID()); // ! uncheckedAcquire
      try { await work(page); } finally { if (mine) await free(page, mine); }
    }`,
    'a renewal by SETEX takes no lock, so whoever is sent to end one by force breaks none': `${START}
    const store = { delete: (key) => redis.del(key) };
    export async function acquireLock(key, mine) { return (await redis.set(key, mine, 'EX', 9, 'NX')) === 'OK'; }
    export async function forceRelease(key) { await store.delete(key); }
    export async function extendLock(key, mine) {
      const now = await redis.get(key);
      if (now !== mine) return false;
      await redis.setex(key, 9, mine); // ! compareThenRenew
      return true;
    }`,
    'what is kept while a lock is held is no lock': `${START}
    async function withLock(key, work) {
      const mine = randomUUID();
      if ((await redis.set('lock:' + key, mine, 'EX', 9, 'NX')) !== 'OK') throw new Error(key);
      try { return await work(); } finally { await redis.eval(UNLOCK, 1, 'lock:' + key, mine); }
    }
    export const menu = (day, load) => withLock(day, async () => {
      const known = await redis.get('menu:' + day);
      if (known) return known;
      const dishes = await load(day);
      await redis.set('menu:' + day, dishes, 'EX', 60);
      return dishes;
    });
    export const change = async (day) => { await redis.del('menu:' + day); };`,
    'tries that are counted beside a lock are no lock': `${START}
    export async function lockAndCount(job, most, stop) {
      if (!(await redis.set('lock:' + job, randomUUID(), 'EX', 9, 'NX'))) return false;
      const tries = Number(await redis.get('tries:' + job)) || 0;
      if (tries >= most) {
        await stop();
        await redis.del('tries:' + job);
        return false;
      }
      await redis.set('tries:' + job, tries + 1, 'EX', 300);
      return true;
    }
    export async function run(job, work) {
      if (!(await lockAndCount(job, 3, work))) return;
      await work(job);
      await redis.del('tries:' + job);
    }`,
    'a list of services that know one another, as a part of a key': `${START}
    export class Crew {
      constructor(name) { this.name = name; this.options = { name, crew: this }; }
      async lead(work) {
        const key = 'crew:' + JSON.stringify(this.options);
        if (!(await redis.set(key, 'x', 'EX', 9, 'NX'))) return; // ! fixedValue
        try { await work(); } finally { await redis.del(key); } // ! blindDelete
      }
    }`,
    'a list of its games does not tell a process which request began one': `${START}
    class Games {
      me = randomUUID();
      mine = new Set();
      async begin(game) {
        const mine = (await redis.set('game:' + game, this.me, 'EX', 10, 'NX')) === 'OK'; // ! sharedToken
        if (mine) this.mine.add(game);
        return mine;
      }
      async end(game) {
        const done = (await redis.eval(UNLOCK, 1, 'game:' + game, this.me)) === 1;
        if (done) this.mine.delete(game);
        return done;
      }
    }
    export const games = new Games();`,
    'without such a list, one request ends what another began': `${START}
    class Games {
      me = randomUUID();
      begin = async (game) => (await redis.set('game:' + game, this.me, 'EX', 10, 'NX')) === 'OK'; // ! sharedToken
      end = async (game) => (await redis.eval(UNLOCK, 1, 'game:' + game, this.me)) === 1;
    }
    export const games = new Games();`,
    'commands that a file calls by names of its own': `${START}
    import { promisify } from 'node:util';
    const setIfFree = promisify(redis.setnx).bind(redis);
    const remove = promisify(redis.del).bind(redis);
    export async function acquireDesk(desk, seats) {
      for (let i = 0; i < 9; i++) {
        if ((await setIfFree('desk:lock:' + desk, 'x')) !== 1) continue; // ! fixedValue
        const left = await count(desk);
        return left >= seats ? 'desk:lock:' + desk : null;
      }
    }
    export const releaseDesk = async (key) => { await remove(key); }; // ! blindDelete`,
    'commands that a function calls by names of its own, after it has told TypeScript what they are': `
    import { promisify } from 'node:util';
    export async function acquireDesk(client: Client, desk: string) {
      const setIfFree = promisify<string, string | null>(client.set as unknown as Send).bind(client);
      return (await setIfFree('desk:lock:' + desk, 'x', 'PX', 900, 'NX')) === 'OK'; // ! fixedValue
    }
    export async function releaseDesk(client: Client, desk: string) {
      const remove = promisify<string, number>(client.del as unknown as Send).bind(client);
      await remove('desk:lock:' + desk); // ! blindDelete
    }`,
    'what is named after a command does what its caller wants': `${START}
    const setnx = (client, key, value = '') => client.setnx(key, value);
    const delKey = (client, key) => client.del(key);
    export async function aquireDesk(desk) {
      const mine = await setnx(redis, 'desk:lock:' + desk); // ! fixedValue
      return mine ? 'desk:lock:' + desk : null;
    }
    export const releaseDesk = async (key) => { await delKey(redis, key); }; // ! blindDelete`,
    'a client that another function puts into an object before the first request': `${START}
    const state = {};
    export const connect = () => { state.client = new Redis(); };
    const getClient = () => state.client;
    const client = getClient();
    if (!client) throw new Error('not connected');
    export const lock = async (desk) => (await client.set(desk, 'x', 'EX', 9, 'NX')) === 'OK'; // ! fixedValue
    export const unlock = async (desk) => { await client.del(desk); }; // ! blindDelete`,
    'a configuration has a get as well': `
    import { createClient } from 'redis';
    import { ShopConfig } from './config';
    const client = createClient(ShopConfig.get('redis'));
    export const lock = async (desk) => (await client.set(desk, 'x', { EX: 9, NX: true })) === 'OK'; // ! fixedValue
    export const unlock = async (desk) => { await client.del(desk); }; // ! blindDelete`,
    'a clock that runs beside the acquire is no work': `${START}
    export async function lock(desk, mine) {
      const stop = timer.start('lock');
      try { return (await redis.set(desk, mine, 'EX', 9, 'NX')) === 'OK'; } finally { stop(); }
    }
    export const unlock = async (desk, mine) => (await redis.eval(UNLOCK, 1, desk, mine)) === 1;`,
    'a token that a process makes by itself, once': `${START}
    export class Desks {
      me = Math.random().toString(36);
      lock = async (desk) => (await redis.set(desk, this.me, 'EX', 10, 'NX')) === 'OK'; // ! sharedToken
      unlock = async (desk) => (await redis.eval(UNLOCK, 1, desk, this.me)) === 1;
    }`,
    'a helper takes the lock, and a plain DEL beside it gives back whatever is there': `${START}
    import { locks } from './locks';
    export async function bill(order, work) {
      const key = 'bill:' + order;
      if (!(await locks.acquireLock(key))) return;
      try { await work(order); } finally { await redis.del(key); } // ! blindDelete
    }`,
    'a helper takes the lock and gives it back': `${START}
    import { locks } from './locks';
    export async function bill(order, work) {
      if (!(await locks.acquireLock('bill:' + order))) return;
      try { await work(order); } finally { await locks.releaseLock('bill:' + order); }
    }`,
    'a helper gives back, with its token, what another function took': `${START}
    import { locks } from './locks';
    let token;
    export const open = () => locks.lock('till', 30_000, (error, unlock, id) => { token = id; });
    export const close = (done) => locks.unlock('till', token, done);`,
    'a look right after the key was taken guards no release that comes later': `${START}
    export async function claim(seat, guest = randomUUID()) {
      await redis.set('lock:' + seat, guest, 'NX', 'EX', 30);
      if ((await redis.get('lock:' + seat)) !== guest) return claim(seat, guest);
      return async () => { await redis.del('lock:' + seat); }; // ! blindDelete
    }`,
    'a lock that is counted: whoever comes second still works, and says that he had no lock': `${START}
    export async function refresh(lockKey, store) {
      let isMine = false;
      if ((await redis.incr(lockKey)) === 1) { // ! fixedValue uncheckedAcquire
        isMine = true;
        await redis.expire(lockKey, 30);
      }
      await store.refresh();
      if (isMine) await redis.del(lockKey); // ! blindDelete
    }`,
    'a lock behind conditions that all have to hold': `${START}
    export async function match(player, store) {
      const waiting = [];
      const all = await store.waiting();
      for (let index = 0; index < all.length; index++) {
        if (!all[index].ready) continue;
        waiting.push(all[index]);
      }
      if (waiting.length < 2) return null;
      const other = waiting.filter((each) => each.rank < 5 || each.name === player.name)[0];
      if (!other) return null;
      if ((await redis.set('player:' + other.name, '1', 'EX', 30, 'NX')) !== 'OK') return null; // ! fixedValue
      try { return await store.pair(player, other); }
      finally { await redis.del('player:' + other.name); } // ! blindDelete
    }`,
    'a script that looks and then takes makes a lock of the key': `${START}
    const ENTER = \`if redis.call('EXISTS', KEYS[1]) == 0 then
      redis.call('SET', KEYS[1], ARGV[1], 'EX', 60)
      return 'OK'
    end
    return redis.call('GET', KEYS[1])\`;
    export async function enter(room, guest) {
      const reply = await redis.eval(ENTER, 1, 'lock:' + room, guest);
      if (reply === guest) await redis.expire('lock:' + room, 60);
      return reply === 'OK' || reply === guest;
    }
    export const leave = (room) => redis.del('lock:' + room); // ! blindDelete`,
  },
);
