/** Method tables for Spring's templates, Jedis, Lettuce and application wrappers. */
import { nativeArguments, type LoweredName } from '../commands.ts';

/** A literal keyword, an argument index, or the remaining arguments as a TTL. */
export type Part = string | number | { readonly ttl: number };

export interface Command {
  readonly name: LoweredName;
  readonly parts: readonly Part[];
}

const command = (name: LoweredName, ...parts: Part[]): Command => ({ name, parts });
const native = (name: LoweredName): Command => ({ name, parts: nativeArguments(name) });

/** Keyed by lower-case method name. */
export const COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    set: command('set', 0, 1, { ttl: 2 }),
    setifabsent: command('set', 0, 1, { ttl: 2 }, 'NX'),
    tryset: command('set', 0, 1, { ttl: 2 }, 'NX'),
    setnx: command('set', 0, 1, { ttl: 2 }, 'NX'),
    setifpresent: command('set', 0, 1, { ttl: 2 }, 'XX'),
    setex: native('setex'),
    psetex: native('psetex'),
    get: native('get'),
    getandset: native('getset'),
    getset: native('getset'),
    getanddelete: native('getdel'),
    getdel: native('getdel'),
    haskey: native('exists'),
    exists: native('exists'),
    del: native('del'),
    unlink: native('unlink'),
    // Many types have these methods, so the receiver's type is checked too.
    delete: native('delete'),
    remove: native('delete'),
    deleteobject: native('delete'),
    expire: command('expire', 0, { ttl: 1 }),
    pexpire: native('pexpire'),
    persist: native('persist'),
    getexpire: native('ttl'),
    ttl: native('ttl'),
    pttl: native('pttl'),
    increment: native('incr'),
    incr: native('incr'),
  }),
);

/** Methods that run a script. */
export const RUNS_SCRIPT: ReadonlySet<string> = new Set(['eval', 'evalsha', 'execute', 'executeScript']);

/** Script constructors: `new DefaultRedisScript<>(text, Long.class)`, `RedisScript.of(text)`. */
export const SCRIPT_CONSTRUCTOR = /^(?:Default)?RedisScript(?:\.of)?$|^(?:Static|Resource)ScriptSource$/;

/** Setters for the source of a script. */
export const SCRIPT_SETTERS: ReadonlySet<string> = new Set([
  'setScriptText',
  'setScriptSource',
  'setLocation',
]);

/** Methods that return a command interface of the same client. */
export const COMMAND_ACCESSORS: ReadonlySet<string> = new Set([
  'opsForValue',
  'getOperations',
  'stringCommands',
  'keyCommands',
  'scriptingCommands',
  'sync',
]);

/** Methods that return a command interface bound to one key. */
export const BINDS_KEY: ReadonlySet<string> = new Set(['boundValueOps', 'getBucket']);

/** Variable types that may hold a bound interface. */
export const BOUND = /^(?:BoundValueOperations|RBucket|var)$/;

/** Methods that pass a connection to a lambda. */
export const CONNECTION_CALLBACKS: ReadonlySet<string> = new Set(['execute', 'executePipelined']);

/** Methods that return `false`, never null, when the key is held. */
export const RETURNS_BOOLEAN: ReadonlySet<string> = new Set(['setIfAbsent', 'trySet']);

/** The reply type of a script, which Lettuce and Spring connections take before the keys. */
export const REPLY_TYPE = /^(?:ReturnType|ScriptOutputType)\./;

/** Clients whose SET takes options after the value instead of a TTL. */
export const TAKES_OPTIONS = /^(?:(?:Sharded|Unified)?Jedis(?:Cluster|Pooled)?|\w+Commands)$/;

/** Type names that identify Redis. */
export const REDIS_NAME = /redis|jedis|valkey/i;

/** Heuristic for client types; maps and repositories also have `get`, `remove` and `delete`. */
export const CLIENT = /redis|jedis|valkey|lettuce|cache|ValueOperations|StringCommands|SyncCommands/i;

/** Types of SET options. */
export const OPTIONS = /^Set(?:Params|Args)$/;

/** `SetParams.setParams().nx().px(8000)`, `SetArgs.Builder.nx().ex(8)`, `SetOption.SET_IF_ABSENT` */
export const OPTION_WORDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    nx: 'NX',
    xx: 'XX',
    get: 'GET',
    ex: 'EX',
    px: 'PX',
    exAt: 'EXAT',
    pxAt: 'PXAT',
    keepTtl: 'KEEPTTL',
    keepttl: 'KEEPTTL',
    ifAbsent: 'NX',
    ifPresent: 'XX',
    SET_IF_ABSENT: 'NX',
    SET_IF_PRESENT: 'XX',
  }),
);

/** Hashes, sets and lists: `opsForHash().delete(key, field)` deletes no key. */
export const OTHER_DATA =
  /^(?:opsFor(?:Hash|Z?Set|List)|[bB]ound(?:Hash|Z?Set|List)Op\w+|(?:Hash|Z?Set|List)Operations)$/;

/** Client types of libraries, as opposed to application wrappers. */
export const LIBRARY_CLIENT =
  /(?:Template|Operations|Commands|Connection|Jedis(?:Cluster|Pooled)?|RedissonClient)$/;

/** Reactive clients send nothing until subscription, which is not modelled. */
export const REACTIVE = /Reactive/;
