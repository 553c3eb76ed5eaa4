/** The Redis clients, with their packages and spellings, and objects that only look like one. */

/** `lockproof` is no client, but sends commands too. */
export type ClientLibrary =
  'bun' | 'glide' | 'ioredis' | 'lockproof' | 'node-redis' | 'redis-mock' | 'upstash';

/** How SET's options are written: `'NX'`, `{ NX: true }`, `{ nx: true }`, `{ condition: 'NX' }`, `{ conditionalSet: … }`. */
export type Spelling = 'condition' | 'glide' | 'lower' | 'positional' | 'upper';

/** `eval(S, 1, key)`, `eval(S, { keys })`, `eval(S, [key], [])`, or the method that sends a raw EVAL. */
export type ScriptForm = 'count' | 'object' | 'lists' | 'customCommand' | 'send';

interface Dialect {
  /** The packages whose exports create a client, or are one. */
  readonly own: readonly string[];
  /** Frameworks and type declarations that hand out the library's client, among other things. */
  readonly providers?: readonly string[];
  /** The spellings that its SET reads. Every version reads the first. */
  readonly spellings: readonly Spelling[];
  readonly script?: ScriptForm;
  /** What it makes of an argument that is no string. With `json`, it also parses replies. Other clients reject one. */
  readonly converts?: 'json' | 'text';
  /** Whether the 1 and 0 of EXPIRE and SETNX become booleans, or the one major version in which they do. */
  readonly booleanFlags?: boolean | number;
  /** An item in the result of `exec()`: the reply, or `[error, reply]`. */
  readonly batchItem?: 'pair' | 'reply';
  /** True if a command both takes a Node-style callback and returns a promise. */
  readonly takesCallbacks?: boolean;
  /** The first major version that returns promises. */
  readonly promisesSince?: number;
}

/** Of two libraries with one spelling, the more common comes first. */
const DIALECTS: Readonly<Record<ClientLibrary, Dialect>> = {
  ioredis: {
    own: ['ioredis', 'iovalkey', 'ioredis-mock'],
    providers: [
      '@types/ioredis',
      '@nestjs-modules/ioredis',
      '@songkeys/nestjs-redis',
      '@liaoliaots/nestjs-redis',
      '@fastify/redis',
      '@midwayjs/redis',
      'egg-redis',
    ],
    spellings: ['positional'],
    script: 'count',
    converts: 'text',
    booleanFlags: false,
    batchItem: 'pair',
    takesCallbacks: true,
  },
  'node-redis': {
    own: ['redis', '@redis/client'],
    spellings: ['upper', 'condition'],
    script: 'object',
    booleanFlags: 4,
    batchItem: 'reply',
    promisesSince: 4,
  },
  upstash: {
    own: [
      '@upstash/redis',
      '@upstash/redis/cloudflare',
      '@upstash/redis/fastly',
      '@upstash/redis/nodejs',
      '@vercel/kv',
    ],
    spellings: ['lower'],
    script: 'lists',
    converts: 'json',
    batchItem: 'reply',
  },
  glide: { own: ['@valkey/valkey-glide'], spellings: ['glide'], script: 'customCommand', booleanFlags: true },
  bun: { own: [], providers: ['bun', 'bun-types'], spellings: ['positional'], script: 'send' },
  'redis-mock': { own: ['redis-mock'], spellings: [] },
  lockproof: { own: [], providers: ['lockproof'], spellings: [] },
};

const NAMES = Object.keys(DIALECTS) as ClientLibrary[];

/** Empty for a client that is unknown. */
export const dialectOf = (library: ClientLibrary | null): Partial<Dialect> =>
  library ? DIALECTS[library] : {};

export const libraryOfSpelling = (spelling: Spelling | 'none'): ClientLibrary | null =>
  NAMES.find((library) => DIALECTS[library].spellings.some((one) => one === spelling)) ?? null;

export const libraryOfScriptForm = (form: ScriptForm | null): ClientLibrary | null =>
  NAMES.find((library) => DIALECTS[library].script === form) ?? null;

/** Null if it is unknown. */
export function hasBooleanFlags(library: ClientLibrary | null, major: number | null): boolean | null {
  const { booleanFlags = null } = dialectOf(library);
  if (typeof booleanFlags !== 'number') return booleanFlags;
  return major === null ? null : major === booleanFlags;
}

/** An unknown version is taken for a current one. */
export const returnsPromises = (library: ClientLibrary | null, major: number | null): boolean =>
  (major ?? Infinity) >= (dialectOf(library).promisesSince ?? 0);

/** A property of SET's options: a keyword by itself, one with a number, a choice of NX or XX, or a unit with a number. */
type SetOption = { readonly spelling: Spelling } & (
  { readonly kind: 'amount' | 'flag'; readonly keyword: string } | { readonly kind: 'condition' | 'expiry' }
);

const inBothCases = (kind: 'amount' | 'flag', keywords: readonly string[]): [string, SetOption][] =>
  keywords.flatMap((keyword) => [
    [keyword, { kind, keyword, spelling: 'upper' }],
    [keyword.toLowerCase(), { kind, keyword, spelling: 'lower' }],
  ]);

export const SET_OPTIONS: ReadonlyMap<string, SetOption> = new Map([
  ...inBothCases('flag', ['NX', 'XX', 'GET']),
  ...inBothCases('amount', ['EX', 'PX', 'EXAT', 'PXAT']),
  ['KEEPTTL', { kind: 'flag', keyword: 'KEEPTTL', spelling: 'upper' }],
  ['keepTtl', { kind: 'flag', keyword: 'KEEPTTL', spelling: 'lower' }],
  ['condition', { kind: 'condition', spelling: 'condition' }],
  ['expiration', { kind: 'expiry', spelling: 'condition' }],
  ['conditionalSet', { kind: 'condition', spelling: 'glide' }],
  ['expiry', { kind: 'expiry', spelling: 'glide' }],
  ['returnOldValue', { kind: 'flag', keyword: 'GET', spelling: 'glide' }],
]);

/** The keyword for the value of a `condition` option, such as GLIDE's `onlyIfDoesNotExist`. */
export function keywordOfCondition(condition: string): 'NX' | 'XX' | null {
  if (/^nx$|notexist/i.test(condition)) return 'NX';
  return /^xx$|onlyifexists/i.test(condition) ? 'XX' : null;
}

export function packagesOf(library: ClientLibrary): string[] {
  const { own, providers = [] } = DIALECTS[library];
  return [...own, ...providers];
}

const LIBRARIES: ReadonlyMap<string, ClientLibrary> = new Map(
  NAMES.flatMap((library) => packagesOf(library).map((name) => [name, library] as const)),
);

export const libraryOfPackage = (name: string): ClientLibrary | null => LIBRARIES.get(name) ?? null;

/** Also for `redis-py`, the name under which the Python frontend imports its client. */
export function isClientPackage(name: string): boolean {
  const library = libraryOfPackage(name);
  return library ? DIALECTS[library].own.includes(name) : name === 'redis-py';
}

/** Platforms whose Redis has no EVAL, by their packages. Reddit's Devvit offers only WATCH. */
export const PLATFORMS_WITHOUT_SCRIPTS: readonly string[] = [
  'devvit',
  '@devvit/public-api',
  '@devvit/redis',
  '@devvit/web',
];

/** Clients that the runtime refuses, and whose `eval` has no known form. Most wrap the callbacks of an old node-redis in promises. */
export const UNSUPPORTED_CLIENTS: ReadonlySet<string> = new Set([
  'async-redis',
  'co-redis',
  'handy-redis',
  'promise-redis',
  'tedis',
  'then-redis',
  'thunk-redis',
]);

/** Packages whose objects store values, perhaps in Redis, and are no client. */
export const STORES: ReadonlySet<string> = new Set(['cache-manager', 'keyv', '@nestjs/cache-manager']);

/** Heuristic: constructors whose objects have `get`, `set`, `del` or `delete` and are no Redis. */
export const NOT_REDIS: ReadonlySet<string> = new Set([
  'Map',
  'WeakMap',
  'Set',
  'WeakSet',
  'URLSearchParams',
  'Headers',
  'FormData',
  'NodeCache',
  'LRU',
  'LRUCache',
  'QuickLRU',
  'TTLCache',
  'Keyv',
  'MemoryCache',
  'Conf',
  'Store',
]);

/** Heuristic: objects of the platform and of other libraries with look-alike methods. */
export const NOT_REDIS_NAMES: ReadonlySet<string> = new Set([
  'localStorage',
  'sessionStorage',
  'navigator',
  'axios',
  'app',
  'router',
  'express',
  'http',
  'https',
  'prisma',
  'db',
  '$',
  'jQuery',
  '_',
]);

/** Further names that rule out a client which execution could not identify. A static query does not rely on them. */
const SELDOM_REDIS =
  /^(?:fs|window|document|headers|cookies?|searchParams|params|formData|req|res|request|response|ctx|reply|reflector|i18n|Reflect|Object|moduleRef|injector)$|[Cc]ontainer|[Cc]onfig|[Ss]ettings|^env/;

/** Heuristic, for the name of an object or of its constructor. */
export const suggestsOtherReceiver = (name: string): boolean =>
  NOT_REDIS.has(name) || NOT_REDIS_NAMES.has(name) || SELDOM_REDIS.test(name);

/** Packages and globals that have methods such as `set`, `del` or `unlink`, and never talk to Redis. */
const OTHER_STORES =
  /^(?:fs|fs-extra|graceful-fs|Deno|@deno\/kv|memcached|memjs|etcd3|consul|node-cache|lru-cache|level|lmdb|idb-keyval|@netlify\/blobs|@vercel\/blob)(?:\/|$)/;

export const isOtherStore = (source: string): boolean => OTHER_STORES.test(source.replace(/^node:/, ''));
