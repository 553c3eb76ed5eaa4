/** A violation that rests on a guess names that guess and its line. Its twin, in which every fact is exact, is a finding. */
import { describe } from 'vitest';
import { ACQUIRE, HELPERS, judgeEach, project, reportsEach, START, WORK } from './judge.ts';

const NAMES = "const key = 'dock:lock:' + id, token = crypto.randomUUID();";
const IMPORTS = `import * as kit from 'kit'; import to from 'await-to-js'; import retry from 'p-retry'; import reflect from 'p-reflect';`;

/** A caller whose acquire stands on line 4. */
function ship(acquire: string, rest = WORK, helpers = HELPERS) {
  const files = project(rest, helpers, `${NAMES}\n${acquire}`);
  return { ...files, 'ship.js': `${IMPORTS} ${files['ship.js'] ?? ''}` };
}

const TAKE = 'take(key, token)';
const GUARD = `if (!(await ${TAKE})) return;`;
const UNREAD_GUARD = /^undecided; excludes notShown by refusalNotFollowed ship.js:4/;
const UNCHECKED = /^wrong; excludes refuted by uncheckedAcquire/;

describe('the reply of an acquire', () => {
  const withUtility = (acquire: string, utility: string) => {
    const files = ship(acquire);
    return {
      ...files,
      'ship.js': `import { utility } from './utility.js'; ${files['ship.js']}`,
      'utility.js': `export ${utility}`,
    };
  };
  const demand = (method: string) =>
    withUtility(
      `utility(await ${TAKE}).${method}();`,
      `const utility = (holds) => ({ orStop() { if (!holds) throw new Error(); }, orNote() { if (!holds) console.info('busy'); } });`,
    );
  judgeEach({
    'goes to a call that may throw': [ship(`kit.insist(await ${TAKE});`), UNREAD_GUARD],
    'goes there in a record': [ship(`await kit.verify({ isMine: await ${TAKE} });`), UNREAD_GUARD],
    'goes there as a status': [ship(`kit.insist((await ${TAKE}) ? 200 : 409);`), UNREAD_GUARD],
    'is still pending in an awaited chain': [ship(`await kit.from(${TAKE}).orThrow();`), UNREAD_GUARD],
    'is still pending in an awaited object': [ship(`await new kit.Task(${TAKE}).orThrow();`), UNREAD_GUARD],
    'is still pending in a record': [ship(`await kit.verify({ isMine: ${TAKE} });`), UNREAD_GUARD],
    'is still pending in a chain that is not awaited': [ship(`kit.from(${TAKE}).orThrow();`), UNCHECKED],
    'goes to a schema': [ship(`kit.literal(true).parse(await ${TAKE});`), UNREAD_GUARD],
    'goes to a constructor': [ship(`new kit.Check(await ${TAKE});`), UNREAD_GUARD],
    'is only converted': [ship(`const text = kit.format(await ${TAKE});`), UNCHECKED],
    'goes to a callback that unread code has made': [
      {
        'ship.js': `${HELPERS}import * as kit from 'kit'; export async function ship(id) { ${NAMES}
          await new Promise((resolve, reject) => redis.set(key, token, 'PX', 8000, 'NX', kit.ifOk(resolve, reject))); ${WORK} }`,
      },
      /^undecided; excludes notShown by refusalNotFollowed/,
    ],
    'is still pending behind a property': [
      ship(`await kit.expect(${TAKE}).resolves.toBe(true);`),
      UNREAD_GUARD,
    ],
    'is stored in an object that goes there': [
      ship(`order.state.isMine = await ${TAKE}; await kit.verify(order);`),
      UNREAD_GUARD,
    ],
    'is stored in an object that stays here': [ship(`order.isMine = await ${TAKE};`), UNCHECKED],
    'is the result of a callback': [ship(`await kit.until(() => ${TAKE});`), UNREAD_GUARD],
    'decides a branch through unread code': [ship(`if (kit.isNo(await ${TAKE})) return;`), UNREAD_GUARD],
    'goes there beside a callback': [
      ship(`if ((await kit.outcomeOf(${TAKE}, (error) => error)).isNo()) return;`),
      UNREAD_GUARD,
    ],
    "goes to the project's guard": [
      withUtility(`utility(await ${TAKE});`, 'function utility(holds) { if (!holds) throw new Error(); }'),
      'pass',
    ],
    "is left in the project's pair": [
      withUtility(
        `if ((await utility(${TAKE}))[0]) return;`,
        'async function utility(work) { try { return [null, await work]; } catch (error) { return [error]; } }',
      ),
      UNCHECKED,
    ],
    'chooses a call': [ship(`(await ${TAKE}) || kit.conflict();`), UNREAD_GUARD],
    'goes to an object that is then asked': [
      ship(
        `kit.actor.send({ isMine: await ${TAKE} }); if (!kit.actor.getSnapshot().matches('held')) return;`,
      ),
      UNREAD_GUARD,
    ],
    'goes to an object whose state encloses the work': [
      ship(`kit.actor.emit('reply', await ${TAKE});`, `if (kit.actor.state === 'held') { ${WORK} }`),
      UNREAD_GUARD,
    ],
    'chooses a signal to an object that is then asked': [
      ship(`if (await ${TAKE}) kit.actor.send('held'); if (kit.actor.state !== 'held') throw new Error();`),
      UNREAD_GUARD,
    ],
    'goes to one object, and another is asked': [
      ship(`kit.actor.send(await ${TAKE}); if (kit.shop.isClosed) return;`),
      /^wrong;/,
    ],
    'goes to an object after that was asked': [
      ship(`const isMine = await ${TAKE}; if (kit.actor.isDone) return; kit.actor.send(isMine);`),
      /^wrong;/,
    ],
    'is tested before the holder asks an object and leaks': [
      ship(`${GUARD} kit.actor.send('held'); if (kit.actor.isDone) return;`),
      /^wrong;/,
    ],
    'goes to a setter, and a getter is asked': [
      ship(`kit.write(await ${TAKE}); if (!kit.read()) return;`),
      UNREAD_GUARD,
    ],
    'goes to a response, and a database is asked': [
      ship(`kit.write(await ${TAKE}); if (!(await db.find(id))) return;`),
      /^wrong;/,
    ],
    'goes to a map that looks like a client': [
      ship(`order.set('held', await ${TAKE}); if (!order.get('held')) return;`),
      UNREAD_GUARD,
    ],
    'is captured by a function that a constructor keeps': [
      ship(`const isMine = await ${TAKE}; await new kit.Rule({ test: () => isMine }).enforce();`),
      UNREAD_GUARD,
    ],
    "chooses a call of a wrapper's own function": [
      ship(`await retry(async (bail) => { if (!(await ${TAKE})) { bail(new Error()); return; } });`),
      UNREAD_GUARD,
    ],
    'chooses such a call, after which the callback works': [
      ship(
        '',
        `await retry(async (bail) => { if (!(await ${TAKE})) { bail(new Error()); console.warn(); } ${WORK.replace('load', 'save')} });`,
      ),
      /^wrong;/,
    ],
    'goes to a metric': [ship(`metrics.gauge('held', await ${TAKE});`), UNCHECKED],
    'reaches unread code only after the work': [
      ship(`const isMine = await ${TAKE};`, `${WORK.replace('load', 'save')} kit.insist(isMine);`),
      UNCHECKED,
    ],
    'is dropped behind a known wrapper': [ship(`await retry(() => ${TAKE});`), UNCHECKED],
    'is tested in a pair': [
      ship(`const [error, isMine] = await to(${TAKE}); if (error || !isMine) return;`),
      'pass',
    ],
    'is left in the pair': [ship(`const [error] = await to(${TAKE}); if (error) return;`), UNCHECKED],
    'is tested in a settlement': [ship(`if (!(await reflect(${TAKE})).value) return;`), 'pass'],
    'is tested in the envelope of unread code': [
      ship(`const { error, data } = await kit.settle(${TAKE}); if (error || !data) return;`),
      'pass',
    ],
    "goes to the project's closure that throws": [demand('orStop'), 'pass'],
    "goes to the project's closure that logs": [demand('orNote'), UNCHECKED],
    'reaches unread code in a catch, which cannot skip the finally': [
      ship(
        '',
        `try { if (!(await ${TAKE})) throw new Error('busy'); await save(id); }
        catch (error) { await kit.report(error.message); } finally { await free(key, token); }`,
        HELPERS.replace('eval(UNLOCK, 1, key, token)', 'del(key)'),
      ),
      /sparesSuccessor refuted by .*releaseWithoutAcquire/,
    ],
    'is no excuse for a blind DEL': [
      ship(`kit.insist(await ${TAKE});`, WORK, HELPERS.replace('eval(UNLOCK, 1, key, token)', 'del(key)')),
      /sparesSuccessor refuted by .*blindDelete/,
    ],
  });
});

describe('an exit without a release', () => {
  const leaving = (statement: string) => ship(GUARD, `if (order.isLarge) { ${statement} return; } ${WORK}`);
  judgeEach({
    'gives the token to unread code': [
      leaving('kit.later({ key, token });'),
      'undecided; exits notShown by handoverNotFollowed ship.js:5',
    ],
    'gives something else to it': [leaving('kit.later({ id });'), /^wrong; exits refuted by leavesLocked/],
    'answers with the token by a callback': [leaving('const done = order; done(null, token);'), /^pass/],
    'depends on a client that the acquire has used': [
      project(
        `try { if (await find(id)) return; await save(id); } finally { await free(key, token); }`,
        `let link = null; export function close() { link = null; }\n${HELPERS.replace('return (await redis.set', 'if (!link) await open(); return (await link.set').replace('if (!(await redis.eval', 'if (!link) return; if (!(await link.eval')}`,
      ),
      /^pass/,
    ],
  });
});

describe('a release', () => {
  const inWords = (test: string) =>
    project(
      WORK,
      HELPERS.replace(
        /export async function free.*/,
        `const GIVE_BACK = "local v = redis.call('get', KEYS[1]) if not v then return 'gone' end if v ~= ARGV[1] then return 'taken' end redis.call('del', KEYS[1]) return 'freed'";
     export async function free(key, token) { const answer = await redis.eval(GIVE_BACK, 1, key, token); ${test} }`,
      ),
    );
  judgeEach({
    'is registered with unread code': [
      ship(GUARD, 'kit.defer(() => free(key, token)); await save(id);'),
      /^undecided; excludes notShown by orderNotFollowed ship.js:5/,
    ],
    'is registered with an awaited call of unread code': [
      ship(GUARD, 'await kit.atEnd(() => free(key, token)); await save(id);'),
      /^undecided; excludes notShown by orderNotFollowed ship.js:5/,
    ],
    'is awaited through unread code while the work still runs': [
      ship(GUARD, 'try { return save(id); } finally { await kit.perform(() => free(key, token)); }'),
      /^wrong; excludes refuted/,
    ],
    'is awaited through a known wrapper before the work': [
      ship(GUARD, 'await retry(() => free(key, token)); await save(id);'),
      /^wrong; excludes refuted by workOutsideLock/,
    ],
    'is left to unread code in a finally': [
      ship(GUARD, 'try { await save(id); } finally { kit.defer(() => free(key, token)); }'),
      'pass; releases assumes callbackRuns',
    ],
    'is left to an unread hook': [
      ship(GUARD, 'kit.onFinished(() => free(key, token)); await save(id);'),
      'pass; releases assumes callbackRuns',
    ],
    'is left to a known wrapper': [
      ship(GUARD, 'try { await save(id); } finally { await retry(() => free(key, token)); }'),
      'pass',
    ],
    'gets a token that has come out of unread code': [
      ship(GUARD, WORK.replace('key, token', 'key, kit.same(token)')),
      /^undecided/,
    ],
    'answers in words that are compared': [
      inWords("switch (answer) { case 'gone': console.warn('late'); }"),
      /^pass/,
    ],
    'answers in words that are dropped': [inWords(''), /^wrong/],
  });
});

describe('a renewal', () => {
  const PROLONG = `const PROLONG = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0";`;
  const renewing = (reaction: string) => ({
    'ship.js': `${HELPERS}${PROLONG} export async function ship(id, bus) { ${ACQUIRE}
      try { await load(id); if (!(await redis.eval(PROLONG, 1, key, token, 8000))) ${reaction} await save(id); } finally { await free(key, token); } }`,
  });
  judgeEach({
    'only emits its loss': [
      renewing("bus.emit('lost');"),
      /^undecided; excludes notShown by lossNotFollowed/,
    ],
    'emits its loss and leaves': [renewing("{ bus.emit('lost'); return; }"), /^pass/],
    'takes its arguments from a parameter with a default': [
      {
        'ship.js': `${START}${PROLONG} export const renewLock = (id, rest = []) => redis.eval(PROLONG, 1, 'dock:lock:' + id, rest);`,
      },
      /^(?!wrong)/,
    ],
  });
});

const SET = "redis.set(key, token, 'PX', 8000, 'NX')";
const EVAL = 'redis.eval(UNLOCK, 1, key, token)';

/** A right section with one command in another spelling. */
const respell = (command: string, spelling: string) => ({
  'ship.js': `import * as kit from 'kit'; ${START}export async function ship(id) { ${NAMES}
    if (!(await ${SET})) return;
    try { await save(id); } finally { if (!(await ${EVAL})) console.warn('lost'); } }`.replace(
    command,
    spelling,
  ),
});

describe('a function that is handed to unread code', () => {
  const paying = (read: string) => ({
    'berth.js': `import * as kit from 'kit'; ${START}
      export async function reserve(id, userId) { return redis.set('dock:hold:' + id, userId, 'EX', 300, 'NX'); }
      export async function pay(id, userId) {
        const key = 'dock:hold:' + id;
        if ((await ${read}) !== userId) throw new Error('expired');
        await db.payment.create({ id }); await redis.eval(UNLOCK, 1, key, userId);
      }`,
  });
  reportsEach({
    'acquires when its holder is called': [respell(SET, `new kit.Guard(() => ${SET}).run()`), []],
    'returns the reply of a release to its holder': [respell(EVAL, `new kit.Guard(() => ${EVAL}).run()`), []],
    'stands deep in the options of a metric': [
      respell(EVAL, `metrics.time({ steps: [{ run: () => ${EVAL} }] })`),
      [],
    ],
    'may check the owner of a hold': [paying('new kit.Guard(() => redis.get(key)).run()'), []],
    'is missing, and so is that check': [paying('new kit.Guard(id).run()'), ['lostHoldWorks']],
    'is a hook of a service, and does not release for a request that leaks': [
      {
        'ship.js': `import * as kit from 'kit'; ${HELPERS}
          const server = new kit.Server({ hooks: { close: ({ name, owner }) => free(name, owner) } });
          export async function ship(id) { ${ACQUIRE} await server.open(id); ${WORK} }`,
      },
      ['throwsLocked'],
    ],
    'is no excuse for a blind DEL': [
      respell(EVAL, 'new kit.Guard(() => redis.del(key)).run()'),
      ['blindDelete'],
    ],
  });
});

describe('an argument that cannot be read', () => {
  reportsEach({
    'may be the options of the SET': [respell(SET, 'redis.set(key, token, kit.options())'), []],
    'may be its NX': [respell("'NX'", 'kit.IF_FREE'), []],
    'may add NX to its options': [respell(SET, 'redis.set(key, token, { ...kit.IF_FREE, PX: 8000 })'), []],
    'may be its value and its options': [respell(SET, 'redis.set(key, ...kit.rest(token))'), []],
    'is no NX in the place of the TTL': [respell("8000, 'NX'", 'kit.ttl()'), ['setWithoutNx']],
    'may have all that a script reads': [respell(EVAL, 'redis.eval(UNLOCK, kit.operands(key, token))'), []],
  });
});

describe('a result that is named like a log', () => {
  reportsEach({
    'may tell the caller of a refusal': [
      project(WORK, HELPERS.replace(/return (.*'OK');/, 'return tracer.tag($1).valueOf();')),
      [],
    ],
  });
});

describe('a helper that cannot be read', () => {
  judgeEach({
    'is not said to let a refused request work': [
      {
        'ship.js': `${START}export async function ship(id, { locks }) { if (!(await locks.lock('dock:' + id))) return; try { await save(id); } finally { await locks.unlock('dock:' + id); } }`,
      },
      /^undecided(?!.*refusedRequestWorks)/,
    ],
  });
});

describe('a renewal from a timer', () => {
  const RENEW = `redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 9000) end return 0", 1, key, token)`;
  const renewing = (reaction: string, stop = 'clearInterval(timer);') => ({
    'ship.js': `import * as kit from 'kit'; ${HELPERS} export async function ship(id, deadline) { ${NAMES} ${GUARD}
const lost = new AbortController(), timer = setInterval(async () => { if (await ${RENEW}) return; ${reaction} }, 1000);
try { await save(id, lost.signal); } finally { ${stop} await free(key, token); } }`,
  });
  judgeEach({
    'stops the work only after a deadline': [
      renewing('if (deadline > Date.now()) console.warn(); else lost.abort();'),
      /^pass/,
    ],
    'stops the work unless time is left': [renewing('if (deadline < Date.now()) lost.abort();'), /^pass/],
    'never stops the work': [renewing('if (deadline > Date.now()) console.warn();'), /^wrong/],
    'is given to unread code': [
      renewing('lost.abort();', 'clearInterval(kit.untrack(timer));'),
      /^(?:pass|undecided)/,
    ],
    'is never stopped': [renewing('lost.abort();', ''), /^wrong/],
  });
});

judgeEach({
  'a DEL of a related key beside the release is no release': [
    project(WORK, HELPERS.replace('free(key, token) {', "$& await redis.del(key + ':progress');")),
    'pass',
  ],
});

judgeEach({
  'a leader that gives its resignation to unread code is no section': [
    {
      'ship.js': `import * as kit from 'kit'; import { hostname } from 'node:os'; ${HELPERS}
const self = hostname() + ':' + process.pid;
export async function main() { if (!(await take('dock:leader', self))) return; await kit.serve(); kit.onShutdown({ stop: () => free('dock:leader', self) }); }`,
    },
    /^(?:pass|undecided)/,
  ],
});
