/** Method tables for redis-py, aioredis, Django's cache and django-redis. */
import type { LoweredName } from '../commands.ts';

/** A parameter name, a literal keyword, or an option that is sent with a value or as a flag. */
export type Part =
  string | { readonly word: string } | { readonly option: string; readonly takes: 'value' | 'nothing' };

export interface Command {
  readonly name: LoweredName;
  /** Parameter names in order. */
  readonly params: readonly string[];
  readonly parts: readonly Part[];
}

const value = (option: string): Part => ({ option, takes: 'value' });
const flag = (option: string): Part => ({ option, takes: 'nothing' });

/** A command whose arguments are sent in order. */
const plain = (name: LoweredName, ...params: string[]): Command => ({ name, params, parts: params });

/** Keyed by method name. `|` separates alternative parameter names. */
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
    // Django's cache, with a default TTL of five minutes.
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
    delex: { name: 'delex', params: ['name', 'ifeq'], parts: ['name', value('ifeq')] },
    unlink: plain('unlink', 'name'),
    expire: plain('expire', 'name|key', 'time|timeout|ttl|seconds'),
    pexpire: plain('pexpire', 'name', 'time'),
    touch: plain('expire', 'key', 'timeout'),
    persist: plain('persist', 'name'),
    incr: plain('incr', 'name|key'),
  }),
);

/** The prefix of Django's async cache methods, such as `aadd`. */
export const AWAITED = /^a(?=(?:add|set|delete|touch|has_key)$)/;

/** Name heuristic for Django's cache, which cannot run scripts. */
export const CACHE = /(?:^|[._])cache$/i;

/** The default TTL of Django's cache. */
export const CACHE_SECONDS = 300;

/** Sends a raw command: `r.execute_command('SET', key, value)`. */
export const RAW_COMMAND = 'execute_command';

/** Methods that take a script, a key count, the keys and the arguments. */
export const RUNS_SCRIPT: ReadonlySet<string> = new Set(['eval', 'evalsha']);

/** Methods that register a script for later calls. */
export const SCRIPT_CONSTRUCTOR: ReadonlySet<string> = new Set(['register_script', 'script_load']);

/** `UNLOCK = get_redis().register_script(text)` */
export const SCRIPT_ASSIGNMENT = /\b(\w+)(?::[^=\n]+)? *= *[\w.() ]+\.register_script\(/g;

/** Names that identify a Redis client. */
export const REDIS_NAME = /redis|valkey|cache/i;

/** Name heuristic for clients; a `get` method alone proves nothing. */
export const CLIENT =
  /redis|valkey|cache|(?:^|[._])(?:r|rdb|rds|rc|conn|connection|client|kv|db|pipe|pipeline)(?:$|\()/i;

/** Calls that only a Redis client receives: `store.setnx(key, value)`, `store.set(key, value, nx=True)`. */
export const REDIS_ONLY_CALL =
  /([\w.]+)\.(?:setnx|p?setex|p?expire|getset|getdel|eval|evalsha|register_script|script_load|execute_command)\(|([\w.]+)\.set\([^)]{0,300}?\bnx[ \t]*=/g;

/** Packages that provide a client or a Redis-backed cache. */
export const CLIENT_PACKAGE =
  /^(?:redis|aioredis|valkey|redis_sentinel|redis_lock|django_redis|django\.core\.cache|flask_caching|flask_redis|fakeredis)\b/;

/** Client constructors of redis-py. */
export const CLIENT_CONSTRUCTOR =
  /^(?:(?:redis|aioredis|valkey)\.(?:asyncio\.)?)?(?:Strict)?(?:Redis|Valkey)(?:\.from_url)?$|^(?:redis|aioredis|valkey)\.(?:asyncio\.)?from_url$/;

/** Imports of other clients that have a `lock`. */
export const OTHER_LOCKS = /^[ \t]*(?:import|from) .*(?:etcd|kazoo|consul|hazelcast)/m;
