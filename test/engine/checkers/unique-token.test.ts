/** Two requests that store the same value can't tell whose lock they delete. */
import { expectMarked, START } from './analyzed.ts';

/** A function with so many conditions that turning each one takes a while. */
const busy = (name: string): string => `
  export async function ${name}(user, report) {
    for (let day = 0; day < 40; day++) report(day * 2 + 1, day * 3 + 1, day * 4 + 1);
    ${Array.from({ length: 10 }, (_, index) => `if (user.f${String(index)}) report(${String(index)});`).join('\n    ')}
    await redis.set('seen:' + user.id, '1', 'EX', 60, 'NX');
  }`;

expectMarked(['businessValue', 'fixedValue', 'weakToken'], {
  'a constant that the constructor puts in a field': `${START}
    export class Mutex {
      constructor(id) { this.key = 'lock:' + id; this.value = 'running'; }
      acquire() { return redis.set(this.key, this.value, 'EX', 9, 'NX'); } // ! fixedValue
      release() { return redis.eval(UNLOCK, 1, this.key, this.value); }
    }`,
  'a counter that gives each entry its number keeps nobody out': `${START}
    const NEXT = "local id = redis.call('INCR', KEYS[1]); redis.call('EXPIRE', KEYS[1], ARGV[1]); return id";
    export async function append(log, entry) {
      const id = await redis.eval(NEXT, 1, log, 60);
      return entry.write(id);
    }`,
  'an administrator who forces a payout takes a lock like everybody else': `${START}
    export async function forcePayout(partner, pay) {
      if (!(await redis.set('payout:' + partner, '1', 'EX', 60, 'NX'))) return; // ! fixedValue
      try { await pay(partner); } finally { await redis.del('payout:' + partner); }
    }`,
  'one who takes a lock from its holder puts in a name to be read': `${START}
    export async function edit(page, user, save) {
      if (!(await redis.set('lock:' + page, randomUUID(), 'EX', 60, 'NX'))) return;
      try { await save(page); } finally { await redis.del('lock:' + page); }
    }
    export async function takeOver(page) {
      await redis.set('lock:' + page, 'admin', 'EX', 60);
    }`,
  'a person as the owner, by another name': `${START}
    async function take(room, userId) {
      const mine = userId;
      return (await redis.set('room:' + room, mine, 'EX', 30, 'NX')) === 'OK';
    }
    export async function book(room, { userId }, pay) {
      if (!(await take(room, userId))) return; // ! businessValue
      try { await pay(room); } finally { await redis.eval(UNLOCK, 1, 'room:' + room, userId); }
    }`,
  'each process counts from one': `${START}
    let last = 0;
    const next = () => ++last;
    export async function print(page, work) {
      const ticket = String(next());
      if ((await redis.set('page:' + page, ticket, 'EX', 30, 'NX')) !== 'OK') return; // ! weakToken
      try { await work(page); } finally { await redis.eval(UNLOCK, 1, 'page:' + page, ticket); }
    }`,
  'a lock behind a condition is found beside functions that take long': `${START}
    ${['a', 'b', 'c', 'd', 'e', 'f'].map(busy).join('')}
    export async function move(user, job, report) {
      report('one', user.city, 'two', user.street, 'three', user.phone, 'four', user.mail, 'five', user.name);
      report('six', user.flat, 'seven', user.floor, 'eight', user.door, 'nine', user.bell, 'ten', user.note);
      report('eleven', user.country, 'twelve', user.region, 'thirteen', user.district, 'fourteen', user.post);
      const taken = user.moved ? 'no' : await redis.set('move:' + user.id, String(Date.now()), 'EX', 60, 'NX'); // ! weakToken
      if (taken !== 'OK') return;
      try { await job.run(user); } finally { await redis.del('move:' + user.id); }
    }`,
});
