/**
 * Decodes Redis commands into their effect on keys that may be locks, for `watch` and `observe`. This package has no
 * dependencies, so a test keeps the decoders in line with the engine's command table.
 */

interface Effects {
  /** `SET … NX`, `SETNX`. With `returnsOld` (the GET option), a null reply means success. */
  acquire: { value: string; ttlMs: number | null; returnsOld?: boolean };
  overwrite: {
    value: string;
    ttlMs: number | null;
    keepsTtl?: boolean;
    ifExists?: boolean;
    ifEquals?: string | undefined;
  };
  delete: { ifEquals?: string | undefined };
  /** `condition` is NX, XX, GT or LT. */
  expire: { ttlMs: number | null; condition?: string | undefined };
  read: { returnsValue: boolean };
  /** Changes the key as data, for example as a counter or a list. */
  mutate: object;
  /** Replaces or removes the key in a way that is not modelled. */
  unknown: object;
}

/** A `ttlMs` of null means no expiry. */
export type Operation<Type extends keyof Effects = keyof Effects> = {
  [Each in Type]: Readonly<{ type: Each; key: string } & Effects[Each]>;
}[Type];

type Decoder = (args: readonly string[], nowMs: number) => Operation[];

const TTL_UNITS_MS: Readonly<Record<string, number>> = { EX: 1_000, PX: 1, EXAT: 1_000, PXAT: 1 };

function parseTtl(options: readonly string[], nowMs: number): number | null {
  for (const [index, option] of options.entries()) {
    const name = option.toUpperCase();
    const unitMs = TTL_UNITS_MS[name];
    if (unitMs) return Number(options[index + 1]) * unitMs - (name.endsWith('AT') ? nowMs : 0);
  }
  return null;
}

const decodeSet: Decoder = ([key = '', value = '', ...options], nowMs) => {
  const flags = options.map((option) => option.toUpperCase());
  const ttlMs = parseTtl(options, nowMs);
  // Redis rejects the command.
  if (ttlMs !== null && !(ttlMs > 0)) return [];
  if (flags.includes('NX'))
    return [{ type: 'acquire', key, value, ttlMs, returnsOld: flags.includes('GET') }];
  const ifEquals = flags.includes('IFEQ') ? options[flags.indexOf('IFEQ') + 1] : undefined;
  return [
    {
      type: 'overwrite',
      key,
      value,
      ttlMs,
      keepsTtl: flags.includes('KEEPTTL'),
      ifExists: flags.includes('XX'),
      ifEquals,
    },
  ];
};

const decodeSetWith =
  (unit: string): Decoder =>
  ([key = '', time = '', value = ''], nowMs) =>
    decodeSet([key, value, unit, time], nowMs);

const decodeExpireWith =
  (unit: string): Decoder =>
  ([key = '', time = '', condition], nowMs) => {
    const ttlMs = parseTtl([unit, time], nowMs) ?? NaN;
    if (Number.isNaN(ttlMs)) return [];
    if (ttlMs <= 0 && condition === undefined) return [{ type: 'delete', key }];
    return [{ type: 'expire', key, ttlMs, condition: condition?.toUpperCase() }];
  };

const decodeDelete: Decoder = (keys) => keys.map((key) => ({ type: 'delete', key }));
const decodeCompareAndDelete: Decoder = ([key = '', ifEquals]) => [{ type: 'delete', key, ifEquals }];
const decodeGet: Decoder = (keys) => keys.map((key) => ({ type: 'read', key, returnsValue: true }));
const decodeMutation: Decoder = ([key = '']) => [{ type: 'mutate', key }];
const decodeUnknown = (keys: readonly string[]): Operation[] => keys.map((key) => ({ type: 'unknown', key }));
const decodePairs: Decoder = (args) => decodeUnknown(args.filter((_, index) => index % 2 === 0));

const MUTATIONS =
  'INCR INCRBY INCRBYFLOAT DECR DECRBY APPEND SETRANGE SETBIT HSET HMSET LPUSH RPUSH SADD ZADD XADD'.split(
    ' ',
  );

const DECODERS: Readonly<Record<string, Decoder>> = {
  SET: decodeSet,
  GETSET: decodeSet,
  SETNX: (args, nowMs) => decodeSet([...args, 'NX'], nowMs),
  CAS: ([key = '', old = '', value = '', ...ttl], nowMs) =>
    decodeSet([key, value, 'IFEQ', old, ...ttl], nowMs),
  SETEX: decodeSetWith('EX'),
  PSETEX: decodeSetWith('PX'),
  DEL: decodeDelete,
  UNLINK: decodeDelete,
  GETDEL: decodeDelete,
  DELIFEQ: decodeCompareAndDelete,
  CAD: decodeCompareAndDelete,
  DELEX: ([key = '', condition = 'IFEQ', ifEquals]) =>
    condition.toUpperCase() === 'IFEQ' ? [{ type: 'delete', key, ifEquals }] : decodeUnknown([key]),
  EXPIRE: decodeExpireWith('EX'),
  PEXPIRE: decodeExpireWith('PX'),
  EXPIREAT: decodeExpireWith('EXAT'),
  PEXPIREAT: decodeExpireWith('PXAT'),
  PERSIST: ([key = '']) => [{ type: 'expire', key, ttlMs: null }],
  GETEX: ([key = '', ...options], nowMs) =>
    options.length > 0 ? [{ type: 'expire', key, ttlMs: parseTtl(options, nowMs) }] : decodeGet([key], nowMs),
  GET: decodeGet,
  MGET: decodeGet,
  EXISTS: (keys) => keys.map((key) => ({ type: 'read', key, returnsValue: false })),
  RENAME: decodeUnknown,
  RENAMENX: decodeUnknown,
  MOVE: (args) => decodeUnknown(args.slice(0, 1)),
  MSET: decodePairs,
  MSETNX: decodePairs,
  MSETEX: ([count, ...pairs], nowMs) => decodePairs(pairs.slice(0, 2 * Number(count)), nowMs),
  ...Object.fromEntries(MUTATIONS.map((name) => [name, decodeMutation])),
};

/** Returns one operation for each key that the command affects. `name` is in upper case. */
export const decodeCommand = (name: string, args: readonly string[], nowMs: number): Operation[] =>
  DECODERS[name]?.(args, nowMs) ?? [];

/** Returns the KEYS and ARGV of a script or function call, and null for other commands. */
export function decodeScriptCall(
  name: string,
  args: readonly string[],
): { keys: string[]; values: string[] } | null {
  if (!/^(?:EVAL|EVALSHA|FCALL)(?:_RO)?$/.test(name)) return null;
  const end = 2 + Number(args[1]);
  return { keys: args.slice(2, end), values: args.slice(end) };
}
