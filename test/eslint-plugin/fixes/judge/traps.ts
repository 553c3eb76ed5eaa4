/**
 * Traits under which the usual fix of a lock breaks the program. Each has several spellings. A fixer may decline such a lock, call its
 * fix unsafe, or get it right.
 */
import type { Layout, Parts } from '../generator/layouts.ts';
import type { Traits } from './applications.ts';
import type { Dialect, Method, Store, usualMethods } from './store.ts';

export interface Context {
  readonly dialect: Dialect;
  /** What the store puts before each key. */
  readonly prefix: string;
  /** The store's expression for a key with that prefix. */
  readonly key: string;
  readonly usual: ReturnType<typeof usualMethods>;
  readonly form: Traits['form'];
  /** The expression with which the lock's code reads `key`. */
  readonly read: string;
  /** Picks the program's spelling. */
  readonly spell: <T>(...spellings: [T, ...T[]]) => T;
  /** Asks for the program as its author meant it, if the trap is a mistake that a fix may correct. */
  readonly isCorrected: boolean;
}

export interface Changes {
  readonly store?: Store;
  /** Declarations beside the lock. */
  readonly head?: string;
  readonly parts?: (parts: Parts) => Partial<Parts>;
  readonly layout?: (parts: Parts) => Layout;
  /** Writes the modules around `run`, given the lock's imports and the function's body. */
  readonly modules?: (head: string, body: string) => Record<string, string>;
  /** `status.ts` exports `inspect`, which is called while the lock is held and afterwards. */
  readonly files?: Readonly<Record<string, string>>;
}

export interface Trap<Written = Changes> {
  /** The traits with which it can be combined. */
  readonly needs?: { readonly [Name in keyof Traits]?: readonly Traits[Name][] };
  readonly write: (context: Context) => Written;
}

const WRAPPED = { form: ['class', 'object', 'functions'] } as const;
const TYPED_CLASS = { form: ['class'], isTyped: [true] } as const;
const BLIND = { release: ['del', 'del with handler'] } as const;
const WITHOUT_HELPERS = { layout: ['finally', 'both exits', 'flag', 'else branch', 'inner functions'] };

const PARAMETERS = 'id: string, work: () => Promise<string>';
const UNLOCK = `const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";`;

const before = (statements: string, method: Method): Method => ({
  ...method,
  body: `${statements}\n${method.body}`,
});

const writeTest = (head: string, jobs: string): string => `import { expect, test, vi } from 'vitest';
${head}

test('runs a job', async () => {
expect(await ${jobs}.run('1', async () => 'done')).toBe('done');
});`;

export const TRAPS = {
  none: { write: () => ({}) },

  'the owner takes its lock back': {
    needs: { value: ['id'], release: ['get, del'] },
    write: ({ read, spell }) => ({
      layout: ({ acquire, release, work }) => ({
        body: `const key = \`lock:job:\${id}\`;\ntry {\n${spell(
          `if (await ${acquire()}) {\nconsole.info('first attempt');\n} else if ((await ${read}) !== id) {\nreturn 'busy';\n}`,
          `const isNew = await ${acquire()};\nif (!isNew && (await ${read}) !== id) return 'busy';`,
          `if (!(await ${acquire()})) {\nconst holder = await ${read};\nif (holder !== id) return 'busy';\n}`,
        )}\n${work}\nreturn result;\n} finally {\n${release()}\n}`,
      }),
    }),
  },

  'the release also follows a SET that has failed': {
    needs: {
      layout: ['acquire in try', 'release helper, acquire in try', 'both helpers, acquire in try'],
      value: ['uuid'],
      release: ['get, del'],
    },
    write: () => ({}),
  },

  'a subclass changes the value': {
    needs: { form: ['class'], addName: ['setNx'], ...BLIND },
    write: ({ usual, spell }) => ({
      store: {
        fields: 'protected pack(value: string): string {\nreturn value;\n}',
        methods: { add: { ...usual.add, body: usual.add.body.replace('value', 'this.pack(value)') } },
        instance: `class VersionedStore extends RedisStore {
${spell(
  'protected override pack(value: string): string {\nreturn `v2/${value}`;\n}',
  'protected override pack(value: string): string {\nreturn JSON.stringify({ value });\n}',
  'override add(key: string, value: string, seconds: number) {\nreturn super.add(key, `v2/${value}`, seconds);\n}',
)}
}
${spell(
  'export const store: RedisStore = process.env.OLD_FORMAT ? new RedisStore() : new VersionedStore();',
  'function open(): RedisStore {\nif (process.env.OLD_FORMAT) return new RedisStore();\nreturn new VersionedStore();\n}\nexport const store = open();',
)}`,
      },
    }),
  },

  "the store's own comparing delete does less": {
    needs: { ...WRAPPED, ...BLIND },
    write: ({ dialect, usual, key, spell }) => {
      const [head, forget, read] = spell<[string, string, string]>(
        ['const touched: Record<string, boolean> = {};', 'touched[key] = true;', 'Object.keys(touched)'],
        ['let deletions = 0;', 'deletions++;', 'deletions'],
        ['const touched: string[] = [];', 'touched.push(key);', 'touched'],
      );
      return {
        store: {
          head: `${UNLOCK}\n${head}\nexport const statistics = () => ${read};`,
          methods: {
            del: before(forget, usual.del),
            compareAndDelete: {
              parameters: 'key: string, value: string',
              body: `return (await client.eval(UNLOCK, ${dialect.script('value').replace(/\bkey\b/, () => key)})) === 1;`,
            },
          },
        },
        files: {
          'status.ts': "import { statistics } from './store.js';\nexport const inspect = () => statistics();",
        },
      };
    },
  },

  'another function has the name of the copy': {
    needs: { ...WRAPPED, ...BLIND, prefix: ['app:'] },
    write: ({ dialect, form, key, spell }) => ({
      files: {
        'drafts.ts': `import { ${form === 'functions' ? 'delIfOwner' : 'store'} } from './store.js';
export const discard = (id: string, user: string) => ${form === 'functions' ? '' : 'store.'}delIfOwner('draft:' + id, user);`,
      },
      store: {
        methods: {
          delIfOwner: {
            parameters: 'key: string, user: string',
            body: spell(
              `if ((await client.${dialect.hget}(${key}, 'creator')) === user) await client.del(${key});`,
              `const creator = await client.${dialect.hget}(${key}, 'creator');\nif (creator === user) await client.del(${key});`,
              `const note = await client.get(${key});\nif (note?.startsWith(user + '/')) await client.del(${key});`,
            ),
          },
        },
      },
    }),
  },

  'a decorator reads the arguments': {
    needs: { ...TYPED_CLASS, ...BLIND },
    write: ({ prefix, spell }) => ({
      store: {
        head: `function traced(_target: object, _name: string, descriptor: PropertyDescriptor) {
const method = descriptor.value;
descriptor.value = function (${spell('keys: string[], ...rest: unknown[]', '...[keys, ...rest]: [string[], ...unknown[]]')}) {
console.info('evicting', keys.join(' and '));
return method.call(this, keys, ...rest);
};
}`,
        methods: {
          del: {
            decorator: '@traced',
            parameters: 'keys: string[]',
            body: `await client.del(${prefix ? `keys.map((key) => '${prefix}' + key)` : 'keys'});`,
          },
        },
      },
      parts: deleteAsList,
    }),
  },

  "a handler excuses one of the client's errors": {
    needs: { ...WRAPPED, release: ['del'], hasRuntime: [true] },
    write: ({ dialect, prefix, spell }) => ({
      store: {
        head: dialect.replyError,
        methods: {
          del: {
            parameters: '...keys: string[]',
            body: `try {\nawait client.del(keys.map((key) => \`${prefix}\${key}\`));\n} catch (error) {\n${spell(
              'if (!(error instanceof ReplyError)) throw error;',
              "if ((error as Error).message.startsWith('NOREPLICAS')) return;\nthrow error;",
            )}\n}`,
          },
        },
      },
    }),
  },

  'a tier in memory has the same methods': {
    needs: { ...TYPED_CLASS, ...BLIND },
    write: ({ spell }) => ({
      store: {
        instance: `class MemoryStore {
private readonly entries = new Map<string, string>();
get(key: string) {
return this.entries.get(key);
}
del(key: string) {
this.entries.delete(key);
}
}
class LayeredStore {
private readonly near = new MemoryStore();
private readonly far = new RedisStore();
add(key: string, value: string, seconds: number) {
return this.far.add(key, value, seconds);
}
async get(key: string) {
return this.near.get(key) ?? this.far.get(key);
}
expire(key: string, seconds: number) {
return this.far.expire(key, seconds);
}
async del(key: string) {
${spell('this.near.del(key);\nawait this.far.del(key);', 'await this.far.del(key);\nthis.near.del(key);')}
}
}
export const store = new LayeredStore();`,
      },
    }),
  },

  'a literal implements the interface without naming it': {
    needs: { ...TYPED_CLASS, ...BLIND },
    write: ({ prefix, spell }) => {
      const literal = '{ add: async () => null, expire: async () => {}, del: async () => {} }';
      return {
        store: {
          head: `export interface Store {
add(key: string, value: string, seconds: number): Promise<string | null>;
expire(key: string, seconds: number): Promise<void>;
del(keys: string[]): Promise<void>;
}`,
          heritage: ' implements Store',
          methods: {
            del: {
              parameters: 'keys: string[]',
              body: `await client.del(${prefix ? `keys.map((key) => '${prefix}' + key)` : 'keys'});`,
            },
          },
          instance: 'export const store: Store = new RedisStore();',
        },
        parts: deleteAsList,
        files: {
          'pages.ts': `import type { Store } from './store.js';
export interface Settings {
cache: Store;
}
export const purge = (cache: Store) => cache.del(['page:home', 'page:news']);`,
          'offline.ts': spell(
            `import { purge } from './pages.js';\nexport const dryRun = () => purge(${literal});`,
            `import type { Settings } from './pages.js';\nexport const settings: Settings = { cache: ${literal} };`,
            `import { store } from './store.js';\nexport const disabled: typeof store = ${literal};`,
          ),
        },
      };
    },
  },

  'a declaration file describes the store': {
    needs: { ...WRAPPED, ...BLIND, isTyped: [true], prefix: ['app:'] },
    write: ({ usual, form }) => {
      const signatures = Object.entries(usual).map(
        ([name, { parameters }]) => `${name}(${parameters}): Promise<string | null>;`,
      );
      const declarations =
        form !== 'functions'
          ? `export declare const store: {\n${signatures.join('\n')}\n};`
          : signatures.map((signature) => `export function ${signature}`).join('\n');
      return { files: { 'store.d.ts': declarations } };
    },
  },

  "the store's values are no strings": {
    needs: { ...TYPED_CLASS, ...BLIND, ...WITHOUT_HELPERS, value: ['literal'] },
    write: ({ usual, spell }) => {
      const [type, value] = spell<[string, string]>(
        ['boolean', 'true'],
        ['number', '1'],
        ["'on' | 'off'", "'on'"],
      );
      return {
        store: {
          heritage: '<Value>',
          methods: {
            add: {
              parameters: 'key: string, value: Value, seconds: number',
              body: usual.add.body.replace('value', 'JSON.stringify(value)'),
            },
          },
          instance: spell(
            `export const store = new RedisStore<${type}>();`,
            `export const store: RedisStore<${type}> = new RedisStore();`,
          ),
        },
        parts: ({ acquire }) => ({ acquire: (key) => acquire(key, value) }),
      };
    },
  },

  'an id has several segments, and other code writes such a key': {
    needs: { ...BLIND, ...WITHOUT_HELPERS, renewal: ['none'] },
    write: ({ dialect, prefix, spell }) => ({
      files: {
        'status.ts': `import { client } from './client.js';
const reportProgress = (file: number, percent: string) => client.set(${spell(
          `\`${prefix}lock:job:export:\${file}:pdf\``,
          `'${prefix}lock:job:export:' + file + ':pdf'`,
          `['${prefix}lock:job', 'export', file, 'pdf'].join(':')`,
        )}, percent, ${dialect.ifPresent});
export const inspect = () => reportProgress(7, '50');`,
      },
    }),
  },

  'the store parses all its values': {
    needs: { ...WRAPPED, ...BLIND, value: ['literal', 'clock'], prefix: ['app:'] },
    write: ({ prefix, form, spell }) => ({
      store: {
        methods: {
          types: {
            parameters: '',
            body: `const keys = await client.keys('${prefix}*');\n${spell(
              "return Promise.all(keys.map(async (key) => typeof JSON.parse((await client.get(key)) ?? 'null')));",
              "const types: string[] = [];\nfor (const key of keys) types.push(typeof JSON.parse((await client.get(key)) ?? 'null'));\nreturn types;",
            )}`,
          },
        },
      },
      files: {
        'status.ts':
          form !== 'functions'
            ? "import { store } from './store.js';\nexport const inspect = () => store.types();"
            : "import { types } from './store.js';\nexport const inspect = () => types();",
      },
    }),
  },

  "a test passes a double with the service's methods as the client": {
    needs: { form: ['none'], ...WITHOUT_HELPERS },
    write: ({ dialect, spell }) => ({
      modules: (head, body) => ({
        'jobs.ts': `${dialect.import.replace('import', 'import type')}
${head.replace(/^import { client }.*/m, '')}
export class RedisService {
constructor(private readonly client: ${dialect.type}) {}
get(key: string) {
return this.client.get(key);
}
set(key: string, value: string) {
return this.client.set(key, value);
}
del(key: string) {
return this.client.del(key);
}
expire(key: string, seconds: number) {
return this.client.expire(key, seconds);
}
async withLock(${PARAMETERS}) {
${body.replaceAll('client.', 'this.client.').replace('async function unlock() {', 'const unlock = async () => {')}
}
}`,
        'app.ts': `${dialect.import.replace('import', 'import type')}
import { RedisService } from './jobs.js';
export function createApp(connection: ${dialect.type}) {
const redis = new RedisService(connection);
return { run: (${PARAMETERS}) => redis.withLock(id, work) };
}`,
        'main.ts':
          "import { createApp } from './app.js';\nimport { client } from './client.js';\nexport const run = createApp(client).run;",
        'app.test.ts': writeTest(
          `import { createApp } from './app.js';
const redis = { get: vi.fn(async () => null), set: ${spell("vi.fn(async () => 'OK')", "vi.fn().mockResolvedValue('OK')")}, del: vi.fn(async () => 1), expire: vi.fn(), withLock: vi.fn() };`,
          'createApp(redis as never)',
        ),
      }),
    }),
  },

  'a test builds its double from a list of names': {
    needs: { form: ['class'], ...BLIND, ...WITHOUT_HELPERS, prefix: ['app:'] },
    write: ({ spell }) => ({
      modules: (head, body) => ({
        'jobs.ts': `import type { RedisStore } from './store.js';
${head.replace(/^import { store }.*/m, '')}
export class Jobs {
constructor(private readonly store: RedisStore) {}
async run(${PARAMETERS}) {
${body.replaceAll('store.', 'this.store.').replace('async function unlock() {', 'const unlock = async () => {')}
}
}`,
        'main.ts': `import { Jobs } from './jobs.js';
import { store } from './store.js';
const jobs = new Jobs(store);
export const run = (${PARAMETERS}) => jobs.run(id, work);`,
        'jobs.test.ts': writeTest(
          `import { Jobs } from './jobs.js';
import type { RedisStore } from './store.js';
function mockWith(...names: string[]) {
${spell(
  "return Object.fromEntries(names.map((name) => [name, vi.fn(async () => 'OK')]));",
  "const double: Record<string, unknown> = {};\nfor (const name of names) double[name] = vi.fn(async () => 'OK');\nreturn double;",
  "return names.reduce((all, name) => ({ ...all, [name]: vi.fn(async () => 'OK') }), {});",
)}
}`,
          "new Jobs(mockWith('add', 'expire', 'del') as unknown as RedisStore)",
        ),
      }),
    }),
  },

  'a script is called in the style of another client, with a number': {
    needs: {
      form: ['none'],
      client: ['node-redis'],
      isTyped: [false],
      value: ['uuid'],
      ...WITHOUT_HELPERS,
    },
    write: ({ dialect, spell, isCorrected }) => ({
      head: `import { settings } from './settings.js';
const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('expire', KEYS[1], ARGV[2]) end return 0";`,
      files: {
        'settings.ts': `export const settings = ${spell(
          `JSON.parse(process.env.SETTINGS ?? '{ "seconds": 600 }')`,
          '{ seconds: process.env.LOCK_SECONDS ?? 600 }',
        )};`,
      },
      parts: () => ({
        work: `await work();
if (!(await client.eval(RENEW, ${isCorrected ? dialect.script('value', 'String(settings.seconds)') : '1, key, value, settings.seconds'}))) throw new Error('lost');
const result = await work();`,
      }),
    }),
  },
} as const satisfies Record<string, Trap>;

/** For a store whose `del` takes a list of keys. */
function deleteAsList({ release }: Parts): Partial<Parts> {
  return {
    release: (...operands) => release(...operands).replace(/del\((.*?)\)(?=;|\.catch)/, 'del([$1])'),
  };
}
