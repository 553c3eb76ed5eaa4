/** What other files do to a lock is seen: through relative imports, aliases, workspace packages and `require`. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { plugin } from '../../support/hosts/eslint.ts';
import { projectForTest, type Project } from '../../support/project.ts';

let folder: string;
let write: Project['write'];

beforeEach(() => {
  ({ folder, write } = projectForTest());
});

afterEach(() => {
  vi.useRealTimers();
});

function messagesOn(path: string, text: string, settings: object = {}): Linter.LintMessage[] {
  const config: Linter.Config[] = [
    { files: ['**/*.{js,ts}'], languageOptions: { parser: tsParser }, settings: { lockproof: settings } },
    { ...plugin.configs.recommended, files: ['**/*.{js,ts}'] },
  ];
  return new Linter({ cwd: folder }).verify(text, config, { filename: join(folder, path) });
}

/** The reports on a file, as `line messageId`. */
const reportsOn = (path: string, text: string, settings?: object): string[] =>
  messagesOn(path, text, settings).map(
    ({ line, messageId, message }) => `${String(line)} ${messageId ?? message}`,
  );

const HELPER = `import { randomUUID } from 'node:crypto';
import { redis } from './redis';
export const enter = async (key: string) => (await redis.set(key, randomUUID(), 'PX', 8000, 'NX')) === 'OK';
`;

/** Takes the lock by a helper of another file, and deletes its key without asking whose it is. */
const finishing = (line: string): string => `${line}
import { redis } from './redis';
export async function finish(gameId: string, work: () => Promise<void>) {
  const key = \`game:\${gameId}\`;
  if (!(await enter(key))) return;
  try { await work(); } finally { await redis.del(key); }
}
`;
const BLIND = ['6 blindDelete'];

test('a service that puts a name before each key still deletes the key that it is given', () => {
  write(
    'src/store.ts',
    `import { redis } from './redis';
export class Store {
  private named(key: string) { return 'shop:' + key; }
  async addNew(key: string, value: string, ms: number) {
    return (await redis.set(this.named(key), value, 'PX', ms, 'NX')) === 'OK';
  }
  async del(key: string) { await redis.del(this.named(key)); }
}
`,
  );
  const sale = `import { randomUUID } from 'node:crypto';
import { Store } from './store';
export class Sale {
  constructor(private readonly store: Store) {}
  async close(id: string, work: () => Promise<void>) {
    const key = 'sale-lock:' + id;
    if (!(await this.store.addNew(key, randomUUID(), 4000))) return;
    try { await work(); } finally { await this.store.del(key); }
  }
}
`;
  expect(reportsOn('src/sale.ts', sale)).toEqual(['8 blindDelete']);
});

test.each([
  ['./locks', 'src/locks.ts'],
  ['./locks.js', 'src/locks.ts'],
  ['./locks', 'src/locks/index.ts'],
  ['../common/locks.mjs', 'common/locks.mts'],
])('a relative import: %s of %s', (source, path) => {
  write(path, HELPER);
  expect(reportsOn('src/game.ts', finishing(`import { enter } from '${source}';`))).toEqual(BLIND);
});

test('a store that only wraps Redis: what its get() brings is compared here', () => {
  write(
    'src/store.ts',
    `import { redis } from './redis';
export class Store {
  async get(key: string) { const found = await redis.get(key); if (!found) return null; try { return JSON.parse(found); } catch { return found; } }
  async drop(key: string) { await redis.del(key); }
}
export const store = new Store();`,
  );
  const text = `import { randomUUID } from 'node:crypto';
import { redis } from './redis';
import { store } from './store';
export async function print(key: string, work: () => Promise<void>) {
  const mine = randomUUID();
  if (!(await redis.set(key, mine, 'PX', 8000, 'NX'))) return;
  try { await work(); } finally {
    if ((await store.get(key)) === mine) await store.drop(key);
  }
}`;
  expect(reportsOn('src/print.ts', text)).toEqual(['8 compareInClient']);
});

test('what a lock service of another file does wrong is told there, not at each of its callers', () => {
  write(
    'src/locks.ts',
    `import { redis } from './redis';
export class Locks {
  async releaseLock(key: string, token: string) { if ((await redis.get(key)) === token) await redis.del(key); }
}
export const locks = new Locks();`,
  );
  const text = `import { randomUUID } from 'node:crypto';
import { locks } from './locks';
import { redis } from './redis';
export async function print(key: string, work: () => Promise<void>) {
  const mine = randomUUID();
  if (!(await redis.set(key, mine, 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await locks.releaseLock(key, mine); }
}`;
  expect(reportsOn('src/print.ts', text)).toEqual([]);
});

test.each([
  ['made in another file', "import { redis } from './redis';", 'key'],
  ['handed in, in a project with one client library', '', 'key, redis'],
])('a client %s: which options it ignores', (_, line, parameters) => {
  write('package.json', '{ "dependencies": { "redis": "^4.6.0" } }');
  write('src/redis.ts', "import { createClient } from 'redis';\nexport const redis = createClient();");
  const text = `${line}
export const seen = async (${parameters}) => (await redis.set(key, 'x', 'NX', 'EX', 5)) === 'OK';`;
  expect(reportsOn('src/seen.js', text)).toEqual(['2 otherDialect']);
});

test.each([
  ['a client that a function of another file brings', '', ['3 otherDialect']],
  [
    'what that function brings has a `set` of its own',
    '  set(key, value, options) { return client.set(key, value); },',
    [],
  ],
])('%s', (_, own, expected) => {
  write(
    'src/redis.ts',
    `import { Redis } from '@upstash/redis';
const client = Redis.fromEnv();
const store = { client, ${own} };
export const getRedis = () => ${own ? 'store' : 'client'};`,
  );
  const text = `import { getRedis } from './redis';
const redis = getRedis();
export const seen = (key: string) => redis.set(key, 'x', { NX: true, EX: 5 });`;
  expect(reportsOn('src/seen.ts', text)).toEqual(expected);
});

test('a client that is handed in where there are two libraries may be of either', () => {
  write('package.json', '{ "dependencies": { "redis": "^4.6.0", "ioredis": "^5.0.0" } }');
  const text = "export const seen = async (key, redis) => redis.set(key, 'x', 'NX', 'EX', 5);";
  expect(reportsOn('src/seen.js', text)).toEqual([]);
});

/** A lock with a fixed value on a client that a type of another file describes. */
const typed = (imports: string, parameter: string, client: string): string => `${imports}
export async function print(${parameter}, key: string, work: () => Promise<void>) {
  if ((await ${client}.set(key, '1', 'PX', 8000, 'NX')) !== 'OK') return;
  try { await work(); } finally { await ${client}.del(key); }
}`;

test.each<[string, string, string, string, 'fix' | 'none']>([
  [
    'an interface of the house, in a context of this file',
    "import type { RedisStore } from './types';\ntype Context = { store: RedisStore };",
    'context: Context',
    'context.store',
    'none',
  ],
  [
    'an interface of the house, in a context of another file',
    "import type { Context } from './context';",
    'context: Context',
    'context.store',
    'none',
  ],
  [
    'a class of the house',
    "import type { Context } from './context';",
    'context: Context',
    'context.service',
    'none',
  ],
  [
    'a library, in a context of another file',
    "import type { Context } from './context';",
    'context: Context',
    'context.redis',
    'fix',
  ],
  [
    'a library, behind a service of another file',
    "import type { Service } from './service';",
    'service: Service',
    'service.getClient()',
    'fix',
  ],
])('--fix hands the runtime a client only where it is one: %s', (_, imports, parameter, client, repair) => {
  write('node_modules/lockproof/package.json', '{ "name": "lockproof", "version": "1.0.0" }');
  write('package.json', '{ "dependencies": { "lockproof": "*" } }');
  write(
    'src/types.ts',
    `export interface RedisStore {
  set(key: string, value: string, ...options: unknown[]): Promise<string | null>;
  del(key: string): Promise<number>;
}`,
  );
  write(
    'src/service.ts',
    `import { Redis } from 'ioredis';
export class Service {
  private readonly client = new Redis();
  getClient(): Redis { return this.client; }
}`,
  );
  write(
    'src/context.ts',
    `import type { Redis } from 'ioredis';
import type { Service } from './service';
import type { RedisStore } from './types';
export interface Context { redis: Redis; service: Service; store: RedisStore | null }`,
  );
  const messages = messagesOn('src/print.ts', typed(imports, parameter, client));
  expect(messages.map(({ fix, suggestions }) => (fix ? 'fix' : suggestions ? 'suggestion' : 'none'))).toEqual(
    [repair, repair],
  );
});

test('an object that answers while Redis is switched off stands in for a client', () => {
  write('src/settings.ts', 'export const settings = JSON.parse(process.env.SETTINGS!);');
  write(
    'src/redis.ts',
    `import { createClient } from 'redis';
import { settings } from './settings';
let client: any = { get: async () => null, set: async () => null, del: async () => null };
if (settings.redis?.enabled) {
  const real = createClient(settings.redis);
  client = real;
  client.set = (key: string, value: string, options: object) => real.set(key, value, options);
}
export default client;`,
  );
  const text = `import client from './redis';
export async function take(key: string) {
  if (!(await client.set(key, '1', { PX: 5000, NX: true }))) return { taken: false };
  return { taken: true, unlock: () => void client.del(key) };
}`;
  expect(reportsOn('src/locks.ts', text)).toEqual(['3 fixedValue', '4 blindDelete']);
});

test('a file that exports what another one holds', () => {
  write('src/locks/redis-lock.ts', HELPER);
  write('src/locks/index.ts', "export * from './redis-lock';\n");
  expect(reportsOn('src/game.ts', finishing("import { enter } from './locks';"))).toEqual(BLIND);
});

test('an alias of tsconfig.json, which may have comments and extend another', () => {
  write(
    'tsconfig.base.json',
    '{ "compilerOptions": { /* short names */ "paths": { "@/*": ["./src/*"], } } }',
  );
  write('tsconfig.json', '{ "extends": "./tsconfig.base.json" } // ours');
  write('src/lib/locks.ts', HELPER);
  expect(reportsOn('src/game.ts', finishing("import { enter } from '@/lib/locks';"))).toEqual(BLIND);
});

test('a package of the same workspace, and none that was installed', () => {
  write('packages/locks/src/index.ts', HELPER);
  write('node_modules/installed/index.js', HELPER);
  symlinkSync(join(folder, 'packages/locks'), join(folder, 'node_modules/locks'));
  expect(reportsOn('app/game.ts', finishing("import { enter } from 'locks';"))).toEqual(BLIND);
  expect(reportsOn('app/game.ts', finishing("import { enter } from 'installed';"))).toEqual([]);
});

test('require', () => {
  write('src/locks.js', HELPER.replace('export const enter', 'exports.enter'));
  expect(reportsOn('src/game.js', finishing("const { enter } = require('./locks');"))).toEqual(BLIND);
});

test('not where the settings say so', () => {
  write('src/locks.ts', HELPER);
  const text = finishing("import { enter } from './locks';");
  expect(reportsOn('src/game.ts', text, { imports: false })).toEqual([]);
});

test('an editor lives long: a change of the other file is seen', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  write('src/locks.ts', 'export const enter = async (key: string) => key.length > 0;\n');
  const text = finishing("import { enter } from './locks';");
  expect(reportsOn('src/game.ts', text)).toEqual([]);
  write('src/locks.ts', HELPER);
  vi.advanceTimersByTime(5_000);
  expect(reportsOn('src/game.ts', text)).toEqual(BLIND);
});

test('a store that is a client itself sends what it is told', () => {
  write(
    'src/store.ts',
    `import { Redis } from 'ioredis';
export class Store extends Redis {
  constructor() { super(process.env.REDIS_URL); }
  enter(key: string) { return this.set(key, '1', 'EX', 30, 'NX'); }
}
`,
  );
  const trip = `import { Store } from './store';
export class Trip {
  constructor(private readonly store: Store) {}
  async assign(id: string, work: () => Promise<void>) {
    const key = 'trip:' + id;
    if (!(await this.store.set(key, '1', 'EX', 30, 'NX'))) return;
    try { await work(); } finally { await this.store.del(key); }
  }
}
`;
  expect(reportsOn('src/trip.ts', trip)).toEqual(['6 fixedValue', '7 blindDelete']);
});

test('a store that uses Redis only once that is ready does so in the end', () => {
  write(
    'src/store.ts',
    `import { Redis } from 'ioredis';
class Store {
  private client: Redis | null = null;
  private kind: 'memory' | 'redis' = 'memory';
  connect() {
    this.client = new Redis();
    this.client.on('ready', () => { this.kind = 'redis'; });
  }
  get isReady() { return this.kind === 'redis' && this.client !== null; }
  setNX({ key, value, seconds }: { key: string; value: string; seconds: number }) {
    return this.client!.set(key, value, 'EX', seconds, 'NX');
  }
  del(key: string) { return this.client!.del(key); }
}
export const store = new Store();
`,
  );
  const report = `import { store } from './store';
export async function report(day: string, work: () => Promise<void>) {
  if (!store.isReady) return work();
  const key = 'report-lock:' + day;
  if (!(await store.setNX({ key, value: '1', seconds: 60 }))) return;
  try { await work(); } finally { await store.del(key); }
}
`;
  expect(reportsOn('src/report.ts', report)).toEqual(['5 fixedValue', '6 blindDelete']);
  const [token] = messagesOn('src/report.ts', report);
  expect(token?.message).toContain('in `report-lock:*`');
});

test("a house's own client is followed whatever its methods are called, also through a CommonJS index", () => {
  write(
    'lib/shelf.js',
    `const redis = new (require('ioredis'))();
exports.place = (key, value) => redis.set(key, value, 'EX', 9, 'NX');
exports.wipe = (key) => redis.del(key);`,
  );
  write('lib/index.js', "module.exports = { redisShelf: require('./shelf') };");
  const text = `const { redisShelf } = require('./lib');
exports.play = async (game, work) => {
  const name = 'game:lock:' + game;
  if (!(await redisShelf.place(name, '1'))) return;
  try { await work(); } finally { await redisShelf.wipe(name); }
};`;
  expect(reportsOn('play.js', text)).toEqual(['4 fixedValue', '5 blindDelete']);
});

describe('a lock that one file takes and another deletes, though neither imports the other', () => {
  const WORKER = `export async function play(redis, job, work) {
  try {
    await work(job);
    await redis.del('game:lock:' + job.game);
  } catch {
    await redis.del('game:lock:' + job.game);
  }
}`;
  const TAKER =
    "export const start = (redis, game, token) => redis.set('game:lock:' + game, token, 'EX', 9, 'NX');";
  const reportsWith = (taker: string, worker: string, settings?: object): string[] => {
    write('package.json', '{}');
    write('src/routes/start.js', taker);
    write('src/jobs/play.js', worker);
    return reportsOn('src/jobs/play.js', worker, settings);
  };

  test('is reported at each DEL', () => {
    expect(reportsWith(TAKER, WORKER)).toEqual(['4 blindDelete', '6 blindDelete']);
  });

  test('is none where the other file only writes the key', () => {
    expect(reportsWith(TAKER.replace(", 'NX'", ''), WORKER)).toEqual([]);
  });

  test('is not looked for where each file is checked alone', () => {
    expect(reportsWith(TAKER, WORKER, { imports: false })).toEqual([]);
  });

  test('may be cleared away with all others', () => {
    expect(
      reportsWith(TAKER, "export const seed = async (redis) => redis.del(await redis.keys('game:lock:*'));"),
    ).toEqual([]);
  });
});

test('what another file sends while it loads does not move the moment at which B comes', () => {
  write(
    'redis.js',
    `import { Redis } from 'ioredis';
const connect = () => { const client = new Redis(); client.set('started', 1, 'EX', 9); return client; };
export const redis = connect();`,
  );
  const text = `import { redis } from './redis';
export async function play(game, token, work) {
  if (!(await redis.set('game:' + game, token, 'EX', 9, 'NX'))) return;
  try { await work(); } finally { await redis.del('game:' + game); }
}`;
  expect(reportsOn('play.js', text)).toEqual(['4 blindDelete']);
});

test('a stand-in for the client does not hide a lock', () => {
  write(
    'redis.js',
    `import { Redis } from 'ioredis';
export const connect = () => (process.env.OFFLINE ? { set: () => null } : globalThis.client);`,
  );
  const text = `import { connect } from './redis';
const redis = connect();
export async function play(game, token, work) {
  if (!(await redis.set('game:' + game, token, 'EX', 9, 'NX'))) return;
  try { await work(); } finally { await redis.del('game:' + game); }
}`;
  expect(reportsOn('play.js', text)).toEqual(['5 blindDelete']);
});

test('a poor token is reported where it is handed to a helper among its options', () => {
  write(
    'locks.js',
    `import { redis } from './redis';
export const acquireLock = ({ game, owner }) => redis.set('lock:' + game, owner, 'EX', 9, 'NX');
export const releaseLock = (game) => redis.del('lock:' + game);`,
  );
  const text = `import { acquireLock, releaseLock } from './locks';
export async function play(game, work) {
  if (!(await acquireLock({ game, owner: Date.now() }))) return;
  try { await work(); } finally { await releaseLock(game); }
}`;
  expect(reportsOn('play.js', text)).toEqual(['3 weakToken']);
});

test('a renewal is no acquire, though one SET of a helper sends both', () => {
  write('store.js', "export const set = (key, value, mode) => redis.set(key, value, 'EX', 9, mode);");
  const text = `import { set } from './store';
export async function play(game, token, work) {
  if (!(await set('lock:' + game, token, 'NX'))) return;
  await work();
  return set('lock:' + game, token, 'XX');
}`;
  expect(reportsOn('play.js', text)).toEqual(['5 blindRenew']);
});

test.each([
  [
    'an import that is exported again',
    "import { enter } from './locks';",
    "import { enter } from './redis-lock'; export { enter };",
  ],
  [
    'module.exports',
    "const { enter } = require('./locks');",
    "const { enter } = require('./redis-lock'); module.exports = { enter };",
  ],
  ['import = require', "import helper = require('./redis-lock'); const { enter } = helper;", ''],
  ['a dynamic import', "const { enter } = await import('./redis-lock');", ''],
])('follows a helper through %s', (_, line, barrel) => {
  write('redis-lock.ts', HELPER);
  write('locks.ts', barrel);
  expect(reportsOn('game.ts', finishing(line))).toEqual(BLIND);
});

test('options that an unreadable module supplies may include NX', () => {
  const text = finishing("import { OPTIONS } from './missing';").replace(
    'enter(key)',
    'redis.set(key, crypto.randomUUID(), ...OPTIONS)',
  );
  expect(reportsOn('game.ts', text.replace('`game:', '`game:lock:'))).toEqual(BLIND);
});
