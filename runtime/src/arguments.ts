/** Checks arguments. Each error names the argument, what was given and what is expected. */
import type { LockLease } from './lease.ts';
import { showKey } from './show-key.ts';

/** Below this TTL, the margin for clock drift would leave almost no lease. */
export const SHORTEST_TTL_MS = 100;
/** A hundred years. Much larger values overflow Redis' expiry time. */
const LONGEST_TTL_MS = 100 * 365 * 24 * 3_600_000;

/** A Redis key. Numbers and UTF-8 buffers are converted to strings, as clients do. */
export type LockKey = string | number | bigint | Uint8Array;

/** One key, or several that are acquired together. */
export type LockKeys = LockKey | readonly LockKey[];

export interface AcquireOptions {
  /** How long you hold the lock if it is not renewed: an integer number of milliseconds, at least 100. */
  ttlMs?: number;
  /** How long to wait if someone else holds the lock, in milliseconds. The default, 0, makes one attempt with a 2 s timeout. */
  waitMs?: number;
  /** Abort this signal to stop waiting. */
  signal?: AbortSignal;
  /**
   * True, the default, lets the release wake the client that has waited longest. This needs a second connection while you wait.
   * With false, the client polls at random intervals, at most 200 ms apart.
   */
  fair?: boolean;
  /** Renew the lock after every third of its TTL. The default is true for `withLock` and false for the other calls. */
  renew?: boolean;
  /**
   * Get a fencing token for the database: see `lease.fence`. This keeps one more key in Redis for a day. The default is false.
   */
  fence?: boolean;
  /** The longest time to hold the lock, including renewals, in milliseconds; no limit by default. */
  maxHoldMs?: number;
  /**
   * For `withLock`: run under a lease that already holds the lock on the same client, instead of waiting for it.
   *
   * - A lease: that one. This is the safe form.
   * - `true`: that of an enclosing `withLock` in this async context, which task queues and callbacks can pass to other requests.
   * - `false`, the default: none.
   */
  reentrant?: boolean | LockLease;
  /**
   * For `withLock`: let a nested `reentrant: true` find this lease. The default is true, unless `reentrant` is a lease.
   */
  trackContext?: boolean;
}

export interface ResumeOptions extends AcquireOptions {
  /**
   * False keeps the token, so that a job that is retried after a crash can resume again. Each delivery of the job then becomes a holder.
   * The default is true.
   */
  rotate?: boolean;
}

export type KeepOptions = Pick<AcquireOptions, 'maxHoldMs'>;

/** The options as a call accepts them: `ttlMs` may be a string of digits. */
export type OptionsInput<Options = AcquireOptions> = Omit<Options, 'ttlMs'> & { ttlMs?: number | string };

export type OptionName = keyof AcquireOptions;

/** Options whose type mentions `ttlMs`. It may be optional there, because a value of such a type can have one. */
export type OptionsWithTtl<Names extends keyof Options, Options = OptionsInput> = Pick<Options, Names> &
  ('ttlMs' extends Names ? unknown : { ttlMs: number | string });

export interface CheckedOptions extends Required<Omit<AcquireOptions, 'reentrant' | 'signal'>> {
  signal: AbortSignal | null;
  reentrant: boolean | object;
}

const KNOWN = [
  'ttlMs',
  'waitMs',
  'signal',
  'fair',
  'renew',
  'fence',
  'maxHoldMs',
  'reentrant',
  'trackContext',
];

/** Formats a value for an error message, briefly and on one line. */
export function show(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);
  if (typeof value === 'function') return value.name ? `the function ${value.name}` : 'a function';
  if (typeof value === 'object' && value !== null) {
    const name = (value.constructor as { name?: string } | undefined)?.name;
    return Array.isArray(value) ? 'an array' : `an object (${name ?? 'without a class'})`;
  }
  return String(value);
}

function fail(Kind: typeof TypeError | typeof RangeError, message: string): never {
  throw Object.assign(new Kind(`lockproof: ${message}`), { code: 'LOCKPROOF_ARGUMENT' });
}

export const wrongType = (message: string): never => fail(TypeError, message);

/** The keys of a lock: one, or a list of different ones. */
export function checkKeys(key: unknown): readonly string[] {
  if (!Array.isArray(key)) return [checkKey(key)];
  const keys = key.map(checkKey);
  if (keys.length === 0) return wrongType('the list of keys is empty: give at least one');
  const unseen = new Set(keys);
  const twice = keys.find((each) => !unseen.delete(each));
  return twice === undefined
    ? keys
    : wrongType(`key "${showKey(twice)}" appears twice in the list: give each once`);
}

/** Converts a command argument to the string that Redis would receive. Returns null for other types and for binary data. */
export function toRedisString(value: unknown): string | null {
  if (typeof value === 'string') return value;
  if (typeof value === 'bigint' || Number.isFinite(value)) return String(value);
  if (!ArrayBuffer.isView(value)) return null;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(value as Uint8Array);
  } catch {
    return null;
  }
}

const A_STRING = 'a string, a number or a UTF-8 buffer';

export function checkKey(key: unknown): string {
  const text = toRedisString(key) ?? wrongType(`key must be ${A_STRING}, got ${show(key)}`);
  return text || wrongType('key must not be empty: give the lock a name, such as "order:lock:10086"');
}

export function checkToken(token: unknown): string {
  const text = toRedisString(token) ?? wrongType(`token must be ${A_STRING}, got ${typeof token}`);
  return text || wrongType('token must not be empty: pass the one that the acquire stored');
}

/** Clients accept integers as strings, and TTLs often come from `process.env`. */
const coerceInteger = (value: unknown): unknown =>
  typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value;

/** Accepts every integer, as PEXPIRE does. */
export function checkExactTtl(value: unknown): number {
  const ttlMs = coerceInteger(toRedisString(value));
  if (typeof ttlMs === 'number' && Number.isSafeInteger(ttlMs)) return ttlMs;
  return wrongType(`ttlMs must be an integer number of milliseconds, got ${show(value)}`);
}

const A_TTL = `an integer number of milliseconds, at least ${SHORTEST_TTL_MS}`;

export function checkTtl(value: unknown): number {
  const ttlMs = coerceInteger(value);
  if (ttlMs === undefined) {
    return wrongType(`ttlMs is missing: give ${A_TTL}, to createLocks or to this call`);
  }
  if (typeof ttlMs !== 'number') return wrongType(`ttlMs must be ${A_TTL}, got ${show(ttlMs)}`);
  if (Number.isInteger(ttlMs) && ttlMs >= SHORTEST_TTL_MS && ttlMs <= LONGEST_TTL_MS) return ttlMs;
  const seconds =
    ttlMs > 0 && ttlMs < SHORTEST_TTL_MS ? ` (was it meant in seconds? write ${ttlMs * 1000})` : '';
  return fail(RangeError, `ttlMs must be ${A_TTL}, got ${ttlMs}${seconds}`);
}

/** Checks a duration. `Infinity` is accepted only if it is the upper bound `to`. */
export function checkMs(name: string, value: unknown, from = 0, to = Number.MAX_VALUE): number {
  if (typeof value === 'number' && value >= from && value <= to) return value;
  const range = to < Number.MAX_VALUE ? ` from ${from} to ${to}` : `, at least ${from}`;
  return fail(
    typeof value === 'number' ? RangeError : TypeError,
    `${name} must be a number of milliseconds${range}, got ${show(value)}`,
  );
}

export function checkFlag(name: string, flag: unknown): boolean {
  return typeof flag === 'boolean' ? flag : wrongType(`${name} must be true or false, got ${show(flag)}`);
}

function checkReentrant(value: unknown): CheckedOptions['reentrant'] {
  if (typeof value === 'boolean') return value;
  if (typeof value === 'object' && value !== null && 'throwIfLost' in value) return value;
  return wrongType(`reentrant must be true or false, or a lease, got ${show(value)}`);
}

function checkSignal(signal: unknown): AbortSignal | null {
  if (signal === undefined) return null;
  // Duck typing, because some frameworks pass a polyfill or a signal from another realm.
  const isSignal =
    typeof signal === 'object' && signal !== null && 'aborted' in signal && 'addEventListener' in signal;
  return isSignal ? (signal as AbortSignal) : wrongType(`signal must be an AbortSignal, got ${show(signal)}`);
}

function checkNames(given: unknown, known: readonly string[], example: string): AcquireOptions {
  if (given === undefined) return {};
  if (typeof given !== 'object' || given === null) {
    return wrongType(`options must be an object such as ${example}, got ${show(given)}`);
  }
  for (const name of Object.keys(given)) {
    if (!known.includes(name)) wrongType(`unknown option ${show(name)}; known ones are ${known.join(', ')}`);
  }
  return given;
}

const checkMaxHold = (value: unknown): number => checkMs('maxHoldMs', value, SHORTEST_TTL_MS, Infinity);

export function checkKeepOptions(given: unknown): Required<KeepOptions> {
  const { maxHoldMs = Infinity } = checkNames(given, ['maxHoldMs'], '{ maxHoldMs: 60000 }');
  return { maxHoldMs: checkMaxHold(maxHoldMs) };
}

/** Merges the options of a call over those of its locks and checks them. */
export function checkOptions(
  defaults: OptionsInput,
  given: unknown,
  renewByDefault: boolean,
  extraOption?: string,
): CheckedOptions {
  const options = checkNames(given, extraOption ? [...KNOWN, extraOption] : KNOWN, '{ ttlMs: 8000 }');
  const {
    ttlMs = defaults.ttlMs,
    waitMs = defaults.waitMs ?? 0,
    signal = defaults.signal,
    fair = defaults.fair ?? true,
    renew = defaults.renew ?? renewByDefault,
    fence = defaults.fence ?? false,
    maxHoldMs = defaults.maxHoldMs ?? Infinity,
    reentrant = defaults.reentrant ?? false,
    trackContext = defaults.trackContext ?? typeof reentrant === 'boolean',
  } = options;
  return {
    ttlMs: checkTtl(ttlMs),
    waitMs: checkMs('waitMs', waitMs, 0, Infinity),
    signal: checkSignal(signal),
    fair: checkFlag('fair', fair),
    renew: checkFlag('renew', renew),
    reentrant: checkReentrant(reentrant),
    trackContext: checkFlag('trackContext', trackContext),
    fence: checkFlag('fence', fence),
    maxHoldMs: checkMaxHold(maxHoldMs),
  };
}

export function checkWork(fn: unknown): void {
  if (typeof fn !== 'function') wrongType(`the work must be a function, got ${show(fn)}`);
}
