/** The Redis commands that Lockproof knows. Every other list of commands is derived from this table. */

export type CommandKind =
  | 'write'
  | 'delete'
  | 'expire'
  | 'persist'
  | 'read'
  | 'exists'
  | 'ttl'
  | 'increment'
  | 'scan'
  | 'watch'
  | 'script'
  /** Reads one field or member, as re-entrant locks and semaphores do with their token. */
  | 'lookup'
  /** Shows that the key is a counter or a collection. */
  | 'data';

/** Positions count from the first argument after the command's name. */
export interface CommandSpec {
  readonly kind: CommandKind;
  /** Which arguments are keys; by default only the first. */
  readonly keys?: 'all' | 'pairs' | 'countedPairs' | 'none';
  /** Set for a command outside the model that changes nothing. */
  readonly onlyReads?: true;
  readonly valueAt?: number;
  readonly ttl?: { readonly at: number; readonly unit: 'EX' | 'PX' | 'EXAT' | 'PXAT' };
  /** The command acts only if the key is absent, or holds a given value. For DELEX, that depends on its options. */
  readonly condition?: 'absent' | 'equal';
  /** `flag` is 1 or 0, which some clients convert to a boolean. `value` is stored content, or nil. */
  readonly reply?: 'status' | 'flag' | 'count' | 'value' | 'values';
}

const each = (names: string, spec: CommandSpec): Record<string, CommandSpec> =>
  Object.fromEntries(names.split(' ').map((name) => [name, spec]));

/** The commands that the server model executes. */
const MODELLED = {
  set: { kind: 'write', valueAt: 1, reply: 'status' },
  setnx: { kind: 'write', valueAt: 1, condition: 'absent', reply: 'flag' },
  setex: { kind: 'write', valueAt: 2, ttl: { at: 1, unit: 'EX' }, reply: 'status' },
  psetex: { kind: 'write', valueAt: 2, ttl: { at: 1, unit: 'PX' }, reply: 'status' },
  getset: { kind: 'write', valueAt: 1, reply: 'value' },
  mset: { kind: 'write', keys: 'pairs', reply: 'status' },
  msetnx: { kind: 'write', keys: 'pairs', condition: 'absent', reply: 'flag' },
  msetex: { kind: 'write', keys: 'countedPairs', valueAt: 2, reply: 'count' },
  del: { kind: 'delete', keys: 'all', reply: 'count' },
  unlink: { kind: 'delete', keys: 'all', reply: 'count' },
  getdel: { kind: 'delete', reply: 'value' },
  delex: { kind: 'delete', condition: 'equal', reply: 'count' },
  delifeq: { kind: 'delete', condition: 'equal', reply: 'count' },
  cad: { kind: 'delete', condition: 'equal', reply: 'count' },
  expire: { kind: 'expire', ttl: { at: 1, unit: 'EX' }, reply: 'flag' },
  pexpire: { kind: 'expire', ttl: { at: 1, unit: 'PX' }, reply: 'flag' },
  expireat: { kind: 'expire', ttl: { at: 1, unit: 'EXAT' }, reply: 'flag' },
  pexpireat: { kind: 'expire', ttl: { at: 1, unit: 'PXAT' }, reply: 'flag' },
  persist: { kind: 'persist', reply: 'flag' },
  get: { kind: 'read', reply: 'value' },
  getex: { kind: 'read', reply: 'value' },
  mget: { kind: 'read', keys: 'all', reply: 'values' },
  exists: { kind: 'exists', keys: 'all', reply: 'flag' },
  ttl: { kind: 'ttl' },
  pttl: { kind: 'ttl' },
  incr: { kind: 'increment', reply: 'count' },
  keys: { kind: 'scan', keys: 'none', reply: 'values' },
  scan: { kind: 'scan', keys: 'none', reply: 'values' },
  watch: { kind: 'watch', keys: 'all', reply: 'status' },
  unwatch: { kind: 'watch', keys: 'none', reply: 'status' },
} as const satisfies Record<string, CommandSpec>;

export type ModelledCommand = keyof typeof MODELLED;

const COMMANDS: ReadonlyMap<string, CommandSpec> = new Map(
  Object.entries<CommandSpec>({
    ...MODELLED,
    ...each('eval evalsha eval_ro evalsha_ro fcall', { kind: 'script', keys: 'none' }),
    ...each('hget getrange substr zscore zrank zrevrank', {
      kind: 'lookup',
      reply: 'value',
      onlyReads: true,
    }),
    ...each('hmget hkeys hvals hscan', { kind: 'lookup', reply: 'values', onlyReads: true }),
    ...each('hexists sismember', { kind: 'lookup', reply: 'flag', onlyReads: true }),
    hdel: { kind: 'lookup', reply: 'flag' },
    ...each('hlen strlen', { kind: 'lookup', reply: 'count', onlyReads: true }),
    type: { kind: 'lookup', reply: 'status', onlyReads: true },
    hsetnx: { kind: 'data', condition: 'absent', reply: 'flag' },
    hsetex: { kind: 'data', reply: 'count' },
    ...each('srem zrem', { kind: 'data', reply: 'flag' }),
    ...each('hmset lset ltrim rename restore', { kind: 'data', reply: 'status' }),
    lindex: { kind: 'data', reply: 'value', onlyReads: true },
    ...each('llen scard zcard zcount xlen', { kind: 'data', reply: 'count', onlyReads: true }),
    sort: { kind: 'data', reply: 'values' },
    ...each('lpop rpop spop lmove rpoplpush', { kind: 'data', reply: 'value' }),
    ...each(
      'hgetall smembers sscan lrange xrange xrevrange zscan zrange zrevrange zrangebyscore zrevrangebyscore',
      { kind: 'data', reply: 'values', onlyReads: true },
    ),
    ...each(
      'incrby decr decrby hincrby hset lpush rpush lpushx rpushx lrem sadd zadd xdel ' +
        'xtrim zremrangebyscore zremrangebyrank append setbit setrange pfadd geoadd smove sunionstore',
      { kind: 'data', reply: 'count' },
    ),
    ...each('incrbyfloat hincrbyfloat zincrby zpopmin zpopmax bitfield xadd', { kind: 'data' }),
    ...each('ping select flushdb flushall', { kind: 'data', keys: 'none', reply: 'status' }),
  }),
);

/** The options of SET that are followed by a TTL or a deadline. */
export const TTL_OPTIONS: ReadonlySet<string> = new Set(['EX', 'PX', 'EXAT', 'PXAT']);

/** @param name in lower case, as everywhere in this table */
export const commandSpec = (name: string): CommandSpec | undefined => COMMANDS.get(name);

/** The commands of lists, sets, sorted sets and streams, by how many of their first arguments are keys. They all fail on a string. */
const ON_COLLECTIONS: readonly (readonly [names: RegExp, keys: number])[] = [
  [/^(?:b?rpoplpush|b?lmove|smove)$/, 2],
  [/^b(?:[lr]pop|zpopm(?:in|ax))$/, Infinity],
  [/^(?:[lr]pushx?|[lr]pop|l(?:index|insert|len|pos|range|rem|set|trim))$/, 1],
  [/^s(?:add|card|m?ismember|members|pop|randmember|rem|scan)$/, 1],
  [
    /^z(?:add|card|count|incrby|popm(?:in|ax)|(?:rev)?ran(?:k|ge(?:byscore)?)|rem(?:rangeby\w+)?|scan|score)$/,
    1,
  ],
  [/^x(?:ack|add|del|len|(?:rev)?range|trim)$/, 1],
];

/** True if the argument at this position names a collection, so that the command can neither read nor change a string there. */
export const namesCollection = (name: string, position: number): boolean =>
  position >= 0 && ON_COLLECTIONS.some(([names, keys]) => position < keys && names.test(name));

export const isModelledCommand = (name: string): name is ModelledCommand => Object.hasOwn(MODELLED, name);

export const commandsOfKind = (...kinds: readonly CommandKind[]): string[] =>
  [...COMMANDS].flatMap(([name, { kind }]) => (kinds.includes(kind) ? name : []));

/** What a command does to a lock. Whether a release is forced is a question of intent, which the classifier answers. */
export type Role =
  'acquire' | 'compareOwner' | 'overwrite' | 'readValue' | 'release' | 'renew' | 'testExists' | 'unknown';

const ROLES: Partial<Record<CommandKind, Role>> = {
  delete: 'release',
  exists: 'testExists',
  expire: 'renew',
  persist: 'renew',
  read: 'readValue',
  ttl: 'testExists',
  watch: 'testExists',
  write: 'overwrite',
};

/** The role of an unconditional command. Its effects in a trace, its options and the use of its reply refine it. */
export const roleOfKind = (kind: CommandKind | undefined): Role => (kind && ROLES[kind]) ?? 'unknown';

/** A script needs no NX if it looks at the key before it stores an argument there. This only selects code for the analysis. */
export const mayAcquireInLua = (text: string): boolean =>
  /call\W+(?:get|exists)\b[^]{0,400}?call\W+set\W+[\w[\]]+,\s*(?:ARGV|\w*(?:token|owner|id)\b)/i.test(text);

/** The start of `setNxWithTtl`, `setIfAbsent` and `setCachedDataIfNotExists`, for a pattern that ignores case. */
export const SET_IF_MISSING = String.raw`_?set_?(?:nx|with\w*nx|\w*if_?(?:not_?exists?|absent|missing))(?!_?or_?get)`;
