/** For each assumption about a lock's behaviour, a project whose own code shows it to be false. No such lock may pass. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { judgeEach, START } from './judge.ts';

const TAKE = "await redis.set(key, token, 'PX', 8000, 'NX')";
const GUARD = `if (!(${TAKE})) return;`;
const FREE = "if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');";
const WORK = `try { await save(id); } finally { ${FREE} }`;
const RENEW = `await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0", 1, key, token)`;

/** A route that runs `body`, which starts on line 5. */
const ship = (body: string, { head = '', token = 'crypto.randomUUID()', util = '' } = {}): Files => ({
  'ship.js': `${START}${util && "import { helper } from './util.js';"} ${head}
async function ship(id, order) { const key = 'dock:lock:' + id, token = ${token};
  ${body} }
app.post('/ship', (req) => ship(req.params.id, req.body));`,
  'util.js': util,
});

const ifRefused = (branch: string, util = ''): Files =>
  ship(`if (!(${TAKE})) { ${branch} } ${WORK}`, { util });

const section = (work: string, parts = {}): Files =>
  ship(`${GUARD} try { ${work} } finally { ${FREE} }`, parts);

const UNCHECKED = /^wrong; excludes refuted by uncheckedAcquire/;
const REFUSED_WORKS = /^undecided; excludes notShown by refusedRequestWorks/;
const NO_PASS = /^(?:wrong|undecided)/;

describe('refusalHandled', () => {
  judgeEach({
    'a second condition in the guard': [
      ship(`const won = ${TAKE}; if (!order.items && !won) return; ${WORK}`),
      REFUSED_WORKS,
    ],
    'a second condition that was tested before the acquire': [
      ship(
        `if (!order.items) console.info('empty'); const won = ${TAKE}; if (!won && !order.items) return; ${WORK}`,
      ),
      REFUSED_WORKS,
    ],
    'a second condition in a loop over items': [
      ship(
        `for (const id of order.ids) { const key = 'dock:lock:' + id, won = ${TAKE}; if (!order.items && !won) continue; ${WORK} }`,
      ),
      /excludes notShown by refusedRequestWorks/,
    ],
    'a clean-up that both requests call': [
      ship(
        `if (!(${TAKE})) { if (order.isLate) { await forget(id); throw new Error('late'); } return; }
        try { await forget(id); await save(id); } finally { ${FREE} }`,
        { head: "async function forget(id) { await redis.del('since:' + id); }" },
      ),
      'pass',
    ],
    'a nested condition': [ifRefused('if (order.isSmall) return;'), REFUSED_WORKS],
    'a question about the lock to unread code': [ifRefused('if (!(await isStale(key))) return;'), /^pass/],
    'a second condition before that question': [
      ifRefused('if (!order.isUrgent && !(await isStale(key))) return;'),
      REFUSED_WORKS,
    ],
    'a condition around that question': [
      ifRefused('if (order.isSmall) { if (await isAlive(key)) return; }'),
      REFUSED_WORKS,
    ],
    'two conditions that both have to fail': [
      ifRefused('if (order.isSmall) { return; } else if (order.isLate) { return; }'),
      REFUSED_WORKS,
    ],
    'a case without a return': [
      ifRefused("switch (order.kind) { case 'bulk': return; case 'box': break; default: return; }"),
      REFUSED_WORKS,
    ],
    'a short TTL': [ifRefused('if ((await redis.pttl(key)) > 500) return;'), NO_PASS],
    'a short TTL, tested the other way': [
      ship(`const won = ${TAKE}; if (!won && (await redis.pttl(key)) > 500 && !won) return; ${WORK}`),
      NO_PASS,
    ],
    'an old holder': [
      ifRefused("if (Date.now() - Number((await redis.get(key)).split(':')[1]) < 500) return;"),
      NO_PASS,
    ],
    'a condition under which the refused request deletes the key': [
      ifRefused('if (order.isLate) await redis.del(key); return;'),
      NO_PASS,
    ],
    'a second condition in a helper': [
      ship(`if (!(await take(key, token, order))) return; ${WORK}`, {
        head: `async function take(key, token, order) { const won = ${TAKE}; if (!won && !order.isLate) return false; return true; }`,
      }),
      REFUSED_WORKS,
    ],
    'an alternative in the guard': [ship(`if ((${TAKE}) || order.isLate) ${WORK}`), REFUSED_WORKS],
    'a condition on the result of another call': [
      ifRefused('if (!(await flags.allowsOverlap())) return;'),
      REFUSED_WORKS,
    ],
    'an error that is not thrown': [ifRefused("new Conflict('busy');"), UNCHECKED],
    'a function of the project that returns': [
      ifRefused(
        'helper(id);',
        "export function helper(id) { const text = 'busy ' + id; console.warn(text); }",
      ),
      UNCHECKED,
    ],
    'a function of the project that throws': [
      ifRefused('helper(id);', "export function helper(id) { console.warn(id); throw new Error('busy'); }"),
      'pass',
    ],
    'a function of the project that gets the reply and returns': [
      ship(`helper(${TAKE}); ${WORK}`, {
        util: "export function helper(won) { if (!won) console.warn('busy'); }",
      }),
      UNCHECKED,
    ],
    'a function of the project that misreads the reply': [
      ship(`if (helper(${TAKE})) return; ${WORK}`, {
        util: 'export function helper(won) { const no = won === 0; return no; }',
      }),
      /^wrong; excludes refuted/,
    ],
    'a function that cannot be read': [
      ifRefused('errors.conflict(id);'),
      /^undecided; excludes notShown by refusalNotFollowed ship.js:\d+$/,
    ],
    'conditions that all end the request': [
      ifRefused("if (order.isSmall) await queue(id); if (order.isLate) throw new Error('busy'); return;"),
      'pass',
    ],
    ...Object.fromEntries(
      [
        `const end = Date.now() + 900; while (!(${TAKE})) { if (Date.now() > end) return; await sleep(9); }`,
        `let n = 0; while (!(${TAKE})) { if (++n > order.tries) return; await sleep(9); }`,
        `let n = 0; while (!(${TAKE})) { if (n++ < order.tries) await sleep(9); else return; }`,
        `let n = 0; for (; n < 50; n++) { if (${TAKE}) break; await sleep(9); } if (n === 50) return;`,
        `for (let n = 0; n < order.tries; n++) { if (${TAKE}) break; if (n === order.tries - 1) return; }`,
      ].map((wait, index) => [
        `retry loop ${String(index + 1)} gives up`,
        [ship(`${wait} ${WORK}`), /^(?!.*excludes (?:notShown|refuted))(?!no lock)/],
      ]),
    ),
    'a read before the test of the reply': [
      ship(`const won = ${TAKE}; try { if ((await redis.get('label:' + id)) !== null) return; if (!won) return;
        if (!(${RENEW})) return; await save(id); } finally { if (won) ${FREE} }`),
      'pass',
    ],
  });
});

describe('a timer may fire before the work ends', () => {
  const TIMED_OUT = /^wrong; excludes refuted by releasedOnTimeout/;
  const LIMIT = 'new Promise((_, fail) => setTimeout(fail, 3000))';
  judgeEach({
    'a race': [section(`await Promise.race([save(id), ${LIMIT}]);`), TIMED_OUT],
    'a look-up that times out before the work': [
      section(`await Promise.race([db.sandboxes.fromId(id), ${LIMIT}]); await save(id);`),
      'pass',
    ],
    'a race with a sleep': [
      section('const job = save(id); await Promise.any([job, sleep(3000)]);'),
      TIMED_OUT,
    ],
    'a race with a sleep that comes first': [
      section('await Promise.race([sleep(3000), save(id)]);'),
      TIMED_OUT,
    ],
    'a promise that either settles': [
      section('await new Promise((done, fail) => { setTimeout(fail, 3000); save(id).then(done, fail); });'),
      TIMED_OUT,
    ],
    'a helper in another file': [
      section('await helper(async () => { await db.dock.findFirst(id); await save(id); }, 3000);', {
        util: `export async function helper(job, ms) { let timer; const limit = new Promise((_, fail) => { timer = setTimeout(fail, ms); });
          try { return await Promise.race([job(), limit]); } finally { clearTimeout(timer); } }`,
      }),
      TIMED_OUT,
    ],
    'a library': [
      section('await limit(save(id), { milliseconds: 3000 });', { head: "import limit from 'p-timeout';" }),
      TIMED_OUT,
    ],
    'a signal': [
      section(
        "await Promise.race([save(id), new Promise((_, fail) => AbortSignal.timeout(3000).addEventListener('abort', () => fail()))]);",
      ),
      TIMED_OUT,
    ],
    'a timer that releases': [
      section(
        `const timer = setTimeout(async () => { ${FREE} }, 3000); await save(id); clearTimeout(timer);`,
      ),
      TIMED_OUT,
    ],
    'a controller that a timer aborts': [
      section(`const stop = new AbortController(); setTimeout(() => stop.abort(), 3000);
        await new Promise((done, fail) => { stop.signal.addEventListener('abort', () => fail()); save(id).then(done); });`),
      TIMED_OUT,
    ],
    'a helper that is given the promise': [
      section('await helper(save(id), 3000);', {
        util: `export function helper(job, ms) { const limit = ms * 2;
        return new Promise(async (done, fail) => { setTimeout(fail, limit); done(await job); }); }`,
      }),
      TIMED_OUT,
    ],
    'a loop that polls until a deadline': [
      section(
        'let isDone = false; save(id).then(() => { isDone = true; }); for (let i = 0; i < 3 && !isDone; i++) await sleep(100);',
      ),
      NO_PASS,
    ],
    'a race inside the callback of a library': [
      ship(`await withLock(redis, key, { ttlMs: 8000 }, () => Promise.race([save(id), ${LIMIT}]));`, {
        head: "import { withLock } from 'lockproof';",
      }),
      TIMED_OUT,
    ],
    'a kept task beside a sleep': [
      section('order.sent = (async () => { await announce(id); })(); await sleep(10); await save(id);'),
      'pass',
    ],
    'a side task beside a sleep': [
      section('announce(id).catch(console.error); await sleep(10); await save(id);'),
      'pass',
    ],
    'a race with a call that cannot be read': [
      section('await Promise.race([save(id), deadline()]);'),
      /^undecided/,
    ],
    'a release that waits for the work': [
      section(`const job = save(id); try { await Promise.race([job, ${LIMIT}]); } finally { await job; }`),
      'pass',
    ],
    'a timeout around the whole section': [
      ship(`await Promise.race([(async () => { ${GUARD} ${WORK} })(), ${LIMIT}]);`),
      'pass',
    ],
    'a timeout of a read': [
      section(`await save(await Promise.race([db.dock.findFirst(id), ${LIMIT}]));`),
      'pass',
    ],
    'a timer that aborts awaited work': [
      section(
        'const stop = new AbortController(); setTimeout(() => stop.abort(), 3000); await save(id, stop.signal);',
      ),
      'pass',
    ],
    'a timeout that also aborts the work': [
      section(
        `const stop = new AbortController(); try { await Promise.race([save(id, { signal: stop.signal }), ${LIMIT}]); } finally { stop.abort(); }`,
      ),
      'pass; excludes assumes sideTask',
    ],
  });
});

describe('sideTask', () => {
  judgeEach({
    ...Object.fromEntries(
      [
        'setImmediate(async () => await save(id));',
        'setImmediate(save, id);',
        'setTimeout(async () => { await save(id); }, 10);',
        'setTimeout(() => save(id));',
        'process.nextTick(() => save(id));',
        'Promise.resolve().then(() => save(id));',
        'void save(id);',
        'save(id).catch(console.error);',
        'const dock = await db.dock.findFirst(id); void db.dock.update({ load: dock.load + 1 });',
        'const dock = await db.dock.findFirst(id); setImmediate(async () => { await db.dock.update({ load: dock.load + 1 }); });',
      ].map((work) => [
        `the only change is \`${work}\``,
        [section(work), /^(?:wrong|undecided); excludes (?!assumes)/],
      ]),
    ),
    'a timer beside awaited work': [
      section('await save(id); setImmediate(async () => await announce(id));'),
      'pass',
    ],
  });
});

describe('a hash that is read and then written', () => {
  const TEST =
    "if (await redis.hget(key, 'since')) return; await redis.hset(key, { since: Date.now() }); await redis.expire(key, 8);";
  judgeEach({
    'is a lock if the request deletes it': [
      ship(`${TEST} try { await save(id); } finally { await redis.del(key); }`),
      /^wrong; excludes refuted by checkThenSet/,
    ],
    'is left alone if it outlives the request': [
      ship(`${TEST} await save(id); await redis.del('cargo:' + id);`),
      /^(?:no lock|undecided)/,
    ],
  });
});

describe('the other assumptions', () => {
  const TEST_AND_SET = "if (await redis.get(key)) return; await redis.set(key, token, 'PX', 8000);";
  const PROCESS = { head: 'const ME = crypto.randomUUID();', token: 'ME' };
  const LISTING = { head: "export const list = () => redis.hgetall('dock:locks');" };
  const FIELD = `if (!(await redis.hsetnx('dock:locks', id, JSON.stringify({ token, at: Date.now() })))) return;
    try { await save(id); } finally { await redis.hdel('dock:locks', id); }`;
  judgeEach({
    'retryDelay: a timer renews the lock': [
      ship(`${GUARD} const timer = setInterval(async () => { if (!(${RENEW})) stop(); }, 2000);
        try { await save(id); ${FREE} } finally { clearInterval(timer); }`),
      /exits refuted by throwsLocked/,
    ],
    'retryDelay: a wrapper handles the failure of any work': [
      {
        'ship.js': `${START}export async function withDock(job) { const key = 'dock:lock', token = crypto.randomUUID(); ${GUARD} try { await job(); } catch (error) { console.error(error); throw error; } ${FREE} }`,
      },
      /exits refuted by throwsLocked/,
    ],
    'lockLibrary: the library is given a fixed token': [
      ship(
        "const mutex = new Mutex(redis, key, { identifier: 'ship' }); await mutex.acquire(); try { await save(id); } finally { await mutex.release(); }",
        {
          head: "import { Mutex } from 'redis-semaphore';",
        },
      ),
      NO_PASS,
    ],
    'lockLibrary: the key is deleted past the library': [
      ship('await redlock.acquire([key], 8000); try { await save(id); } finally { await redis.del(key); }', {
        head: "import Redlock from 'redlock'; const redlock = new Redlock([redis]);",
      }),
      NO_PASS,
    ],
    'lossHandled: both sides of the test go on': [
      section(`if (String(${RENEW}).localeCompare(order.code)) console.warn('lost'); await save(id);`),
      NO_PASS,
    ],
    'lossHandled: a function of the project drops the reply': [
      section(`await helper(id, async () => ${RENEW});`, {
        util: 'export async function helper(id, beat) { await beat(); await save(id); }',
      }),
      NO_PASS,
    ],
    'lossAccepted: a best-effort release that compares nothing': [
      ship(`${GUARD} try { await save(id); } finally { await unlock(key).catch(() => {}); }`, {
        head: 'const unlock = (key) => redis.del(key);',
      }),
      NO_PASS,
    ],
    'underOtherLock: the wrapper takes no lock': [
      ship(`await withLock(id, async () => { ${TEST_AND_SET} ${WORK} });`, {
        head: 'const withLock = (name, job) => job();',
      }),
      /^wrong; excludes refuted by checkThenSet/,
    ],
    'reapedByAge: the hash is only listed': [ship(FIELD, LISTING), /ends notShown by heldWithoutTtl/],
    'reapedByAge: the hash is only listed, and a script releases': [
      ship(
        FIELD.replace(
          "hdel('dock:locks', id)",
          `eval("if cjson.decode(redis.call('hget', KEYS[1], ARGV[1])).token == ARGV[2] then return redis.call('hdel', KEYS[1], ARGV[1]) end", 1, 'dock:locks', id, token)`,
        ),
        LISTING,
      ),
      NO_PASS,
    ],
    'singleHolder: a route shares the token of its process': [ship(`${GUARD} ${WORK}`, PROCESS), NO_PASS],
    'singleHolder: a route starts the main loop': [
      ship(`while (true) { if (${TAKE}) ${WORK} await sleep(100); }`, {
        token: "os.hostname() + ':' + process.pid",
      }),
      NO_PASS,
    ],
    'singleHolder: the start-up function runs twice at a time': [
      {
        'ship.js': `${START}const key = 'dock:lock', token = crypto.randomUUID(); async function main(id) { ${GUARD} ${WORK} } main(1); main(2);`,
      },
      NO_PASS,
    ],
    'stableOwner: a section stores its user': [ship(`${GUARD} ${WORK}`, { token: 'order.userId' }), NO_PASS],
    'stableOwner: every hold has the same owner': [
      {
        'ship.js': `${START}async function hold(id, userId) { return redis.set('dock:hold:' + id, userId, 'EX', 600, 'NX'); }
        async function release(id, userId) { return redis.eval(UNLOCK, 1, 'dock:hold:' + id, userId); }
        app.post('/hold', async (req) => { if (!(await hold(req.params.id, 'guest'))) return; await save(req.body); });
        app.post('/cancel', (req) => release(req.params.id, 'guest'));`,
      },
      NO_PASS,
    ],
    'ownerReenters: all requests are the same owner': [
      ship(`if (!(${TAKE}) && (await redis.get(key)) !== token) return; ${WORK}`, PROCESS),
      NO_PASS,
    ],
    'ownerReenters: the owner is the resource': [
      ship(
        `if ((await redis.get(key)) === token) await redis.set(key, token, 'PX', 8000); else ${GUARD} ${WORK}`,
        { token: 'id' },
      ),
      NO_PASS,
    ],
    'releasedInTime: work between the deadline and the DEL': [
      ship(
        `const end = Date.now() + 7000; ${GUARD} try { await save(id); } finally { if (Date.now() < end) { await sleep(5000); await redis.del(key); } }`,
      ),
      NO_PASS,
    ],
    'releasedInTime: the deadline is set after the work': [
      ship(
        `${GUARD} try { await save(id); } finally { const end = Date.now() + 7000; if (Date.now() < end) await redis.del(key); }`,
      ),
      NO_PASS,
    ],
    'recoveredByNext: the TTL is added to another key': [
      ship(
        `if (!(await redis.setnx(key, token))) { if ((await redis.ttl(key)) === -1) await redis.expire(id, 8); return; } ${WORK}`,
      ),
      NO_PASS,
    ],
    'recoveredByNext: GETSET writes another key': [
      ship(`if (!(await redis.setnx(key, token))) { await redis.getset('last:' + id, 1); return; } ${WORK}`),
      NO_PASS,
    ],
    'fallbackIntended: what is read decides nothing': [
      ifRefused("console.info(await redis.get('note:' + id));"),
      NO_PASS,
    ],
    'fallbackIntended: what is read is a switch, and no result': [
      ifRefused("if (await redis.get('paused')) return;"),
      NO_PASS,
    ],
  });
});
