/** Method tables for go-redis, redigo, rueidis, valkey-go, go-zero, GoFrame and application wrappers. */
import { commandSpec } from 'lockproof-engine/commands';
import { nativeArguments, type LoweredName } from '../commands.ts';

/**
 * A literal keyword, an argument index (not counting the context), a TTL or options argument, or the
 * remaining arguments.
 */
export type Part = string | number | { readonly ttl: number } | { readonly from: number };

export interface Command {
  readonly name: LoweredName;
  readonly parts: readonly Part[];
  /** True if the client turns a nil reply into an error. */
  readonly failsOnNil: boolean;
}

const command = (name: LoweredName, ...parts: Part[]): Command => ({ name, parts, failsOnNil: false });
const lookup = (name: LoweredName, ...parts: Part[]): Command => ({ name, parts, failsOnNil: true });

function native(name: LoweredName): Command {
  const spec = commandSpec(name);
  return {
    name,
    parts: spec?.keys === 'all' ? [{ from: 0 }] : nativeArguments(name),
    failsOnNil: spec?.reply === 'value',
  };
}

/** Keyed by lower-case method name, without a `Ctx` suffix. */
export const COMMANDS: Readonly<Record<string, Command>> = {
  set: command('set', 0, 1, { ttl: 2 }),
  setex: command('set', 0, 1, { ttl: 2 }),
  setnx: command('set', 0, 1, { ttl: 2 }, 'NX'),
  setnxex: command('set', 0, 1, { ttl: 2 }, 'NX'),
  setxx: command('set', 0, 1, { ttl: 2 }, 'XX'),
  setargs: lookup('set', 0, 1, { ttl: 2 }),
  get: native('get'),
  getdel: native('getdel'),
  getset: native('getset'),
  exists: native('exists'),
  del: native('del'),
  unlink: native('unlink'),
  // Many types have `Delete`, so the receiver's name is checked too.
  delete: command('delete', { from: 0 }),
  expire: native('pexpire'),
  pexpire: native('pexpire'),
  persist: native('persist'),
  ttl: native('ttl'),
  pttl: native('pttl'),
  incr: native('incr'),
  eval: lookup('eval', { from: 0 }),
  scriptrun: lookup('eval', { from: 0 }),
  scriptload: command('scriptLoad', 0),
  evalsha: lookup('eval', { from: 0 }),
};

/** Methods that send a raw command. */
export const RAW: ReadonlySet<string> = new Set(['Do', 'Send', 'DoCtx', 'DoContext']);

/** Methods of a script: `script.Run(ctx, client, keys, token)`, redigo's `script.Do(conn, key, token)`. */
export const RUNS_SCRIPT: ReadonlySet<string> = new Set([
  'Run',
  'RunRO',
  'EvalSha',
  'Eval',
  'Exec',
  'Do',
  'DoContext',
]);

/** Script constructors. */
export const SCRIPT_CONSTRUCTOR = /\.New(?:Lua|Eval)?Script(?:NoSha)?$/;

/** The part of a reply that an accessor returns; `nothing` tests for nil. */
export type Accessor = 'value' | 'error' | 'both' | 'nothing';

export const ACCESSORS: Readonly<Record<string, Accessor>> = {
  Val: 'value',
  String: 'value',
  IsNil: 'nothing',
  IsEmpty: 'nothing',
  Err: 'error',
  Error: 'error',
  NonRedisError: 'error',
  Result: 'both',
  Bool: 'both',
  Int: 'both',
  Int64: 'both',
  Uint64: 'both',
  Float64: 'both',
  Text: 'both',
  Bytes: 'both',
  Slice: 'both',
  StringSlice: 'both',
  ToString: 'both',
  ToInt64: 'both',
  ToBool: 'both',
  AsBool: 'both',
  AsInt64: 'both',
};

/** redigo's reply converters: `redis.String(conn.Do(…))`. */
export const CONVERSION =
  /^\w*redi(?:s|go)\w*\.(?:String|Int|Int64|Uint64|Bool|Bytes|Float64|Values|Strings)$/;

/** The value that represents the nil-reply error. */
export const NIL = 'redis: nil';

/** The names of nil-reply errors. */
export const IS_NIL = /(?:^|\.)(?:Nil|ErrNil|RedisNil|ErrNotObtained|ErrLockNotHeld)$/;

/** Options of the rueidis builder: `client.B().Set().Key(key).Value(token).Nx().PxMilliseconds(8000).Build()`. */
export const BUILDER: Readonly<Record<string, string>> = {
  Nx: 'NX',
  Xx: 'XX',
  Get: 'GET',
  Ex: 'PX',
  Px: 'PX',
  ExSeconds: 'EX',
  PxMilliseconds: 'PX',
};

/** Expiry fields of go-redis's `SetArgs` and GoFrame's `SetOption`. */
export const EXPIRIES: Readonly<Record<string, string>> = {
  TTL: 'PX',
  ExpireAt: 'PXAT',
  EX: 'EX',
  PX: 'PX',
  EXAT: 'EXAT',
  PXAT: 'PXAT',
};

/** Boolean option fields that become a keyword of the command. */
export const FLAG_OPTIONS: ReadonlySet<string> = new Set(['NX', 'XX', 'Get', 'KeepTTL']);
