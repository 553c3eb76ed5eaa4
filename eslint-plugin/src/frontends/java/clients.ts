/** How the Redis clients of Java spell commands: Spring's templates, Jedis, Lettuce, and the helpers that houses write around them. Data, not code. */

/** A word of the command; an argument, counted from 0; all that is left, which says how long. */
export type Part = string | number | { readonly ttl: number };

export interface Command {
  readonly name: string;
  readonly parts: readonly Part[];
}

const command = (name: string, ...parts: Part[]): Command => ({ name, parts });

/** By the name of the method in lower case. */
export const COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    set: command('set', 0, 1, { ttl: 2 }),
    setifabsent: command('set', 0, 1, { ttl: 2 }, 'NX'),
    tryset: command('set', 0, 1, { ttl: 2 }, 'NX'),
    setnx: command('set', 0, 1, { ttl: 2 }, 'NX'),
    setifpresent: command('set', 0, 1, { ttl: 2 }, 'XX'),
    setex: command('setex', 0, 1, 2),
    psetex: command('psetex', 0, 1, 2),
    get: command('get', 0),
    getandset: command('getset', 0, 1),
    getset: command('getset', 0, 1),
    getanddelete: command('getdel', 0),
    getdel: command('getdel', 0),
    haskey: command('exists', 0),
    exists: command('exists', 0),
    del: command('del', 0),
    unlink: command('unlink', 0),
    // Much else has one, so that the name of what has it is looked at, too.
    delete: command('delete', 0),
    remove: command('delete', 0),
    deleteobject: command('delete', 0),
    expire: command('expire', 0, { ttl: 1 }),
    pexpire: command('pexpire', 0, 1),
    persist: command('persist', 0),
    getexpire: command('ttl', 0),
    ttl: command('ttl', 0),
    pttl: command('pttl', 0),
    increment: command('incr', 0),
    incr: command('incr', 0),
  }),
);

/** Methods that run a script: its text, its keys, its arguments. */
export const RUNS_SCRIPT: ReadonlySet<string> = new Set(['eval', 'evalsha', 'execute', 'executeScript']);

/** They make a script of its text: `new DefaultRedisScript<>(text, Long.class)`, `RedisScript.of(text)`. */
export const MAKES_SCRIPT = /^(?:Default)?RedisScript(?:\.of)?$|^(?:Static|Resource)ScriptSource$/;

/** They give a text to a script that is there already. */
export const FILLS_SCRIPT: ReadonlySet<string> = new Set(['setScriptText', 'setScriptSource', 'setLocation']);

/** They lead to the commands of the client that they are called on. */
export const LEADS_TO_COMMANDS: ReadonlySet<string> = new Set([
  'opsForValue',
  'getOperations',
  'stringCommands',
  'keyCommands',
  'scriptingCommands',
  'sync',
]);

/** They do the same for one key, which its methods are not told again. */
export const BINDS_KEY: ReadonlySet<string> = new Set(['boundValueOps', 'getBucket']);

/** The types of variables that may hold what these bring. */
export const BOUND = /^(?:BoundValueOperations|RBucket|var)$/;

/** They hand a connection to a lambda. */
export const LENDS_CONNECTION: ReadonlySet<string> = new Set(['execute', 'executePipelined']);

/** They refuse with `false`, never with null. */
export const ANSWERS_TRUTH: ReadonlySet<string> = new Set(['setIfAbsent', 'trySet']);

/** What a script shall answer; Lettuce and Spring's connections are told that before its keys. */
export const KIND_OF_REPLY = /^(?:ReturnType|ScriptOutputType)\./;

/** Clients whose SET takes options behind its value, and no length of time. */
export const TAKES_OPTIONS = /^(?:(?:Sharded|Unified)?Jedis(?:Cluster|Pooled)?|\w+Commands)$/;

/** The types that are Redis, whatever their objects are called. */
export const SURELY_REDIS = /redis|jedis|valkey/i;

/** The types of clients; a map has `get` and `remove`, too, and a repository has `delete`. */
export const CLIENT = /redis|jedis|valkey|lettuce|cache|ValueOperations|StringCommands|SyncCommands/i;

/** The types of what says how to set a key. */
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

/** The types of libraries, as opposed to the helpers of a house. */
export const LIBRARY_CLIENT =
  /(?:Template|Operations|Commands|Connection|Jedis(?:Cluster|Pooled)?|RedissonClient)$/;

/** They send nothing until somebody subscribes, which can't be followed. */
export const REACTIVE = /Reactive/;
