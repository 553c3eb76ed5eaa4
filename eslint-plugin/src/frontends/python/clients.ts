/** How the Redis clients of Python spell commands: redis-py, aioredis, Django's cache and its own client. Data, not code. */

/** An argument by its name; a word of the command; an option, which is sent with its value or, where that says yes, by itself. */
export type Part =
  string | { readonly word: string } | { readonly option: string; readonly takes: 'value' | 'nothing' };

export interface Command {
  readonly name: string;
  /** The names of the arguments, in order. */
  readonly params: readonly string[];
  readonly parts: readonly Part[];
}

const value = (option: string): Part => ({ option, takes: 'value' });
const flag = (option: string): Part => ({ option, takes: 'nothing' });

/** A command whose arguments are sent as they come. */
const plain = (name: string, ...params: string[]): Command => ({ name, params, parts: params });

/** By the name of the method. Another name for an argument stands behind a bar. */
export const COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    set: {
      name: 'set',
      params: ['name|key', 'value', 'ex|timeout|expire|ttl', 'px|pexpire', 'nx|exist', 'xx'],
      parts: [
        'name',
        'value',
        value('ex'),
        value('px'),
        flag('nx'),
        flag('xx'),
        value('exat'),
        value('pxat'),
      ],
    },
    // Django's cache, where a key that nobody gives a time keeps five minutes.
    add: {
      name: 'set',
      params: ['key', 'value', 'ex|timeout'],
      parts: ['key', 'value', value('ex'), { word: 'NX' }],
    },
    setnx: plain('setnx', 'name|key', 'value', 'ttl|ex|expire|timeout'),
    setex: plain('setex', 'name', 'time', 'value'),
    psetex: plain('psetex', 'name', 'time_ms', 'value'),
    getset: plain('getset', 'name', 'value'),
    getdel: plain('getdel', 'name'),
    exists: plain('exists', 'name'),
    has_key: plain('exists', 'key'),
    delete: plain('del', 'name|key'),
    unlink: plain('unlink', 'name'),
    expire: plain('expire', 'name|key', 'time|timeout|ttl|seconds'),
    pexpire: plain('pexpire', 'name', 'time'),
    touch: plain('expire', 'key', 'timeout'),
    persist: plain('persist', 'name'),
    incr: plain('incr', 'name|key'),
  }),
);

/** What Django calls the methods of its cache that are awaited: `aadd`. */
export const AWAITED = /^a(?=(?:add|set|delete|touch|has_key)$)/;

/** What Django's cache is called. It runs no scripts. */
export const CACHE = /(?:^|[._])cache$/i;

/** How long Django's cache keeps what nobody gives a time, in seconds. */
export const CACHE_SECONDS = 300;

/** They send any command: `r.execute_command('SET', key, value)`. */
export const SENDS_ANY = 'execute_command';

/** They run a script: its text, the number of its keys, its keys and arguments. */
export const RUNS_SCRIPT: ReadonlySet<string> = new Set(['eval', 'evalsha']);

/** They make a script of its text, which is then called with its keys and arguments. */
export const MAKES_SCRIPT: ReadonlySet<string> = new Set(['register_script', 'script_load']);

/** `UNLOCK = get_redis().register_script(text)` */
export const KEEPS_SCRIPT = /\b(\w+)(?::[^=\n]+)? *= *[\w.() ]+\.register_script\(/g;

/** Words that no other client has in its name. */
export const SURELY_REDIS = /redis|valkey|cache/i;

/** What clients are called where nothing else tells them; half of all objects have a `get`. */
export const CLIENT =
  /redis|valkey|cache|(?:^|[._])(?:r|rdb|rds|rc|conn|connection|client|kv|db|pipe|pipeline)(?:$|\()/i;

/** What only clients are asked for: `store.setnx(key, value)`, `store.set(key, value, nx=True)` */
export const SENT =
  /([\w.]+)\.(?:setnx|p?setex|p?expire|getset|getdel|eval|evalsha|register_script|script_load|execute_command)\(|([\w.]+)\.set\([^)]{0,300}?\bnx[ \t]*=/g;

/** Packages that bring a client, or a cache that is one. */
export const CLIENT_PACKAGE =
  /^(?:redis|aioredis|valkey|redis_sentinel|redis_lock|django_redis|django\.core\.cache|flask_caching|flask_redis|fakeredis)\b/;

/** They make a client of redis-py itself. */
export const MAKES_CLIENT =
  /^(?:(?:redis|aioredis|valkey)\.(?:asyncio\.)?)?(?:Strict)?(?:Redis|Valkey)(?:\.from_url)?$|^(?:redis|aioredis|valkey)\.(?:asyncio\.)?from_url$/;

/** Imports of other clients that have a `lock`. */
export const OTHER_LOCKS = /^[ \t]*(?:import|from) .*(?:etcd|kazoo|consul|hazelcast)/m;
