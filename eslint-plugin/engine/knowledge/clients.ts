/** The Redis clients, with their packages and spellings, and objects that only look like one. */
import { commandSpec, TTL_OPTIONS, type CommandKind } from './commands.ts';
import { isKeyword, type Keyword } from './options.ts';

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

export const CLIENT_LIBRARIES = Object.keys(DIALECTS) as readonly ClientLibrary[];

/** Empty for a client that is unknown. */
export const dialectOf = (library: ClientLibrary | null): Partial<Dialect> =>
  library ? DIALECTS[library] : {};

export const libraryOfSpelling = (spelling: Spelling | 'none'): ClientLibrary | null =>
  CLIENT_LIBRARIES.find((library) => DIALECTS[library].spellings.some((one) => one === spelling)) ?? null;

export const libraryOfScriptForm = (form: ScriptForm | null): ClientLibrary | null =>
  CLIENT_LIBRARIES.find((library) => DIALECTS[library].script === form) ?? null;

/** Null if it is unknown. */
export function hasBooleanFlags(library: ClientLibrary | null, major: number | null): boolean | null {
  const { booleanFlags = null } = dialectOf(library);
  if (typeof booleanFlags !== 'number') return booleanFlags;
  return major === null ? null : major === booleanFlags;
}

/** An unknown version is taken for a current one. */
export const returnsPromises = (library: ClientLibrary | null, major: number | null): boolean =>
  (major ?? Infinity) >= (dialectOf(library).promisesSince ?? 0);

/** Version 3 of node-redis takes words, version 4 upper-case options, and version 5 `condition` too. */
export function spellingsOf(library: ClientLibrary | null, major: number): readonly Spelling[] {
  const { spellings = [] } = dialectOf(library);
  if (library !== 'node-redis' || major > 4) return spellings;
  return major < 4 ? ['positional'] : ['upper'];
}

/** The commands for which only some clients have a method, each with those packages and their first such major version. */
const NEWER_METHODS: ReadonlyMap<string, Readonly<Record<string, number>>> = new Map(
  Object.entries({
    delex: { ioredis: 6, redis: 5, '@redis/client': 5 },
    msetex: { ioredis: 5, redis: 5, '@redis/client': 5 },
    hsetex: { ioredis: 5, redis: 5, '@redis/client': 5, '@valkey/valkey-glide': 2, '@upstash/redis': 1 },
  }),
);

/** An unknown version is taken for a current one. */
export function hasMethod(client: string, major: number | null, command: string): boolean {
  const packages = NEWER_METHODS.get(command);
  const since = packages?.[client.replace(/^(@upstash\/redis)\/.*/, '$1')];
  return !packages || (since !== undefined && (major ?? since) >= since);
}

/** A property of a client's options. */
type OptionProperty = { readonly spelling: Spelling } & (
  | /** A keyword with a number, or by itself. */
    { readonly kind: 'amount' | 'flag'; readonly keyword: string }
    /** A choice of keywords. A comparison finds its value in the property `operand`. */
  | { readonly kind: 'condition'; readonly operand?: string }
  | { readonly kind: 'operand'; readonly of: string }
  /** A unit with a number, or an option of the client that the server never sees. */
  | { readonly kind: 'expiry' | 'ignored' }
  | { readonly kind: 'nested'; readonly properties: OptionProperties }
);

export type OptionProperties = ReadonlyMap<string, OptionProperty>;

type Row = [name: string, property: OptionProperty];

const inBothCases = (kind: 'amount' | 'flag', keywords: readonly string[]): Row[] =>
  keywords.flatMap((keyword) => [
    [keyword, { kind, keyword, spelling: 'upper' }],
    [keyword.toLowerCase(), { kind, keyword, spelling: 'lower' }],
  ]);

const comparing = (name: string, operand: string, spelling: Spelling): Row[] => [
  [name, { kind: 'condition', operand, spelling }],
  [operand, { kind: 'operand', of: name, spelling }],
];

const AMOUNTS = inBothCases('amount', [...TTL_OPTIONS]);
const CONDITION = comparing('condition', 'matchValue', 'condition');
const MODE: Row = ['mode', { kind: 'condition', spelling: 'condition' }];
const EXPIRATION: Row = ['expiration', { kind: 'expiry', spelling: 'condition' }];
const EXPIRY: Row = ['expiry', { kind: 'expiry', spelling: 'glide' }];
const DECODER: Row = ['decoder', { kind: 'ignored', spelling: 'glide' }];

export const SET_OPTIONS: OptionProperties = new Map([
  ...inBothCases('flag', ['NX', 'XX', 'GET']),
  ...AMOUNTS,
  ['KEEPTTL', { kind: 'flag', keyword: 'KEEPTTL', spelling: 'upper' }],
  ['keepTtl', { kind: 'flag', keyword: 'KEEPTTL', spelling: 'lower' }],
  ...CONDITION,
  EXPIRATION,
  ...comparing('conditionalSet', 'comparisonValue', 'glide'),
  EXPIRY,
  ['returnOldValue', { kind: 'flag', keyword: 'GET', spelling: 'glide' }],
  DECODER,
]);

const UPSTASH_EXPIRATION: OptionProperties = new Map([
  ...AMOUNTS,
  ['keepttl', { kind: 'flag', keyword: 'KEEPTTL', spelling: 'lower' }],
]);

/** Upstash takes these before the fields. */
export const UPSTASH_HSETEX: OptionProperties = new Map([
  ['conditional', { kind: 'condition', spelling: 'lower' }],
  ['expiration', { kind: 'nested', properties: UPSTASH_EXPIRATION, spelling: 'lower' }],
]);

const PROPERTIES: ReadonlyMap<string, OptionProperties> = new Map(
  Object.entries<Row[]>({
    delex: CONDITION,
    msetex: [MODE, EXPIRATION],
    hsetex: [MODE, EXPIRATION, ['fieldConditionalChange', { kind: 'condition', spelling: 'glide' }], EXPIRY],
    getex: [...AMOUNTS, ...inBothCases('flag', ['PERSIST']), EXPIRY, DECODER],
    scan: inBothCases('amount', ['MATCH', 'TYPE']),
  }).map(([command, rows]) => [command, new Map(rows)]),
);

const PROPERTIES_OF_KIND: Readonly<Partial<Record<CommandKind, OptionProperties>>> = {
  write: SET_OPTIONS,
  expire: new Map([['expireOption', { kind: 'condition', spelling: 'glide' }]]),
};

const NO_PROPERTIES: OptionProperties = new Map();

/** The properties that some client reads in the options of a command. */
export const propertiesOf = (command: string): OptionProperties =>
  PROPERTIES.get(command) ?? PROPERTIES_OF_KIND[commandSpec(command)?.kind ?? 'data'] ?? NO_PROPERTIES;

/** GLIDE's values and the members of its enums, in upper case and without underscores. The other clients use the keywords. */
const CHOICES: ReadonlyMap<string, Keyword> = new Map(
  Object.entries<Keyword>({
    ONLYIFEXISTS: 'XX',
    ONLYIFEQUAL: 'IFEQ',
    ONLYIFNONEEXIST: 'FNX',
    ONLYIFALLEXIST: 'FXX',
    HASNOEXPIRY: 'NX',
    HASEXISTINGEXPIRY: 'XX',
    NEWEXPIRYGREATERTHANCURRENT: 'GT',
    NEWEXPIRYLESSTHANCURRENT: 'LT',
    SECONDS: 'EX',
    MILLISECONDS: 'PX',
    UNIXSECONDS: 'EXAT',
    UNIXMILLISECONDS: 'PXAT',
    KEEPEXISTING: 'KEEPTTL',
  }),
);

/** The keyword for the value of a `condition` or the `type` of an expiry. `onlyIfDoesNotExist` and a wrapper's `ifNotExists` are NX. */
export function keywordOfChoice(choice: string): Keyword | undefined {
  const word = choice.toUpperCase().replaceAll('_', '');
  return isKeyword(word) ? word : word.includes('NOTEXIST') ? 'NX' : CHOICES.get(word);
}

export function packagesOf(library: ClientLibrary): string[] {
  const { own, providers = [] } = DIALECTS[library];
  return [...own, ...providers];
}

const LIBRARIES: ReadonlyMap<string, ClientLibrary> = new Map(
  CLIENT_LIBRARIES.flatMap((library) => packagesOf(library).map((name) => [name, library] as const)),
);

export const libraryOfPackage = (name: string): ClientLibrary | null => LIBRARIES.get(name) ?? null;

/** Also for `redis-py`, the name under which the Python frontend imports its client. */
export function isClientPackage(name: string): boolean {
  const library = libraryOfPackage(name);
  return library ? DIALECTS[library].own.includes(name) : name === 'redis-py';
}

/** The exports of node-redis whose client switches between databases by itself. The runtime refuses a lease on it. */
export const FAILOVER_FACTORIES: readonly string[] = [
  'createMultiDbClient',
  'createMultiDbClientPool',
  'createMultiDbCluster',
  'createMultiDbSentinel',
];

/** Heuristic: the classes, codes and messages by which an application recognises an error of a JavaScript client. */
export const CLIENT_ERRORS: readonly string[] = [
  ...[
    'ClientClosedError',
    'ClientOfflineError',
    'ClusterAllFailedError',
    'ConnectionTimeoutError',
    'ErrorReply',
  ],
  ...[
    'MaxRetriesPerRequestError',
    'RedisError',
    'ReplyError',
    'SocketClosedUnexpectedlyError',
    'UpstashError',
  ],
  ...['CLUSTERDOWN', 'NOAUTH', 'NOPERM', 'READONLY', 'ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'ETIMEDOUT'],
  ...['Command timed out', 'Connection is closed', 'client is closed', 'max retries per request'],
];

/** A package that makes a client for its own work, and also hands it out. */
export interface Carrier {
  readonly name: string;
  /** The first major version that the row describes. */
  readonly since?: number;
  readonly library: ClientLibrary;
  /** For a store, the members that give its client. Its other objects have look-alike methods such as `set`. */
  readonly members?: readonly string[];
  /** The libraries whose client it takes in place of its own. Its adapter for them drops NX in any spelling, and has no `eval`. */
  readonly alsoWraps?: readonly ClientLibrary[];
}

/** Of two rows of a package, the newer comes first. */
export const CARRIERS: readonly Carrier[] = [
  { name: 'bullmq', since: 5, library: 'ioredis', alsoWraps: ['node-redis', 'glide', 'bun'] },
  { name: 'bullmq', library: 'ioredis' },
  { name: 'bull', library: 'ioredis' },
  {
    name: '@keyv/redis',
    since: 4,
    library: 'node-redis',
    members: ['client', 'getClient', 'createClient', 'createCluster', 'createSentinel'],
  },
  { name: '@keyv/redis', library: 'ioredis', members: ['redis'] },
  { name: '@keyv/valkey', library: 'ioredis', members: ['redis'] },
  { name: 'cache-manager-redis-yet', library: 'node-redis', members: ['client'] },
  { name: 'cache-manager-ioredis-yet', library: 'ioredis', members: ['client'] },
];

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

/** Earlier major versions of node-redis ignore a `keyPrefix`. */
export const FIRST_WITH_KEY_PREFIX = 6;
