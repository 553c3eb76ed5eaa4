/** Lowers client calls to the Redis commands that they send. */
import type { Node } from '../../support/types.ts';
import { closest, field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import {
  AWAITED,
  CACHE_SECONDS,
  COMMANDS,
  SCRIPT_CONSTRUCTOR,
  RUNS_SCRIPT,
  RAW_COMMAND,
  REDIS_NAME,
  type Command,
  type Part,
} from './clients.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { calleeOf, effectiveArguments, isClient, lastName, lastValueOf, type PythonFile } from './file.ts';
import { lowerTransaction } from './transactions.ts';

const BY_NAME = /^(?:keyword_argument|dictionary_splat)$/;

/** Null if the call sends no Redis command. */
export function lowerCommand(call: Syntax, file: PythonFile): Node | null {
  const called = calleeOf(call);
  const args = effectiveArguments(call);
  const isMadeHere = called.type === 'call' && SCRIPT_CONSTRUCTOR.has(lastName(called.text));
  if (isMadeHere || file.scripts.has(lastName(called.text))) return lowerScriptCall(call, called, args, file);
  const on = field(called, 'object');
  const name = field(called, 'attribute')?.text.replace(AWAITED, '') ?? '';
  if (!on || !isClient(on, file, name)) return null;
  // A project wrapper would misread the normalised arguments, so the command goes to a stand-in client.
  const mayBeHelper =
    (file.helpers.has(name) || file.typeOf.has(on.text)) &&
    COMMANDS.has(name) &&
    REDIS_NAME.test(on.text) &&
    !/pipe/i.test(on.text);
  const { tree } = file;
  const client = (): Node => (mayBeHelper ? tree.name(on, 'redis client') : lowerExpression(on, file));
  const send = (command: string, words: readonly Node[]): Node => tree.send(call, client(), command, words);
  const all = (): Node[] => lowerAll(args, file);
  if (name === RAW_COMMAND) return send('call', all());
  // aioredis 1: `eval(text, keys=[key], args=[token])`
  if (RUNS_SCRIPT.has(name) && args[0] && argumentFor('keys', [], args))
    return lowerScriptCall(call, args[0], args.slice(1), file);
  if (RUNS_SCRIPT.has(name)) return send(name, all());
  if (SCRIPT_CONSTRUCTOR.has(name) && args[0]) return lowerExpression(args[0], file);
  const queued = lowerTransaction(call, on, name, file);
  if (queued) return queued;
  const command = COMMANDS.get(name);
  if (!command || args.length === 0) return null;
  // A set has `add`, too.
  if (name === 'add' && args.length < 2) return null;
  if (command.name === 'del' && args.every(({ type }) => !BY_NAME.test(type))) return send('del', all());
  const words = command.parts.flatMap((part) => lowerPart(part, command, args, file));
  if (command.name !== 'set') return send(command.name, words);
  const isCache = name === 'add' || (on.text === 'cache' && file.fromClients.has(on.text));
  const defaultTtl = isCache && !argumentFor('ex', command.params, args) ? ['EX', CACHE_SECONDS] : [];
  const sent = send('set', [
    ...words,
    ...defaultTtl.map((word) => tree.literal(call, word)),
    ...args.flatMap((arg) => otherOptions(arg, command, file)),
  ]);
  // A cache returns `False`, not `None`, when the key is held.
  return name === 'add' ? tree.not(call, tree.not(call, sent)) : sent;
}

/** `**options` and a wrapper's own keywords, such as `seconds=8`, may hold a TTL. */
function otherOptions(arg: Syntax, { params }: Command, file: PythonFile): Node[] {
  if (arg.type === 'dictionary_splat') return lowerAll(childrenOf(arg), file);
  const name = arg.type === 'keyword_argument' ? field(arg, 'name')?.text : undefined;
  const isKnown = name === undefined || params.some((each) => each.split('|').includes(name));
  return isKnown ? [] : [file.tree.name(arg, `option ${name}`)];
}

/** The argument for a parameter, by position or keyword. */
export function argumentFor(
  param: string,
  params: readonly string[],
  args: readonly Syntax[],
): Syntax | null {
  const names = params.find((each) => each.split('|').includes(param))?.split('|') ?? [param];
  const named = args.find((arg) => arg.type === 'keyword_argument' && names.includes(fieldText(arg, 'name')));
  if (named) return field(named, 'value');
  const place = params.findIndex((each) => each.split('|').includes(param));
  const arg = args[place];
  return arg && !BY_NAME.test(arg.type) ? arg : null;
}

function lowerPart(part: Part, { params }: Command, args: readonly Syntax[], file: PythonFile): Node[] {
  if (typeof part === 'string') {
    const given = argumentFor(part.split('|')[0] ?? part, params, args);
    return given ? [lowerExpression(given, file)] : [];
  }
  const [first] = args;
  if (!first) return [];
  if ('word' in part) return [file.tree.literal(first, part.word)];
  const given = argumentFor(part.option, params, args);
  if (!given || /^(?:None|False)$/.test(given.text)) return [];
  const word = file.tree.literal(given, part.option.toUpperCase());
  if (part.takes === 'value') {
    const { tree } = file;
    const words = [word, lowerExpression(given, file)];
    return mayBeNone(given) ? [tree.callGlobal(given, 'Array', 'option', words)] : words;
  }
  // aioredis 1 has one argument for both conditions.
  if (given.text.includes('SET_IF_EXIST')) return [file.tree.literal(given, 'XX')];
  if (given.type !== 'identifier') return [word];
  // A wrapper forwards its own flag: `nx=nx`.
  return [file.tree.choose(given, lowerExpression(given, file), word, file.tree.list(given, []))];
}

/**
 * True for `def lock(key, ttl=None)`, where the client omits the option. Module and class variables may be
 * set elsewhere.
 */
function mayBeNone(given: Syntax): boolean {
  const name = given.type === 'attribute' ? lastValueOf(given) : given;
  if (name?.type !== 'identifier') return false;
  const own = closest(name, ['function_definition'])?.text ?? '';
  return new RegExp(`\\b${name.text}(?::[^=\\n]+)? *= *None\\b`).test(own);
}

/** `unlock(keys=[key], args=[token])`, `self.unlock(keys=[key], args=[token], client=self.redis)` */
function lowerScriptCall(call: Syntax, script: Syntax, args: readonly Syntax[], file: PythonFile): Node {
  const { tree } = file;
  const lists = ['keys', 'args'].map((param) => {
    const given = argumentFor(param, ['keys', 'args'], args);
    return given ? lowerExpression(given, file) : tree.list(call, []);
  });
  return tree.send(call, tree.name(call, 'redis'), 'eval', [lowerExpression(script, file), ...lists]);
}
