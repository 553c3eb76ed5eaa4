/** Normalises the argument styles of Redis clients to the arguments that the server receives. */
import { keyOfName, nameOfKey } from '../../interpreter/keys.js';
import { constant, unknown, type Value } from '../../interpreter/values.js';
import { keywordOfCondition, SET_OPTIONS } from '../../knowledge/clients.js';
import { commandSpec, isModelledCommand, TTL_OPTIONS } from '../../knowledge/commands.js';
import { unitInName } from '../../knowledge/durations.js';
import { isClientName, isDurationName } from '../../knowledge/vocabulary.js';
import { isResultDiscarded, lastName, type Node } from '../../syntax.js';
import type { Command } from './server.js';

export interface RawCommand {
  readonly name: string;
  readonly args: readonly Value[];
}

/** `call('SET', key, …)`, `sendCommand(['SET', key, …])`, `send('SET', [key, …])`; null where no command is named. */
export function readRaw(args: readonly Value[]): RawCommand | null {
  const words = args.flatMap((arg) => (arg.kind === 'list' ? arg.items : [arg]));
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

/** Spreads lists, and converts option objects to keywords. */
const flatten = (args: readonly Value[]): Value[] =>
  args.flatMap((arg) =>
    arg.kind === 'list' ? flatten(arg.items) : arg.kind === 'object' ? optionWords(arg) : [arg],
  );

/** Flattens a command's arguments. An object is read as options, unless it is the value, or the keys and values of an MSET. */
export const wireArguments = (name: string, args: readonly Value[]): Value[] =>
  args.flatMap((arg, index) => {
    if (arg.kind === 'object' && name.startsWith('mset'))
      return [...arg.properties].flatMap(([key, value]) => [arg.keys?.get(key) ?? keyOfName(key), value]);
    return index === commandSpec(name)?.valueAt && arg.kind === 'object' ? [arg] : flatten([arg]);
  });

/** Matches a wrapper's own option for NX, as in `set(key, value, { ifNotExists: true })`. Its reply may have any form. */
export const hasCustomNxOption = ([, , options]: readonly Value[]): boolean =>
  options?.kind === 'object' &&
  [...options.properties].some(([name, value]) =>
    (isOff(value) ? /over(?:ride|write)$/i : /(?:notexists?|ifabsent|ifmissing|onlynew)$/i).test(name),
  );

export const hasNxOption = (args: readonly Value[]): boolean =>
  flatten(args.slice(2)).some((arg) => wordOf(arg) === 'NX');

/** True for `set(key, token, ...OPTIONS)`, if the run has seen no NX and does not know that list. */
export const spreadsUnreadOptions = (command: Command): boolean =>
  isPlainSet(command) && command.activation.run.openSpreads.has(command.site);

/** True if such a SET has an unknown value in the place of a keyword. A wrapper's `set(key, value, ttl)` has none. */
export const hasUnreadOption = (command: Command): boolean =>
  isPlainSet(command) &&
  command.args.some((arg, index, args) => index > 1 && !takesAmount(args[index - 1]) && mayBeOption(arg));

const isPlainSet = ({ name, effects }: Command): boolean =>
  name === 'set' && effects.some(({ kind }) => kind === 'write');

const takesAmount = (word: Value | undefined): boolean =>
  word === TTL_OF_UNKNOWN_UNIT || TTL_OPTIONS.has(wordOf(word));

const mayBeOption = (value: Value): boolean =>
  value.kind === 'unknown' &&
  (value.origin !== 'computed' || !!value.guess) &&
  !isDurationName(value.name) &&
  !unitInName(value.name);

const isOff = (value: Value): boolean => value.kind === 'constant' && !value.value;

/** A wrapper may spell a client's option in its own case. */
const OPTIONS_IN_ANY_CASE = new Map([...SET_OPTIONS].map(([name, option]) => [name.toUpperCase(), option]));

/** Converts any client's option object to Redis keywords. */
function optionWords(options: Extract<Value, { kind: 'object' }>): Value[] {
  const isOpen =
    options.open ||
    !!options.spread ||
    [...options.properties.keys()].some((name) => keyOfName(name).kind !== 'constant');
  const hidden = isOpen ? [unknown(`options of ${options.id}`, 'parameter', { name: 'options' })] : [];
  const groups = [...options.properties].map(([name, value]): Value[] => {
    if (isOff(value)) return [];
    const option = name.toUpperCase();
    const known = OPTIONS_IN_ANY_CASE.get(option);
    switch (known?.kind) {
      case 'flag':
        return [constant(known.keyword)];
      case 'amount':
        return [constant(known.keyword), value];
      case 'condition':
        return [keywordOfCondition(nameOfKey(value)) ?? []].flat().map(constant);
      case 'expiry':
        return expiryWords(value);
      default:
        if (option === 'MATCH' || option === 'TYPE') return [constant(option), value];
        return /^(?:TTL|EXPIR)/.test(option) ? [keywordOfTtl(option), value] : [];
    }
  });
  // Code for several versions spells an option twice, and each version reads one.
  const distinct = new Map(groups.map((words) => [words[0]?.id, words]));
  return [...[...distinct.values()].flat(), ...hidden];
}

/** Stands for an option such as `ttl` or `expireIn`, which one store reads as seconds and another as milliseconds. */
export const TTL_OF_UNKNOWN_UNIT: Value = constant('TTL');

const keywordOfTtl = (option: string): Value =>
  /MS$|MILLI/.test(option) ? constant('PX') : option.includes('SEC') ? constant('EX') : TTL_OF_UNKNOWN_UNIT;

/** `{ type: 'PX', value: ms }`, `{ type: TimeUnit.Milliseconds, count: ms }` or a number. */
function expiryWords(value: Value): Value[] {
  // Devvit takes the time at which the key expires.
  if (value.kind === 'unknown' && value.name === 'new Date') return [constant('PXAT'), value];
  if (value.kind !== 'object') return [constant('EX'), value];
  const type = value.properties.get('type');
  const amount = value.properties.get('value') ?? value.properties.get('count') ?? constant('?');
  return [constant(type && /^"?px|milli/i.test(type.id.replace(/^‹.*\./, '')) ? 'PX' : 'EX'), amount];
}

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

const isCount = (value: Value): boolean =>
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
