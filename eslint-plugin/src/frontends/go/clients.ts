/**
 * How the Redis clients of Go spell commands: go-redis 8 and 9, redigo, rueidis, valkey-go, go-zero, GoFrame, and the wrappers that
 * houses write around them. Data, not code.
 */

/** A word of the command; an argument, counted from 0 without the context; a length of time or options there; all arguments from there on. */
export type Part = string | number | { readonly ttl: number } | { readonly from: number };

export interface Command {
  readonly name: string;
  readonly parts: readonly Part[];
  /** Does it bring an error where there is nothing to bring? */
  readonly failsOnNil: boolean;
}

const command = (name: string, ...parts: Part[]): Command => ({ name, parts, failsOnNil: false });
const lookup = (name: string, ...parts: Part[]): Command => ({ name, parts, failsOnNil: true });

/** By the name of the method in lower case, without the `Ctx` at its end. */
export const COMMANDS: Readonly<Record<string, Command>> = {
  set: command('set', 0, 1, { ttl: 2 }),
  setex: command('set', 0, 1, { ttl: 2 }),
  setnx: command('set', 0, 1, { ttl: 2 }, 'NX'),
  setnxex: command('set', 0, 1, { ttl: 2 }, 'NX'),
  setxx: command('set', 0, 1, { ttl: 2 }, 'XX'),
  setargs: lookup('set', 0, 1, { ttl: 2 }),
  get: lookup('get', 0),
  getdel: lookup('getdel', 0),
  getset: lookup('getset', 0, 1),
  exists: command('exists', { from: 0 }),
  del: command('del', { from: 0 }),
  unlink: command('unlink', { from: 0 }),
  // Much else has one, so that the name of what has it is looked at, too.
  delete: command('delete', { from: 0 }),
  expire: command('pexpire', 0, 1),
  pexpire: command('pexpire', 0, 1),
  persist: command('persist', 0),
  ttl: command('ttl', 0),
  pttl: command('pttl', 0),
  incr: command('incr', 0),
  eval: lookup('eval', { from: 0 }),
  scriptrun: lookup('eval', { from: 0 }),
  scriptload: command('scriptLoad', 0),
  evalsha: lookup('eval', { from: 0 }),
};

/** Methods that are given a whole command, name first or as one value. */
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

/** Methods and functions that make a script of its text. */
export const MAKES_SCRIPT = /\.New(?:Lua|Eval)?Script(?:NoSha)?$/;

/** What an answer is asked for; `nothing` is whether there is none. */
export type Question = 'value' | 'error' | 'both' | 'nothing';

export const ANSWERS: Readonly<Record<string, Question>> = {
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

/** redigo's functions around an answer and its error: `redis.String(conn.Do(…))`. */
export const CONVERTS = /^\w*redi(?:s|go)\w*\.(?:String|Int|Int64|Uint64|Bool|Bytes|Float64|Values|Strings)$/;

/** The text that stands for the error "there is nothing". */
export const NIL = 'redis: nil';

/** What a client's errors for "there is nothing" are called. */
export const IS_NIL = /(?:^|\.)(?:Nil|ErrNil|RedisNil|ErrNotObtained|ErrLockNotHeld)$/;

/** The words of rueidis's builder: `client.B().Set().Key(key).Value(token).Nx().PxMilliseconds(8000).Build()`. */
export const BUILDER: Readonly<Record<string, string>> = {
  Nx: 'NX',
  Xx: 'XX',
  Get: 'GET',
  Ex: 'PX',
  Px: 'PX',
  ExSeconds: 'EX',
  PxMilliseconds: 'PX',
};

/** The fields of go-redis's `SetArgs` and GoFrame's `SetOption` that tell when a key expires. */
export const EXPIRIES: Readonly<Record<string, string>> = {
  TTL: 'PX',
  ExpireAt: 'PXAT',
  EX: 'EX',
  PX: 'PX',
  EXAT: 'EXAT',
  PXAT: 'PXAT',
};

/** Those that are a word of the command where they are true. */
export const SWITCHES: ReadonlySet<string> = new Set(['NX', 'XX', 'Get', 'KeepTTL']);
