/** For each assumption about callers and releases, programs in which the project itself shows it to be false. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { ACQUIRE, HELPERS, judgeEach, project, START, WORK } from './judge.ts';

const LEAKS = /^wrong;.* exits refuted by leavesLocked/;
const DOES_NOT_PASS = /^(?:wrong|undecided)/;
const EARLY_RETURN = 'if (await isClosed(id)) return;';

/** The helper `enter`, which wraps the helpers of another file, and one caller in a third. */
const entering = (result: string, caller: string, head = ''): Files => ({
  'locks.js': HELPERS,
  'dock.js': `import { take, free } from './locks.js';
export async function enter(id) { ${ACQUIRE} ${result} }`,
  'ship.js': `import { enter } from './dock.js'; ${head}
export async function ship(id, kind) { ${caller} }`,
});

const CLOSURE = 'return () => free(key, token);';

const holding = (between: string, release = 'held()', acquire = 'enter(id)'): string =>
  `const held = await ${acquire}; if (!held) return; ${between} try { await load(id); } finally { await ${release}; }`;

describe('callerReleases', () => {
  describe.each([
    ['a constant', 'const leave = async () => { await free(key, token); }; return leave;', 'held()'],
    ['a declared function', 'async function leave() { await free(key, token); } return leave;', 'held()'],
    ['a shorthand property', 'const leave = () => free(key, token); return { leave };', 'held.leave()'],
    ['an item of a list', 'return [token, () => free(key, token)];', 'held[1]()'],
    [
      'an assigned method',
      'const pass = { id }; pass.leave = () => free(key, token); return pass;',
      'held.leave()',
    ],
    ['a wrapped function', 'return Object.assign(() => free(key, token), { id });', 'held()'],
    ['a bound function', 'return free.bind(null, key, token);', 'held()'],
  ])('a release that is returned as %s', (_, result, release) => {
    judgeEach({
      'is skipped': [entering(result, holding(EARLY_RETURN, release)), LEAKS],
      'is always called': [entering(result, holding('', release)), 'pass'],
    });
  });

  const withFlag = (test: string, between: string): Files => ({
    'ship.js': `${HELPERS}async function enter(id, options) { if (options.dryRun) return async () => {}; ${ACQUIRE} ${CLOSURE} }
export async function ship(id, options) { ${test} ${holding(between, 'held()', 'enter(id, options)')} }`,
  });

  const withSteps = (loop: string): Files => ({
    'locks.js': HELPERS,
    'steps.js': `import { take, free } from './locks.js';
export async function claim(job) { job.token = crypto.randomUUID(); return take('dock:lock:' + job.id, job.token); }
export async function check(job) { const count = await db.count(job.id); return count > 0; }
export async function work(job) { await db.insert(job.id); return true; }
export async function finish(job) { await free('dock:lock:' + job.id, job.token); return true; }`,
    'ship.js': `import { claim, check, work, finish } from './steps.js';
export async function ship(id) { const job = { id }; ${loop} }`,
  });

  judgeEach({
    'a caller that tests the flag which skips the lock': [
      withFlag("if (options.dryRun) console.info('dry');", EARLY_RETURN),
      LEAKS,
    ],
    'a caller that derives a label from that flag': [
      withFlag("const label = options.dryRun ? 'dry' : 'real';", EARLY_RETURN),
      LEAKS,
    ],
    'such a caller without a leak': [withFlag("if (options.dryRun) console.info('dry');", ''), 'pass'],
    'steps that run from a list': [
      withSteps('for (const step of [claim, check, work, finish]) { if (!(await step(job))) return; }'),
      LEAKS,
    ],
    'steps that a package runs': [
      withSteps('await runAll([claim, check, work, finish], job);'),
      DOES_NOT_PASS,
    ],
    'a caller that drops the release': [
      entering(CLOSURE, 'if (!(await enter(id))) return; await load(id);'),
      DOES_NOT_PASS,
    ],
    'a caller that has another name for the helper': [
      entering(CLOSURE, holding(EARLY_RETURN, 'held()', 'open(id)'), 'const open = enter;'),
      LEAKS,
    ],
    'a caller that takes the helper from a table': [
      entering(CLOSURE, holding(EARLY_RETURN, 'held()', 'WAYS[kind](id)'), 'const WAYS = { sea: enter };'),
      DOES_NOT_PASS,
    ],
    'a helper that does more than acquire, and returns its token': [
      entering(
        'await announce(id); return { key, token };',
        holding(EARLY_RETURN, 'free(held.key, held.token)'),
        "import { free } from './locks.js';",
      ),
      LEAKS,
    ],
    'a release that only an exit hook sends': [
      project("process.on('SIGTERM', () => free(key, token)); await load(id);"),
      DOES_NOT_PASS,
    ],
    'a list of held locks that only an exit hook empties': [
      {
        'locks.js': HELPERS,
        'ship.js': `import { take, free } from './locks.js'; const held = new Map();
process.on('SIGTERM', async () => { for (const [key, token] of held) await free(key, token); });
export async function ship(id) { ${ACQUIRE} held.set(key, token); await load(id); }`,
      },
      DOES_NOT_PASS,
    ],
    'a helper whose exit hook is the only release': [
      entering(
        "process.once('SIGTERM', () => free(key, token)); return true;",
        'if (await enter(id)) await load(id);',
      ),
      DOES_NOT_PASS,
    ],
    'a function that only an exit hook calls': [
      {
        'locks.js': HELPERS,
        'ship.js': `import { take, free } from './locks.js'; const held = new Map();
async function releaseHeld() { for (const [key, token] of held) await free(key, token); }
process.on('SIGTERM', releaseHeld);
export async function lockAndShip(id) { ${ACQUIRE} held.set(key, token); await load(id); }`,
      },
      DOES_NOT_PASS,
    ],
    'a caller that is passed the helper': [
      entering(
        CLOSURE,
        'await run(enter, id);',
        `async function run(open, id) { ${holding(EARLY_RETURN, 'held()', 'open(id)')} }`,
      ),
      DOES_NOT_PASS,
    ],
    'a helper that returns an instance': [
      {
        ...entering(
          'return new Pass(key, token); } class Pass { constructor(key, token) { this.key = key; this.token = token; } end() { return free(this.key, this.token); }',
          holding(EARLY_RETURN, 'held.end()'),
        ),
      },
      LEAKS,
    ],
    'an exit hook beside the release': [
      project(`process.once('SIGTERM', () => free(key, token)); ${WORK}`),
      'pass',
    ],
  });
});

describe('callerStops', () => {
  const ignoring = (acquire: string): string =>
    `const held = await ${acquire}; try { await load(id); } finally { await held?.(); }`;
  judgeEach({
    'a caller that ignores the refusal': [
      entering(CLOSURE, ignoring('enter(id)')),
      /^wrong; excludes refuted/,
    ],
    'the same with a named release': [
      entering('const leave = () => free(key, token); return leave;', ignoring('enter(id)')),
      /^wrong; excludes refuted/,
    ],
    'the same through a table': [
      entering(CLOSURE, ignoring('WAYS[kind](id)'), 'const WAYS = { sea: enter };'),
      DOES_NOT_PASS,
    ],
  });
});

/** Helpers that build the key and are given the token. */
const withToken = (caller: string): Files => ({
  'dock.js': `${HELPERS}export const enter = (id, token) => take('dock:lock:' + id, token);
export const leave = (id, token) => free('dock:lock:' + id, token);`,
  'ship.js': `import { enter, leave } from './dock.js';\n${caller}`,
});

const section = (token: string, acquire = 'enter'): string =>
  `if (!(await ${acquire}(id, ${token}))) return; try { await load(id); } finally { await leave(id, ${token}); }`;

describe('callerToken', () => {
  judgeEach({
    'a caller that passes a constant': [
      withToken(`export async function ship(id) { ${section("'me'")} }`),
      /^wrong/,
    ],
    'the same through a table': [
      withToken(
        `const WAYS = { sea: enter }; export async function ship(id, kind) { ${section("'me'", 'WAYS[kind]')} }`,
      ),
      DOES_NOT_PASS,
    ],
    'a constant from two files away': [
      {
        ...withToken(`export async function ship(id, token) { ${section('token')} }`),
        'route.js': "import { ship } from './ship.js'; export const post = (id) => ship(id, 'me');",
      },
      DOES_NOT_PASS,
    ],
  });
});

describe('releaseOnly', () => {
  const releasing = (caller: string): Files => ({
    'dock.js': `${START}export async function leave(id, token) { if (!(await redis.eval(UNLOCK, 1, 'dock:lock:' + id, token))) console.warn('lost'); }`,
    'ship.js': `import { leave } from './dock.js'; export async function finish(id, job) { await load(id); ${caller} }`,
  });
  judgeEach({
    'a caller that makes a new token': [releasing('await leave(id, crypto.randomUUID());'), DOES_NOT_PASS],
    'a caller that passes no token': [releasing('await leave(id);'), DOES_NOT_PASS],
    'a caller that is handed the token': [
      releasing('await leave(id, job.token);'),
      /^pass; releases assumes releaseOnly/,
    ],
  });
});

describe('tokenNotShared, objectPerRequest and calledOnce', () => {
  const withObject = (caller: string): Files => ({
    'dock.js': `${HELPERS}export class Gate { token = crypto.randomUUID(); constructor(id) { this.key = 'dock:lock:' + id; }
  enter() { return take(this.key, this.token); } leave() { return free(this.key, this.token); } }`,
    'ship.js': `import { Gate } from './dock.js';\n${caller}`,
  });
  const use = 'if (!(await gate.enter())) return; try { await load(id); } finally { await gate.leave(); }';
  const withTable = (caller: string): Files => ({
    ...withToken(`const tokens = new WeakMap();
export async function ship(id, job) { tokens.set(job, crypto.randomUUID()); ${section('tokens.get(job)')} }`),
    'route.js': caller && `import { ship } from './ship.js'; ${caller}`,
  });
  const withCallback = (runner: string): Files => ({
    ...withToken(`import { attempt } from './attempt.js';
export async function ship(id) { const token = crypto.randomUUID(); await attempt(async () => { ${section('token')} }); }`),
    'attempt.js': `export async function attempt(job) { console.info(job.name); ${runner} }`,
  });
  judgeEach({
    'a table of tokens by job, without a caller': [
      withTable(''),
      'pass; sparesSuccessor assumes tokenNotShared',
    ],
    'that table, and one job for all requests': [
      withTable("const job = {}; app.post('/', ({ id }) => ship(id, job));"),
      DOES_NOT_PASS,
    ],
    'that table, and a job for each request': [
      withTable("app.post('/', ({ id }) => ship(id, { id }));"),
      /^pass/,
    ],
    'one object for all requests': [
      withObject(`const gate = new Gate(1); app.post('/', async ({ id }) => { ${use} });`),
      DOES_NOT_PASS,
    ],
    'one object for each key': [
      withObject(
        `const gates = {}; app.post('/', async ({ id }) => { const gate = (gates[id] ??= new Gate(id)); ${use} });`,
      ),
      DOES_NOT_PASS,
    ],
    'a release that all requests keep in one variable': [
      entering(
        'const leave = () => free(key, token); return leave;',
        holding('last = held;', 'last()'),
        'let last;',
      ),
      DOES_NOT_PASS,
    ],
    'a callback that the project calls twice at a time': [
      withCallback('await Promise.all([job(), job()]);'),
      DOES_NOT_PASS,
    ],
    'a callback that the project calls from a timer': [
      withCallback('setInterval(job, 1000);'),
      DOES_NOT_PASS,
    ],
    'a callback that the project calls once': [withCallback('await job();'), /^pass/],
  });
});

describe('otherKeys and forcedChange', () => {
  const withDelete = (name: string, caller: string): Files => ({
    ...project(WORK, `${HELPERS}export async function ${name}(key) { await redis.del(key); }`),
    'other.js': `import { take, ${name} } from './locks.js'; export async function unload(id) { ${caller} }`,
  });
  judgeEach({
    'a holder that releases by the general delete': [
      withDelete('del', `${ACQUIRE} try { await load(id); } finally { await del(key); }`),
      /^wrong/,
    ],
    'another request that gives it the key': [
      withDelete('del', "await load(id); await del('dock:lock:' + id);"),
      DOES_NOT_PASS,
    ],
    'a holder that releases by force': [
      withDelete('forceUnlock', `${ACQUIRE} try { await load(id); } finally { await forceUnlock(key); }`),
      /^wrong/,
    ],
    'a request that forces the lock open before each acquire': [
      project(
        WORK,
        HELPERS.replace('{ return', '{ await forceUnlock(key); return') +
          'async function forceUnlock(key) { await redis.del(key); }',
      ),
      DOES_NOT_PASS,
    ],
  });
});

describe('leftToExpire and notReleased', () => {
  const withLibrary = (between: string, release: string, helper: string): Files => ({
    'quiet.js': helper,
    'ship.js': `${START}import Redlock from 'redlock'; import { quietly } from './quiet.js'; const redlock = new Redlock([redis]);
export async function ship(id) { ${holding(between, release, "redlock.acquire(['dock:lock:' + id], 8000)")} }`,
  });
  const body = 'try { await handle.release(); } catch (error) { console.warn(error); }';
  judgeEach({
    'a function of another file releases the handle': [
      withLibrary(EARLY_RETURN, 'quietly(held)', `export async function quietly(handle) { ${body} }`),
      LEAKS,
    ],
    'a method gets the handle in an object': [
      withLibrary(
        EARLY_RETURN,
        'quietly.end({ handle: held })',
        `export const quietly = { async end({ handle }) { ${body} } };`,
      ),
      LEAKS,
    ],
    'an instance releases the handle': [
      withLibrary(
        EARLY_RETURN,
        'quietly.end(held)',
        `class Quiet { async end(handle) { ${body} } } export const quietly = new Quiet();`,
      ),
      LEAKS,
    ],
    'that function is always called': [
      withLibrary('', 'quietly(held)', `export async function quietly(handle) { ${body} }`),
      'pass; sparesSuccessor assumes lockLibrary',
    ],
    'that function passes the handle on': [
      {
        ...withLibrary(
          EARLY_RETURN,
          'quietly(held)',
          "import { end } from './end.js'; export async function quietly(lock) { console.info('done'); await end(lock); }",
        ),
        'end.js': `export async function end(handle) { ${body} }`,
      },
      DOES_NOT_PASS,
    ],
    'that function releases through the library': [
      withLibrary(
        EARLY_RETURN,
        'quietly(held)',
        `${START}import Redlock from 'redlock'; const redlock = new Redlock([redis]); export async function quietly(handle) { ${body.replace('handle.release()', 'redlock.release(handle)')} }`,
      ),
      LEAKS,
    ],
    'an injected service releases the handle': [
      {
        'quiet.ts': `export class Quiet { async end(handle) { ${body} } }`,
        'ship.ts': `${START}import Redlock from 'redlock'; import { Quiet } from './quiet'; const redlock = new Redlock([redis]);
export class Docks { constructor(private quiet: Quiet) {} async ship(id) { ${holding(EARLY_RETURN, 'this.quiet.end(held)', "redlock.acquire(['dock:lock:' + id], 8000)")} } }`,
      },
      DOES_NOT_PASS,
    ],
    'a release of the handle that nothing calls': [
      withLibrary('const leave = () => held.release();', 'load(id)', ''),
      DOES_NOT_PASS,
    ],
    'a release that is not given the lease': [
      {
        'ship.js': `${START}import { acquireLease, releaseLease } from 'lockproof';
export async function ship(id) { ${holding('', 'releaseLease()', "acquireLease(redis, 'dock:lock:' + id, { ttlMs: 8000 })")} }`,
      },
      DOES_NOT_PASS,
    ],
    'a lock that a timer keeps alive during the work': [
      project(
        `const timer = setInterval(async () => { if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end", 1, key, token))) order.abort(); }, 2000); try { await load(id); } finally { clearInterval(timer); }`,
      ),
      /^wrong; exits refuted by neverReleased/,
    ],
    'a release that nothing calls': [
      project('const leave = () => free(key, token); await load(id);'),
      DOES_NOT_PASS,
    ],
    'a release behind a flag that is never set': [
      project('let isHeld = false; try { await load(id); } finally { if (isHeld) await free(key, token); }'),
      DOES_NOT_PASS,
    ],
    'a release behind the return': [project('return await load(id); await free(key, token);'), DOES_NOT_PASS],
  });
});

describe('keptOnPurpose and retryDelay', () => {
  judgeEach({
    'only the early exit releases': [
      project('if (await isClosed(id)) { await free(key, token); return; } await load(id); return true;'),
      DOES_NOT_PASS,
    ],
    'an early exit after a script that only reads the key': [
      project(
        `await peek(key); ${EARLY_RETURN} ${WORK}`.replace(
          'peek(key)',
          `redis.eval("return redis.call('pttl', KEYS[1])", 1, key)`,
        ),
      ),
      LEAKS,
    ],
    'an early exit after the token is written again': [
      project(
        `await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('set', KEYS[1], ARGV[1], 'PX', 9000) end", 1, key, token); ${EARLY_RETURN} ${WORK}`,
      ),
      LEAKS,
    ],
    'a failure before the `try` whose `finally` releases': [
      project(`await db.prepare(id); ${WORK}`),
      /^wrong; exits refuted by throwsLocked/,
    ],
    'a failure that other requests wait for': [
      project(
        'await load(id); await free(key, token);',
        HELPERS,
        ACQUIRE.replace('if (', 'while (').replace('return;', 'await sleep(50);'),
      ),
      /^wrong; exits refuted by throwsLocked/,
    ],
    'a failure in the section of a helper': [
      {
        'locks.js': `${HELPERS}export async function guard(id, job) { ${ACQUIRE} await job.prepare(); try { await job.run(); } finally { await free(key, token); } }`,
        'ship.js':
          "import { guard } from './locks.js'; export const ship = (id) => guard(id, { prepare: () => db.prepare(id), run: () => load(id) });",
      },
      /^wrong/,
    ],
  });
});

describe('a delete whose key is unknown', () => {
  const beside = (work: string): Files => ({
    'ship.js': `${START}export async function ship(id) { const lockKey = 'dock:lock:' + id; if (!(await redis.set(lockKey, '1', 'EX', 3, 'NX'))) return; await ${work}; }
export async function finish(job) { try { await load(job.id); } finally { await redis.del(job.lockKey); } }`,
  });
  judgeEach({
    'does not end a lock whose key stays in its request': [
      beside('load(id)'),
      /^wrong; releases assumes leftToExpire; exits assumes leftToExpire; sparesSuccessor refuted by acquireWithoutToken ship.js:3$/,
    ],
    'ends a lock whose key is handed on': [
      beside('queue.add({ id, lockKey })'),
      /^wrong.* refuted by (?!acquireWithoutToken)/,
    ],
  });
});

describe('a purge whose pattern matches the lock', () => {
  const purging = (call: string, cache: string): Files => ({
    'cache.js': START + cache,
    'ship.js': `${HELPERS}import { cache } from './cache.js';
export async function ship(id) { ${ACQUIRE.replace("'dock:lock:' + id", '`dock:${id}:lock`')} try { await load(id); await ${call}; } finally { await free(key, token); } }`,
  });
  const loop = (pattern: string, each = 'if (keys.length > 0) await redis.del(...keys);'): string =>
    `let cursor = '0'; do { const [next, keys] = await redis.scan(cursor, 'MATCH', ${pattern}, 'COUNT', 100); cursor = next; ${each} } while (cursor !== '0');`;
  const method = (code: string): string => `export const cache = { async drop(given) { ${code} } };`;
  const GLOB = 'cache.drop(`dock:${id}:*`)';
  const below = (code: string): Files => ({
    ...purging(
      'cache.drop(id)',
      `import { wipe } from './wipe.js'; import { globOf } from './keys.js'; ${code}`,
    ),
    'wipe.js': `${START}export const wipe = { async invalidate(glob) { ${loop('glob')} } };`,
    'keys.js': 'export const globOf = (id) => `dock:${id}:*`;',
  });
  const PURGED = /^wrong; excludes refuted by purgedLock/;
  judgeEach({
    'by a loop': [purging(GLOB, method(loop('given'))), PURGED],
    'whose pattern the helper builds': [purging('cache.drop(id)', method(loop('`dock:${given}:*`'))), PURGED],
    'that collects its keys first': [
      purging(
        GLOB,
        method(
          `const all = []; ${loop('given', 'all.push(...keys);')} if (all.length) await redis.unlink(all);`,
        ),
      ),
      PURGED,
    ],
    'that collects them in a set': [
      purging(
        GLOB,
        method(
          `const all = new Set(); ${loop('given', 'keys.forEach((key) => all.add(key));')} if (all.size) await redis.del([...all]);`,
        ),
      ),
      PURGED,
    ],
    'that deletes in batches': [
      purging(
        GLOB,
        method(
          `let all = []; ${loop('given', 'all = all.concat(keys);')} for (let i = 0; i < all.length; i += 100) await redis.del(...all.slice(i, i + 100));`,
        ),
      ),
      PURGED,
    ],
    'by a pipeline': [
      purging(
        GLOB,
        method(
          loop(
            'given',
            'const batch = redis.pipeline(); for (const key of keys) batch.del(key); await batch.exec();',
          ),
        ),
      ),
      PURGED,
    ],
    'by an iterator': [
      purging(
        GLOB,
        method('for await (const key of redis.scanIterator({ MATCH: given })) await redis.del(key);'),
      ),
      PURGED,
    ],
    'by a stream': [
      purging(
        GLOB,
        method('for await (const keys of redis.scanStream({ match: given })) await redis.del(...keys);'),
      ),
      PURGED,
    ],
    'by a listener': [
      purging(
        GLOB,
        method(
          "const stream = redis.scanStream({ match: given }); stream.on('data', (keys) => redis.del(keys)); await new Promise((done) => stream.on('end', done));",
        ),
      ),
      PURGED,
    ],
    'by a reply with fields': [
      purging(
        GLOB,
        method(
          'let cursor = 0; do { const reply = await redis.scan(cursor, { MATCH: given }); cursor = reply.cursor; if (reply.keys.length) await redis.del(reply.keys); } while (cursor !== 0);',
        ),
      ),
      PURGED,
    ],
    'through an injected service': [
      {
        'cache.ts': `import type { Redis } from 'ioredis'; export class Cache { constructor(private redis: Redis) {} async drop(given: string) { const { redis } = this; ${loop('given')} } }`,
        'pages.ts':
          "import { Cache } from './cache'; export class Pages { constructor(private cache: Cache) {} async forget(id: string) { console.info(id); await this.cache.drop(`dock:${id}:*`); } }",
        'ship.ts': `${HELPERS}import { Pages } from './pages'; export class Docks { constructor(private pages: Pages) {}
async ship(id: string) { ${ACQUIRE.replace("'dock:lock:' + id", '`dock:${id}:lock`')} try { await load(id); await this.pages.forget(id); } finally { await free(key, token); } } }`,
      },
      PURGED,
    ],
    'whose keys another function lists': [
      purging(
        'cache.drop(id)',
        `async function list(glob) { const all = []; ${loop('glob', 'all.push(...keys);')} return all; } ${method("const found = await list(['dock', given, '*'].join(':')); await Promise.all(found.map((key) => redis.del(key)));")}`,
      ),
      PURGED,
    ],
    'two calls away, with a pattern from a builder': [
      purging(
        'cache.drop(id)',
        `const globOf = (id) => 'dock:' + id + ':*'; async function wipe(glob) { ${loop('glob')} } ${method('console.info(given); await wipe(globOf(given));')}`,
      ),
      PURGED,
    ],
    'below a layer that keeps the pattern in a variable': [
      below(method('const glob = `dock:${given}:*`; await wipe.invalidate(glob);')),
      PURGED,
    ],
    'below a layer that imports its builder': [
      below(method('await wipe.invalidate(globOf(given));')),
      PURGED,
    ],
    'below two layers': [
      below(
        `async function forget(id) { await wipe.invalidate('dock:' + id + ':*'); } ${method('await forget(given);')}`,
      ),
      PURGED,
    ],
    'by a generator': [
      purging(
        GLOB,
        `async function* list(glob) { ${loop('glob', 'yield* keys;')} } ${method('for await (const key of list(given)) await redis.del(key);')}`,
      ),
      PURGED,
    ],
    'by a raw command': [purging(GLOB, method(loop('given').replace('scan(', "call('SCAN', "))), PURGED],
    'by a script': [
      purging(
        GLOB,
        method(
          `await redis.eval("local c = '0' repeat local r = redis.call('SCAN', c, 'MATCH', ARGV[1]) c = r[1] for _, k in ipairs(r[2]) do redis.call('DEL', k) end until c == '0'", 0, given);`,
        ),
      ),
      PURGED,
    ],
    'from a list of patterns': [
      purging(
        'cache.drop(id)',
        method(`for (const glob of ['list:*', 'dock:' + given + ':*']) { ${loop('glob')} }`),
      ),
      PURGED,
    ],
    'that nothing awaits': [purging(`0; void ${GLOB}; await save(id)`, method(loop('given'))), PURGED],
    'but not by another pattern': [purging('cache.drop(`dock:${id}:page:*`)', method(loop('given'))), 'pass'],
  });
});
