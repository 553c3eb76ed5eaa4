/** Renewals that go on too long, and work that never asks whether its lock is still there. */
import { expectMarked, START } from './analyzed.ts';

const exported = (beat: string, stop = ''): string => `${START}
  export async function exportAll(key, load) {
    const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
    ${beat}
    try { await load(); } finally { ${stop} await redis.eval(UNLOCK, 1, key, token); }
  }`;

expectMarked(['endlessRenewal'], {
  'each export leaves a timer behind that asks Redis for ever': exported(
    'setInterval(() => redis.eval(EXTEND, 1, key, token, 8000), 2000); // ! endlessRenewal',
  ),
  'stopped when the export ends': exported(
    'const beat = setInterval(() => redis.eval(EXTEND, 1, key, token, 8000), 2000);',
    'clearInterval(beat);',
  ),
  'stopped by the first renewal that finds no lock': exported(`const beat = setInterval(async () => {
      if ((await redis.eval(EXTEND, 1, key, token, 8000)) !== 1) clearInterval(beat);
    }, 2000);`),
});

const imported = (work: string): string => `
  import { withLock } from 'lockproof';
  export const importAll = (redis, rows, save) =>
    withLock(redis, 'import', { ttlMs: 8000 }, ${work}`;

expectMarked(['deafLoop'], {
  'after a loss, the other rows are written beside the next import': imported(
    'async () => { // ! deafLoop\n for (const row of rows) await save(row); });',
  ),
  'asked before each row': imported(
    'async (lease) => {\n for (const row of rows) { lease.throwIfLost(); await save(row); } });',
  ),
  'each write gets the signal': imported(
    'async ({ signal }) => {\n for (const row of rows) await save(row, { signal }); });',
  ),
  'one write is no loop': imported('async () => { await save(rows); });'),
  'the signal of redlock': `
    import Redlock from 'redlock';
    export const importAll = (redlock: Redlock, rows, save) =>
      redlock.using(['import'], 8000, async (signal) => {
        for (const row of rows) { if (signal.aborted) throw signal.error; await save(row); }
      });`,
});

expectMarked(['droppedRenewal', 'uncheckedRelease'], {
  'a counted release is no renewal, although it sets the TTL while holds remain': `${START}
    const HOLD = "if redis.call('exists', KEYS[1]) == 0 or redis.call('hexists', KEYS[1], ARGV[1]) == 1 then " +
      "redis.call('hincrby', KEYS[1], ARGV[1], 1) return redis.call('expire', KEYS[1], 8) end";
    const DROP = "if redis.call('hexists', KEYS[1], ARGV[1]) == 1 then local left = redis.call('hincrby', KEYS[1], ARGV[1], -1) " +
      "if left > 0 then return redis.call('expire', KEYS[1], 8) end return redis.call('del', KEYS[1]) end";
    export const acquire = (key, token) => redis.eval(HOLD, 1, key, token);
    export async function release(key, token) { await redis.eval(DROP, 1, key, token); } // ! uncheckedRelease
    export async function exportAll(load) {
      const token = randomUUID();
      if (!(await acquire('export:lock', token))) return;
      try { await load(); } finally { await release('export:lock', token); }
    }`,
});

const shortened = (prefix: string, mark = ''): string => `${START}
  export async function sendCode(phone) {
    const key = '${prefix}' + phone;
    if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;
    await send(phone);
    await redis.pexpire(key, 700);${mark}
  }`;

const endedInFinally = (prefix: string, command: string, mark = ''): string => `${START}
  export async function run(id) {
    const key = '${prefix}' + id;
    if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;
    try { await send(id); } finally { await redis.${command}; }${mark}
  }`;

expectMarked(['blindRenew'], {
  'a lock with a marker word in its key is cut short after the work': shortened(
    'otp:lock:',
    ' // ! blindRenew',
  ),
  'a busy key with a marker word is cut short in a finally': endedInFinally(
    'idempotency:in-flight:',
    'pexpire(key, 500)',
    ' // ! blindRenew',
  ),
  'a key with only a marker word is cut short in a finally': endedInFinally(
    'resend:',
    'pexpire(key, 50)',
    ' // ! blindRenew',
  ),
  'a cooldown starts again in a finally': endedInFinally('resend:', 'expire(key, 30)'),
  'a marker is cut short after the work': shortened('otp:sent:'),
});

const renewedUntilAbort = (parameter: string, wait: string, helper = ''): string => `${START}
  import { setTimeout as sleep } from 'node:timers/promises';
  ${helper}
  async function keepAlive(key, ${parameter}) {
    try {
      for (;;) { await ${wait}; await redis.expire(key, 25); } // ! blindRenew
    } catch (error) { if (error.name !== 'AbortError') throw error; }
  }
  export async function copy(repo) {
    const key = 'copy:' + repo, stop = new AbortController();
    if (!(await redis.set(key, '1', 'EX', 25, 'NX'))) return;
    const renewing = keepAlive(key, stop.signal);
    try { await push(repo); } finally { stop.abort(); await renewing; await redis.del(key); } // ! blindDelete
  }`;

expectMarked(['blindDelete', 'blindRenew'], {
  'a helper waits for the abort, under another name': renewedUntilAbort(
    'until',
    'nap(700, until)',
    'const nap = (ms, signal) => sleep(ms, null, { signal });',
  ),
  'the release waits for a renewal loop that only an abort ends': renewedUntilAbort(
    'signal',
    'sleep(700, null, { signal })',
  ),
});
