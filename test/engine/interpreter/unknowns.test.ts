/** What the engine relies on when a program runs without its surroundings. Each test says what a user would lose. */
import { expect, test } from 'vitest';
import { constant, FALSE } from '../../../eslint-plugin/engine/interpreter/values.ts';
import { load } from './outside.ts';

test('an extra step in one run renames nothing that comes later: else all of it would look like a difference', () => {
  const code = `export function main(mode) {
    if (mode) prepare(make());
    finish(make(), make());
  }`;
  const [usual, other] = [true, false].map((way) => {
    const program = load(code, { ways: new Map([['‹mode›', way]]) });
    program.call('main');
    return program.seen();
  });
  expect(usual).toHaveLength(5);
  expect(other).toEqual(usual?.slice(2));
});

test('a name is not two things at once: no way is followed that no request can take', () => {
  const program = load(`export function main(mode) {
    if (mode === 'take') take();
    if (mode === 'free') free();
    if (mode !== 'take') other();
    if (count > 3) many();
    if (count <= 3) few();
  }`);
  program.call('main');
  expect(program.seen()).toEqual(['take()', 'many()']);
});

test('guards that leave let the usual request pass: else nothing behind them would be looked at', () => {
  const program = load(`export async function main(order) {
    if (!order) return;
    if (order.paid) throw new Error('paid');
    if (await isClosed()) { log('closed'); return null; }
    if (order.gift) wrap(order);
    ship(order);
  }`);
  program.call('main');
  expect(program.seen()).toEqual(['isClosed()', 'wrap(‹order›)', 'ship(‹order›)']);
});

test('who asks for something usually gets it: a helper that answers null at its end is no guard', () => {
  const program = load(`
    async function holder() { const name = await find(); if (name) { return name; } return null; }
    export async function main() { if (await holder()) work(); }`);
  program.call('main');
  expect(program.seen()).toEqual(['find()', 'work()']);
});

test('an id that went through a text is the same id: a holder is recognised', () => {
  const program = load(`export function main(id) { if (parseInt(String(id), 10) !== id) never(); work(); }`);
  program.call('main');
  expect(program.seen()).toEqual(['work()']);
});

test('options that have a default are left out, but for switches and lists', () => {
  const program = load(`export function main({ wait = 5, on = false, ids = [] }) { work(wait, on, ids); }`);
  program.call('main');
  expect(program.seen()).toEqual(['work(5,‹‹options›.on›,‹‹options›.ids›)']);
});

test('a loop runs up to its bound, then the program goes on: work behind it is seen, with what changed unknown', () => {
  const program = load(`export async function main(busy) {
    let tries = 0;
    const seen = [];
    while (busy) { await wait(tries++); seen.push(tries); }
    report(tries, seen.length);
  }`);
  program.call('main');
  const [last] = program.seen().slice(-1);
  expect(program.seen().length).toBeLessThan(8);
  expect(last).toMatch(/^report\(‹.*‹.*\)$/);
});

test('a loop that runs until a deadline leaves in its last round: waiting for a lock has an end', () => {
  const program = load(
    `export async function main(end) {
    while (true) {
      if (await take()) return 'taken';
      if (now() > end) throw new Error('too late');
      await sleep(50);
    }
  }`,
    { answers: { take: () => FALSE } },
  );
  expect(program.call('main')).toMatch(/^throws .*too late/);
});

test('a promise that nobody awaits is truthy: a forgotten await is seen', () => {
  const program = load(`
    async function take() { return false; }
    export async function main() { if (take()) work(); if (await take()) never(); }`);
  program.call('main');
  expect(program.seen()).toEqual(['work()']);
});

test('timers that concern the lock fire while work goes on: renewals are seen', () => {
  const program = load(`export async function main() {
    setInterval(() => renew(), 1000);
    await work();
    done();
  }`);
  program.call('main');
  expect(program.seen()).toEqual(['work()', 'renew()', 'renew()', 'done()']);
});

test('a renewal that fails and rejects a race stops the waiter: such code is right, and no finding', () => {
  const code = `export async function main() {
    const lost = new Promise((_, reject) => {
      setInterval(async () => { if (!(await renew())) reject(new Error('lost')); }, 1000);
    });
    await Promise.race([work(), lost]);
    write();
  }`;
  const kept = load(code, { answers: { renew: () => constant(1) } });
  kept.call('main');
  expect(kept.seen()).toContain('write()');
  const lost = load(code, { answers: { renew: () => constant(0) } });
  expect(lost.call('main')).toMatch(/^throws .*lost/);
  expect(lost.seen()).not.toContain('write()');
});

test('values that double with each line stay small: one file can not hold up the editor', () => {
  const twice = 's = `${s}-${s}`;'.repeat(40);
  const program = load(
    `export function main(s) { ${twice} send(s); let t = 'x'; ${twice.replaceAll('s', 't')} send(t); return ['y'].map((y) => y.repeat(1e9)); }`,
  );
  expect(program.call('main').length).toBeLessThan(1_000);
  for (const call of program.seen()) expect(call.length).toBeLessThan(1_000);
});

test('a service keeps its fields between two calls: what acquire stores, release finds', () => {
  const program = load(`export class Locks {
    private held = new Map<string, string>();
    private last: string | null = null;
    constructor(private readonly redis: Redis) {}
    take(key: string) { const token = uuid(); this.held.set(key, token); this.last = token; this.redis.take(token); }
    free(key: string) { this.redis.free(this.held.get(key), this.last); }
  }`);
  program.call('Locks.take');
  program.call('Locks.free');
  const [token] = /‹[^(]*›/.exec(program.seen().find((call) => call.startsWith('take')) ?? '') ?? [];
  expect(program.seen().at(-1)).toBe(`free(${token},${token})`);
});

test.for([
  [
    'a prototype',
    `function Lock(redis) { this.redis = redis; }
    Lock.prototype.free = function (key) { return this.redis.del(key); };
    exports.main = (redis) => new Lock(redis).free('a');`,
  ],
  [
    'util.inherits',
    `const util = require('util');
    function Base(redis) { this.redis = redis; }
    Base.prototype.free = function (key) { return this.redis.del(key); };
    function Lock(redis) { Base.call(this, redis); }
    util.inherits(Lock, Base);
    exports.main = (redis) => new Lock(redis).free('a');`,
  ],
  [
    'a factory',
    `const makeLock = (redis) => ({ free: (key) => redis.del(key) });
    export function main(redis) { const { free } = makeLock(redis); free('a'); }`,
  ],
  [
    'a registry',
    `const actions = new Map();
    actions.set('free', (redis) => redis.del('a'));
    export function main(redis) { actions.get('free')(redis); }`,
  ],
  [
    'a table of functions',
    `const actions = { free: (redis) => redis.del('a') };
    export function main(redis) { for (const name of Object.keys(actions)) actions[name](redis); }`,
  ],
  ['an IIFE', `(function (api) { api.main = function (redis) { redis.del('a'); }; })(module.exports);`],
  [
    'an emitter that knows its own methods',
    `export class Lock extends EventEmitter {
    constructor(redis) { super(); this.redis = redis; }
    free() { this.redis.del('a'); this.emit('free'); }
  }
  export const main = (redis) => new Lock(redis).free();`,
  ],
  [
    'a generator that a framework runs',
    `function* free(redis) { const key = yield redis.get('key'); if (key) yield redis.del('a'); return key; }
    export const main = co.wrap(function* (redis) { const key = yield free(redis); yield* free(redis); });`,
  ],
  [
    'a decorated service',
    `@Injectable()
    export class Locks {
      @Inject(REDIS) private readonly redis: Redis;
      @Cron('* * * * *') async free() { await this.redis.del('a'); }
    }
    export const main = () => new Locks().free();`,
  ],
  [
    'a proxy',
    `const api = new Proxy({}, { get: (_, name) => (redis) => redis[name]('a') });
    export const main = (redis) => { api.del(redis); redis.del('a'); };`,
  ],
  [
    'a namespace',
    `namespace Locks { export const key = 'a'; export function free(redis) { redis.del(key); } }
    export const main = (redis) => Locks.free(redis);`,
  ],
  [
    'a view',
    `const Button = ({ redis, children }) => <button {...redis} onClick={() => redis.del('a')}>{children}</button>;
    export const main = (redis) => { const view = <Button redis={redis}>x</Button>; redis.del('a'); return <>{view}</>; };`,
  ],
] as const)('what %s leads to is run: its locks are seen', ([, code]) => {
  const program = load(code);
  program.call('main');
  expect(program.seen()).toContain('del("a")');
});

test('options that are spread may hold more, and keep what is known', () => {
  const program = load(`export function main(options) {
    const all = { retries: 3, ...options, ttl: 5 };
    send(all.ttl, all.name);
    if (all.silent) quiet();
  }`);
  program.call('main');
  expect(program.seen()[0]).toMatch(/^send\(5,‹.*name›\)$/);
  expect(program.seen()[1]).toBe('quiet()');
});

test('a function handed to an unknown one runs once, and its answer comes back: wrappers hide no lock', () => {
  const program = load(`export async function main() {
    const got = await retry(async () => { await take(); return 'taken'; }, { times: 3 });
    return got;
  }`);
  expect(program.call('main')).toBe('"taken"');
  expect(program.seen().filter((call) => call === 'take()')).toHaveLength(1);
});

test.for([
  [
    'import',
    {
      main: `import free, { NAME as name } from './lock'; import * as all from './lock'; export const main = (redis) => free(redis, name, all.NAME);`,
      lock: `export const NAME = 'a'; export default function (redis, name, same) { if (name === same) redis.del(name); }`,
    },
  ],
  [
    'require',
    {
      main: `const { free } = require('./lock'); exports.main = (redis) => free(redis);`,
      lock: `const free = (redis) => redis.del('a'); module.exports = { free };`,
    },
  ],
  [
    'exports one by one',
    {
      main: `const lock = require('./lock'); exports.main = (redis) => lock.free(redis);`,
      lock: `exports.free = (redis) => exports.really(redis); exports.really = (redis) => redis.del('a');`,
    },
  ],
  [
    'a barrel',
    {
      main: `import { free } from './index'; export const main = (redis) => free(redis);`,
      index: `export * from './lock'; export { other } from './lock';`,
      lock: `export const free = (redis) => redis.del('a');`,
    },
  ],
  [
    'export =',
    {
      main: `import lock = require('./lock'); export const main = (redis) => lock.free(redis);`,
      lock: `class Lock { static free(redis) { redis.del('a'); } } export = Lock;`,
    },
  ],
] as const)('what comes from another file by %s is run', ([, files]) => {
  const program = load(files);
  program.call('main');
  expect(program.seen()).toContain('del("a")');
});

test.each([
  [
    'who looks for one of many usually finds it',
    `export async function main(desks) {
      let best;
      for (const desk of desks) if (await fits(desk)) { best = desk; break; }
      work(best.name);
    }`,
  ],
  [
    'what is checked by a function that is handed over comes later',
    `export async function main(desk) { await ask(desk, (answer) => ({ ok: answer })).then((answer) => work(answer.name)); }`,
  ],
  [
    'a handler of errors has nothing to do in a usual request',
    `export function main(app) {
      app.use((error, request, response, next) => response.send(error.message));
      work();
    }`,
  ],
])('%s: the program goes on, and what comes behind is seen', (_, code) => {
  const program = load(code);
  program.call('main');
  expect(program.seen().at(-1)).toMatch(/^work\(/);
});

test('data that passes a comparison with a promise stays unknown: else a key would end in "[object Promise]"', () => {
  const program = load(`export function main(row) {
    const guessed = Promise.resolve('a');
    if (row.channel === guessed) work('lock:' + row.channel);
  }`);
  program.call('main');
  expect(program.seen().at(-1)).toMatch(/^work\(.*lock:.*channel/);
});
