/** A lock is reached through imports and declared types, whatever words its caller contains. */
import { describe, expect, test } from 'vitest';
import { CLIENT, setUp } from './support.js';

const COMPARE = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;

const BERTHS = `${CLIENT}export class Berths {
  async occupy(key: string, ttlMs: number) {
    const token = crypto.randomUUID();
    if (!(await redis.set(key, token, 'PX', ttlMs, 'NX'))) throw new Error('taken');
    return token;
  }
  async vacate(key: string, token: string) {
    if (!(await redis.eval(${COMPARE}, 1, key, token))) console.warn('lost', key);
  }
}`;

/** Returns early while it holds the key. */
const leak = (berths: string): string => `const token = await ${berths}.occupy('berth:' + id, 9000);
  if (await isEmpty(id)) return;
  try { await lift(id); } finally { await ${berths}.vacate('berth:' + id, token); }`;

async function rulesOf(files: Record<string, string>, name = 'main.ts'): Promise<string[]> {
  const { findings } = await setUp(files).summarize(name);
  return findings.map(({ rule }) => rule.replace('lockproof/', ''));
}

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

  test('for an interface, that of the implementation with Redis', async () => {
    const files = {
      'port.ts':
        'export interface Port { put(key: string, value: string): Promise<boolean>; drop(key: string): Promise<void> }',
      'memory.ts': `import type { Port } from './port';
        export class Memory implements Port { held = new Set(); async put(key) { return !!this.held.add(key); } async drop() {} }`,
      'shared.ts': `import type { Port } from './port';${CLIENT}export class Shared implements Port {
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

describe('a caller without a lock word', () => {
  const layers = Object.fromEntries(
    [1, 2, 3, 4, 5].map((n) => [
      `layer${n}.ts`,
      `import { run${n - 1} } from './layer${n - 1}'; export const run${n} = (name, job) => run${n - 1}(name, job);`,
    ]),
  );
  const section = `${CLIENT}export async function run0(name, job) {
    const token = crypto.randomUUID();
    if (!(await redis.set('job:' + name, token, 'PX', 60000, 'NX'))) return;
    try { await job(); } finally { if (!(await redis.eval(${COMPARE}, 1, 'job:' + name, token))) console.warn('lost'); }
  }`;
  const main =
    "import { run5 } from './layer5'; run5('tidy', async () => { await tidy(); process.exit(0); });";

  test('is analysed however many wrappers lie between', async () => {
    expect(await rulesOf({ ...layers, 'layer0.ts': section, 'main.ts': main })).toEqual(['require-release']);
  });

  test('is analysed once an edit makes its import a helper', async () => {
    const { project, at, findings } = setUp({
      ...layers,
      'layer0.ts': 'export const run0 = (_, job) => job();',
      'main.ts': main,
    });
    expect(await findings('main.ts')).toEqual([]);
    project.setText(at('layer0.ts'), section);
    expect(await findings('main.ts')).toHaveLength(1);
  });
});

test('a caller joins the halves of a lock that two modules hold', async () => {
  const files = {
    'take.ts': `${CLIENT}export async function takeLock(key) { if (!(await redis.set(key, crypto.randomUUID(), 'EX', 9, 'NX'))) throw new Error('taken'); }`,
    'free.ts': `${CLIENT}export async function freeLock(key) { await redis.del(key); }`,
    'main.ts': `import { takeLock } from './take'; import { freeLock } from './free';
      export async function load(id) { await takeLock('berth:' + id); try { await lift(id); } finally { await freeLock('berth:' + id); } }`,
  };
  expect(await rulesOf(files, 'free.ts')).toEqual(['no-blind-release']);
  expect(await rulesOf(files, 'take.ts')).toEqual([]);
});

test("a helper's fixed value is reported in the helper, not at its callers", async () => {
  const files = {
    'berths.ts': `${CLIENT}export class Berths {
      async acquire(key, ttlMs) { return (await redis.set(key, 'mine', 'PX', ttlMs, 'NX')) !== null; }
      async release(key) { await redis.del(key); }
    }`,
    'main.ts': `import { Berths } from './berths';
      export async function load(id, b: Berths) {
        if (!(await b.acquire('lock:berth:' + id, 9000))) return;
        try { await lift(id); } finally { await b.release('lock:berth:' + id); }
      }`,
  };
  expect(await rulesOf(files)).not.toContain('require-unique-token');
  expect(await rulesOf(files, 'berths.ts')).toContain('require-unique-token');
  // With other names the helper's file may not pair its halves, and the value must not go unreported.
  const renamed = Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, text.replaceAll('release', 'vacate')]),
  );
  const rules = [...(await rulesOf(renamed)), ...(await rulesOf(renamed, 'berths.ts'))];
  expect(rules.filter((rule) => rule === 'require-unique-token')).toHaveLength(1);
});

test('the other half of a lock is found among any number of files that name its key', async () => {
  const readers = Array.from({ length: 20 }, (_, n): [string, string] => [
    `a/read${n}.ts`,
    `${CLIENT}export const isLocked = (id) => redis.exists('berth:lock:' + id);`,
  ]);
  const files = {
    ...Object.fromEntries(readers),
    'a/main.ts': `${CLIENT}export const lock = (id) => redis.set('berth:lock:' + id, '1', 'EX', 9, 'NX');`,
    'z/end.ts': `${CLIENT}export const unlock = (id) => redis.del('berth:lock:' + id);`,
  };
  expect(await rulesOf(files, 'a/main.ts')).toEqual(['require-unique-token']);
});
