/** Reads the arguments of raw commands and of script calls, in the style of any client. */
import { constant, unknown, type Value } from '../../interpreter/values.ts';
import { isModelledCommand } from '../../knowledge/commands.ts';
import { isClientName } from '../../knowledge/vocabulary.ts';
import { isResultDiscarded, lastName, type Node } from '../../syntax.ts';
import type { Command } from './server.ts';

export interface RawCommand {
  readonly name: string;
  readonly args: readonly Value[];
}

/** `call('SET', key, …)`, `sendCommand(['SET', key, …])`, `send('SET', [key, …])`; null where no command is named. */
export function readRaw(args: readonly Value[]): RawCommand | null {
  // What follows a list, such as a decoder, is an option of the client.
  const hasClientOptions = args.at(-1)?.kind === 'object' && args.at(-2)?.kind === 'list';
  const words = (hasClientOptions ? args.slice(0, -1) : args).flatMap((arg) =>
    arg.kind === 'list' ? arg.items : [arg],
  );
  // A cluster client takes the key and a read-only flag before the command.
  const start = words.findIndex(
    (word) => word.kind === 'constant' && typeof word.value === 'string' && /^[A-Z_]+$/i.test(word.value),
  );
  const name = words[start];
  if (start < 0 || start > 2 || name?.kind !== 'constant') return null;
  return { name: String(name.value).toLowerCase(), args: words.slice(start + 1) };
}

/**
 * The name and the arguments in ioredis's `sendCommand(new Command('set', [key, …]))`. The object stays unread if the reply may go to
 * its callback or its `promise`, where the run would not see it being tested.
 */
export function unwrapCommandObject(args: readonly Value[], site: Node): readonly Value[] {
  const [command] = args;
  if (command?.kind !== 'unknown' || command.path.slice(-2).join('.') !== 'Command.new') return args;
  const [name, words, , callback] = command.from;
  const isInline = site.type === 'CallExpression' && site.arguments[0]?.type === 'NewExpression';
  const mayReplyElsewhere = !!callback || (!isInline && isResultDiscarded(site));
  return name && words?.kind === 'list' && !mayReplyElsewhere ? [name, words] : args;
}

/** Matches a wrapper's own option for NX, as in `set(key, value, { ifNotExists: true })`. Its reply may have any form. */
export const hasCustomNxOption = ([, , options]: readonly Value[]): boolean =>
  options?.kind === 'object' &&
  [...options.properties].some(([name, value]) =>
    (isOff(value) ? /over(?:ride|write)$/i : /(?:notexists?|ifabsent|ifmissing|onlynew)$/i).test(name),
  );

/** True for `set(key, token, ...OPTIONS)`, if the run has seen no NX and does not know that list. */
export const spreadsUnreadOptions = (command: Command): boolean =>
  isPlainSet(command) && command.activation.run.openSpreads.has(command.site);

/** True if a write has an option that the model cannot read, or does not know. */
export const hasUnreadOption = ({ effects }: Command): boolean =>
  effects.some(({ kind, hasUnknownOption }) => hasUnknownOption && (kind === 'write' || kind === 'acquire'));

const isPlainSet = ({ name, effects }: Command): boolean =>
  name === 'set' && effects.some(({ kind }) => kind === 'write');

export const isAbsent = (value: Value): boolean =>
  value.kind === 'constant' && (value.value ?? null) === null;

export const isOff = (value: Value): boolean => value.kind === 'constant' && !value.value;

/** Stands for an option such as `ttl` or `expireIn`, which one store reads as seconds and another as milliseconds. */
export const TTL_OF_UNKNOWN_UNIT: Value = constant('TTL');

export interface ScriptCall {
  readonly script: Value;
  readonly keys: readonly Value[];
  readonly args: readonly Value[];
}

/** `eval(S, 1, key, token)`, `eval(S, { keys, arguments })`, `eval(S, [key], [token])`. */
export function readEval([script, second, ...rest]: readonly Value[]): ScriptCall | null {
  if (!script) return null;
  if (script.kind === 'list') return readEval([...script.items, ...(second ? [second] : []), ...rest]);
  if (!second) return { script, keys: [], args: [] };
  return { script, ...readKeys(second, rest) };
}

/** node-redis spreads `arguments`, so of a token without brackets the script gets one character at a time. */
const spreadIfText = (value: Value | undefined): Value | undefined =>
  value?.kind === 'fresh' || value?.kind === 'template'
    ? unknown(`${value.id}[0]`, 'member', { name: '0', from: [value] })
    : value;

/** @param first the number of keys, the keys, or an object with keys and arguments */
export function readKeys(first: Value, rest: readonly Value[]): Pick<ScriptCall, 'keys' | 'args'> {
  const itemsOf = (value: Value | undefined): readonly Value[] =>
    value?.kind === 'list' ? value.items : value ? [value] : [];
  if (first.kind === 'object') {
    const { properties } = first;
    return {
      keys: itemsOf(properties.get('keys') ?? properties.get('KEYS')),
      args: itemsOf(
        spreadIfText(properties.get('arguments')) ?? properties.get('args') ?? properties.get('argv'),
      ),
    };
  }
  if (first.kind === 'list') {
    // ioredis spreads an array that starts with the number of keys.
    const [count, ...others] = first.items;
    return count && isCount(count)
      ? readKeys(count, [...others, ...rest])
      : { keys: first.items, args: itemsOf(rest[0]) };
  }
  const words = rest.flatMap((value) => itemsOf(value));
  const count = countOf(first);
  return { keys: words.slice(0, count), args: words.slice(count) };
}

export const isCount = (value: Value): boolean =>
  value.kind === 'constant'
    ? /^\d+$/.test(String(value.value))
    : value.kind === 'unknown' && value.name === 'length';

/** `2`, `keys.length` */
function countOf(given: Value): number {
  const [of] = given.kind === 'unknown' ? given.from : [];
  if (of?.kind === 'list') return of.items.length;
  return given.kind === 'constant' && !Number.isNaN(Number(given.value)) ? Number(given.value) : 1;
}

/** `ninvoke(client, 'setnx', key, value)`, `promised(client, client.setnx, key, value)`: the method that a helper is asked to call. */
export function delegatedMethod(call: Node): string | null {
  if (call.type !== 'CallExpression' || call.arguments.length < 3) return null;
  const [client, method] = call.arguments;
  const name =
    method?.type === 'Literal'
      ? String(method.value)
      : method?.type === 'MemberExpression' && lastName(method);
  return client && name && isModelledCommand(name) && isClientName(lastName(client)) ? name : null;
}

/** An argument as a keyword; empty if it is not constant. */
export const wordOf = (value: Value | undefined): string =>
  value?.kind === 'constant' ? String(value.value).toUpperCase() : '';
