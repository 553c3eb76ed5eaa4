/** Decodes a call as it is written. Fixes and the cross-check need this also for calls that no trace reaches. */
import { isWrittenAsRaw, parseOptions, type Wrapper } from 'lockproof-engine';
import { NOT_REDIS_NAMES, propertiesOf } from 'lockproof-engine/clients';
import { commandsOfKind, commandSpec } from 'lockproof-engine/commands';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../support/types.ts';
import type { LockproofSettings } from '../../workspace/settings.ts';
import {
  calledOn,
  calleeName,
  functionOf,
  objectProperty,
  propertyValue,
  stringValue,
  unwrap,
  wrapped,
} from '../syntax/ast.ts';
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { clientOf } from './clients.ts';
import { NO_OPTIONS, readSetOptions, type SetOptions } from './options.ts';
import { scriptOf, type CustomCommand, type ScriptSource, type ScriptTable } from './scripts.ts';
import type { RuntimeOp } from './runtime-calls.ts';
import { resolve, soleValueOf } from '../resolution/values.ts';
import { bindingOf, readsOf } from '../syntax/variables.ts';
import { wrapperNamed } from '../../workspace/wrappers.ts';
import { FILE } from '../reach.ts';
import { nodesIn, sourceOf, textOf } from '../sources.ts';

type Op =
  | 'set'
  | 'setnx'
  | 'setex'
  | 'get'
  | 'mget'
  | 'exists'
  | 'del'
  | 'delex'
  | 'getdel'
  | 'expire'
  | 'watch'
  | 'script'
  /** Functions of a project's own helper, named in the settings. */
  | 'acquireHelper'
  | 'releaseHelper'
  | 'renewHelper'
  | RuntimeOp;

export interface RedisCommand {
  op: Op;
  call: CallExpression;
  /** The client expression; null for a method that was taken off its client (`promisify(client.del)`). */
  receiver: Node | null;
  /** The key expressions: for scripts, those of KEYS. */
  keys: Node[];
  /** What is stored; null where nothing is. */
  value: Node | null;
  options: SetOptions;
  /** For scripts: the Lua text when it can be seen, and ARGV. */
  script: ScriptSource | null;
  args: Node[];
  /** Queued in a pipeline or a MULTI: the call does not return the reply. */
  queued: boolean;
  /** A node-style callback that receives the reply. */
  callback: FunctionNode | null;
}

/** A command with nothing but its keys. Each decoder adds the operands that it knows. */
export const createCommand = (op: Op, call: CallExpression, keys: Node[] = []): RedisCommand => ({
  op,
  call,
  keys,
  receiver: null,
  value: null,
  options: NO_OPTIONS,
  script: null,
  args: [],
  queued: false,
  callback: null,
});

/** Null for a method that is no command, and for commands such as GETSET, which fixes must treat as unknown calls. */
function opOf(method: string): Op | null {
  const name = commandName(method);
  const spec = commandSpec(/^(?:invokescript|evalsharo)$/.test(name) ? 'eval' : name);
  switch (spec?.kind) {
    case 'write':
      if (spec.keys ?? spec.reply === 'value') return null;
      return spec.condition ? 'setnx' : spec.ttl ? 'setex' : 'set';
    case 'delete':
      return spec.reply === 'value' ? 'getdel' : spec.condition ? 'delex' : 'del';
    case 'read':
      return name === 'get' || name === 'mget' ? name : null;
    case 'exists':
    case 'expire':
    case 'script':
    case 'watch':
      return spec.kind;
    default:
      return null;
  }
}

/** `setAsync`, `SET`, `getBuffer` -> the command's own name in lower case. */
export const commandName = (method: string): string => method.replace(/(?:Async|Buffer)$/, '').toLowerCase();

/** A cheap first test, since every call of a file is looked at. */
const COMMAND_METHOD = new RegExp(
  `^(?:invokescript|${commandsOfKind('write', 'delete', 'read', 'exists', 'expire', 'script', 'watch').join('|')})(?:ro|async|buffer)?$`,
  'i',
);

const isCommand = (method: string, scripts: ScriptTable): boolean =>
  COMMAND_METHOD.test(method) || isWrittenAsRaw(method) || scripts.has(method);

/** Returns a function that decodes the command of a call in this file. */
export function commandReader(
  calls: readonly CallExpression[],
  scripts: ScriptTable,
  settings: LockproofSettings,
): (call: CallExpression) => RedisCommand | null {
  // Where no command is taken off its client, plain calls need not be followed to what they call.
  const taken = calls.some((call) => isCommand(takenMethod(call)?.method ?? '', scripts));
  const clients = [...settings.clients, ...calls.flatMap(findLockingReceiver)];
  return (call) => {
    const helper = readWrapperCall(call, settings.wrappers);
    if (helper) return helper;
    const called = calledMethod(call) ?? (taken ? calledByName(call) : null);
    if (!called || !isCommand(called.method, scripts)) return null;
    return readCommand(call, called, scripts, clients);
  };
}

/** Only Redis takes SET with NX, so the receiver of that command is a client even if it has a name such as `db`. */
function findLockingReceiver(call: CallExpression): string[] {
  const { method = '', receiver } = calledMethod(call) ?? {};
  if (receiver?.type !== 'Identifier' || !NOT_REDIS_NAMES.has(receiver.name)) return [];
  const op = opOf(method);
  return op === 'setnx' || (op === 'set' && readSetOptions(call.arguments.slice(2)).nx)
    ? [receiver.name]
    : [];
}

function readCommand(
  call: CallExpression,
  called: Method,
  scripts: ScriptTable,
  clients: readonly string[],
): RedisCommand | null {
  const callback = callbackOf(call);
  const written = callback ? call.arguments.slice(0, -1) : call.arguments;
  const start = findStartOfList(written);
  const isBuiltSet =
    !!start && opOf(isWrittenAsRaw(called.method) ? (stringValue(start[0]) ?? '') : called.method) === 'set';
  const args = isBuiltSet ? start : written;
  const raw = isWrittenAsRaw(called.method) ? rawCommand(args) : null;
  const method = raw ? raw.name : called.method;
  const rest = raw ? raw.args : args;
  const custom = scripts.get(called.method);
  const op = opOf(method) ?? (custom ? 'script' : null);
  // `expire({ … })` is not the Redis command.
  if (!op || (rest[0] && unwrap(rest[0]).type === 'ObjectExpression')) return null;
  // The most expensive test comes last: few calls get here.
  const { receiver } = called;
  if (receiver && isNoClient(receiver, clients)) return null;
  const base = { ...createCommand(op, call), receiver, callback, queued: batchOf(receiver) !== null };
  switch (op) {
    case 'set':
    case 'setnx':
    case 'setex': {
      const write = readWrite(base, method, rest);
      return write && isBuiltSet ? { ...write, options: { ...write.options, hidden: true } } : write;
    }
    case 'script':
      return custom ? customCall(base, rest, custom) : readScriptCall(base, rest);
    case 'delex':
      return readConditionalDelete(base, commandName(method), rest);
    case 'expire':
    case 'get':
      return rest[0] ? { ...base, keys: [rest[0]], args: rest.slice(1) } : null;
    default:
      return rest.length > 0 ? { ...base, keys: flatKeys(rest) } : null;
  }
}

/** For `const args = [key, value]; if (ttl) args.push('EX', ttl); redis.set(...args)`, the words that the list starts with. */
function findStartOfList([only, another]: readonly Node[]): Node[] | null {
  const name = only && !another ? unwrap(only.type === 'SpreadElement' ? only.argument : only) : null;
  const variable = name && bindingOf(name);
  const list = name && variable && soleValueOf(name);
  if (list?.type !== 'ArrayExpression' || !variable) return null;
  const onlyGrows = readsOf(variable).every(
    (read) => read === name || propertyName(read.parent ?? read) === 'push',
  );
  return onlyGrows && list.elements.every((one) => one?.type !== 'SpreadElement')
    ? present(list.elements)
    : null;
}

/** True if the receiver is known not to be a client, and neither the settings nor a lock in its file show it to be one. */
const isNoClient = (receiver: Node, clients: readonly string[]): boolean =>
  clientOf(receiver, FILE) === 'lookAlike' && !clients.includes(textOf(unwrap(receiver)));

function readWrapperCall(call: CallExpression, wrappers: readonly Wrapper[]): RedisCommand | null {
  if (wrappers.length === 0) return null;
  const wrapper = wrapperNamed(wrappers, textOf(unwrap(call.callee)).replaceAll('?.', '.'));
  const key = wrapper && call.arguments[wrapper.key];
  if (!wrapper || !key) return null;
  const token = call.arguments[wrapper.token] ?? null;
  return {
    ...createCommand(`${wrapper.kind}Helper`, call, flatKeys([key])),
    value: wrapper.kind === 'acquire' ? token : null,
    options: { ...NO_OPTIONS, nx: wrapper.kind === 'acquire' },
    args: token ? [token] : [],
  };
}

function readWrite(base: RedisCommand, method: string, args: Node[]): RedisCommand | null {
  // set([key, value, 'NX', 'EX', 10])
  const list = args.length === 1 ? args.flatMap(flatten) : args;
  const [key, second, third] = list;
  if (!key || !second) return null;
  if (base.op === 'setex') {
    const ttl = { node: second, unit: /^p/i.test(method) ? 'ms' : 's' } as const;
    return third ? { ...base, keys: [key], value: third, options: { ...NO_OPTIONS, ttl } } : null;
  }
  const options = base.op === 'set' ? readSetOptions(list.slice(2)) : { ...NO_OPTIONS, nx: true };
  return { ...base, keys: [key], value: second, options };
}

/** Null unless it compares the stored value itself, which then is its one argument, or has no condition and is a plain DEL. */
function readConditionalDelete(base: RedisCommand, name: string, args: Node[]): RedisCommand | null {
  const [key, second, third] = args;
  if (!key) return null;
  if (name === 'delex' && !second) return { ...base, op: 'del', keys: [key] };
  const options = name === 'delex' && second && !third ? resolve(second) : null;
  const words =
    options?.type === 'ObjectExpression'
      ? [key, ...[...propertiesOf(name).keys()].flatMap((one) => propertyValue(options, one) ?? [])]
      : args;
  const wordOf = (word: Node | undefined): string =>
    (
      word &&
      (stringValue(resolve(word)) ?? (word.type === 'MemberExpression' ? propertyName(word) : null))
    )?.toUpperCase() ?? '';
  const { condition, unread } = parseOptions(name, words, wordOf);
  const token = condition?.keyword === 'IFEQ' && unread.length === 0 && condition.operand;
  return token ? { ...base, keys: [key], args: [token] } : null;
}

function customCall(base: RedisCommand, args: Node[], custom: CustomCommand): RedisCommand {
  // Without numberOfKeys the first argument is the count.
  const list = custom.keys === null ? args.slice(1) : args;
  const count = custom.keys ?? Number((args[0] as TSESTree.Literal | undefined)?.value ?? 1);
  return { ...base, keys: list.slice(0, count), args: list.slice(count), script: custom.script };
}

function readScriptCall(base: RedisCommand, args: Node[]): RedisCommand | null {
  const list = args.length === 1 && args[0]?.type === 'ArrayExpression' ? present(args[0].elements) : args;
  const [text, second, ...rest] = list;
  if (!text || !second) return null;
  const script = scriptOf(text);
  const shape = resolve(second);
  if (shape.type === 'ObjectExpression') {
    const keys = elements(objectProperty(shape, 'keys')?.value);
    const values = elements((objectProperty(shape, 'arguments') ?? objectProperty(shape, 'args'))?.value);
    return { ...base, script, keys, args: values };
  }
  if (shape.type === 'ArrayExpression' && startsWithCount(shape))
    return readScriptCall(base, [text, ...present(shape.elements), ...rest]);
  if (shape.type === 'ArrayExpression')
    return { ...base, script, keys: present(shape.elements), args: elements(rest[0]) };
  if (shape.type === 'Literal' && (typeof shape.value === 'number' || typeof shape.value === 'string')) {
    const count = Number(shape.value);
    const flat = rest.flatMap(flatten);
    return { ...base, script, keys: flat.slice(0, count), args: flat.slice(count) };
  }
  return { ...base, script, keys: [], args: rest };
}

/** True for `[1, key, token]` and `[keys.length, ...keys]`, which ioredis spreads. The array of Upstash holds only keys. */
export function startsWithCount({ elements: [first] }: TSESTree.ArrayExpression): boolean {
  const count = first && resolve(first);
  if (count?.type === 'Literal') return /^\d+$/.test(String(count.value));
  return count?.type === 'MemberExpression' && propertyName(count) === 'length';
}

const present = (items: readonly (Node | null)[]): Node[] => items.filter((item) => item !== null);

function elements(node: Node | undefined): Node[] {
  const inner = node && unwrap(node);
  return inner?.type === 'ArrayExpression' ? present(inner.elements) : [];
}

/** The elements of an array literal, or else the argument itself. */
const flatten = (arg: Node): Node[] => (unwrap(arg).type === 'ArrayExpression' ? elements(arg) : [arg]);

/** `del(a, b)`, `del([a, b])`, `del(...keys)`: the key expressions, spread ones as they are. */
const flatKeys = (args: Node[]): Node[] =>
  args.flatMap((arg) => (arg.type === 'SpreadElement' ? arg.argument : flatten(arg)));

/** The function that is written as the last argument of a call, also with `.bind(this)`. */
export function callbackOf({ arguments: args }: CallExpression): FunctionNode | null {
  const last = args.at(-1);
  const isBound =
    last?.type === 'CallExpression' && calleeName(last) === 'bind' && last.arguments.length === 1;
  const fn = isBound ? calledOn(last) : last;
  return fn && isFunction(fn) ? fn : null;
}

function rawCommand(args: readonly Node[]): { name: string; args: Node[] } | null {
  // node-redis clusters: sendCommand(firstKey, isReadonly, ['SET', …])
  const array = args.map(unwrap).find((arg) => arg.type === 'ArrayExpression');
  const direct = stringValue(args[0]);
  if (array && !direct) {
    const [name, ...rest] = present(array.elements);
    const text = stringValue(name);
    return text ? { name: text, args: rest } : null;
  }
  if (!direct) return null;
  return { name: direct, args: array && args.length === 2 ? present(array.elements) : args.slice(1) };
}

interface Method {
  method: string;
  /** The client expression; null for a function that takes whole commands. */
  receiver: Node | null;
}

function calledMethod(call: CallExpression): Method | null {
  const callee = unwrap(call.callee);
  if (callee.type === 'MemberExpression') return methodAndReceiver(callee);
  return callee.type === 'Identifier' && isWrittenAsRaw(callee.name)
    ? { method: callee.name, receiver: null }
    : null;
}

/** The method behind a plain call, when it was promisified or bound to a name first. */
function calledByName(call: CallExpression): Method | null {
  const callee = unwrap(call.callee);
  const made = callee.type === 'Identifier' ? resolve(callee) : null;
  return made?.type === 'CallExpression' ? takenMethod(made) : null;
}

/** `promisify(client.setnx).bind(client)`, `client.setnx.bind(client)`. */
export function takenMethod(made: CallExpression): Method | null {
  const name = calleeName(made);
  const promisified = name === 'promisify' && made.arguments[0] ? unwrap(made.arguments[0]) : null;
  const taken = name === 'bind' ? calledOn(made) : promisified;
  if (taken?.type === 'CallExpression') return takenMethod(taken);
  return taken?.type === 'MemberExpression' ? methodAndReceiver(taken) : null;
}

function methodAndReceiver(member: TSESTree.MemberExpression): Method | null {
  const method = propertyName(member);
  return method ? { method, receiver: member.object } : null;
}

const BATCH = /^(?:multi|pipeline|batch)$/i;
const MAX_QUEUED = 20;

/** The batch call behind a receiver: `client.multi().set(…)`, `const p = client.pipeline(); p.del(…)`. */
export function batchOf(receiver: Node | null, depth = MAX_QUEUED): CallExpression | null {
  const node = receiver && depth > 0 ? resolve(receiver) : null;
  if (node?.type !== 'CallExpression') return null;
  return BATCH.test(calleeName(node) ?? '') ? node : batchOf(calledOn(node), depth - 1);
}

/** The only call that sends the batch of a queued command. */
export function execOf({ receiver }: RedisCommand): CallExpression | null {
  const batch = batchOf(receiver);
  const [exec = null, another] = (batch ? nodesIn(functionOf(batch) ?? sourceOf(batch).ast) : [])
    .filter((node) => node.type === 'CallExpression')
    .filter((call) => calleeName(call) === 'exec' && batchOf(calledOn(call)) === batch);
  return another ? null : exec;
}

/** The expression whose value is the command's reply: the call with the casts and the `await` around it. */
export function replyNode(call: CallExpression): Node {
  let node = wrapped(call);
  while (node.parent?.type === 'AwaitExpression') node = wrapped(node.parent);
  return node;
}
