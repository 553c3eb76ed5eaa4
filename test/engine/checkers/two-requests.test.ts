/** Request B runs the program in A's heap: what the two share is reported, and what keeps them apart is named. */
import { describe, expect, test } from 'vitest';
import { TOKEN_DEFECTS } from '../../../eslint-plugin/engine/index.ts';
import { expectMarked, judged, START } from './analyzed.ts';

/** A correct lock around some work, apart from what `token` holds. */
const section = (key: string, token: string, mark = '', released = token): string => `
  if (!(await redis.set(${key}, ${token}, 'EX', 9, 'NX'))) return;${mark && ` // ! ${mark}`}
  try { await print(); } finally { if (!(await redis.eval(UNLOCK, 1, ${key}, ${released}))) console.warn('lost'); }
`;

const ADVICE = new Set(['failingRelease', 'handWritten', 'unrenewedLease']);
const FIXED = "'lock:press'";
const BY_DESK = "'lock:' + desk";
const REDLOCK = "import Redlock from 'redlock'; const redlock = new Redlock([redis]);";
const CONTEXT = `import { AsyncLocalStorage } from 'node:async_hooks'; const context = new AsyncLocalStorage();
  async function work(desk) { ${section(BY_DESK, 'context.getStore().t')} }`;

expectMarked(TOKEN_DEFECTS, {
  'a token that is not awaited': `${START}
    const makeToken = async () => randomUUID();
    export async function run(desk) { const token = makeToken(); ${section(BY_DESK, 'token', 'fixedValue')} }`,
  "a library's handle in a service's field": `${START} ${REDLOCK}
    @Injectable()
    export class Press {
      async run(desk) {
        this.held = await redlock.acquire([${BY_DESK}], 9000); // ! sharedSlot
        try { await print(); } finally { await this.held.release(); }
      }
    }`,
  "a table of a library's handles behind two functions": `${START} ${REDLOCK}
    const held = new Map();
    export async function lock(key) { held.set(key, await redlock.acquire([key], 9000)); } // ! sharedSlot
    export async function unlock(key) { await held.get(key)?.release(); }`,
  "one of a library's mutex objects for all requests": `${START}
    import { Mutex } from 'redis-semaphore';
    const mutex = new Mutex(redis, 'press');
    export async function run() {
      await mutex.acquire(); // ! sharedToken
      try { await print(); } finally { await mutex.release(); }
    }`,
  'a fixed owner for calls outside an async context': `${START}
    import { AsyncLocalStorage } from 'node:async_hooks'; const context = new AsyncLocalStorage();
    export async function run() { const owner = context.getStore()?.requestId ?? 'system'; ${section(FIXED, 'owner', 'fixedValue')} }`,
  'a fixed context for calls outside an async context': `${START}
    import { AsyncLocalStorage } from 'node:async_hooks'; const context = new AsyncLocalStorage();
    export async function run() { const { requestId } = context.getStore() ?? { requestId: 'system' }; ${section(FIXED, 'requestId', 'fixedValue')} }`,
  'one store for the async contexts of all calls': `${START} ${CONTEXT.replace('return;', 'return; // ! sharedToken')}
    const STORE = { t: randomUUID() };
    export const run = (desk) => context.run(STORE, () => work(desk));`,
  'a module variable that only the error handler reads': `${START}
    let latest;
    export async function run() {
      const token = randomUUID();
      if (!(await redis.set(${FIXED}, token, 'EX', 9, 'NX'))) return; // ! sharedSlot
      latest = token;
      try { await print(); await redis.eval(UNLOCK, 1, ${FIXED}, token); }
      catch (error) { await redis.eval(UNLOCK, 1, ${FIXED}, latest); throw error; }
    }`,
  'a module variable among Node-style callbacks': `${START}
    let latest;
    export function run(done) {
      latest = randomUUID();
      redis.set(${FIXED}, latest, 'EX', 9, 'NX', (error, reply) => { // ! sharedSlot
        if (!reply) return done(error);
        print((error) => redis.eval(UNLOCK, 1, ${FIXED}, latest, done));
      });
    }`,
  'a token that is random on only one branch': `${START}
    export async function run(desk) {
      const token = process.env.MANY ? randomUUID() : os.hostname(); ${section(BY_DESK, 'token', 'weakToken')}
    }`,
  'an object, which the client stores as one fixed text': `${START}
    export async function run(desk) { const token = { id: randomUUID() }; ${section(BY_DESK, 'token', 'fixedValue')} }`,
  'a worker that names itself and subscribes in its constructor': `${START}
    export class Press {
      constructor(queue) { this.id = randomUUID(); queue.process((job) => this.run(job)); }
      async run({ desk }) { ${section(BY_DESK, 'this.id', 'sharedToken')} }
    }`,
  'a token that is bound to a registered handler': `${START}
    async function run(token, { desk }) { ${section(BY_DESK, 'token')} }
    export const start = (queue) => queue.process(run.bind(null, randomUUID())); // ! sharedToken`,
  'a fixed value that is bound to the tick of a timer': `${START}
    async function run(token) { ${section(FIXED, 'token')} }
    setInterval(run.bind(null, 'press'), 1000); // ! fixedValue`,
  'but not a shutdown that scans for the keys of its process': `${START}
    const ME = randomUUID();
    export async function lock(desk) {
      const held = { id: randomUUID(), owner: ME };
      return (await redis.set(${BY_DESK}, JSON.stringify(held), 'EX', 9, 'NX')) && held;
    }
    export async function shutdown() {
      for (const key of await redis.keys('lock:*'))
        if (JSON.parse(await redis.get(key)).owner === ME) await redis.del(key);
    }`,
  ...Object.fromEntries(
    [
      'export const start = () => Promise.all([poll(), poll()]);',
      'Array.from({ length: size }, poll);',
      'for (let each = 0; each < size; each++) void poll();',
    ].map((pool) => [
      `a main loop that runs several times: ${pool}`,
      `${START} const ME = randomUUID();
       async function poll() { while (isUp()) { ${section(FIXED, 'ME', 'sharedToken')} } }
       ${pool}`,
    ]),
  ),
  'a limiter that each request creates for itself': `${START}
    import pLimit from 'p-limit';
    const ME = randomUUID();
    export const run = (desk) => pLimit(1)(async () => { ${section(BY_DESK, 'ME', 'sharedToken')} });`,
  'a service that gets its lock class as an argument': `${START}
    class Locks {
      acquire(desk) { return redis.set(${BY_DESK}, desk, 'EX', 9, 'NX'); }
      release(desk) { return redis.eval(UNLOCK, 1, ${BY_DESK}, desk); }
    }
    class Press {
      constructor(locks) { this.locks = locks; }
      async run(desk) {
        if (!(await this.locks.acquire(desk))) return; // ! businessValue
        try { await print(); } finally { await this.locks.release(desk); }
      }
    }
    export const press = new Press(new Locks());`,
  'a limiter that lets several calls through': `${START}
    import pLimit from 'p-limit';
    const ME = randomUUID(), limit = pLimit(4);
    export const run = (desk) => limit(async () => { ${section(BY_DESK, 'ME', 'sharedToken')} });`,
  'a rate limit before the acquire': `${START}
    const ME = randomUUID();
    export async function run(desk) { await limiter.consume(desk); ${section(BY_DESK, 'ME', 'sharedToken')} }`,
  'work that is only named like an election': `${START}
    const ME = randomUUID();
    export async function electLeader(desk) { ${section(BY_DESK, 'ME', 'sharedToken')} }`,
  'a loop that only retries the acquire': `${START}
    const ME = randomUUID();
    export async function run() {
      for (;;) {
        if (await redis.set(${FIXED}, ME, 'EX', 9, 'NX')) { // ! sharedToken
          try { await print(); } finally { await redis.eval(UNLOCK, 1, ${FIXED}, ME); }
          break;
        }
        await sleep(50);
      }
    }`,
  'a service that each of its consumers gets once': `${START}
    @Injectable({ scope: Scope.TRANSIENT })
    export class Press { id = randomUUID(); async run(desk) { ${section(BY_DESK, 'this.id', 'sharedToken')} } }`,
  'an optional token that falls back to that of the process': `${START}
    const ME = randomUUID();
    export async function run(desk, given) { const token = given ?? ME; ${section(BY_DESK, 'token', 'sharedToken')} }`,
  'a UUID that is computed from the key': `${START}
    import { v5 } from 'uuid';
    export async function run(desk) { const token = v5(desk, 'desks'); ${section(BY_DESK, 'token', 'businessValue')} }`,
  'a consumer that names itself once': `${START}
    export async function listen(channel) {
      const me = randomUUID();
      await channel.consume('print', async ({ desk }) => { ${section(BY_DESK, 'me', 'sharedToken')} });
    }`,
  'an interval that does not wait for its last tick': `${START}
    const ME = randomUUID();
    setInterval(async () => { ${section(FIXED, 'ME', 'sharedToken')} }, 1000);`,
  'a token that the first request creates for all': `${START}
    let me;
    export async function run(desk) { if (!me) me = randomUUID(); ${section(BY_DESK, 'me', 'sharedToken')} }`,
  'a host name from the environment': `${START}
    export async function run() { ${section(FIXED, 'process.env.POD_NAME', 'sharedToken')} }`,
  'a wrapper that is built once': `${START}
    export function alone(name) {
      const me = randomUUID();
      return async () => { ${section("'lock:' + name", 'me', 'sharedToken')} };
    }`,
  'a module variable between the acquire and the release': `${START}
    let current;
    export async function run() { current = randomUUID(); ${section(FIXED, 'current', 'sharedSlot')} }`,
  "a caller's token in a service's field": `${START}
    @Injectable()
    export class Press {
      async run(desk, token) { this.token = token; ${section(BY_DESK, 'token', 'sharedSlot', 'this.token')} }
    }`,
  'a table of tokens behind two functions': `${START}
    const tokens = new Map();
    export async function lock(key) {
      const token = randomUUID();
      if (!(await redis.set(key, token, 'EX', 9, 'NX'))) return false; // ! sharedSlot
      tokens.set(key, token);
      return true;
    }
    export async function unlock(key) {
      if ((await redis.get(key)) === tokens.get(key)) await redis.del(key);
    }`,
  'a flag that the first request clears for both': `${START}
    let isHeld = false;
    export async function run() {
      const token = randomUUID();
      if (!(await redis.set(${FIXED}, token, 'EX', 9, 'NX'))) return; // ! lostRelease
      isHeld = true;
      await print();
      if (isHeld) await redis.eval(UNLOCK, 1, ${FIXED}, token);
      isHeld = false;
    }`,
  'a refused request that offers its own token for the keys of another': `${START}
    export async function book(desks) {
      const token = randomUUID();
      for (const desk of desks)
        if (!(await redis.set(${BY_DESK}, token, 'EX', 9, 'NX'))) {
          for (const desk of desks) await redis.eval(UNLOCK, 1, ${BY_DESK}, token);
          return;
        }
      await print();
    }`,
  'a record whose time differs and whose owner does not': `${START}
    const ME = randomUUID();
    export async function run(desk) {
      const record = JSON.stringify({ owner: ME, at: Date.now() });
      if (!(await redis.set(${BY_DESK}, record, 'EX', 9, 'NX'))) return; // ! sharedToken
      await print();
      const stored = await redis.get(${BY_DESK});
      if (JSON.parse(stored).owner === ME) await redis.eval(UNLOCK, 1, ${BY_DESK}, stored);
    }`,
  'a text whose first piece is all that the release compares': `${START}
    const ME = randomUUID();
    export async function run(desk) {
      if (!(await redis.set(${BY_DESK}, ME + '|' + randomUUID(), 'EX', 9, 'NX'))) return; // ! sharedToken
      await print();
      const stored = await redis.get(${BY_DESK});
      if (stored.split('|')[0] === ME) await redis.eval(UNLOCK, 1, ${BY_DESK}, stored);
    }`,
  'the name of a process in a job whose key is only called a leader': `${START}
    const ME = os.hostname() + ':' + process.pid;
    cron.schedule('* * * * *', async () => { ${section("'press:leader'", 'ME', 'weakToken')} });`,
  'a script that compares only the field that both records share': `${START}
    const SAME_HOST = "if cjson.decode(redis.call('get', KEYS[1])).host == cjson.decode(ARGV[1]).host then return redis.call('del', KEYS[1]) end return 0";
    export async function run(desk) {
      const record = JSON.stringify({ host: process.env.POD, id: randomUUID() });
      ${section(BY_DESK, 'record', 'sharedToken').replace('UNLOCK', 'SAME_HOST')}
    }`,
  "a renewal that overwrites B's token is the fault, not the script behind it": `${START}
    export async function run(desk) {
      const token = randomUUID();
      ${section(BY_DESK, 'token').replace('await print();', `await print(); await redis.set(${BY_DESK}, token, 'EX', 9, 'XX');`)}
    }`,
  'Math.random() in a table that all requests share': `${START}
    const owners = {};
    export async function run(desk) {
      const token = Math.random().toString(36);
      ${section(BY_DESK, 'token', 'sharedSlot', 'owners[desk]').replace('try {', 'owners[desk] = token; try {')}
    }`,
  'Math.random() once for a worker': `${START}
    export function start(queue) {
      const id = Math.random().toString(36);
      queue.process(async ({ desk }) => { ${section(BY_DESK, 'id', 'sharedToken')} });
    }`,
  'a lock object that is cached for its key': `${START}
    const turns = new Map();
    const turnFor = (key) => { const id = randomUUID(); return async () => { ${section('key', 'id', 'sharedToken')} }; };
    export function run(desk) {
      if (!turns.has(desk)) turns.set(desk, turnFor(${BY_DESK}));
      return turns.get(desk)();
    }`,
  'work that only talks to Redis': `${START}
    const ME = randomUUID();
    export async function sell() {
      if (!(await redis.set(${FIXED}, ME, 'EX', 9, 'NX'))) return; // ! sharedToken
      await redis.set('stock', (await redis.get('stock')) - 1);
      await redis.eval(UNLOCK, 1, ${FIXED}, ME);
    }`,
});

describe('a lock without a defect of its token rests on', () => {
  /** These say nothing about the token. */
  const OTHER_BASES = new Set([
    'callerReleases',
    'callerStops',
    'endedLater',
    'exitsReleased',
    'expires',
    'followerStops',
    'keptOnPurpose',
    'leftToExpire',
    'ownerReenters',
    'refusalStops',
    'released',
    'releaseOnly',
    'resigned',
    'workNotAwaited',
  ]);
  const CASES: Readonly<Record<string, readonly [code: string, ...bases: string[]]>> = {
    'a token for each call': [
      `export async function run(desk) { const token = randomUUID(); ${section(BY_DESK, 'token')} }`,
      'twoRequests',
    ],
    'a token on the request object': [
      `export async function run(request, desk) { request.token = randomUUID(); ${section(BY_DESK, 'request.token')} }`,
      'twoRequests',
    ],
    'a lock object for each call': [
      `class Turn { id = randomUUID(); async take() { ${section(FIXED, 'this.id')} } }
       export const run = () => new Turn().take();`,
      'twoRequests',
    ],
    'a flag that turns the second call away': [
      `const ME = randomUUID(); let isRunning = false;
       async function work() { ${section(FIXED, 'ME')} }
       export async function run() { if (isRunning) return; isRunning = true; try { await work(); } finally { isRunning = false; } }`,
      'noOverlap',
      'singleHolder',
    ],
    'a chain of promises that queues the calls': [
      `const ME = randomUUID(); let last = Promise.resolve();
       async function work(desk) { ${section(BY_DESK, 'ME')} }
       export const run = (desk) => (last = last.then(() => work(desk)));`,
      'noOverlap',
      'singleHolder',
    ],
    'a mutex of a package': [
      `import { Mutex } from 'async-mutex'; const ME = randomUUID(); const gate = new Mutex();
       export const run = () => gate.runExclusive(async () => { ${section(FIXED, 'ME')} });`,
      'singleHolder',
    ],
    'a queue of a package that runs one task at a time': [
      `import PQueue from 'p-queue'; const ME = randomUUID(); const tasks = new PQueue({ concurrency: 1 });
       export const run = (desk) => tasks.add(async () => { ${section(BY_DESK, 'ME')} });`,
      'singleHolder',
    ],
    'a limiter for each key, in a table': [
      `import pLimit from 'p-limit'; const ME = randomUUID(); const limits = new Map();
       export function run(desk) {
         const limit = pLimit(1);
         if (!limits.has(desk)) limits.set(desk, limit);
         return limits.get(desk)(async () => { ${section(BY_DESK, 'ME')} });
       }`,
      'singleHolder',
    ],
    'what is only named as a mutex': [
      `const ME = randomUUID();
       export const run = () => mutex.runExclusive(async () => { ${section(FIXED, 'ME')} });`,
      'overlapNotFollowed',
    ],
    'what is only named as a start-up': [
      `const ME = randomUUID(); export async function startPress() { ${section(FIXED, 'ME')} }`,
      'overlapNotFollowed',
    ],
    'a callback that unknown code may keep': [
      `export function attach(bell) { const me = randomUUID(); bell.whenRung(async () => { ${section(FIXED, 'me')} }); }`,
      'twoRequests',
      'overlapNotFollowed',
    ],
    'a getter that is only named as a generator': [
      `export async function run(desk, session) { const token = session.getToken(); ${section(BY_DESK, 'token')} }`,
      'tokenNotFollowed',
    ],
    'an owner check that cannot be evaluated, and does not look at the token': [
      `const ME = randomUUID();
       export async function run(desk) {
         if (!(await redis.set(${BY_DESK}, ME + '|' + randomUUID(), 'EX', 9, 'NX'))) return;
         try { await print(); } finally {
           const stored = await redis.get(${BY_DESK});
           if (stored.replace(/[|].*/, '') === ME && !(await redis.eval(UNLOCK, 1, ${BY_DESK}, stored))) console.warn('lost');
         }
       }`,
      'twoRequests',
      'releaseNotFollowed',
    ],
    'an id of the process with a counter, which a renewal compares first': [
      `const ME = randomUUID(); let count = 0;
       const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 9000) end return 0";
       export async function run(desk) {
         const token = ME + ':' + count++;
         ${section(BY_DESK, 'token').replace('await print();', `await print(); if (!(await redis.eval(RENEW, 1, ${BY_DESK}, token))) throw new Error('lost');`)}
       }`,
      'twoRequests',
    ],
    "a script that is given only the process's part of the token": [
      `const ME = randomUUID();
       const BY_PREFIX = "if string.match(redis.call('get', KEYS[1]), '^[^:]+') == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
       export async function run(desk) {
         ${section(BY_DESK, "ME + ':' + Date.now()", '', 'ME').replace('UNLOCK', 'BY_PREFIX')}
       }`,
      'twoRequests',
      'releaseNotFollowed',
    ],
    'a buffer that every call fills again': [
      `const bytes = Buffer.alloc(16);
       export async function run(desk) { const token = randomFillSync(bytes); ${section(BY_DESK, 'token')} }`,
      'tokenNotFollowed',
    ],
    'a text that is made from such a buffer at once': [
      `const bytes = Buffer.alloc(16);
       export async function run(desk) { const token = randomFillSync(bytes).toString('hex'); ${section(BY_DESK, 'token')} }`,
      'twoRequests',
    ],
    'an object that an unknown client may not encode': [
      `export async function run(desk, redis) { const token = { id: randomUUID() }; ${section(BY_DESK, 'token')} }`,
      'tokenNotFollowed',
    ],
    'a part of a result that was not read': [
      `export async function run(desk) { const { stub } = await registry.issue(); ${section(BY_DESK, 'stub')} }`,
      'tokenNotFollowed',
    ],
    'a token that comes back from a store of a package': [
      `export async function run(desk) {
         const token = randomUUID(); memo.remember(desk, token); ${section(BY_DESK, 'token', '', 'memo.recall(desk)')}
       }`,
      'releaseNotFollowed',
      'twoRequests',
    ],
    'a token in the async context of each call': [
      `${CONTEXT} export const run = (desk) => context.run({ t: randomUUID() }, () => work(desk));`,
      'twoRequests',
    ],
    'an id of the process with a counter': [
      `const ME = randomUUID(); let count = 0;
       export async function run(desk) { const token = ME + ':' + count++; ${section(BY_DESK, 'token')} }`,
      'twoRequests',
    ],
    'a table of tokens from a file that was not read': [
      `import { table } from './table.js';
       export async function run(key) {
         const token = randomUUID(); table.set(key, token); const kept = table.get(key); ${section('key', 'token', '', 'kept')}
       }`,
      'releaseNotFollowed',
      'twoRequests',
    ],
    "a library's handle in a local variable": [
      `${REDLOCK} export async function run(desk) {
         const held = await redlock.acquire([${BY_DESK}], 9000);
         try { await print(); } finally { await held.release().catch(console.warn); }
       }`,
      'lockLibrary',
      'twoRequests',
    ],
    'one token for the items of one request': [
      `export async function run(db, desks) {
         const token = randomUUID();
         await db.each(desks, async (desk) => { ${section(BY_DESK, 'token')} });
       }`,
      'twoRequests',
      'calledOnce',
    ],
    'a service that is made for one key, by unknown code': [
      `export class Press { id = randomUUID(); constructor(desk) { this.desk = desk; }
         async run() { ${section("'desk:' + this.desk", 'this.id')} } }`,
      'overlapNotFollowed',
    ],
    'a service that each request gets anew': [
      `@Injectable({ scope: Scope.REQUEST })
       export class Press { id = randomUUID(); async run(desk) { ${section(BY_DESK, 'this.id')} } }`,
      'objectPerRequest',
    ],
    'a table of tokens by request': [
      `const tokens = new WeakMap();
       export async function run(job) { tokens.set(job, randomUUID()); ${section("'lock:' + job.desk", 'tokens.get(job)')} }`,
      'tokenNotShared',
    ],
    'a connection that a pool lends to the request': [
      `export function run(desk) { const token = randomUUID(); return pool.use(async () => { ${section(BY_DESK, 'token')} }); }`,
      'twoRequests',
      'calledOnce',
    ],
    'a timer that is set again after the work': [
      `const ME = randomUUID();
       async function tick() { try { ${section(FIXED, 'ME')} } finally { setTimeout(tick, 1000); } }
       tick();`,
      'singleHolder',
    ],
    'a refusal that other code turns into an error': [
      `export async function run(desk) {
         const token = randomUUID();
         if (!(await redis.set(${BY_DESK}, token, 'EX', 9, 'NX'))) errors.conflict('busy');
         try { await print(); } finally { if (!(await redis.eval(UNLOCK, 1, ${BY_DESK}, token))) console.warn('lost'); }
       }`,
      'refusalNotFollowed',
      'twoRequests',
    ],
    'a wait whose failure nobody reads': [
      `async function wait(key, token) {
         for (;;) {
           try { if (await redis.set(key, token, 'EX', 9, 'NX')) return true; } catch { return false; }
           await sleep(50);
         }
       }
       export async function run(desk) {
         const token = randomUUID();
         await wait(${BY_DESK}, token);
         try { await print(); } finally { if (!(await redis.eval(UNLOCK, 1, ${BY_DESK}, token))) console.warn('lost'); }
       }`,
      'failureIgnored',
      'twoRequests',
    ],
    'a value that no caller learns, beside a release by token': [
      `export const lockFor = async (key) => (await redis.set(key, Date.now(), 'EX', 9, 'NX')) === 'OK';
       export const releaseLock = (key, token) => redis.eval(UNLOCK, 1, key, token);`,
      'notReleased',
    ],
    'a shutdown hook of a factory that deletes the keys of a set': [
      `export function createRunner() {
         const open = new Set();
         process.once('SIGTERM', async () => { for (const key of open) await redis.del(key); });
         return async (key) => {
           const token = randomUUID(); open.add(key); try { ${section('key', 'token')} } finally { open.delete(key); }
         };
       }`,
      'listNotFollowed',
      'twoRequests',
    ],
    'a buffer that each call fills with random bytes': [
      `export async function run(desk) {
         const bytes = new Uint8Array(16); crypto.getRandomValues(bytes);
         const token = Array.from(bytes, (byte) => byte.toString(16)).join(''); ${section(BY_DESK, 'token')}
       }`,
      'twoRequests',
    ],
    'a prefix of a text that ends in a UUID': [
      `export async function run(desk, zone) { const token = (zone + '/' + randomUUID()).slice(0, 20); ${section(BY_DESK, 'token')} }`,
      'tokenNotFollowed',
    ],
    'the first digits of a time and a random number': [
      `export async function run(desk) {
         const token = (Date.now().toString(36) + Math.random().toString(36).slice(2)).slice(0, 4); ${section(BY_DESK, 'token')}
       }`,
      'tokenNotFollowed',
    ],
    'a release that offers a piece of the token': [
      `export async function run(desk) {
         const token = process.pid + ':' + randomUUID(); ${section(BY_DESK, 'token', '', 'token.slice(0, 8)')}
       }`,
      'releaseNotFollowed',
      'twoRequests',
    ],
    'a pattern that a callback fills with random digits': [
      `export async function run(desk) {
         const token = 'xxxx-xxxx'.replace(/x/g, () => crypto.randomBytes(1).toString('hex')); ${section(BY_DESK, 'token')}
       }`,
      'twoRequests',
    ],
    'a module variable around work that never waits': [
      `let latest; export async function run() { latest = randomUUID(); ${section(FIXED, 'latest').replace('await print', 'print')} }`,
      'releaseNotFollowed',
    ],
    'letters that are picked from a text which was not followed': [
      `export async function run(desk) {
         const token = [1, 2, 3].map(() => alphabet.shuffled()[0]).join(''); ${section(BY_DESK, 'token')}
       }`,
      'tokenNotFollowed',
    ],
    'a returned handler whose work is not seen to wait': [
      `export function alone() {
         const me = randomUUID();
         return async (desk) => { ${section(BY_DESK, 'me').replace('await print', 'print')} };
       }`,
      'overlapNotFollowed',
    ],
    'a leader that may step down at once': [
      `const ME = randomUUID();
       export async function campaign(role, isLeaving) {
         if (!(await redis.set('leader:' + role, ME, 'EX', 9, 'NX'))) return;
         await announce(role).catch(console.warn);
         if (isLeaving && !(await redis.eval(UNLOCK, 1, 'leader:' + role, ME))) console.warn('lost');
       }`,
      'singleHolder',
    ],
    ...Object.fromEntries(
      ['new Date().getDate()', "dayjs().format('YYYY-MM-DD')", 'Math.floor(Date.now() / 86400000)'].map(
        (day) => [
          `an id of the process with ${day}`,
          [
            `const ME = randomUUID(); export async function run(desk) { const token = ME + ':' + ${day}; ${section(BY_DESK, 'token')} }`,
            'tokenNotFollowed',
          ],
        ],
      ),
    ),
    'an id of the process with the second': [
      `const ME = randomUUID();
       export async function run(desk) { const token = ME + ':' + Math.floor(Date.now() / 1000); ${section(BY_DESK, 'token')} }`,
      'twoRequests',
    ],
    'two functions on one key, whose callers are not here': [
      `const ME = randomUUID();
       export const lock = () => redis.set(${FIXED}, ME, 'EX', 9, 'NX');
       export const unlock = () => redis.eval(UNLOCK, 1, ${FIXED}, ME);`,
      'overlapNotFollowed',
    ],
    'two methods on one key, of an object that the module shares': [
      `class Gate {
         lock() { this.token = randomUUID(); return redis.set(${FIXED}, this.token, 'EX', 9, 'NX'); }
         unlock() { return redis.eval(UNLOCK, 1, ${FIXED}, this.token); }
       }
       export const gate = new Gate();`,
      'overlapNotFollowed',
    ],
    'a main loop that one of two branches starts': [
      `const ME = randomUUID(); async function poll() { while (isUp()) { ${section(FIXED, 'ME')} } }
       if (isLate) setTimeout(() => poll(), 50); else void poll();`,
      'singleHolder',
    ],
    'two functions that compare a part of their key': [
      `export const lock = (desk) => redis.set(${BY_DESK}, desk, 'EX', 9, 'NX');
       export const unlock = (desk) => redis.eval(UNLOCK, 1, ${BY_DESK}, desk);`,
      'overlapNotFollowed',
    ],
    'a main loop': [
      `const ME = randomUUID(); export async function poll() { while (isUp()) { ${section(FIXED, 'ME')} } }`,
      'singleHolder',
    ],
    'a function that the file calls once': [
      `const ME = randomUUID(); async function prepare() { ${section(FIXED, 'ME')} } prepare();`,
      'singleHolder',
    ],
    'leader election': [
      `const ME = randomUUID();
       export const campaign = () => redis.set('leader', ME, 'EX', 9, 'NX');
       export const resign = () => redis.eval(UNLOCK, 1, 'leader', ME);`,
      'singleHolder',
    ],
    'an election among processes that name themselves': [
      `const ME = os.hostname() + process.pid;
       export const campaign = (role) => redis.set('leader:' + role, ME, 'EX', 9, 'NX');
       export const resign = (role) => redis.eval(UNLOCK, 1, 'leader:' + role, ME);`,
      'singleHolder',
    ],
    "a caller's token": [
      `export async function run(desk, token) { ${section(BY_DESK, 'token')} }`,
      'twoRequests',
      'callerToken',
    ],
    'an argument that the work uses too': [
      `export async function assign(ride, driver) {
         if (!(await redis.set('ride:' + ride, driver, 'EX', 9, 'NX'))) return;
         try { await rides.assign(ride, driver); } finally { if (!(await redis.eval(UNLOCK, 1, 'ride:' + ride, driver))) console.warn('lost'); }
       }`,
      'tokenIsData',
      'twoRequests',
      'callerToken',
    ],
    "an argument that is handed to the caller's callback": [
      `export async function run(key, ticket, work) {
         if (!(await redis.set('lock:' + key, ticket, 'EX', 9, 'NX'))) return;
         try { await work(ticket); } finally { if (!(await redis.eval(UNLOCK, 1, 'lock:' + key, ticket))) console.warn('lost'); }
       }`,
      'twoRequests',
      'callerToken',
    ],
    'a value from code that is not read': [
      `export async function run(desk) { const token = await registry.issue(); ${section(BY_DESK, 'token')} }`,
      'tokenNotFollowed',
    ],
  };

  test('a request that is only named as an election, and leaks its lock, is a section and shares its token', () => {
    const { findings } = judged(`${START} const ME = randomUUID();
      export async function setLeader(team) {
        if (!(await redis.set('leader:' + team, ME, 'EX', 9, 'NX'))) return;
        if (await isArchived(team)) return;
        await save(team);
        if (!(await redis.eval(UNLOCK, 1, 'leader:' + team, ME))) console.warn('lost');
      }`);
    expect(findings.map(({ defect }) => defect)).toContain('sharedToken');
  });

  test.each(Object.entries(CASES))('%s', (_, [code, ...expected]) => {
    const { findings, bases } = judged(START + code);
    expect(findings.map(({ defect }) => defect).filter((defect) => !ADVICE.has(defect))).toEqual([]);
    const names = [...new Set(bases.map(({ name }) => name))].filter((name) => !OTHER_BASES.has(name));
    expect(names.toSorted()).toEqual(expected.toSorted());
  });
});
