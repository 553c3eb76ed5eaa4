/** Each mistake in each shape of a lock, and no report beside it: how a team lays out its code must not decide what it is told. */
import { describe, expect, test } from 'vitest';
import type { Defect } from '../../../eslint-plugin/engine/index.ts';
import { isInShare } from '../../support/share.ts';
import { judged, START } from './analyzed.ts';

/** Expressions that know `key` and `token`. */
interface Parts {
  readonly token: string;
  readonly take: string;
  readonly renew: string;
  readonly release: string;
}

const RIGHT: Parts = {
  token: 'randomUUID()',
  take: "await redis.set(key, token, 'EX', 9, 'NX')",
  renew: 'await redis.eval(EXTEND, 1, key, token, 9000)',
  release: 'await redis.eval(UNLOCK, 1, key, token)',
};

const IS_OURS = '(await redis.get(key)) === token';

const VARIANTS: readonly (readonly [Partial<Parts>, Defect | null])[] = [
  [{}, null],
  [{ token: '`${Date.now()}-${Math.random()}`' }, null],
  [{ release: "await redis.call('DELEX', key, 'IFEQ', token)" }, null],
  [{ token: 'JSON.stringify({ id: randomUUID(), at: Date.now() })' }, null],
  [{ take: "(await redis.multi().set(key, token, 'EX', 9, 'NX').exec())[0][1]" }, null],
  [
    {
      take: `await redis.eval("if redis.call('exists', KEYS[1]) == 1 then return 0 end redis.call('setex', KEYS[1], 9, ARGV[1]) return 1", 1, key, token)`,
    },
    null,
  ],
  [{ take: "(await redis.set(key, token, 'EX', 9, 'NX', 'GET')) === null" }, null],
  [{ take: "(await redis.set(key, token, 'EX', 9, 'NX'), true)" }, 'uncheckedAcquire'],
  [{ renew: `(${RIGHT.renew}, true)` }, 'droppedRenewal'],
  [{ renew: 'await redis.setex(key, 9, token)' }, 'blindRenew'],
  [{ release: `await redis.eval("return redis.call('del', KEYS[1])", 1, key, token)` }, 'unguardedScript'],
  [{ release: '(await redis.getdel(key)) === token' }, 'blindDelete'],
  [{ token: "'yes'" }, 'fixedValue'],
  [{ token: 'String(Date.now())' }, 'weakToken'],
  [{ token: '`${process.pid}`' }, 'weakToken'],
  [{ token: 'ONCE' }, 'sharedToken'],
  [{ take: 'await redis.setnx(key, token)', renew: '1' }, 'missingExpiry'],
  [{ take: '(await redis.setnx(key, token)) && (await redis.expire(key, 9))' }, 'nonAtomicExpiry'],
  [{ take: "!(await redis.exists(key)) && (await redis.set(key, token, 'EX', 9))" }, 'checkThenSet'],
  [{ take: "await redis.set(key, token, 'EX', 9)" }, 'setWithoutNx'],
  [{ take: "(await redis.set(key, token, 'EX', 9, 'NX')) !== false" }, 'cannotFail'],
  [{ renew: 'await redis.expire(key, 9)' }, 'blindRenew'],
  [{ renew: "await redis.set(key, token, 'EX', 9, 'XX')" }, 'blindRenew'],
  [{ renew: `${IS_OURS} && (await redis.expire(key, 9))` }, 'compareThenRenew'],
  [{ release: 'await redis.del(key)' }, 'blindDelete'],
  [{ release: '(await redis.exists(key)) && (await redis.unlink(key))' }, 'blindDelete'],
  [{ release: `${IS_OURS} && (await redis.del(key))` }, 'compareInClient'],
  [{ release: `(${RIGHT.release}) || (await redis.del(key))` }, 'deleteAfterLost'],
  [{ release: `(${RIGHT.release}, true)` }, 'uncheckedRelease'],
];

const named = ({ token }: Parts): string => `const key = 'lock:' + desk; const token = ${token};`;

const section = ({ renew, release }: Parts): string => `
  try { await work(1); if (!(${renew})) throw new Error('lost'); await work(2); }
  finally { if (!(${release})) console.warn('lost'); }`;

const SHAPES: Readonly<Record<string, (parts: Parts) => string>> = {
  'one function': (parts) => `
    export async function print(desk, work) { ${named(parts)} if (!(${parts.take})) return; ${section(parts)} }`,
  'one function without a word of locking': (parts) => `
    export async function print(desk, work) {
      const key = 'desk:' + desk; const token = ${parts.token};
      if (!(${parts.take})) return;
      ${section(parts)}
    }`,
  'a loop that waits': (parts) => `
    export async function print(desk, work) {
      ${named(parts)}
      for (let tries = 0; !(${parts.take}); tries++) { if (tries > 3) throw new Error('busy'); await sleep(50); }
      ${section(parts)}
    }`,
  'a job for many desks': (parts) => `
    new Worker('print', async ({ desks }) => {
      for (const desk of desks) { ${named(parts)} if (!(${parts.take})) continue; ${section(parts)} }
    });`,
  'a decorator': (parts) => `
    export const Alone = () => (target, name, descriptor) => {
      const work = descriptor.value;
      descriptor.value = async function (desk) { ${named(parts)} if (!(${parts.take})) return; ${section(parts)} };
      return descriptor;
    };`,
  'a middleware': (parts) => `
    export const alone = () => async ({ desk, stop }, response, next) => {
      ${named(parts)}
      if (!(${parts.take})) return response.sendStatus(409);
      const timer = setInterval(async () => { if (!(${parts.renew})) stop(); }, 3000);
      response.on('close', async () => { clearInterval(timer); if (!(${parts.release})) console.warn('lost'); });
      await next();
    };`,
  'a service that hands out the token': (parts) => `
    export class Locks {
      async acquire(desk) { ${named(parts)} return (${parts.take}) ? token : null; }
      async renew(desk, token) { const key = 'lock:' + desk; return ${parts.renew}; }
      async release(desk, token) { const key = 'lock:' + desk; return ${parts.release}; }
    }`,
  'functions that get what the first one returned': (parts) => `
    export async function acquireLock(desk) { ${named(parts)} return (${parts.take}) ? { key, token } : null; }
    export async function renewLock({ key, token }) { return ${parts.renew}; }
    export async function releaseLock({ key, token }) { return ${parts.release}; }`,
  'a handle of closures': (parts) => `
    export async function acquire(desk) {
      ${named(parts)}
      if (!(${parts.take})) return null;
      return { renew: async () => ${parts.renew}, release: async () => ${parts.release} };
    }`,
  'a handle of a class': (parts) => `
    class Handle {
      constructor(key, token) { this.key = key; this.token = token; }
      async renew() { const { key, token } = this; return ${parts.renew}; }
      async [Symbol.asyncDispose]() { const { key, token } = this; return ${parts.release}; }
    }
    export async function acquire(desk) { ${named(parts)} return (${parts.take}) ? new Handle(key, token) : null; }`,
  'a service and its caller': (parts) => `
    export class Printer {
      async #sit(key, token) { return Boolean(${parts.take}); }
      async #stay(key, token) { return Boolean(${parts.renew}); }
      async #rise(key, token) { return Boolean(${parts.release}); }
      async print(desk, work) {
        ${named(parts)}
        if (!(await this.#sit(key, token))) return;
        ${section({ ...parts, renew: 'await this.#stay(key, token)', release: 'await this.#rise(key, token)' })}
      }
    }`,
  'a flag that says whether to release': (parts) => `
    export async function print(desk, work) {
      ${named(parts)}
      let isTaken = false;
      try {
        isTaken = Boolean(${parts.take});
        if (!isTaken) return;
        for (const page of await work()) { if (!(${parts.renew})) break; await work(page); }
      } catch (error) {
        console.error(error);
      } finally {
        if (isTaken && !(${parts.release})) console.warn('lost');
      }
    }`,
  'a chain of promises': (parts) => `
    export function print(desk, work) {
      ${named(parts)}
      return connect().then(async () => ${parts.take}).then((isTaken) => isTaken && work(1)
        .then(async () => (${parts.renew}) && work(2))
        .finally(async () => { if (!(${parts.release})) console.warn('lost'); }));
    }`,
  'a function that calls itself until it has the lock': (parts) => `
    export async function print(desk, work) {
      ${named(parts)}
      if (!(${parts.take})) return sleep(50).then(() => print(desk, work));
      ${section(parts)}
    }`,
  'a watchdog that aborts the work': (parts) => `
    export async function print(desk, work) {
      ${named(parts)}
      if (!(${parts.take})) throw new Error('busy');
      const stop = new AbortController();
      let timer;
      const beat = async () => { if (${parts.renew}) timer = setTimeout(beat, 3000); else stop.abort(); };
      timer = setTimeout(beat, 3000);
      try { return await work(stop.signal); }
      finally { clearTimeout(timer); if (!(${parts.release})) console.warn('lost'); }
    }`,
  'an object that remembers its last lock': (parts) => `
    export function Lock() { this.held = null; }
    Lock.prototype.acquire = async function (desk) {
      ${named(parts)}
      if (!(${parts.take})) return false;
      this.held = { key, token };
      return true;
    };
    Lock.prototype.renew = async function () { const { key, token } = this.held; return ${parts.renew}; };
    Lock.prototype.release = async function () { const { key, token } = this.held; return ${parts.release}; };`,
  'a map of tokens that lets one request of the process in': (parts) => `
    const tokens = new Map();
    module.exports = {
      async lock(key) { if (tokens.has(key)) return false; const token = ${parts.token}; if (!(${parts.take})) return false; tokens.set(key, token); return true; },
      async extend(key) { const token = tokens.get(key); return token ? ${parts.renew} : false; },
      async unlock(key) { const token = tokens.get(key); tokens.delete(key); return token ? ${parts.release} : false; },
    };`,
  'three routes': (parts) => `
    app.post('/lock', async ({ body: { desk } }) => { ${named(parts)} return (${parts.take}) ? { token } : 409; });
    app.put('/lock', async ({ body: { desk, token } }) => { const key = 'lock:' + desk; return (${parts.renew}) ? 200 : 409; });
    app.delete('/lock', async ({ body: { desk, token } }) => { const key = 'lock:' + desk; return (${parts.release}) ? 200 : 409; });`,
  'a factory': (parts) => `
    export const createLocks = (redis) => ({
      async acquire(key) { const token = ${parts.token}; return (${parts.take}) ? token : null; },
      renew: async (key, token) => ${parts.renew},
      release: async (key, token) => ${parts.release},
    });`,
};

/** Advice that applies to a correct hand-written lock too. */
const ADVICE = ['failingRelease', 'handWritten'];

/** Their renewal reacts to a lost lock, so their release need not. */
const NOTICE_LOSS = ['a middleware', 'a watchdog that aborts the work'];

/** A later request ends these locks, and the release of a hold may ignore its reply. */
const HOLDS = ['three routes'];

describe.each(Object.entries(SHAPES))('%s', (shape, write) => {
  const variants = VARIANTS.filter(
    ([parts], index) => index === 0 || isInShare(0.3, shape, JSON.stringify(parts)),
  );
  test.each(variants)('%j: %s', (parts, defect) => {
    const { findings } = judged(`${START} const ONCE = randomUUID(); ${write({ ...RIGHT, ...parts })}`);
    // Requests that cannot overlap may share a token.
    const expected = defect === 'sharedToken' && shape.includes('one request') ? null : defect;
    const found = findings.map((finding) => finding.defect).filter((one) => !ADVICE.includes(one));
    const isExempt = defect === 'uncheckedRelease' && [...NOTICE_LOSS, ...HOLDS].includes(shape);
    expect(found).toEqual(expected && !isExempt ? [expected] : []);
  });
});
