/** Lowers client calls to the Redis commands that they send. */
import type { Node } from '../../support/types.ts';
import { definitionOf, resolveValue, fieldsIn } from './definitions.ts';
import {
  BUILDER,
  COMMANDS,
  EXPIRIES,
  FLAG_OPTIONS,
  SCRIPT_CONSTRUCTOR,
  RAW,
  RUNS_SCRIPT,
  type Command,
  type Part,
} from './clients.ts';
import { signalArgument } from './contexts.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { isAnyContext, itemsOf, type GoFile } from './file.ts';
import { isProjectType } from './function.ts';
import { resolvePackage } from './module.ts';
import { lowerExec, lowerQueuedCommand } from './transactions.ts';
import { argumentsOf, field, fieldText, type Syntax } from '../syntax.ts';

interface Method {
  readonly name: string;
  readonly on: Syntax;
  /** The arguments without the context. */
  readonly args: readonly Syntax[];
}

const plainName = (name: string): string => name.toLowerCase().replace(/ctx$/, '');

export const isCommand = (name: string): boolean => Object.hasOwn(COMMANDS, plainName(name));

/** Null if the node is not a method call. */
export function methodOf(call: Syntax, file: GoFile): Method | null {
  const called = call.type === 'call_expression' ? field(call, 'function') : null;
  const on = called?.type === 'selector_expression' ? field(called, 'operand') : null;
  if (!called || !on) return null;
  const args = argumentsOf(call).filter((arg) => !isAnyContext(arg, file));
  return { name: fieldText(called, 'field'), on, args };
}

/** True for a method defined in this file, or a function of this module that is not named after a command. */
const isOwn = ({ name, on }: Method, file: GoFile): boolean =>
  (!isCommand(name) && !!resolvePackage(on, name, file.packages)) ||
  !!file.methods.get(typeOfReceiver(on, file))?.has(name);

const typeOfReceiver = (on: Syntax, { typeOf }: GoFile): string =>
  typeOf.get((field(on, 'field') ?? on).text) ?? '';

export function isOwnCall(call: Syntax, file: GoFile): boolean {
  const method = methodOf(call, file);
  return method !== null && isOwn(method, file);
}

export interface LoweredCommand {
  readonly node: Node;
  /** True if the client turns a nil reply into an error. */
  readonly failsOnNil: boolean;
}

/** Null if the call sends no Redis command. */
export function lowerCommand(call: Syntax, file: GoFile): LoweredCommand | null {
  const all = lowerExec(call, file);
  if (all) return all;
  const method = methodOf(call, file);
  if (!method || method.args.length === 0 || isOwn(method, file)) return null;
  return (
    lowerScriptCall(call, method, file) ??
    lowerRawCommand(call, method, file) ??
    lowerNamedCommand(call, method, file)
  );
}

/** `script.Run(ctx, client, keys, token)`, or redigo's flat `script.Do(conn, key, token)`. */
function lowerScriptCall(call: Syntax, { name, on, args }: Method, file: GoFile): LoweredCommand | null {
  const [client, ...rest] = args;
  if (!RUNS_SCRIPT.has(name) || !client || rest.length === 0 || !isScript(on, file)) return null;
  const words = name.startsWith('Do') ? lowerAll(rest, file) : keysAndArguments(rest, file);
  const given = [lowerExpression(on, file), ...words, ...signalArgument(call, file)];
  const node = file.tree.send(call, lowerExpression(client, file), 'eval', given);
  return { node, failsOnNil: file.testsForNil };
}

/** `conn.Do("SET", key, token, "NX")`, `client.Do(ctx, client.B().Set()…Build())` */
function lowerRawCommand(call: Syntax, method: Method, file: GoFile): LoweredCommand | null {
  const { name } = method;
  // `redis.DoContext(conn, ctx, "SET", …)`
  const takesConnection = name === 'DoContext' && method.args.findIndex(isCommandName) === 1;
  const [on = method.on, ...args] = takesConnection ? method.args : [method.on, ...method.args];
  const [first, second] = args;
  const isWhole =
    first &&
    (isCommandName(first) || first.text.includes('.Build()') || (!second && first.type !== 'func_literal'));
  if (!RAW.has(name) || !isWhole) return null;
  return {
    node:
      lowerQueuedCommand(call, on, args, file) ??
      file.tree.send(call, lowerExpression(on, file), 'customCommand', lowerAll(args, file)),
    failsOnNil: true,
  };
}

function lowerNamedCommand(
  call: Syntax,
  { name, on, args: given }: Method,
  file: GoFile,
): LoweredCommand | null {
  const command = COMMANDS[plainName(name)];
  const args = withoutClient(given);
  const [script, ...rest] = args;
  if (!command || !script) return null;
  if (command.name === 'set' && !hasVisibleOptions(name, args, file))
    return {
      node: file.tree.send(call, lowerExpression(on, file), 'store', lowerAll(args, file)),
      failsOnNil: false,
    };
  const isScript = command.name === 'eval';
  const sent = nameOf(command, { name, on, args }, call, file);
  // A wrapper's TTL has an unknown unit.
  const parts = sent === 'setnx' ? [0, 1, 2] : command.parts;
  const words = isScript
    ? [lowerExpression(script, file), ...keysAndArguments(rest, file)]
    : parts.flatMap((part) => lowerPart(part, args, file));
  const ends = isScript || command.name === 'del' ? signalArgument(call, file) : [];
  return {
    node: file.tree.send(call, lowerReceiver(on, file), sent, [...words, ...ends]),
    // Heuristic: a script returns nil only if the file tests for that.
    failsOnNil: command.failsOnNil && (!isScript || file.testsForNil),
  };
}

/** False if the options are opaque: they might include NX. */
function hasVisibleOptions(name: string, [, , options, more]: readonly Syntax[], file: GoFile): boolean {
  if (name === 'SetArgs') return !!options && resolveValue(options, file).type === 'composite_literal';
  return name !== 'Set' || !more;
}

/** Drops the client argument of a wrapper function: `cache.SetNX(ctx, client, key, value, ttl)`. */
const withoutClient = (args: readonly Syntax[]): readonly Syntax[] =>
  args.length > 1 && /(?:client|redis|rdb|conn|pool)(?:\(\))?$/i.test(args[0]?.text ?? '')
    ? args.slice(1)
    : args;

/** A project type that receives a command embeds the client: `type Cache struct { *redis.Client }`. */
function lowerReceiver(on: Syntax, file: GoFile): Node {
  const found = lowerExpression(on, file);
  return isProjectType(typeOfReceiver(on, file), file) ? file.tree.read(on, found, 'embedded') : found;
}

/** SETNX without a TTL returns a number, and so may a wrapper's. */
function nameOf({ name, parts }: Command, { on, args }: Method, call: Syntax, file: GoFile): string {
  if (name === 'pexpire' && !/\.PExpire/i.test(call.text) && countsSeconds(args[1], file)) return 'expire';
  if (name === 'delete' && /redis|rdb|cache|client|valkey/i.test(on.text)) return 'del';
  const holder = call.parent?.type === 'expression_list' ? call.parent.parent : null;
  const isWrapper = itemsOf(field(holder, 'left')).length > 1;
  return parts.at(-1) === 'NX' && (args.length < 3 || (isWrapper && args[2]?.text !== '0')) ? 'setnx' : name;
}

const isCommandName = ({ type, text }: Syntax): boolean =>
  type === 'interpreted_string_literal' && /^"[A-Za-z]+"$/.test(text);

/** Falls back on a name heuristic for scripts defined in other files. */
const isScript = (on: Syntax, { scripts, typeOf }: GoFile): boolean => {
  if (on.type === 'call_expression') return SCRIPT_CONSTRUCTOR.test(fieldText(on, 'function'));
  const { text } = on;
  const name = text.split('.').at(-1) ?? '';
  return scripts.has(name) || /script|lua/i.test(name) || /Script$|Lua$/.test(typeOf.get(name) ?? '');
};

/** Normalises script arguments to a KEYS list and an ARGV list. */
function keysAndArguments(args: readonly Syntax[], file: GoFile): Node[] {
  const { tree } = file;
  const [keys, ...others] = args;
  const [first] = others;
  if (!keys) return [];
  // GoFrame takes the key count first.
  if (keys.type === 'int_literal') return lowerAll(args, file);
  const isList = (node: Syntax): boolean => /^(?:\[\](?!byte)|append\()/.test(resolveValue(node, file).text);
  const listOf = (at: Syntax): Node =>
    isList(at) ? lowerExpression(at, file) : tree.list(at, [tree.spread(at, lowerExpression(at, file))]);
  if (!first) return [listOf(keys)];
  const isAlone = others.length === 1 && isList(first);
  return [listOf(keys), isAlone ? lowerExpression(first, file) : tree.list(first, lowerAll(others, file))];
}

function lowerPart(part: Part, args: readonly Syntax[], file: GoFile): Node[] {
  const { tree } = file;
  if (typeof part === 'string') return args[0] ? [tree.literal(args[0], part)] : [];
  if (typeof part === 'object' && 'from' in part) return lowerAll(args.slice(part.from), file);
  const arg = args[typeof part === 'number' ? part : part.ttl];
  if (!arg) return [];
  if (typeof part === 'number') return [lowerExpression(arg, file)];
  if (resolveValue(arg, file).type === 'composite_literal') return lowerOptions(arg, file);
  if (arg.text === '0') return [];
  if (arg.text.endsWith('KeepTTL')) return [tree.literal(arg, 'KEEPTTL')];
  // go-redis, recognised by its accessor, reads a bare integer as nanoseconds and rounds it up to a millisecond.
  if (arg.type === 'int_literal' && arg.parent?.parent?.nextSibling?.text === '.')
    return [
      tree.literal(arg, 'PX'),
      tree.literal(arg, Math.ceil(Number(arg.text.replaceAll('_', '')) / 1e6)),
    ];
  const isSeconds = arg.type === 'int_literal' || countsSeconds(arg, file);
  return [tree.literal(arg, isSeconds ? 'EX' : 'PX'), lowerExpression(arg, file)];
}

/** go-redis takes a `time.Duration`. An integer TTL goes to go-zero, GoFrame or a wrapper, which read seconds. */
function countsSeconds(ttl: Syntax | undefined, file: GoFile): boolean {
  if (!ttl) return false;
  if (ttl.type === 'int_literal') return !file.imports.some(({ path }) => path.includes('go-redis'));
  return /^u?int(?:32|64)?$/.test(definitionOf(ttl, file)?.type ?? '');
}

/** `redis.SetArgs{Mode: "NX", TTL: ttl}` */
function lowerOptions(options: Syntax, file: GoFile): Node[] {
  const { tree } = file;
  const literal = resolveValue(options, file);
  return [...fieldsIn(literal)].flatMap(([name, value]) => {
    const word = (text: string): Node => tree.literal(options, text);
    const given =
      literal === options
        ? lowerExpression(value, file)
        : tree.read(options, lowerExpression(options, file), name);
    if (name === 'Mode') return [/nx/i.test(value.text) ? word('NX') : given];
    if (FLAG_OPTIONS.has(name)) return value.text === 'false' ? [] : [word(name)];
    const unit = EXPIRIES[name];
    return unit ? [word(unit), given] : [];
  });
}

/** Lowers `client.B().Set().Key(key).Value(token).Nx().Build()` to an argument list; null for other calls. */
export function lowerBuilder(call: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  const words: Node[] = [];
  const last = methodOf(call, file);
  if (last?.name !== 'Build' && last?.name !== 'Cache') return null;
  for (let next = methodOf(last.on, file); next; next = methodOf(next.on, file)) {
    if (next.name === 'B' || next.name === 'Arbitrary') return tree.list(call, words);
    const isCommand = methodOf(next.on, file)?.name === 'B';
    const word = isCommand ? next.name.toUpperCase() : BUILDER[next.name];
    words.unshift(...(word ? [tree.literal(next.on, word)] : []), ...lowerAll(next.args, file));
  }
  return null;
}
