/** A call on an object that a run knows nothing about is resolved by types and wiring, whatever words it contains. */
import { describe, expect, test } from 'vitest';
import { BERTHS, COMPARE, leak, rulesOf } from '../project/berths.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from '../project/samples.ts';

describe('an unknown receiver has its declared type', () => {
  const IMPORT = "import { Berths } from './berths';\n";

  test.each([
    [
      'a field',
      `class Crane { private b: Berths; constructor(o) { this.b = o.b; } async load(id) { ${leak('this.b')} } }`,
    ],
    [
      'a member of options',
      `interface Deps { b: Berths } export async function load(id, deps: Deps) { ${leak('deps.b')} }`,
    ],
    [
      'a destructured parameter',
      `export async function load({ id, b }: { id: string; b: Berths }) { ${leak('b')} }`,
    ],
    [
      'a getter',
      `class Crane { get b(): Berths { return injector.resolve(); } async load(id) { ${leak('this.b')} } }`,
    ],
    [
      'an awaited result',
      `declare function open(): Promise<Berths>; export async function load(id) { const b = await open(); ${leak('b')} }`,
    ],
    [
      'an assertion',
      `export async function load(id, app) { const b = app.find('b') as Berths; ${leak('b')} }`,
    ],
    [
      'an inherited field',
      `class Base { protected b?: Berths; } class Crane extends Base { async load(id) { ${leak('this.b')} } }`,
    ],
    ...[
      ["Pick<Berths, 'occupy' | 'vacate'>", 'x'],
      ['{ db: Db } & { b: Berths }', 'x.b'],
      ["{ b: Berths }['b']", 'x'],
      ['InstanceType<typeof Berths>', 'x'],
      ["import('./berths').Berths", 'x'],
      ['() => Promise<Berths>', '(await x())'],
      ['{ open(): Berths }', 'x.open()'],
    ].map(([type = '', receiver = '']) => [
      type,
      `export async function load(id, x: ${type}) { const b = ${receiver}; ${leak('b')} }`,
    ]),
    ['a type parameter', `export async function load<B extends Berths>(id, b: B) { ${leak('b')} }`],
    [
      'a member of a second base interface',
      `interface A { a: 1 } interface B { b: Berths } interface Deps extends A, B {}
      export async function load(id, deps: Deps) { ${leak('deps.b')} }`,
    ],
    [
      "a parameter of a handler's type",
      `type Handler = (id: string, b: Berths) => void; export const load: Handler = async (id, b) => { ${leak('b')} };`,
    ],
    [
      'what a container returns for a class',
      `export async function load(id, ref) { const b = ref.get(Berths, { strict: false }); ${leak('b')} }`,
    ],
    [
      'what a container returns for a type',
      `export async function load(id, ref) { const b = ref.find<Berths>('b'); ${leak('b')} }`,
    ],
  ])('as %s', async (_, code) => {
    expect(await rulesOf({ 'berths.ts': BERTHS, 'main.ts': IMPORT + code })).toEqual(['require-release']);
  });

  test('behind a factory of a workspace package', async () => {
    const files = {
      'package.json': '{ "workspaces": ["packages/*"] }',
      'packages/port/package.json': '{ "name": "@acme/port", "main": "dist/index.js" }',
      'packages/port/src/index.ts': "export * from './clock.js'; export * from './shared.js';",
      'packages/port/src/clock.ts': 'export const now = () => Date.now();',
      'packages/port/src/berths.ts': BERTHS,
      'packages/port/src/shared.ts': `${IMPORT}const made = new Map();
        export async function berthsOf(port): Promise<Berths> { await connect(); return made.get(port); }`,
      'main.ts': `import { berthsOf } from '@acme/port';
        export async function load(id) { const b = await berthsOf('north'); ${leak('b')} }`,
    };
    expect(await rulesOf(files)).toEqual(['require-release']);
  });

  test.each([
    ['makes its client', CLIENT],
    ['imports its client from the project', "import { redis } from './client';"],
  ])('for an interface, that of the implementation which %s', async (_, client) => {
    const files = {
      'port.ts':
        'export interface Port { put(key: string, value: string): Promise<boolean>; drop(key: string): Promise<void> }',
      'client.ts': `${CLIENT}export { redis };`,
      'memory.ts': `import type { Port } from './port';
        export class Memory implements Port { held = new Set(); async put(key) { return !!this.held.add(key); } async drop() {} }`,
      'lru.ts': `import type { Port } from './port';
        export class Lru implements Port { async put(key, value) { return !!lru.set(key, value, { ttl: 9 }); } async drop() {} }`,
      'shared.ts': `import type { Port } from './port';${client}export class Shared implements Port {
        async put(key, value) { return (await redis.set(key, value, 'EX', 9, 'NX')) !== null; }
        async drop(key) { await redis.del(key); }
      }`,
      'main.ts': `import type { Port } from './port';
        export async function load(id, port: Port) {
          const lockKey = 'lock:berth:' + id;
          if (!(await port.put(lockKey, crypto.randomUUID()))) return;
          try { await lift(id); } finally { await port.drop(lockKey); }
        }`,
    };
    expect(await rulesOf(files)).toEqual(['no-blind-release']);
  });
});

const IMPORT = "import { Berths } from './berths';\n";

test.each([3, 80])('a declared type is followed through %i subclasses', async (depth) => {
  const classes = Array.from({ length: depth }, (_, at) => `class C${at + 1} extends C${at} {}`).join('\n');
  const main = `${IMPORT}class C0 { b: Berths; } ${classes}
    export async function load(id, crane: C${depth}) { ${leak('crane.b')} }`;
  const { findings, gaps } = await setUp({ 'berths.ts': BERTHS, 'main.ts': main }).summarize('main.ts');
  expect(findings.map(({ rule }) => rule)).toEqual(['lockproof/require-release']);
  expect(gaps).toEqual([]);
});

describe('a file that does not import the helper', () => {
  const PORT = 'export interface Port { occupy(key: string, ms: number): Promise<string> }';
  const TYPED = "import type { Port } from './port';";
  const METHODS = BERTHS.slice(BERTHS.indexOf('  async occupy'), -1).replace('}\n  async', '},\n  async');
  const user = (head: string, parameter: string, receiver = 'x'): string =>
    `${head} export async function load(id, ${parameter}) { ${leak(receiver)} }`;

  test.each<[string, Record<string, string>]>([
    [
      'a context type of another file',
      {
        'context.ts': `${IMPORT}export type Context = { docks: { b: Berths } };`,
        'main.ts': user("import type { Context } from './context';", 'x: Context', 'x.docks.b'),
      },
    ],
    [
      'the result type of a factory',
      {
        'context.ts': `${IMPORT}export const make = async () => ({ b: new Berths() });`,
        'main.ts': user(
          "import type { make } from './context';",
          'x: Awaited<ReturnType<typeof make>>',
          'x.b',
        ),
      },
    ],
    [
      'a subclass',
      {
        'north.ts': `${IMPORT}export class North extends Berths {}`,
        'main.ts': user("import type { North } from './north';", 'x: North'),
      },
    ],
    [
      'an interface that a class implements',
      {
        'port.ts': PORT,
        'berths.ts': TYPED + BERTHS.replace('class Berths', 'class Berths implements Port'),
        'main.ts': user(TYPED, 'x: Port'),
      },
    ],
    [
      'an interface that a factory returns',
      {
        'port.ts': PORT,
        'berths.ts': `${TYPED}${CLIENT}export function make(): Port { return { ${METHODS} }; }`,
        'main.ts': user(TYPED, 'x: Port'),
      },
    ],
    [
      'an interface that inherits the method, and that a literal has',
      {
        'port.ts': PORT.replace('interface Port', 'interface Port extends Base {} interface Base'),
        'berths.ts': `${TYPED}${CLIENT}export const berths: Port = { ${METHODS} };`,
        'main.ts': user(TYPED, 'x: Port'),
      },
    ],
    [
      "an addition to a package's interface",
      {
        'plugin.ts': `${IMPORT}declare module 'fastify' { interface FastifyInstance { b: Berths } }`,
        'main.ts': user("import type { FastifyInstance } from 'fastify';", 'x: FastifyInstance', 'x.b'),
      },
    ],
    [
      'the argument of its caller',
      {
        'start.ts': `${IMPORT}import { load } from './main'; load(1, { b: new Berths() });`,
        'main.ts': user('', 'x', 'x.b'),
      },
    ],
  ])('reaches it through %s', async (_, files) => {
    expect(await rulesOf({ 'berths.ts': BERTHS, ...files })).toEqual(['require-release']);
  });

  test.each([
    ['is unknown', user('', 'x'), ['unresolvedReceiver']],
    ['is another class', user('class Chairs { occupy() {} vacate() {} }', 'x: Chairs'), []],
    ['has locks of its own', user("import type { Mutex } from 'async-mutex';", 'x: Mutex'), []],
  ])('gets no finding from the names of the methods if the receiver %s', async (_, main, kinds) => {
    const { findings, gaps } = await setUp({ 'berths.ts': BERTHS, 'main.ts': main }).summarize('main.ts');
    expect(findings).toEqual([]);
    expect(gaps.map(({ kind }) => kind)).toEqual(kinds);
  });
});

test("a client that is passed in is not taken for an importer's class with a method of the same name", async () => {
  const files = {
    'marks.ts': `export const mark = (redis, id) => redis.set('mark:' + id, '1', 'EX', 9, 'NX');
      export const unmark = (redis, id) => redis.del('mark:' + id);`,
    'berths.ts': `import { mark } from './marks';${BERTHS.replace('occupy', 'del')}`,
    'main.ts': `import { mark, unmark } from './marks';
      export async function load(id, redis) {
        if (!(await mark(redis, id))) return;
        try { await lift(id); } finally { await unmark(redis, id); }
      }`,
  };
  const { locks } = await setUp(files).summarize('main.ts');
  expect(locks.map(({ keyPattern }) => keyPattern)).toEqual(['mark:*']);
});

describe.each([true, false])(
  'of two classes of a file that implement an interface, with imports: %s',
  (imports) => {
    const findingsWith = (otherMethods: string): Promise<string[]> =>
      setUp({
        'lockproof.config.json': JSON.stringify({ imports }),
        'main.ts': `${CLIENT}interface Desks { enter(desk: string): Promise<boolean>; leave(desk: string): Promise<void> }
      class RedisDesks implements Desks {
        async enter(desk: string) { return (await redis.set('desk:' + desk, 'x', 'EX', 30, 'NX')) === 'OK'; }
        async leave(desk: string) { await redis.del('desk:' + desk); }
      }
      class OtherDesks implements Desks { ${otherMethods} }
      export class Office {
        constructor(private readonly desks: Desks) {}
        async work(desk: string, task: () => Promise<void>) {
          if (!(await this.desks.enter(desk))) return;
          try { await task(); } finally { await this.desks.leave(desk); }
        }
      }`,
      }).findings('main.ts');

    test('the one that reaches Redis is followed', async () => {
      expect(await findingsWith('async enter() { return true; } async leave() {}')).toEqual([
        '4 fixedValue',
        '5 blindDelete',
      ]);
    });

    test('both are followed if both reach Redis', async () => {
      const counted = `async enter(desk: string) { return (await redis.set('seen:' + desk, 'x', 'EX', 30, 'NX')) === 'OK'; }
      async leave(desk: string) { await redis.del('seen:' + desk); }`;
      expect(await findingsWith(counted)).toEqual([
        '4 fixedValue',
        '5 blindDelete',
        '7 fixedValue',
        '8 blindDelete',
      ]);
    });
  },
);

describe('a caller that has only the type of its context', () => {
  const context = (type: string, from: string): string =>
    `import type ${type} from '${from}'; export interface Context { b: ${type.replaceAll(/[{}]/g, '')} }`;
  const main = (body: string): string =>
    `import type { Context } from './context'; export async function load(id, { b }: Context) { ${body} }`;
  const REDLOCK = `const held = await b.acquire(['berth:' + id], 9000);
    if (await isEmpty(id)) return;
    try { await lift(id); } finally { await held.release(); }`;

  test.each<[string, Record<string, string>]>([
    [
      'a helper that runs its callback',
      {
        'docks.ts': `${IMPORT}export class Docks {
          private b = new Berths();
          async run(id, job) { const token = await this.b.occupy('berth:' + id, 9000); try { await job(); } finally { await this.b.vacate('berth:' + id, token); } }
        }`,
        'context.ts': context('{ Docks }', './docks'),
        'main.ts': main('await b.run(id, async () => { await lift(id); process.exit(0); });'),
      },
    ],
    ['a library', { 'context.ts': context('Redlock', 'redlock'), 'main.ts': main(REDLOCK) }],
    [
      "a subclass of a library's class",
      {
        'docks.ts': "import Redlock from 'redlock'; export class Docks extends Redlock {}",
        'context.ts': context('{ Docks }', './docks'),
        'main.ts': main(REDLOCK),
      },
    ],
  ])('reaches %s', async (_, files) => {
    expect(await rulesOf({ 'berths.ts': BERTHS, ...files })).toEqual(['require-release']);
  });
});

test.each(["await import('./berths')", "require('./berths')"])(
  'a function reaches a helper by %s',
  async (load) => {
    const berths = `${BERTHS} const b = new Berths();
    export const take = (key, ms) => b.occupy(key, ms); export const free = (key, token) => b.vacate(key, token);`;
    const body = leak('b').replace('b.occupy', 'take').replace('b.vacate', 'free');
    const main = `export async function load(id) { const { take, free } = ${load}; ${body} }`;
    expect(await rulesOf({ 'berths.ts': berths, 'main.ts': main })).toEqual(['require-release']);
  },
);

describe.each(['add', 'get'])('a helper whose method is named %s, like that of any collection,', (name) => {
  const berths = BERTHS.replace('occupy', name);
  const body = leak('b').replace('occupy', name);

  test('is reached', async () => {
    const main = `${IMPORT}export async function load(id, b: Berths) { ${body} }`;
    expect(await rulesOf({ 'berths.ts': berths, 'main.ts': main })).toEqual(['require-release']);
  });

  test('leaves a gap if its receiver is unknown', async () => {
    const main = `export async function load(id, b) { ${body} }`;
    const { gaps } = await setUp({ 'berths.ts': berths, 'main.ts': main }).summarize('main.ts');
    expect(gaps.map(({ kind }) => kind)).toEqual(['unresolvedReceiver']);
  });
});

describe('helpers that a framework hands out', () => {
  const CLAIM = "(key) => redis.set(key, 1, 'EX', 20, 'NX')";
  const FUNCTIONS = `${CLIENT}export const claim = ${CLAIM}; export const unclaim = (key) => redis.del(key);`;
  const body = (on: string): string => `const key = 'bike:' + id;
    if (!(await ${on}claim(key))) return;
    try { await rent(id); } finally { await ${on}unclaim(key); }`;

  test.each([
    ['a member of a context', `export async function run(id, ctx) { ${body('ctx.helper.')} }`],
    ['a global object', `export async function run(id) { ${body('Claims.')} }`],
    ['global functions', `export async function run(id) { ${body('')} }`],
    ['parameters', `export const make = ({ claim, unclaim }) => async (id) => { ${body('')} };`],
    ['the result of a lookup', `export async function run(id) { ${body("app.service('claims').")} }`],
    ['methods that a class lacks', `export class Bikes { async run(id) { ${body('this.')} } }`],
    [
      'an imported mixin',
      `import * as claims from './claims'; export class Bikes { async run(id) { ${body('this.')} } } mix(Bikes, claims);`,
    ],
  ])('leave a gap as %s', async (_, main) => {
    const { findings, gaps } = await setUp({ 'claims.ts': FUNCTIONS, 'main.ts': main }).summarize('main.ts');
    expect(findings).toEqual([]);
    expect(gaps.map(({ kind }) => kind)).toEqual(['unresolvedReceiver']);
  });

  test.each([
    [
      "a package's functions",
      `import { claim, unclaim } from 'bikes'; export async function run(id) { ${body('')} }`,
    ],
    [
      'its own methods',
      `export class Bikes { claim() { return true; } unclaim() {} async run(id) { ${body('this.')} } }`,
    ],
  ])('are not confused with %s', async (_, main) => {
    const { findings, gaps } = await setUp({ 'claims.ts': FUNCTIONS, 'main.ts': main }).summarize('main.ts');
    expect([...findings, ...gaps]).toEqual([]);
  });

  test('are followed through a function that makes a subclass', async () => {
    const findings = await rulesOf({
      'claims.ts': `${CLIENT}export const withClaims = (Base) => class extends Base {
        claim(key) { return redis.set(key, 1, 'EX', 20, 'NX'); }
        unclaim(key) { return redis.del(key); }
      };`,
      'main.ts': `import { withClaims } from './claims';
        export class Bikes extends withClaims(Object) { async run(id) { ${body('this.')} } }`,
    });
    expect(findings).toEqual(['require-unique-token', 'no-blind-release']);
  });

  test.each(['decorate', 'method'])('are not called by the %s() that defines them', async (define) => {
    const plugin = (value: string, release: string): Record<string, string> => ({
      'main.ts': `${CLIENT}export default async (app) => {
        app.${define}('acquireLock', async (key, token) => (await redis.set(key, ${value}, 'EX', 20, 'NX')) === 'OK');
        app.${define}('releaseLock', (key, token) => ${release});
      };`,
    });
    expect(await rulesOf(plugin('token', `redis.eval(${COMPARE}, 1, key, token)`))).toEqual([]);
    expect(await rulesOf(plugin('1', 'redis.del(key)'))).toEqual([
      'require-unique-token',
      'no-blind-release',
    ]);
  });
});
