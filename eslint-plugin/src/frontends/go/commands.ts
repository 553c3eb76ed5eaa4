/** Calls of Redis clients, as the command that they send. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { behind, fieldsIn } from './origins.js';
import {
  BUILDER,
  COMMANDS,
  EXPIRIES,
  SWITCHES,
  MAKES_SCRIPT,
  RAW,
  RUNS_SCRIPT,
  type Command,
  type Part,
} from './clients.js';
import { signalOf } from './contexts.js';
import { expression } from './expressions.js';
import { isAnyContext, itemsOf, type GoFile } from './file.js';
import { isKnown } from './function.js';
import { packageBehind } from './module.js';
import { executed, queued } from './transactions.js';
import { argumentsOf, field } from '../syntax.js';

interface Method {
  readonly name: string;
  readonly on: Syntax;
  /** The arguments without the context. */
  readonly args: readonly Syntax[];
}

const plainName = (name: string): string => name.toLowerCase().replace(/ctx$/, '');

export const isCommand = (name: string): boolean => Object.hasOwn(COMMANDS, plainName(name));

/** Null for what is no method. */
export function methodOf(call: Syntax, file: GoFile): Method | null {
  const called = call.type === 'call_expression' ? field(call, 'function') : null;
  const on = called?.type === 'selector_expression' ? field(called, 'operand') : null;
  if (!called || !on) return null;
  const args = argumentsOf(call).filter((arg) => !isAnyContext(arg, file));
  return { name: field(called, 'field')?.text ?? '', on, args };
}

/** Is it a method that this file defines itself, or a function of its module? Not one that is called as a command is. */
const isOwn = ({ name, on }: Method, { methods, packages, typeOf }: GoFile): boolean => {
  if (!isCommand(name) && packageBehind(on, name, packages)) return true;
  const receiver = on.type === 'selector_expression' ? field(on, 'field') : on;
  return methods.get(typeOf.get(receiver?.text ?? '') ?? '')?.has(name) ?? false;
};

export function isOwnCall(call: Syntax, file: GoFile): boolean {
  const method = methodOf(call, file);
  return method !== null && isOwn(method, file);
}

export interface Sending {
  readonly node: Node;
  /** Does it bring an error where there is nothing to bring? */
  readonly failsOnNil: boolean;
}

/** A call as it sends something to Redis; null for any other. */
export function sending(call: Syntax, file: GoFile): Sending | null {
  const all = executed(call, file);
  if (all) return all;
  const method = methodOf(call, file);
  if (!method || method.args.length === 0 || isOwn(method, file)) return null;
  return runScript(call, method, file) ?? sendRaw(call, method, file) ?? sendCommand(call, method, file);
}

/** `script.Run(ctx, client, keys, token)`; redigo's `script.Do(conn, key, token)` has all in one row. */
function runScript(call: Syntax, { name, on, args }: Method, file: GoFile): Sending | null {
  const [client, ...rest] = args;
  if (!RUNS_SCRIPT.has(name) || !client || rest.length === 0 || !isScript(on, file)) return null;
  const words = name.startsWith('Do') ? all(rest, file) : keysAndArguments(rest, file);
  const given = [expression(on, file), ...words, ...endOf(call, file)];
  const node = file.tree.send(call, expression(client, file), 'eval', given);
  return { node, failsOnNil: file.asksForNil };
}

/** `conn.Do("SET", key, token, "NX")`, `client.Do(ctx, client.B().Set()…Build())` */
function sendRaw(call: Syntax, method: Method, file: GoFile): Sending | null {
  const { name } = method;
  // `redis.DoContext(conn, ctx, "SET", …)`
  const isTold = name === 'DoContext' && method.args.findIndex(isCommandName) === 1;
  const [on = method.on, ...args] = isTold ? method.args : [method.on, ...method.args];
  const [first, second] = args;
  const isWhole =
    first &&
    (isCommandName(first) || first.text.includes('.Build()') || (!second && first.type !== 'func_literal'));
  if (!RAW.has(name) || !isWhole) return null;
  return {
    node:
      queued(call, on, args, file) ??
      file.tree.send(call, expression(on, file), 'customCommand', all(args, file)),
    failsOnNil: true,
  };
}

function sendCommand(call: Syntax, { name, on, args: given }: Method, file: GoFile): Sending | null {
  const command = COMMANDS[plainName(name)];
  const args = withoutClient(given);
  const [script, ...rest] = args;
  if (!command || !script) return null;
  if (command.name === 'set' && !isUnderstood(name, args, file))
    return { node: file.tree.send(call, expression(on, file), 'store', all(args, file)), failsOnNil: false };
  const isScript = command.name === 'eval';
  const sent = nameOf(command, args, on, call);
  // A house has its own unit of time.
  const parts = sent === 'setnx' ? [0, 1, 2] : command.parts;
  const words = isScript
    ? [expression(script, file), ...keysAndArguments(rest, file)]
    : parts.flatMap((part) => wordsOf(part, args, file));
  const ends = isScript || command.name === 'del' ? endOf(call, file) : [];
  return {
    node: file.tree.send(call, senderIn(on, file), sent, [...words, ...ends]),
    // Few scripts answer nothing; where one does, somebody asks.
    failsOnNil: command.failsOnNil && (!isScript || file.asksForNil),
  };
}

/** Options that can't be seen may say NX. */
function isUnderstood(name: string, [, , options, more]: readonly Syntax[], file: GoFile): boolean {
  if (name === 'SetArgs') return !!options && behind(options, file).type === 'composite_literal';
  return name !== 'Set' || !more;
}

/** `cache.SetNX(ctx, client, key, value, ttl)`: a function of the house is told which client to use. */
const withoutClient = (args: readonly Syntax[]): readonly Syntax[] =>
  args.length > 1 && /(?:client|redis|rdb|conn|pool)(?:\(\))?$/i.test(args[0]?.text ?? '')
    ? args.slice(1)
    : args;

/** `type Cache struct { *redis.Client }`: an object that is asked for a command has the client in it. */
function senderIn(on: Syntax, file: GoFile): Node {
  const name = on.type === 'selector_expression' ? field(on, 'field') : on;
  const type = file.typeOf.get(name?.text ?? '') ?? '';
  const found = expression(on, file);
  return isKnown(type, file) ? file.tree.read(on, found, 'embedded') : found;
}

/** A release is given a signal, as last word, which tells whether it is still sent. */
const endOf = (call: Syntax, file: GoFile): Node[] => {
  const signal = signalOf(call, file);
  return signal ? [signal] : [];
};

const all = (nodes: readonly Syntax[], file: GoFile): Node[] => nodes.map((node) => expression(node, file));

/** SETNX without a time to live answers a number, and that of a house may do so, too. */
function nameOf({ name, parts }: Command, args: readonly Syntax[], on: Syntax, call: Syntax): string {
  if (name === 'delete' && /redis|rdb|cache|client|valkey/i.test(on.text)) return 'del';
  const holder = call.parent?.type === 'expression_list' ? call.parent.parent : null;
  const isOfHouse = !!holder && itemsOf(field(holder, 'left')).length > 1;
  return parts.at(-1) === 'NX' && (args.length < 3 || (isOfHouse && args[2]?.text !== '0')) ? 'setnx' : name;
}

const isCommandName = ({ type, text }: Syntax): boolean =>
  type === 'interpreted_string_literal' && /^"[A-Za-z]+"$/.test(text);

/** By its name alone where another file makes it. */
const isScript = (on: Syntax, { scripts, typeOf }: GoFile): boolean => {
  if (on.type === 'call_expression') return MAKES_SCRIPT.test(field(on, 'function')?.text ?? '');
  const { text } = on;
  const name = text.split('.').at(-1) ?? '';
  return scripts.has(name) || /script|lua/i.test(name) || /Script$|Lua$/.test(typeOf.get(name) ?? '');
};

/** The keys, and then all else as one list. */
function keysAndArguments(args: readonly Syntax[], file: GoFile): Node[] {
  const { tree } = file;
  const [keys, ...others] = args;
  const [first] = others;
  if (!keys) return [];
  // GoFrame is told how many keys there are.
  if (keys.type === 'int_literal') return all(args, file);
  const isList = (node: Syntax): boolean => /^(?:\[\](?!byte)|append\()/.test(behind(node, file).text);
  const listOf = (at: Syntax): Node =>
    isList(at)
      ? expression(at, file)
      : tree.list(at, [tree.make(at, 'SpreadElement', { argument: expression(at, file) })]);
  if (!first) return [listOf(keys)];
  const isAlone = others.length === 1 && isList(first);
  return [listOf(keys), isAlone ? expression(first, file) : tree.list(first, all(others, file))];
}

function wordsOf(part: Part, args: readonly Syntax[], file: GoFile): Node[] {
  const { tree } = file;
  if (typeof part === 'string') return args[0] ? [tree.literal(args[0], part)] : [];
  if (typeof part === 'object' && 'from' in part) return all(args.slice(part.from), file);
  const arg = args[typeof part === 'number' ? part : part.ttl];
  if (!arg) return [];
  if (typeof part === 'number') return [expression(arg, file)];
  if (behind(arg, file).type === 'composite_literal') return optionWords(arg, file);
  if (arg.text === '0') return [];
  if (arg.text.endsWith('KeepTTL')) return [tree.literal(arg, 'KEEPTTL')];
  // A plain number is a house's own seconds.
  return [tree.literal(arg, arg.type === 'int_literal' ? 'EX' : 'PX'), expression(arg, file)];
}

/** `redis.SetArgs{Mode: "NX", TTL: ttl}` */
function optionWords(options: Syntax, file: GoFile): Node[] {
  const { tree } = file;
  const literal = behind(options, file);
  return [...fieldsIn(literal)].flatMap(([name, value]) => {
    const word = (text: string): Node => tree.literal(options, text);
    const given =
      literal === options ? expression(value, file) : tree.read(options, expression(options, file), name);
    if (name === 'Mode') return [/nx/i.test(value.text) ? word('NX') : given];
    if (SWITCHES.has(name)) return value.text === 'false' ? [] : [word(name)];
    const unit = EXPIRIES[name];
    return unit ? [word(unit), given] : [];
  });
}

/** `client.B().Set().Key(key).Value(token).Nx().Build()`, as a list of words; null for what is no such chain. */
export function builtCommand(call: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  const words: Node[] = [];
  const last = methodOf(call, file);
  if (last?.name !== 'Build' && last?.name !== 'Cache') return null;
  for (let next = methodOf(last.on, file); next; next = methodOf(next.on, file)) {
    if (next.name === 'B' || next.name === 'Arbitrary') return tree.list(call, words);
    const isCommand = methodOf(next.on, file)?.name === 'B';
    const word = isCommand ? next.name.toUpperCase() : BUILDER[next.name];
    words.unshift(...(word ? [tree.literal(next.on, word)] : []), ...all(next.args, file));
  }
  return null;
}
