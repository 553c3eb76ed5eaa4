/** Lock libraries: what their methods do. Data, not code. */

/** What a refused or lost lock looks like to the caller. */
export type Failure = 'throws' | 'null' | 'false' | 'nothing' | 'waits';

/** Where something is said: in an argument of the call or of the one that made its object, by position; or in an option of either. */
export type ArgumentLocation =
  { readonly argument: number } | { readonly made: number } | { readonly option: string };

/** What a call that takes a lock brings: an object that releases it, or the end of the work that ran under it. */
export interface AcquireMethod {
  readonly returns: 'handle' | 'callbackResult' | 'success';
  readonly refused: Failure;
  /** Is the lock renewed while it is held, if nobody says otherwise? */
  readonly renews: boolean;
}

export interface LockLibrary {
  readonly name: string;
  /** The packages that it is imported from. */
  readonly packages: RegExp;
  /** Names that fields and parameters holding it usually have; null where they say nothing. */
  readonly receiverNames: RegExp | null;
  /** Constructors and factories whose objects take locks. */
  readonly factories: RegExp;
  /** Functions and methods that take a lock. */
  readonly acquires: Readonly<Record<string, AcquireMethod>>;
  readonly key: ArgumentLocation;
  /** What it puts before the key that it is given. */
  readonly prefix: string;
  /** The time to live in milliseconds. */
  readonly ttl: ArgumentLocation;
  /** Does a lock run out, where nobody says when? */
  readonly expires: boolean;
  /** The option that turns renewing on or off. */
  readonly renewOption: string | null;
  /** Does the client stand before all else in the arguments of its functions? */
  readonly clientFirst: boolean;
  readonly releases: readonly string[];
  readonly extends: readonly string[];
  /** Methods that delete the lock of whoever has it. */
  readonly forces: readonly string[];
  /** Methods that tell whether the lock is held: by whoever asks, or by anybody. */
  readonly queries: Readonly<Record<string, 'own' | 'any'>>;
  /**
   * Does a lock belong to the thread that took it, whichever object stands for it? That may take it once more, and gives it back as
   * often.
   */
  readonly isThreadOwned: boolean;
  /** Methods that the locks of a major version don't have. */
  readonly missing: Readonly<Record<number, readonly string[]>>;
  /** Major versions in which an extension brings a new lock, and the one before can't be extended any more. */
  readonly replaces: readonly number[];
  /** The property of a lock that holds its token; null where it has none. */
  readonly token: string | null;
  /** What a release or extension of a lost lock looks like. */
  readonly lost: Failure;
  /** Where a release brings an object that tells how it went, and never rejects: the property that says whether it did. */
  readonly outcome: string | null;
  /** The option with which a release rejects all the same when nobody answers. */
  readonly throwOption: string | null;
  /** Does it tell of a lost lock by itself, so that nobody has to look at what a release brings? */
  readonly reportsLoss: boolean;
}

const handle = (refused: Failure, renews = false): AcquireMethod => ({ returns: 'handle', refused, renews });
const SECTION: AcquireMethod = { returns: 'callbackResult', refused: 'throws', renews: true };

/** What holds for a library unless its row says otherwise. */
const DEFAULTS = {
  receiverNames: null,
  prefix: '',
  expires: true,
  renewOption: null,
  clientFirst: false,
  forces: [],
  queries: {},
  isThreadOwned: false,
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
  acquires: { acquire: handle('throws'), lock: handle('throws'), using: SECTION },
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
  REDLOCK,
  // It went its own way after version 5 of the other.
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
    releases: ['release'],
    extends: ['extend'],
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
    ttl: { option: 'lockTimeout' },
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
  // Both are of Go. Its reader writes their methods in these words, and errors as null.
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
    // Its own pages defer the release without a look at what it brings.
  },
  // That of redis-py. Its reader writes `acquire(blocking=False)` in these words.
  {
    ...DEFAULTS,
    name: 'redis-py',
    packages: /^redis-py\/lock$/,
    factories: /^Lock$/,
    acquires: {
      acquire: { returns: 'success', refused: 'throws', renews: false },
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
  // Of Java. Its reader writes a lease as an option; without one the lock is renewed.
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
    clientFirst: true,
    releases: ['release', 'releaseLease'],
    extends: ['renew', 'renewLease'],
    token: 'token',
    lost: 'false',
    outcome: 'released',
    throwOption: 'throws',
  },
];

/** Their code need not be read: this table says what it does. */
export const isLibrary = (source: string): boolean => LIBRARIES.some(({ packages }) => packages.test(source));

/** Is a lock of this library told its key when it is made, so that the calls that take it name none? */
export const isConstructedWithKey = (library: string | null): boolean =>
  LIBRARIES.some(({ name, key }) => name === library && 'made' in key);

/** What the installed version calls a method that it lacks: `release` for `unlock`. */
export const replacementMethod = (library: string, missing: string): string | null =>
  LIBRARIES.find(({ name }) => name === library)?.releases.find((name) => name !== missing) ?? null;
