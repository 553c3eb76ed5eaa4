/** Keys, nesting, releases, TTLs and scripts that keep a lock from doing its job. */
import { expect, test } from 'vitest';
import { setUp } from '../project/support.js';
import { expectReports } from './support.js';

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
  'a fallback': `
    await locks.withLock(key + (amount.requestId ?? randomUUID()), () => wallets.charge(id));`,
  'the id of a stored record': `
    const walletId = randomUUID();
    await wallets.create({ walletId });
    await locks.withLock('wallet:lock:' + walletId, () => wallets.charge(walletId));`,
});

expectReports('no-nested-acquire', {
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
});

expectReports('require-release', {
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
});

expectReports('no-guessed-ttl', {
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
});

expectReports('no-release-without-acquire', {
  'a request that never acquires': `
    export const pay = (id) => locked('wallet:lock:' + id, 8000, () => wallets.charge(id));
    export async function onPaid(id) {
      await mail.send(id);
      await redis.del('wallet:lock:' + id); // ! releaseByNonHolder
    }`,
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
});

test('reports an undeclared variable in a Lua file, unless an include may declare it', async () => {
  const script = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', key) end";
  const { findings } = setUp({ 'unlock.lua': script, 'jobs/unlock.lua': `--- @include "keys"\n${script}` });
  expect(await findings('unlock.lua')).toContain('1 undefinedVariable');
  expect(await findings('jobs/unlock.lua')).not.toContain('2 undefinedVariable');
});
