/** Executes commands on the server model. Replies are raw; `replies.ts` converts them for each client. */
import { equal } from '../../interpreter/operators.ts';
import {
  concat,
  constant,
  fresh,
  hasFresh,
  listOf,
  NULL,
  plainObject,
  unknown,
  unwrapTemplate,
  type Value,
} from '../../interpreter/values.ts';
import {
  commandsOfKind,
  commandSpec,
  isModelledCommand,
  type ModelledCommand,
} from '../../knowledge/commands.ts';
import { MS_PER_UNIT } from '../../knowledge/durations.ts';
import { hasLockWord, isTokenName } from '../../knowledge/vocabulary.ts';
import { raiseReplyError } from '../../lua/reply-error.ts';
import { patternOf } from './keys.ts';
import { readOptions, type CommandOptions } from './options.ts';
import { globOf, keysLike, listsStrings } from './scans.ts';
import type { Command, Effect, KeyState, Server, Ttl } from './server.ts';

export interface CommandContext {
  readonly server: Server;
  readonly command: Command;
  readonly range: Effect['range'];
}

/** @param operands the arguments before the options */
type Handler = (operands: readonly Value[], context: CommandContext, options: CommandOptions) => Value;

const OK = constant('OK');
const ONE = constant(1);
const ZERO = constant(0);

/** Redis stores strings. */
const stored = (value: Value = NULL): Value =>
  value.kind === 'constant' && typeof value.value !== 'string'
    ? concat([value, constant('')])
    : unwrapTemplate(value);

/** True if the key holds the expected value. */
export const holdsValue = (keyState: KeyState, expected: Value, context: CommandContext): boolean => {
  const { server, command } = context;
  if (server.showsOwnValue(command, keyState))
    command.ownerChecks.push({ keyState, stored: keyState.value, offered: stored(expected) });
  return isStored(keyState, expected, context);
};

function isStored(keyState: KeyState, expected: Value, { server, command }: CommandContext): boolean {
  const same = equal(server.valueSeenBy(command, keyState), stored(expected));
  // An unknown token from the caller is assumed to be the one that the acquire stored.
  return (
    same ??
    (keyState.holder === command.activation.request &&
      command.activation.run.decide(unknown(`${keyState.value.id}=${expected.id}`, 'computed'), true))
  );
}

/** True if the key's state lets a command with these options act. IFNE is no owner check, so it is not recorded as one. */
function meetsCondition(
  keyState: KeyState | null,
  { condition, expected, excluded }: CommandOptions,
  context: CommandContext,
): boolean {
  if (condition) return (keyState === null) === (condition === 'nx');
  if (expected) return !!keyState && holdsValue(keyState, expected, context);
  return !excluded || !keyState || !isStored(keyState, excluded, context);
}

function set(key: Value, value: Value, options: CommandOptions, context: CommandContext): Value {
  const { server, command, range } = context;
  const keyState = server.findContended(command, key, value);
  const old = keyState?.value ?? NULL;
  if (!meetsCondition(keyState, options, context)) {
    server.recordEffect(command, keyState ? 'refused' : 'miss', key, keyState, range);
    return options.get ? old : NULL;
  }
  if (keyState && isReleaseByOverwrite(keyState, value, options.expiry)) remove(key, context);
  else if (keyState) {
    // Storing the same value again is a renewal.
    const isCallersToken = value.kind === 'unknown' && isTokenName(value.name) && hasFresh(keyState.value);
    const isSame =
      keyState.holder === command.activation.request &&
      (isCallersToken || patternOf(keyState.value) === patternOf(value));
    const kind = options.expected || options.condition === 'xx' || isSame ? 'extend' : 'write';
    server.recordEffect(command, kind, key, keyState, range, options.expiry);
    // `SET key token IFEQ token` stores what is there, which the run may know better than the caller's token.
    if (options.expected?.id !== value.id) keyState.value = stored(value);
    // `SETNX key 1` and `SETEX key ttl token` are one acquire.
    if (command.eventIndex === keyState.acquire.eventIndex + 1 && hasFresh(value))
      keyState.token = keyState.value;
    keyState.holder = command.activation.request;
    if (options.expiry?.unit !== 'KEEPTTL') keyState.expires = false;
    if (options.expiry && options.expiry.unit !== 'KEEPTTL') server.expire(keyState, command, options.expiry);
  } else {
    const created = server.put(command, key, stored(value));
    if (options.expiry && options.expiry.unit !== 'KEEPTTL') server.expire(created, command, options.expiry);
    const kind = options.condition === 'nx' ? 'acquire' : 'write';
    server.recordEffect(command, kind, key, created, range, options.expiry);
  }
  return options.get ? old : OK;
}

const IMMEDIATE_MS = 10;

/** NaN unless the TTL is a constant duration. */
export const msOfTtl = (ttl: Ttl | null): number =>
  ttl?.value.kind === 'constant' ? Number(ttl.value.value) * (MS_PER_UNIT[ttl.unit] ?? NaN) : NaN;

export const isImmediate = (ttl: Ttl): boolean => msOfTtl(ttl) <= IMMEDIATE_MS;

/** Recognises `SET key 'free' PX 1`, which lets a lock that this run acquired expire at once. */
function isReleaseByOverwrite({ ttl: held, value: token }: KeyState, value: Value, ttl?: Ttl): boolean {
  if (!ttl || !held || ttl.value.id === held.value.id) return false;
  const isOtherFlag = value.kind === 'constant' && stored(value).id !== token.id;
  return isImmediate(ttl) || (isOtherFlag && ttl.unit === 'EX' && stored(ttl.value).id === '"1"');
}

function remove(key: Value, context: CommandContext, options: CommandOptions = {}): boolean {
  const { server, command, range } = context;
  const keyState = server.find(key);
  if (!keyState || !meetsCondition(keyState, options, context)) {
    server.recordEffect(command, 'miss', key, keyState ?? server.releasedAt(key), range);
    return false;
  }
  server.recordEffect(command, 'delete', key, keyState, range);
  server.remove(keyState);
  return true;
}

const removeIf: Handler = ([key = NULL], context, options) => (remove(key, context, options) ? ONE : ZERO);

const removeAll: Handler = (keys, context) =>
  constant(keys.map((key) => remove(key, context)).filter(Boolean).length);

const extend =
  (unit: string): Handler =>
  ([key = NULL, length = NULL], context, { condition, length: bound }) => {
    const { server, command, range } = context;
    const keyState = server.find(key);
    if (!keyState || (keyState.expires ? condition === 'nx' : condition === 'xx' || bound === 'GT')) {
      server.recordEffect(command, 'miss', key, keyState, range);
      return ZERO;
    }
    const isOver = length.kind === 'constant' && Number(length.value) <= 0;
    if (isOver || (keyState.expires && !condition && !bound && isImmediate({ unit, value: length })))
      return remove(key, context) ? ONE : ZERO;
    server.recordEffect(command, 'extend', key, keyState, range, { unit, value: length });
    const isLonger = keyState.expires && !!bound;
    server.expire(keyState, command, { unit, value: length });
    return isLonger ? unknown(`extended(${key.id})#${command.number}`, 'result') : ONE;
  };

const persist: Handler = ([key = NULL], { server, command, range }) => {
  const keyState = server.find(key);
  server.recordEffect(command, keyState?.expires ? 'extend' : 'miss', key, keyState, range);
  if (!keyState?.expires) return ZERO;
  keyState.expires = false;
  return ONE;
};

/**
 * Tells the reads of one key apart. The command's number would do that too, but a request that retries its acquire would then seem to read
 * other data than one that gets the lock at once.
 */
const countUses = ({ id }: Value, { server }: CommandContext): number =>
  server.commands.filter(({ effects }) => effects.some(({ key }) => key.id === id)).length;

/** The contents of a key that this run has not written. */
const found = (key: Value, context: CommandContext): Value =>
  unknown(`stored(${key.id})#${countUses(key, context)}`, 'result', { name: 'get', from: [key] });

function read(key: Value, { server, command, range }: CommandContext): KeyState | null {
  const keyState = server.findContended(command, key, ONE);
  server.recordEffect(command, 'read', key, keyState, range);
  return keyState;
}

const get = ([key = NULL]: readonly Value[], context: CommandContext): Value => {
  const { server, command } = context;
  const keyState = read(key, context);
  if (keyState) return server.valueSeenBy(command, keyState);
  // While seeking a goal, lock keys are assumed to be free.
  const isFree = command.activation.run.seeksGoal && hasLockWord(patternOf(key));
  // A script that mixes up its operands looks for a key under a lock's value.
  const isValue = !!context.range && server.keyStates.some(({ value }) => value.id === key.id);
  return isFree || server.isAbsent(key, command) || server.releasedAt(key) || isValue
    ? NULL
    : found(key, context);
};

const count: Handler = ([key = NULL], { server, command, range }) => {
  const keyState = server.findContended(command, key, ONE);
  if (!keyState) {
    server.recordEffect(command, 'increment', key, server.put(command, key, constant('1')), range);
    return ONE;
  }
  server.recordEffect(command, 'refused', key, keyState, range);
  if (keyState.value.kind !== 'constant') return constant(2);
  const next = /^-?\d+$/.test(String(keyState.value.value))
    ? Number(keyState.value.value) + 1
    : raiseReplyError(constant('ERR value is not an integer or out of range'));
  keyState.value = constant(String(next));
  server.touch(key);
  return constant(next);
};

const pairsOf = (args: readonly Value[]): (readonly [key: Value, value: Value])[] =>
  args.flatMap((key, index) => (index % 2 === 0 ? [[key, args[index + 1] ?? NULL] as const] : []));

const setAll: Handler = (args, context) => {
  for (const [key, value] of pairsOf(args)) set(key, value, {}, context);
  return OK;
};

/** MSETNX and MSETEX set all keys or none. */
const setAllIf: Handler = (args, context, options) => {
  const { server, command, range } = context;
  for (const [key, value] of pairsOf(args)) {
    const keyState = server.findContended(command, key, value);
    if (meetsCondition(keyState, options, context)) continue;
    server.recordEffect(command, keyState ? 'refused' : 'miss', key, keyState, range);
    return ZERO;
  }
  for (const [key, value] of pairsOf(args)) set(key, value, options, context);
  return ONE;
};

/** TTL and PTTL: -2 for no key, -1 for one that stays for ever. */
const timeLeft: Handler = ([key = NULL], context) => {
  const { server, command } = context;
  const keyState = read(key, context);
  if (keyState && !keyState.expires) return constant(-1);
  if (!keyState && server.isAbsent(key, command)) return constant(-2);
  // A clock value is unknown but positive.
  return keyState
    ? fresh('clock', `ttl(${key.id})#${command.number}`, 'perRequest')
    : unknown(`ttl(${key.id})#${countUses(key, context)}`, 'result', { name: 'ttl', from: [key] });
};

const withExpiry =
  (unit: string): Handler =>
  ([key = NULL, length = NULL, value = NULL], context) =>
    set(key, value, { expiry: { unit, value: length } }, context);

/**
 * GETSET, and SET with GET. With a fixed flag it is a test-and-set: every request stores the same, so only the first one changes the
 * value. The request that set the key overwrites it.
 */
function swap(key: Value, value: Value, options: CommandOptions, context: CommandContext): Value {
  const { server } = context;
  const isFlag = value.kind === 'constant' && !['', '0'].includes(String(value.value));
  const keyState = server.find(key);
  if (!isFlag || (keyState && server.acquired.includes(keyState)))
    return set(key, value, { ...options, get: true }, context);
  return set(key, value, { ...options, get: false, condition: 'nx' }, context) === OK ? NULL : stored(value);
}

function exists(key: Value, context: CommandContext): Value {
  const { server, command } = context;
  const keyState = read(key, context);
  if (keyState) return ONE;
  return command.activation.run.seeksGoal || server.isAbsent(key, command) ? ZERO : found(key, context);
}

const HANDLERS: Readonly<Record<ModelledCommand, Handler>> = {
  set: ([key = NULL, value = NULL], context, options) => {
    const isSwap = options.get && !options.condition && !options.expected && !options.excluded;
    return (isSwap ? swap : set)(key, value, options, context);
  },
  // A wrapper may take a TTL of unknown unit as a third argument. node-redis ignores it.
  setnx: ([key = NULL, value = NULL, ttl], context) => {
    const expiry =
      ttl && ttl !== NULL && context.command.client !== 'redis' ? { unit: '', value: ttl } : undefined;
    return set(key, value, { condition: 'nx', expiry }, context).id === OK.id ? ONE : ZERO;
  },
  setex: withExpiry('EX'),
  psetex: withExpiry('PX'),
  getset: ([key = NULL, value = NULL], context) => swap(key, value, {}, context),
  get,
  getex: ([key = NULL], context, { expiry }) => {
    const value = get([key], context);
    if (expiry?.unit === 'PERSIST') persist([key], context, {});
    else if (expiry) extend(expiry.unit)([key, expiry.value], context, {});
    return value;
  },
  mget: (keys, context) => ({
    kind: 'list',
    id: `mget#${context.command.number}`,
    items: keys.map((key) => get([key], context)),
    open: false,
  }),
  getdel: ([key = NULL], context) => {
    const value = get([key], context);
    remove(key, context);
    return value;
  },
  exists: (keys, context) => {
    const replies = keys.map((key) => exists(key, context));
    return (
      replies.find(({ kind }) => kind !== 'constant') ??
      constant(replies.filter((each) => each === ONE).length)
    );
  },
  keys: ([pattern = NULL], context) => keysLike(pattern, context),
  scan: (args, context) => {
    const found = keysLike(globOf(args), context, listsStrings(args));
    if (context.range) return listOf(`scan#${context.command.number}`, [constant('0'), found]);
    // Some clients return a pair, others an object.
    return plainObject(`scan#${context.command.number}`, [
      ['0', constant('0')],
      ['1', found],
      ['cursor', constant('0')],
      ['keys', found],
    ]);
  },
  incr: count,
  del: removeAll,
  unlink: removeAll,
  delex: removeIf,
  delifeq: removeIf,
  cad: removeIf,
  expire: extend('EX'),
  pexpire: extend('PX'),
  expireat: extend('EXAT'),
  pexpireat: extend('PXAT'),
  persist,
  ttl: timeLeft,
  pttl: timeLeft,
  mset: setAll,
  msetnx: (pairs, context) => setAllIf(pairs, context, { condition: 'nx' }),
  msetex: ([, ...pairs], context, options) => setAllIf(pairs, context, options),
  watch: (keys, { server }) => {
    for (const key of keys) server.watch(key);
    return OK;
  },
  unwatch: (_, { server }) => {
    server.unwatch();
    return OK;
  },
};

const CHANGES_KEY: ReadonlySet<string> = new Set([...commandsOfKind('write', 'delete', 'expire'), 'getex']);

/**
 * Executes a command. An unmodelled one returns an unknown value.
 * @param hasUnknownOption true if the client's own form of the command has one, which the arguments no longer show
 */
export function executeCommand(
  name: string,
  args: readonly Value[],
  context: CommandContext,
  { hasUnknownOption = false } = {},
): Value {
  if (isModelledCommand(name)) {
    const { effects } = context.command;
    const options = readOptions(name, args, context.range === null);
    if (options.isContradictory) raiseReplyError(constant('ERR syntax error'));
    const earlier = effects.length;
    const reply = HANDLERS[name](options.operands, context, options);
    for (const effect of effects.slice(earlier)) {
      if (effect.kind === 'miss') effect.attempted = commandSpec(name)?.kind;
      if ((hasUnknownOption || options.hasUnknown) && CHANGES_KEY.has(name)) effect.hasUnknownOption = true;
    }
    return reply;
  }
  return unknown(`${name}(${args.map(({ id }) => id).join()})#${context.command.number}`, 'result', {
    name,
    from: args,
  });
}
