/** The packages that provide Redis clients, and objects that only look like one. */

/** `lockproof` is no client, but sends commands too. */
export type ClientLibrary =
  'bun' | 'glide' | 'ioredis' | 'lockproof' | 'node-redis' | 'redis-mock' | 'upstash';

interface Packages {
  /** Their exports create a client, or are one. */
  readonly own: readonly string[];
  /** Frameworks and type declarations that hand out the library's client, among other things. */
  readonly providers?: readonly string[];
}

const PACKAGES: Readonly<Record<ClientLibrary, Packages>> = {
  bun: { own: [], providers: ['bun', 'bun-types'] },
  glide: { own: ['@valkey/valkey-glide'] },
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
  },
  lockproof: { own: [], providers: ['lockproof'] },
  'node-redis': { own: ['redis', '@redis/client'] },
  'redis-mock': { own: ['redis-mock'] },
  upstash: {
    own: [
      '@upstash/redis',
      '@upstash/redis/cloudflare',
      '@upstash/redis/fastly',
      '@upstash/redis/nodejs',
      '@vercel/kv',
    ],
  },
};

export function packagesOf(library: ClientLibrary): string[] {
  const { own, providers = [] } = PACKAGES[library];
  return [...own, ...providers];
}

const LIBRARIES: ReadonlyMap<string, ClientLibrary> = new Map(
  (Object.keys(PACKAGES) as ClientLibrary[]).flatMap((library) =>
    packagesOf(library).map((name) => [name, library] as const),
  ),
);

export const libraryOfPackage = (name: string): ClientLibrary | null => LIBRARIES.get(name) ?? null;

/** Also for `redis-py`, the name under which the Python frontend imports its client. */
export function isClientPackage(name: string): boolean {
  const library = libraryOfPackage(name);
  return library ? PACKAGES[library].own.includes(name) : name === 'redis-py';
}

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
