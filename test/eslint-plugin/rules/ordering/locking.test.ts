/** Keys, nesting, releases, TTLs and scripts that keep a lock from doing its job. */
import { expect, test } from 'vitest';
import { setUp } from '../../../support/hosts/api.ts';
import { expectReports, handler, openProgram } from './support.ts';

expectReports('require-shared-key', {
  'a UUID': `
    await locked(key + randomUUID(), 8000, () => wallets.charge(id)); // ! privateKey`,
  'a timestamp': `
    await locked(\`\${key}:\${Date.now()}\`, 8000, () => wallets.charge(id)); // ! privateKey`,
  'a date in full': `
    await locks.withLock(key + new Date().toISOString(), () => wallets.charge(id)); // ! privateKey`,
  'a random suffix': `
    await locks.withLock(key + Math.random().toString(36).slice(2), () => wallets.charge(id)); // ! privateKey`,
  'time buckets and shards': `
    await locks.withLock(key + Math.floor(Date.now() / 60000), () => wallets.charge(id));
    await locks.withLock(key + new Date().toISOString().slice(0, 10), () => wallets.charge(id));
    await locks.withLock(key + new Date().toISOString().split('T')[0], () => wallets.charge(id));
    await locks.withLock(key + Math.floor(Math.random() * 4), () => wallets.charge(id));`,
  'values that only look generated': `
    await locks.withLock(key + amount.getUuid() + new Date(amount.day).getTime(), () => wallets.charge(id));`,
  'a key that all callers of a method share': `
    const name = key + randomUUID();
    const queue = { push: (job) => locks.withLock(name, () => wallets.charge(job)) };
    await Promise.all([queue.push(1), queue.push(2)]);`,
  'a key that a method generates': `
    const queue = { push: (job) => locks.withLock(key + randomUUID(), () => wallets.charge(job)) }; // ! privateKey
    await queue.push(1);`,
  'an id of the module': `
    const NODE = randomUUID();
    export const settle = () => locked('settle:' + NODE, 8000, () => wallets.settle()); // ! privateKey`,
  'an id of a service or of a factory': `
    export class Settler {
      name = Math.random().toString(36).slice(2);
      run() { return locks.withLock('settle:' + this.name, () => wallets.settle()); } // ! privateKey
    }
    export function createAuditor() {
      const name = randomUUID();
      return { run: () => locks.withLock('audit:' + name, () => wallets.audit()) }; // ! privateKey
    }`,
  'the id of the process': `
    await locks.withLock(key + process.pid, () => wallets.charge(id)); // ! privateKey`,
  'a resource of one server': `
    import { hostname } from 'node:os';
    const NODE = randomUUID();
    export const clean = () => locks.withLock('disk:' + hostname(), () => mail.dropAttachments());
    export const flush = () => locks.withLock('outbox:' + NODE, () => mail.flush(NODE));
    export const shard = () => locks.withLock('shard:' + (process.pid % 4), () => mail.send());`,
  'a fallback': `
    await locks.withLock(key + (amount.requestId ?? randomUUID()), () => wallets.charge(id));`,
  'the id of a stored record': `
    const walletId = randomUUID();
    await wallets.create({ walletId });
    await locks.withLock('wallet:lock:' + walletId, () => wallets.charge(walletId));`,
  'a large random number and a coerced date': `
    await locks.withLock(key + Math.floor(Math.random() * 1e9), () => wallets.charge(id)); // ! privateKey
    await locks.withLock(key + +new Date(), () => wallets.charge(id)); // ! privateKey`,
  'a date without its time': `
    await locks.withLock(key + new Date().toISOString().replace(/T.*/, ''), () => wallets.charge(id));`,
  'a stored id that contains the time': `
    const runId = 'run_' + Date.now();
    await wallets.create({ runId });
    await locks.withLock('run:lock:' + runId, () => wallets.charge(runId));`,
});

test("a helper that adds its process's id to the key is reported, and its callers are not", async () => {
  const { findings } = setUp({
    'alone.ts': `import { withLock } from 'lockproof';
      const NODE = crypto.randomUUID();
      export const alone = (name, work) => withLock(redis, name + NODE, { ttlMs: 8000 }, work);`,
    'job.ts': `import { alone } from './alone.js';
      export const settle = () => alone('lock:settle:', () => wallets.settle());`,
  });
  expect(await findings('alone.ts')).toEqual(['3 privateKey']);
  expect(await findings('job.ts')).toEqual([]);
});

expectReports('no-nested-acquire', {
  'a wrapper that passes its own this to the work': `
    export function alone(method) {
      return function (...args) {
        return locked('job:lock:' + method.name, 8000, () => method.call(this, ...args));
      };
    }
    export const exclusive = (name, work) => async function (...args) {
      return await locked('task:lock:' + name, 8000, async () => await work.apply(this, args));
    };`,
  'through a function': `
    const charge = () => locked(key, 8000, () => wallets.charge(id));
    await locked(key, 8000, async () => {
      await charge(); // ! nestedAcquire
    });`,
  'with handles': `
    const outer = await redlock.acquire([key], 8000);
    const inner = await redlock.acquire([key], 8000); // ! nestedAcquire
    await inner.release();
    await outer.release();`,
  'in sequence and in parallel': `
    const charge = () => locked(key, 8000, () => wallets.charge(id));
    await charge();
    await Promise.all([charge(), charge()]);`,
  're-entrant': `
    await locks.withLock(key, () => locks.withLock(key, { reentrant: true }, () => wallets.charge(id)));`,
  're-entrant by a context of its own': `
    async function enter(work) {
      if (mail.context.getStore() === key) return work();
      return await locks.withLock(key, work);
    }
    await enter(() => enter(() => wallets.charge(id)));`,
  'a task that is not awaited': `
    await locked(key, 8000, async () => {
      await wallets.charge(id);
      locked(key, 8000, () => mail.send(id)).catch(console.error);
    });`,
  'opposite orders': `
    export const pay = (cart, user) => locked('cart:lock:' + cart, 8000, () =>
      locked('user:lock:' + user, 8000, () => wallets.charge(user))); // ! lockOrder
    export const close = (cart, user) => locked('user:lock:' + user, 8000, () =>
      locked('cart:lock:' + cart, 8000, () => wallets.close(user))); // ! lockOrder`,
  'one order': `
    export const pay = (id) => locked('cart:lock:' + id, 8000, () => locked('user:lock:' + id, 8000, () => wallets.charge(id)));
    export const close = (id) => locked('cart:lock:' + id, 8000, () => locked('user:lock:' + id, 8000, () => wallets.close(id)));`,
  'a transfer': `
    export const transfer = (from, to) => locks.withLock('wallet:' + from, () =>
      locks.withLock('wallet:' + to, () => wallets.move(from, to))); // ! lockOrder`,
  'transfers with ordered keys': `
    export function transfer(from, to) {
      const [a, b] = [from, to].sort();
      return locks.withLock('wallet:' + a, () => locks.withLock('wallet:' + b, () => wallets.move(from, to)));
    }
    export function refund(from, to) {
      const [a, b] = from < to ? [from, to] : [to, from];
      return locks.withLock('wallet:' + a, () => locks.withLock('wallet:' + b, () => wallets.move(to, from)));
    }`,
  'a retry by recursion': `
    await locks.withLock(key, async () => {
      if (!(await wallets.charge(id))) await handle(id, amount); // ! nestedAcquire
    });`,
  'in an error handler': `
    export const undo = (id) => locked('wallet:lock:' + id, 8000, () => wallets.refund(id));
    export const pay = (id) => locked('wallet:lock:' + id, 8000, async () => {
      try { await wallets.charge(id); } catch { await undo(id); } // ! nestedAcquire
    });`,
  'a lock that spins': `
    async function spin(key, work) {
      const token = randomUUID();
      while (!(await redis.set(key, token, 'PX', 8000, 'NX'))) await mail.sleep(50);
      try { await work(); } finally { await redis.eval(UNLOCK, 1, key, token); }
    }
    export const pay = (id) => spin('lock:' + id, () => spin('lock:' + id, () => wallets.charge(id))); // ! nestedAcquire`,
  'opposite orders within one family of keys': `
    export const buy = (buyer, seller) => locks.withLock('user:' + buyer, () =>
      locks.withLock('user:' + seller, () => wallets.buy())); // ! lockOrder
    export const refund = (buyer, seller) => locks.withLock('user:' + seller, () =>
      locks.withLock('user:' + buyer, () => wallets.refund())); // ! lockOrder`,
  'keys that a helper sorts': `
    const inOrder = (...ids) => ids.sort();
    export function transfer(from, to) {
      const [a, b] = inOrder(from, to);
      return locks.withLock('wallet:' + a, () => locks.withLock('wallet:' + b, () => wallets.move(from, to)));
    }`,
});

expectReports('require-release', {
  'an exit under a helper and a key with neutral names': `
    async function alone(name, body) {
      const token = randomUUID();
      if (!(await redis.set(name, token, 'PX', 8000, 'NX'))) return;
      try { await body(); } finally { if (!(await redis.eval(UNLOCK, 1, name, token))) console.warn('lost'); }
    }
    export async function migrate(id) {
      await alone('schema:' + id, async () => {
        if (!(await wallets.migrate(id))) process.exit(2); // ! exitsLocked
      });
    }`,
  'an exit under the lock': `
    await locked(key, 8000, async () => {
      if (!(await wallets.charge(id))) process.exit(1); // ! exitsLocked
    });`,
  'an exit after it': `
    await locked(key, 8000, () => wallets.charge(id));
    process.exit(0);`,
  'an exit in a catch': `
    const lock = await redlock.acquire([key], 8000);
    try { await wallets.charge(id); }
    catch { process.exit(1); } // ! exitsLocked
    finally { await lock.release(); }`,
  'an early return': `
    const lease = await locks.acquire(key);
    if (await wallets.isClosed(id)) return; // ! leavesLocked
    await wallets.charge(id);
    await lease.release();`,
  'a continue': `
    for (const part of amount.parts) {
      const lease = await locks.acquire('part:' + part.id);
      if (part.done) continue; // ! leavesLocked
      try { await wallets.charge(part); } finally { await lease.release(); }
    }`,
  'failing work': `
    const lease = await locks.acquire(key); // ! throwsLocked
    await wallets.charge(id);
    await lease.release();`,
  'a failing query builder': `
    const lease = await locks.acquire(key); // ! throwsLocked
    await knex('wallets').where({ id }).first();
    await lease.release();`,
  'a disposed lease': `
    await using lease = await locks.acquire(key);
    if (await wallets.isClosed(id)) return;
    await wallets.charge(id);`,
  'a floating release through a helper': `
    const unlock = async (lock) => { await lock.release(); };
    const lock = await redlock.acquire([key], 8000);
    try { await wallets.charge(id); } finally { unlock(lock); } // ! floatingRelease`,
  'a helper that catches': `
    const unlock = async (lock) => { try { await lock.release(); } catch {} };
    const lock = await redlock.acquire([key], 8000);
    try { await wallets.charge(id); } finally { unlock(lock); }`,
  'a floating script': `
    const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
    try { await wallets.charge(id); } finally { void redis.eval(UNLOCK, 1, key, token); } // ! floatingRelease`,
  'a caught release': `
    const lock = await redlock.acquire([key], 8000);
    try { await wallets.charge(id); } finally { lock.release().catch(console.warn); }`,
  'a release that never rejects': `
    const lease = await locks.acquire(key);
    try { await wallets.charge(id); } finally { void lease.release(); }`,
  'a break': `
    for (const part of amount.parts) {
      const lease = await locks.acquire(key);
      if (part.isLast) break; // ! leavesLocked
      try { await wallets.charge(id); } finally { await lease.release(); }
    }`,
  'a return in a catch': `
    const lease = await locks.acquire(key);
    try { await wallets.charge(id); } catch { return false; } // ! leavesLocked
    await lease.release();`,
  'a throw in a helper': `
    const validate = () => { if (amount < 0) throw new RangeError(); }; // ! leavesLocked
    const lease = await locks.acquire(key);
    validate();
    try { await wallets.charge(id); } finally { await lease.release(); }`,
  'the refusal of a second lock': `
    const lease = await locks.acquire(key);
    await using ledger = await locks.tryAcquire('ledger:lock');
    if (!ledger) return; // ! leavesLocked
    try { await wallets.charge(id); } finally { await lease.release(); }`,
  'a call between a caught one and the try': `
    const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return; // ! throwsLocked
    await mail.send(id).catch(console.warn);
    await pool.connect();
    try { await wallets.charge(id); } finally { await redis.eval(UNLOCK, 1, key, token); }`,
  'a hand-written lock without a finally': `
    const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return; // ! throwsLocked
    await wallets.charge(id);
    await redis.eval(UNLOCK, 1, key, token);`,
  'a result that replaces the token': `
    const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
    if (amount.isDeclined) { await redis.eval(mail.STORE, 1, key, token, 'declined', 60000); return; }
    try { await wallets.charge(id); } finally { await redis.eval(UNLOCK, 1, key, token); }`,
  'an acquire that excludes no request': `
    await redis.set(key, 'busy', 'PX', 8000, 'NX');
    await pool.connect();
    try { await wallets.charge(id); } finally { await redis.del(key); }`,
  'an imported exit in a catch of the callback': `
    import { exit } from 'node:process';
    export const main = () => locked('job:lock', 8000, async () => {
      try { await wallets.sweep(); } catch { exit(1); } // ! exitsLocked
    });`,
});

expectReports('no-guessed-ttl', {
  'the default timeout of an axios instance': `
    import axios from 'axios';
    const http = axios.create({ timeout: 60000 });
    export async function pay(id) {
      await locked('wallet:lock:' + id, 8000, async () => {
        await http.post('/pay', id, { timeout: 2000 });
        await http.post('/confirm', id); // ! waitExceedsTtl
      });
    }`,
  'seconds by name': `
    const TTL_SECONDS = 600;
    await locked(key, TTL_SECONDS, () => wallets.charge(id)); // ! wrongUnit`,
  'seconds by size': `
    await locked(key, 30, () => wallets.charge(id)); // ! wrongUnit`,
  'an option of a constructor': `
    import { Mutex } from 'redis-semaphore';
    const TTL_SECONDS = 600;
    export async function pay(id) {
      const mutex = new Mutex(redis, id, { lockTimeout: TTL_SECONDS }); // ! wrongUnit
      await mutex.acquire();
      try { await wallets.charge(id); } finally { await mutex.release(); }
    }`,
  'a setting': `
    await locked(key, mail.config.ttlSec, () => wallets.charge(id)); // ! wrongUnit`,
  'converted, or only misnamed': `
    const TEN_SECONDS = 10000, ttlSeconds = 30000;
    await locked(key, mail.config.ttlSec * 1000, () => wallets.charge(id));
    await locked(key, TEN_SECONDS, () => wallets.charge(id));
    await locked(key, ttlSeconds, () => wallets.charge(id));`,
  'converted twice': `
    const hold = (seconds, work) => locked(key, seconds * 1000, work);
    await hold(30000, () => wallets.charge(id)); // ! wrongUnit
    await hold(mail.config.ttlMs, () => wallets.charge(id)); // ! wrongUnit
    await hold(36000, () => wallets.charge(id));`,
  'a sleep': `
    const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    await locked(key, 8000, async () => {
      await sleep(200);
      await sleep(9000); // ! waitExceedsTtl
      await wallets.charge(id);
    });
    await sleep(9000);`,
  timeouts: `
    await locked(key, 8000, async () => {
      await mail.post(id, { timeout: 5000 });
      await mail.post(id, { timeout: 30000 }); // ! waitExceedsTtl
      await fetch(id, { signal: AbortSignal.timeout(30000) }); // ! waitExceedsTtl
    });`,
  'a renewed lease': `
    await locks.withLock(key, { ttlMs: 8000 }, () => mail.sleep(9000));
    const lock = await redlock.acquire([key], 8000);
    try { await lock.extend(20000); await mail.sleep(9000); } finally { await lock.release(); }`,
  'seconds behind a constant, a fallback and a product': `
    const ttl = Number(process.env.TTL_SECONDS);
    await locked(key, ttl, () => wallets.charge(id)); // ! wrongUnit
    await locked(key, amount.ttlSeconds ?? 120, () => wallets.charge(id)); // ! wrongUnit
    await locked(key, 5 * 60, () => wallets.charge(id)); // ! wrongUnit
    await locked(key, 60 * 1000, () => wallets.charge(id));`,
  'a renewal': `
    const lock = await redlock.acquire([key], 30000);
    try { await lock.extend(30); await wallets.charge(id); } finally { await lock.release(); } // ! wrongUnit`,
  'sleeps in sequence': `
    await locked(key, 8000, async () => {
      await mail.sleep(5000);
      await wallets.charge(id);
      await mail.sleep(5000); // ! waitExceedsTtl
    });`,
  'sleeps in parallel': `
    await locked(key, 8000, () => Promise.all([1, 2].map(async () => { await mail.sleep(5000); await mail.send(); })));`,
  polling: `
    await locked(key, 8000, async () => {
      for (let i = 0; i < 3; i++) { await mail.poll(); await mail.sleep(2000); }
      for (let i = 0; i < 30; i++) { await mail.poll(); await mail.sleep(100); } // ! waitExceedsTtl
    });`,
  'a race with a timer': `
    await locked(key, 8000, () =>
      Promise.race([mail.send(), new Promise((_, fail) => setTimeout(fail, 60000))])); // ! waitExceedsTtl`,
  'a mutex whose renewal is off': `
    import { Mutex } from 'redis-semaphore';
    export async function pay(id) {
      const mutex = new Mutex(redis, id, { lockTimeout: 8000, refreshInterval: 0 });
      await mutex.acquire();
      try { await mail.post(id, { timeout: 9000 }); } finally { await mutex.release(); } // ! waitExceedsTtl
    }`,
});

expectReports('no-release-without-acquire', {
  'a request that never acquires': `
    export const pay = (id) => locked('wallet:lock:' + id, 8000, () => wallets.charge(id));
    export async function onPaid(id) {
      await mail.send(id);
      await redis.del('wallet:lock:' + id); // ! releaseByNonHolder
    }`,
  'but not a function that the holder may call': `
    async function giveUp(id) {
      await redis.del('wallet:lock:' + id);
      process.exit(1);
    }
    async function post(id, entry) { if (!(await wallets.post(entry))) await giveUp(id); }
    const postAll = (id, ...entries) =>
      locked('wallet:lock:' + id, 8000, async () => { for (const entry of entries) await post(id, entry); });
    export const open = (id) => postAll(id);`,
});

const releasing = (args: string, report = ''): string => `
  const token = randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  try { await wallets.charge(id); } finally { await redis.eval(${args}); } ${report && `// ! ${report}`}`;

expectReports('no-invalid-script', {
  'a JavaScript name': releasing(
    `"if redis.call('get', KEYS[1]) == token then return redis.call('del', KEYS[1]) end", 1, key, token`,
    'undefinedVariable',
  ),
  'a global assignment': releasing(
    `"v = redis.call('get', KEYS[1]) if v == ARGV[1] then return redis.call('del', KEYS[1]) end", 1, key, token`,
    'undefinedVariable',
  ),
  'a missing end': releasing(
    `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1])", 1, key, token`,
    'syntax',
  ),
  'no token': releasing('UNLOCK, 1, key', 'missingArgument'),
  'the token counted as a key': releasing('UNLOCK, 2, key, token', 'missingArgument'),
  'no key': releasing('UNLOCK, 0, key, token', 'missingArgument'),
  'a complete call': releasing('UNLOCK, 1, key, token'),
  'unknown arguments': releasing('UNLOCK, 1, key, ...amount'),
  'an optional argument': releasing(
    `"if redis.call('get', KEYS[1]) == (ARGV[2] or ARGV[1]) then return redis.call('del', KEYS[1]) end", 1, key, token`,
  ),
  'an index from zero, without a lock word': `
    export async function run() {
      const token = randomUUID();
      if (!(await redis.set('job:1', token, 'PX', 8000, 'NX'))) return;
      await wallets.sweep();
      await redis.eval("if redis.call('get', KEYS[0]) == ARGV[0] then redis.call('del', KEYS[0]) end", 1, 'job:1', token); // ! missingArgument
    }`,
});

test('reports an undeclared variable in a Lua file, unless an include may declare it', async () => {
  const script = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', key) end";
  const { findings } = setUp({ 'unlock.lua': script, 'jobs/unlock.lua': `--- @include "keys"\n${script}` });
  expect(await findings('unlock.lua')).toContain('1 undefinedVariable');
  expect(await findings('jobs/unlock.lua')).not.toContain('2 undefinedVariable');
});

test('recommended reports a nested acquire, and leaves a floating release to strict', async () => {
  const code = handler(`const lock = await redlock.acquire([key], 8000);
    try { await redlock.using([key], 8000, mail.send); }
    finally { lock.release(); }`);
  expect(await openProgram(code, {}).findings('main.ts')).toEqual(['11 nestedAcquire']);
  expect(await openProgram(code).findings('main.ts')).toEqual(['11 nestedAcquire', '12 floatingRelease']);
});

test('recommended leaves opposite orders to strict', async () => {
  const code = `export const move = (from, to) =>
    locks.withLock('shelf:' + from, () => locks.withLock('shelf:' + to, mail.send));`;
  expect(await openProgram(code, {}).findings('main.ts')).toEqual([]);
  expect(await openProgram(code).findings('main.ts')).toEqual(['9 lockOrder']);
});

test('`checkBackOff: false` accepts a release that only a failure skips', async () => {
  const code = handler(`const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
    await wallets.charge(id);
    if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');`);
  const program = openProgram(code, {
    rules: { 'lockproof/require-release': ['warn', { checkBackOff: false }] },
  });
  expect(await program.findings('main.ts')).toEqual([]);
  const [lock] = await program.locks(['main.ts']);
  expect(lock?.verdict).toBe('pass');
  expect(lock?.basis.map(({ kind }) => kind)).toContain('retryDelay');
});

test('a failing script that receives the token of a SET NX is a lock script', async () => {
  const script =
    "local held = redis.call('get', KEYS[1]) if owner == ARGV[1] then return redis.call('del', KEYS[1]) end";
  const { findings } = openProgram(`export async function ship(id) {
    const name = 'parcel:' + id, value = randomUUID();
    if (!(await redis.set(name, value, 'EX', 9, 'NX'))) return;
    try { await mail.send(id); } finally { await redis.eval("${script}", 1, name, value); }
  }`);
  expect(await findings('main.ts')).toEqual([expect.stringContaining('undefinedVariable')]);
});
