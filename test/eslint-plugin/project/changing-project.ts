/** A project whose files each have several versions, chosen so that a change in one file alters the results of others. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { CLIENT, CORRECT, WRONG } from './samples.ts';

const PLAIN = 'export const size = () => 20;';
const COMPARE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

const gate = (release: string): string => `${CLIENT}
export const enter = async (name, token) => (await redis.set(name, token, 'PX', 8000, 'NX')) === 'OK';
export const leave = async (name, token) => ${release};`;

const caller = (source: string, key: string): string => `import { enter, leave } from '${source}';
import { ownerId } from '@/owner';
export async function moor(id, work) {
  const token = ownerId();
  if (!(await enter(${key} + id, token))) return;
  try { await work(); } finally { await leave(${key} + id, token); }
}`;

const aliases = (folder: string): string =>
  JSON.stringify({ compilerOptions: { paths: { '@/*': [`./${folder}/*`] } } });
const owner = (value: string): string => `export function ownerId() { return ${value}; }`;

const BYSTANDERS = [
  PLAIN,
  `${CLIENT}export const holder = async (id) => show(await redis.get('dock:lock:' + id));`,
  `${CLIENT}export const finish = (id) => redis.del('dock:lock:' + id);`,
  `${CLIENT}export const lock = (id, token) => redis.set('tug:lock:' + id, token, 'EX', 9, 'NX');`,
  caller('../gate.js', "'pier:'"),
  "export { load } from '../dock.js';",
  'export const lock = (',
];

const dockTest = (double: string, imports = "import { load } from './dock.js';"): string => `${imports}
vi.mock('ioredis', () => ({ Redis: vi.fn(() => ${double}) }));
test('loads', () => load(7, () => {}));`;

const DOUBLE = "({ set: async () => 'OK', del: async () => 1 })";

/** The first version is the initial one; null is a missing file. */
const VERSIONS: Readonly<Record<string, readonly (string | null)[]>> = {
  'gate.js': [gate('redis.del(name)'), gate(`redis.eval("${COMPARE}", 1, name, token)`), PLAIN],
  'index.js': ["export * from './gate.js';", "import './a/other.js'; export * from './gate.js';", PLAIN],
  'moor.js': [
    `import { PREFIX } from './keys.js';${caller('./index.js', 'PREFIX')}`,
    caller('./gate.js', "'quay:'"),
  ],
  'keys.js': ["export const PREFIX = 'quay:';", "export const PREFIX = 'dock:lock:';", PLAIN],
  'dock.js': [WRONG.replace('crypto.randomUUID()', "'1'"), CORRECT, `\n${WRONG}`],
  'end.js': [`${CLIENT}export const finish = (id) => redis.del('tug:lock:' + id);`],
  'dock.test.js': [
    null,
    dockTest(DOUBLE),
    dockTest('new Proxy({}, handler)'),
    dockTest(DOUBLE, "import { load } from './a/other.js';"),
  ],
  '__mocks__/ioredis.js': [null, `export const Redis = vi.fn(() => ${DOUBLE});`],
  'a/owner.js': [owner('crypto.randomUUID()'), owner("'crane'")],
  'a/owner.ts': [null, owner('process.pid')],
  'b/owner.js': [owner("'tug'")],
  'a/other.js': BYSTANDERS,
  'c/new.js': [null, ...BYSTANDERS],
  'tsconfig.json': ['{ "extends": "./base.json" }', aliases('b')],
  'base.json': [aliases('a'), aliases('b')],
  'package.json': [
    '{ "name": "port", "dependencies": {} }',
    '{ "name": "port", "dependencies": { "lockproof": "*" } }',
    '{ "name": "port", "dependencies": {}, "engines": { "node": ">=12" } }',
  ],
  'lockproof.config.json': [null, '{ "ignoreKeys": ["dock:"] }', '{ "preset": "strict" }'],
  'deploy.sh': [null, 'echo deployed', 'redis-cli get dock:lock:7'],
  '.gitignore': [null, 'c/\nother.js'],
};

export const INITIAL_FILES = Object.fromEntries(
  Object.entries(VERSIONS).flatMap(([name, [text]]) => (text ? [[name, text]] : [])),
);

const SOURCES = Object.keys(VERSIONS).filter((name) => /\.[jt]s$/.test(name));

export const listSources = (root: string): string[] =>
  [...SOURCES, ...Object.keys(LAYERED_FILES).filter((name) => name.endsWith('.ts'))]
    .map((name) => join(root, name))
    .filter(existsSync);

/** A project with one statement on each line, so that an edit of a line lies inside a declaration or between two. */
export const LAYERED_FILES = {
  'package.json': '{ "name": "yard" }',
  'store.ts': `${CLIENT}let prefix = 'yard:lock:';
export class Store {
  async take(name: string, token: string) {
    return (await redis.set(prefix + name, token, 'PX', 8000, 'NX')) === 'OK';
  }
  async free(name: string, token: string) {
    if (!(await redis.eval("${COMPARE}", 1, prefix + name, token))) console.warn('lost', name);
  }
  label(name: string) {
    return name.trim();
  }
}
export function weigh(load: number) {
  return load * 2;
}
`,
  'slow-store.ts': `${CLIENT}import { Store } from './store';
export class SlowStore extends Store {
  pause(ms: number) {
    return ms + 1;
  }
}
`,
  'module.ts': `import { Store } from './store';
import { SlowStore } from './slow-store';
export const providers = [{ provide: Store, useClass: Store }];
`,
  'tokens.ts': `export function newToken() {
  return crypto.randomUUID();
}
export function shout(text: string) {
  return text + '!';
}
`,
  'units.ts': `export const tons = (load: number) => load / 1000;
export enum Side {
  North = 'north',
}
export const PREFIXES = {
  gate: 'gate:lock:',
};
`,
  'shift.ts': `${CLIENT}import { PREFIXES, Side } from './units';
export async function change(work: () => Promise<void>) {
  for (const side of Object.values(Side)) {
    if (!(await redis.set(PREFIXES.gate + side, '1', 'PX', 8000, 'NX'))) continue;
    try { await work(); } finally { await redis.del(PREFIXES.gate + side); }
  }
}
`,
  'schemas.ts': `${CLIENT}import { z } from 'zod';
export const Order = z.object({ id: z.string() }).strict();
export const Orders = z.array(Order);
`,
  'orders.ts': `${CLIENT}import { Order } from './schemas';
export async function pack(body: unknown, work: () => Promise<void>) {
  const key = 'order:lock:' + Order.parse(body).id;
  if (!(await redis.set(key, '1', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
`,
  'index.ts': "export * from './store';\nexport * from './tokens';\n",
  'crane.ts': `import { newToken, Store } from './index';
function describe(id: string) {
  return 'crane ' + id;
}
export class Crane {
  constructor(private readonly store: Store) {}
  count(loads: number[]) {
    return loads.length;
  }
  async lift(id: string, work: () => Promise<void>) {
    const token = newToken();
    if (!(await this.store.take(id, token))) return;
    try {
      await work();
    } finally {
      await this.store.free(id, token);
    }
  }
}
`,
  'gate.ts': `${CLIENT}export function hours(day: number) {
  return day < 6 ? 8 : 0;
}
export async function open(key: string, work: () => Promise<void>) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  await work();
  if ((await redis.get(key)) === token)
    await redis.del(key);
}
`,
};

/** Each replaces its first text by the second, or the second by the first. */
const REPLACEMENTS: readonly (readonly [name: string, first: string, second: string])[] = [
  ['store.ts', 'return load * 2;', 'const twice = load * 2;\n  return twice;'],
  ['store.ts', 'return load * 2;', "prefix = 'other:';"],
  ['store.ts', 'return name.trim();', 'return redis.del(prefix + name);'],
  ['store.ts', `redis.eval("${COMPARE}", 1, prefix + name, token)`, 'redis.del(prefix + name)'],
  [
    'slow-store.ts',
    '  pause(',
    "  async free(name: string) {\n    await redis.del('yard:lock:' + name);\n  }\n  pause(",
  ],
  ['slow-store.ts', 'return ms + 1;', 'return ms + 20;'],
  ['module.ts', 'useClass: Store', 'useClass: SlowStore'],
  ['tokens.ts', 'crypto.randomUUID()', "'crane'"],
  ['tokens.ts', "text + '!'", 'text.toUpperCase()'],
  ['units.ts', "  North = 'north',", "  East = 'east',\n  North = 'north',"],
  ['units.ts', "  gate: 'gate:lock:',", "  gate: 'door:lock:',"],
  ['units.ts', 'export const PREFIXES = {', "export const PREFIXES = {\n  ramp: 'ramp:',"],
  ['schemas.ts', 'id: z.string()', 'id: z.string().min(1),\n  note: z.string()'],
  ['schemas.ts', 'id: z.string()', "id: z.string().refine((id) => redis.get('order:lock:' + id))"],
  ['schemas.ts', 'z.object({', 'describe({'],
  ['store.ts', 'label(name: string)', 'label(name: string, isShort = false)'],
  ['store.ts', 'free(name: string, token: string)', 'free(token: string, name: string)'],
  ['tokens.ts', 'function newToken', 'function oldToken'],
  ['index.ts', "export * from './tokens';", "export * from './slow-store';\nexport * from './tokens';"],
  ['crane.ts', 'return loads.length;', 'const { length } = loads;\n    return length;'],
  ['crane.ts', 'return loads.length;', "return this.store.free('all', 'none');"],
  ['crane.ts', "'crane ' + id", 'new Crane(new Store()).lift(id, async () => {})'],
  ['gate.ts', 'return day < 6 ? 8 : 0;', 'if (day < 6)\n    return 8;\n  return 0;'],
  ['gate.ts', 'return day < 6 ? 8 : 0;', "return open('gate:lock:' + day, async () => {});"],
];

const NEW_LINES = [
  '',
  '// A remark.',
  '// lockproof-disable-next-line',
  '// lockproof: not-a-lock',
  'void 0;',
  'export function spare() { return 1; }',
  'function newToken() { return 1; }',
  "import { shout } from './tokens';",
  "void redis.del('yard:lock:7');",
];

interface Edit {
  name: string;
  edit: (text: string) => string;
}
type Change = { name: string; text: string | null } | { name: string; to: string } | Edit;

const onLines =
  (change: (lines: string[]) => void) =>
  (text: string): string => {
    const lines = text.split('\n');
    change(lines);
    return lines.join('\n');
  };

const layeredSource = fc.constantFrom(...Object.keys(LAYERED_FILES).filter((name) => name.endsWith('.ts')));
const lineNumber = fc.nat(20);

/** The further fields describe a counterexample. */
export const anyEdit = fc.noBias<Edit>(
  fc.oneof(
    {
      weight: 4,
      arbitrary: fc.constantFrom(...REPLACEMENTS).map(([name, first, second]) => ({
        name,
        second,
        edit: (text: string) =>
          text.includes(second) ? text.replace(second, first) : text.replace(first, second),
      })),
    },
    {
      weight: 3,
      arbitrary: fc
        .tuple(layeredSource, lineNumber, fc.constantFrom(...NEW_LINES))
        .map(([name, at, line]) => ({
          name,
          at,
          line,
          edit: onLines((lines) => lines.splice(at % lines.length, 0, line)),
        })),
    },
    fc.tuple(layeredSource, lineNumber, lineNumber, fc.constantFrom(1, 3)).map(([name, from, at, count]) => ({
      name,
      from,
      at,
      count,
      edit: onLines((lines) =>
        lines.splice(at % lines.length, 0, ...lines.splice(from % lines.length, count)),
      ),
    })),
  ),
);

const writes = Object.entries(VERSIONS).flatMap(([name, texts]) => texts.map((text) => ({ name, text })));

export const anyChange = fc.noBias<Change>(
  fc.oneof(
    { weight: 8, arbitrary: fc.constantFrom(...writes) },
    fc.record({ name: fc.constantFrom(...Object.keys(VERSIONS)), text: fc.constant(null) }),
    fc.record({ name: fc.constantFrom(...SOURCES), to: fc.constantFrom(...SOURCES) }),
  ),
);

export function applyChange(root: string, change: Change): void {
  const path = join(root, change.name);
  const target = 'to' in change ? join(root, change.to) : path;
  mkdirSync(dirname(target), { recursive: true });
  if ('to' in change) {
    if (existsSync(path)) renameSync(path, target);
  } else if ('edit' in change) writeFileSync(path, change.edit(readFileSync(path, 'utf8')));
  else if (change.text === null) rmSync(path, { force: true });
  else writeFileSync(path, change.text);
}
