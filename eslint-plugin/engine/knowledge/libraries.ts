/** The lock libraries that are modelled, and the behaviour of their methods. */

/** What a refused or lost lock looks like to the caller. `unsuccessful` is an object whose `success` is false. */
export type Failure = 'throws' | 'null' | 'false' | 'unsuccessful' | 'nothing' | 'waits';

/** The position of an argument of the call or of its receiver's constructor, or the name of an option of either. */
export type ArgumentLocation =
  { readonly argument: number } | { readonly made: number } | { readonly option: string };

export interface AcquireMethod {
  /** A `disposer` is passed to Bluebird's `using`, which releases the lock after its callback. */
  readonly returns: 'handle' | 'callbackResult' | 'disposer' | 'success';
  readonly refused: Failure;
  /** The position of the longest wait. Without that argument, the method waits until it has the lock. */
  readonly waitLimitAt?: number;
  /** True if the lease is renewed by default. */
  readonly renews: boolean;
}

export interface LockLibrary {
  /** The package's name, or a word of it. A file that mentions it is analysed. */
  readonly name: string;
  /** The packages that it is imported from. */
  readonly packages: RegExp;
  /** Typical names of fields and parameters that hold it; null if none is distinctive. */
  readonly receiverNames: RegExp | null;
  /** An acquiring method whose name identifies the library, whatever its receiver is. */
  readonly distinctiveMethod?: string;
  /** Constructors and factories of the objects that acquire locks. */
  readonly factories: RegExp;
  readonly acquires: Readonly<Record<string, AcquireMethod>>;
  readonly key: ArgumentLocation;
  /** Prepended to the caller's key. */
  readonly prefix: string;
  /** The time to live in milliseconds. */
  readonly ttl: ArgumentLocation;
  /** True if the library has a default TTL. */
  readonly expires: boolean;
  /** The option that turns renewing on or off. */
  readonly renewOption: string | null;
  /** The option that lets a holder acquire its lock again. */
  readonly reentrantOption?: string;
  /** Constructors whose locks admit several holders. */
  readonly semaphores?: RegExp;
  /** True if its standalone functions take the client as their first argument. */
  readonly clientFirst: boolean;
  readonly releases: readonly string[];
  readonly extends: readonly string[];
  /** Those of the two that take the key and the token instead of a handle, and then the TTL. */
  readonly byToken?: readonly string[];
  /** Methods that delete the lock regardless of its owner. */
  readonly forces: readonly string[];
  /** Methods that return whether the caller, or any client, holds the lock. */
  readonly queries: Readonly<Record<string, 'own' | 'any'>>;
  /** True if the lock is re-entrant and belongs to the thread, not to a handle. */
  readonly isThreadOwned: boolean;
  /** True if the token is made with the object, and every acquire through that object stores it. */
  readonly hasObjectToken: boolean;
  /** The option by which the program supplies the token instead. */
  readonly tokenOption?: string;
  /** Methods that the locks of a major version don't have. */
  readonly missing: Readonly<Record<number, readonly string[]>>;
  /** Major versions in which extending returns a new handle and invalidates the old one. */
  readonly replaces: readonly number[];
  /** The property of a lock that holds its token; null where it has none. */
  readonly token: string | null;
  /** What a release or extension of a lost lock looks like. */
  readonly lost: Failure;
  /** If a release returns a result object instead of rejecting, the property that indicates success. */
  readonly outcome: string | null;
  /** The option that makes such a release reject when Redis is unreachable. */
  readonly throwOption: string | null;
  /** True if the library reports a lost lock itself, so callers may ignore the result of a release. */
  readonly reportsLoss: boolean;
}

const handle = (refused: Failure): AcquireMethod => ({ returns: 'handle', refused, renews: false });
const SECTION: AcquireMethod = { returns: 'callbackResult', refused: 'throws', renews: true };

const DEFAULTS = {
  receiverNames: null,
  prefix: '',
  expires: true,
  renewOption: null,
  clientFirst: false,
  forces: [],
  queries: {},
  isThreadOwned: false,
  hasObjectToken: false,
  missing: {},
  replaces: [],
  token: null,
  outcome: null,
  throwOption: null,
  reportsLoss: true,
};

const REDLOCK: LockLibrary = {
  ...DEFAULTS,
  name: 'redlock',
  packages: /^redlock$/,
  receiverNames: /redlock/i,
  factories: /redlock|default/i,
  acquires: {
    acquire: handle('throws'),
    lock: handle('throws'),
    using: SECTION,
    disposer: { returns: 'disposer', refused: 'throws', renews: false },
  },
  key: { argument: 0 },
  ttl: { argument: 1 },
  releases: ['release', 'unlock'],
  extends: ['extend'],
  missing: { 4: ['release'], 5: ['unlock'] },
  replaces: [5],
  token: 'value',
  lost: 'throws',
};

export const LIBRARIES: readonly LockLibrary[] = [
  // The Python frontend gives `lock` this name. The row precedes redlock's, which would claim the receiver by its name.
  {
    ...DEFAULTS,
    name: 'redlock-py',
    packages: /^redlock-py$/,
    distinctiveMethod: 'tryRedlock',
    factories: /^Redlock$/,
    acquires: { tryRedlock: handle('false') },
    key: { argument: 0 },
    ttl: { argument: 1 },
    releases: ['unlock'],
    extends: [],
    lost: 'nothing',
  },
  REDLOCK,
  // A fork of redlock 5.
  {
    ...REDLOCK,
    name: '@sesamecare-oss/redlock',
    packages: /^@sesamecare-oss\/redlock$/,
    missing: { 1: ['unlock'] },
    replaces: [1],
  },
  {
    ...DEFAULTS,
    name: 'redlock-universal',
    packages: /^redlock-universal$/,
    factories: /^create/,
    acquires: { acquire: handle('throws'), using: SECTION },
    key: { option: 'key' },
    ttl: { option: 'ttl' },
    releases: ['release', 'delIfMatch'],
    extends: ['extend', 'extendIfMatch'],
    byToken: ['delIfMatch', 'extendIfMatch'],
    token: 'value',
    lost: 'false',
    reportsLoss: false,
  },
  {
    ...DEFAULTS,
    name: 'redis-semaphore',
    packages: /^redis-semaphore$/,
    factories: /^(?:Redlock)?(?:Multi)?(?:Mutex|Semaphore)$/,
    acquires: {
      acquire: { returns: 'success', refused: 'throws', renews: true },
      tryAcquire: { returns: 'success', refused: 'false', renews: true },
    },
    key: { made: 1 },
    prefix: 'mutex:',
    tokenOption: 'identifier',
    hasObjectToken: true,
    semaphores: /Semaphore$/,
    ttl: { option: 'lockTimeout' },
    renewOption: 'refreshInterval',
    releases: ['release'],
    extends: [],
    lost: 'nothing',
  },
  {
    ...DEFAULTS,
    name: 'ioredis-lock',
    packages: /^(?:(?:@microfleet\/)?ioredis-lock|redislock)$/,
    factories: /^(?:createLock|Lock)$/,
    acquires: { acquire: { returns: 'success', refused: 'throws', renews: false } },
    key: { argument: 0 },
    ttl: { option: 'timeout' },
    releases: ['release'],
    extends: ['extend'],
    lost: 'throws',
  },
  {
    ...DEFAULTS,
    name: 'ioredfour',
    packages: /^ioredfour$/,
    distinctiveMethod: 'waitAcquireLock',
    factories: /^$/,
    acquires: {
      acquireLock: handle('unsuccessful'),
      waitAcquireLock: { ...handle('unsuccessful'), waitLimitAt: 2 },
    },
    key: { argument: 0 },
    ttl: { argument: 1 },
    releases: ['releaseLock'],
    extends: ['extendLock'],
    lost: 'unsuccessful',
    // `reportsLoss` stays on, because releasing an expired lock counts as a success.
  },
  // Go libraries. The frontend lowers their methods to these names, and their errors to null.
  {
    ...DEFAULTS,
    name: 'redsync',
    packages: /^github\.com\/go-redsync\/redsync(?:\/v\d+)?$/,
    factories: /^Mutex$/,
    acquires: { lock: { returns: 'success', refused: 'null', renews: false } },
    key: { made: 0 },
    ttl: { option: 'expiry' },
    releases: ['unlock'],
    extends: ['extend'],
    lost: 'null',
    reportsLoss: false,
  },
  {
    ...DEFAULTS,
    name: 'redislock',
    packages: /^github\.com\/bsm\/redislock$/,
    factories: /^$/,
    acquires: { lock: handle('null') },
    key: { argument: 0 },
    ttl: { argument: 1 },
    releases: ['release'],
    extends: ['extend'],
    lost: 'null',
    // `reportsLoss` stays on, because its documentation defers the release and ignores the result.
  },
  // The Python frontend lowers an `acquire` that does not block, or not for ever, to `tryAcquire`.
  {
    ...DEFAULTS,
    name: 'redis-py',
    packages: /^redis-py\/lock$/,
    factories: /^Lock$/,
    acquires: {
      acquire: { returns: 'success', refused: 'waits', renews: false },
      tryAcquire: { returns: 'success', refused: 'false', renews: false },
    },
    key: { made: 0 },
    ttl: { option: 'timeout' },
    expires: false,
    releases: ['release'],
    extends: ['extend', 'reacquire'],
    queries: { owned: 'own', locked: 'any' },
    lost: 'throws',
  },
  // The Java frontend lowers the lease time to an option. Without one, the watchdog renews the lock.
  {
    ...DEFAULTS,
    name: 'redisson',
    packages: /^org\.redisson$/,
    factories: /^Lock$/,
    acquires: {
      lock: { returns: 'success', refused: 'waits', renews: true },
      tryLock: { returns: 'success', refused: 'false', renews: true },
    },
    key: { made: 0 },
    ttl: { option: 'lease' },
    renewOption: 'renew',
    releases: ['unlock'],
    extends: [],
    forces: ['forceUnlock'],
    queries: { isHeldByCurrentThread: 'own', isHeldByThread: 'own', getHoldCount: 'own', isLocked: 'any' },
    isThreadOwned: true,
    lost: 'throws',
  },
  {
    ...DEFAULTS,
    name: 'lockproof',
    packages: /^lockproof$/,
    factories: /^createLocks$/,
    acquires: {
      tryAcquireLease: handle('null'),
      acquireLease: handle('throws'),
      tryAcquire: handle('null'),
      acquire: handle('throws'),
      withLock: SECTION,
    },
    key: { argument: 0 },
    ttl: { option: 'ttlMs' },
    renewOption: 'renew',
    reentrantOption: 'reentrant',
    clientFirst: true,
    releases: ['release', 'releaseLease'],
    extends: ['renew', 'renewLease'],
    token: 'token',
    lost: 'false',
    outcome: 'released',
    throwOption: 'throws',
  },
];

/** The source of a regular expression that matches the name of any library. */
export const LIBRARY_NAMES = LIBRARIES.map(({ name }) => name.replaceAll('.', '\\.')).join('|');

/** The packages whose behaviour depends on their major version. */
export const VERSIONED_LIBRARIES: readonly string[] = LIBRARIES.flatMap(({ name, missing, replaces }) =>
  Object.keys(missing).length + replaces.length > 0 ? name : [],
);

/** True for a modelled package, whose source is never read. */
export const isLibrary = (source: string): boolean => LIBRARIES.some(({ packages }) => packages.test(source));

/** True if the key is passed to the constructor rather than to the acquire. */
export const isConstructedWithKey = (library: string | null): boolean =>
  LIBRARIES.some(({ name, key }) => name === library && 'made' in key);

/** The installed version's name for a missing method, such as `release` for `unlock`. */
export const replacementMethod = (library: string, missing: string): string | null =>
  LIBRARIES.find(({ name }) => name === library)?.releases.find((name) => name !== missing) ?? null;

/** True if the program keeps the lock's token between the acquire and the release, in a handle or in the acquiring object. */
export const leavesTokenToProgram = (library: string | null, method: string): boolean =>
  LIBRARIES.some(
    ({ name, acquires, hasObjectToken }) =>
      name === library && (hasObjectToken || acquires[method]?.returns === 'handle'),
  );
