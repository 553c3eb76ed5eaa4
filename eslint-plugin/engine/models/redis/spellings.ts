/**
 * Converts the arguments of a client's method to those that the server receives.
 *
 *     delEx(key, { condition: 'IFEQ', matchValue: token })      DELEX key IFEQ token
 *     hSetEx(hash, { [field]: token }, { mode: 'FNX' })         HSETEX hash FNX FIELDS 1 field token
 */
import { isUnknownKey, keyOfName } from '../../interpreter/keys.ts';
import { constant, propertyIn, unknown, type Value } from '../../interpreter/values.ts';
import {
  hasMethod,
  isClientPackage,
  keywordOfChoice,
  libraryOfPackage,
  propertiesOf,
  spellingsOf,
  UPSTASH_HSETEX,
  type OptionProperties,
  type Spelling,
} from '../../knowledge/clients.ts';
import { commandSpec, TTL_OPTIONS } from '../../knowledge/commands.ts';
import { comparisonOf } from '../../knowledge/options.ts';
import { isAbsent, isCount, isOff, TTL_OF_UNKNOWN_UNIT, wordOf } from './arguments.ts';
import type { ClientVersion } from './replies.ts';

type Instance = Extract<Value, { kind: 'object' }>;

export interface SpelledCommand {
  readonly args: readonly Value[];
  /** True if an options object has a property that the model does not know, or if the client may not send what is written. */
  readonly hasUnknownOption: boolean;
}

/** @param client null for a raw command, whose form is the same in every client */
export function readSpelling(
  name: string,
  written: readonly Value[],
  client: ClientVersion | null = null,
): SpelledCommand {
  const reader = new Reader(propertiesOf(name));
  const known = client?.name && isClientPackage(client.name) ? client.name : null;
  if (!known || !client)
    return { args: reader.readCommand(name, written), hasUnknownOption: reader.hasUnknownProperty };
  const spellings = spellingsOf(libraryOfPackage(known), client.major ?? (name === 'set' ? 4 : Infinity));
  // A client that takes its options as an object finds none in their JSON text.
  const isPlainSet = name === 'set' && !spellings.includes('positional') && isJson(written[2]);
  const args = reader.readCommand(name, isPlainSet ? written.slice(0, 2) : written);
  const words = args.slice(2).map(wordOf);
  // `no-dialect-mismatch` judges the spelling of any other SET.
  const dependsOnSpelling =
    name === 'set' ? words.some((word) => comparisonOf(word)) : HAVE_SPELLINGS.has(name);
  const isMisspelt =
    dependsOnSpelling && [...reader.spellings].some((one) => !one || !spellings.includes(one));
  // A known client drops a property that it does not know, which leaves a SET with NX and a TTL as it is.
  const isWhole = name === 'set' && words.includes('NX') && words.some((word) => TTL_OPTIONS.has(word));
  return {
    args,
    hasUnknownOption:
      isMisspelt || !hasMethod(known, client.major, name) || (reader.hasUnknownProperty && !isWhole),
  };
}

const isJson = (value: Value | undefined): boolean =>
  value?.kind === 'unknown' ? value.name === 'JSON.stringify' : wordOf(value).startsWith('{');

const HAVE_SPELLINGS: ReadonlySet<string> = new Set(['delex', 'hsetex', 'msetex']);

export const hasNxOption = (args: readonly Value[]): boolean =>
  args.length > 2 && readSpelling('set', args).args.some((arg, at) => at > 1 && wordOf(arg) === 'NX');

class Reader {
  /** The spellings in which options were written. Null stands for a name that only a wrapper has. */
  readonly spellings = new Set<Spelling | null>();
  hasUnknownProperty = false;
  private readonly properties: OptionProperties;

  constructor(properties: OptionProperties) {
    this.properties = properties;
  }

  readCommand(name: string, args: readonly Value[]): Value[] {
    const [first, second, third] = args;
    if (name === 'hsetex' && first && second && holdsPairs(second))
      return [first, ...this.readFields(second, third)];
    if (name === 'msetex' && first && holdsPairs(first))
      return [...this.countPairs(first), ...this.flatten(args.slice(1), true)];
    const { valueAt } = commandSpec(name) ?? {};
    const optionsFrom = name === 'set' ? 2 : 1;
    return args.flatMap((arg, index) => {
      if (arg.kind === 'object' && name.startsWith('mset') && index === 0) return listPairs(arg);
      if (arg.kind === 'object' && index === valueAt) return [arg];
      // node-redis' `getEx(key, { type: 'PX', value })`
      if (name === 'getex' && propertyIn(arg, 'type')) return this.readExpiry(arg);
      return this.flatten([arg], index >= optionsFrom);
    });
  }

  private flatten(args: readonly Value[], areOptions: boolean): Value[] {
    return args.flatMap((arg) => {
      if (arg.kind === 'list') return this.flatten(arg.items, areOptions);
      if (arg.kind === 'object') return this.readObject(arg, this.properties);
      if (areOptions && !isAbsent(arg)) this.spellings.add('positional');
      return [arg];
    });
  }

  /** Upstash takes the options before the fields, and the other clients after them. */
  private readFields(second: Value, third: Value | undefined): Value[] {
    const isUpstash =
      !!third &&
      second.kind === 'object' &&
      [...second.properties.keys()].every((name) => UPSTASH_HSETEX.has(name));
    const options = isUpstash
      ? this.readObject(second, UPSTASH_HSETEX)
      : this.flatten(third ? [third] : [], true);
    return [...options, constant('FIELDS'), ...this.countPairs(isUpstash ? third : second)];
  }

  /** The pairs with their number before them, which the client adds. */
  private countPairs(pairs: Value): Value[] {
    const words = listPairs(pairs);
    return [constant(Math.ceil(words.length / 2)), ...words];
  }

  private readObject(options: Instance, known: OptionProperties): Value[] {
    const { properties, open, spread, id } = options;
    const isOpen = open || !!spread || [...properties.keys()].some(isUnknownKey);
    const hidden = isOpen ? [unknown(`options of ${id}`, 'parameter', { name: 'options' })] : [];
    const groups = [...properties].map(([name, value]) =>
      isAbsent(value) ? [] : this.readProperty(name, value, options, known),
    );
    // Code for several versions spells an option twice, and each version reads one.
    const distinct = new Map(groups.map((words) => [words[0]?.id, words]));
    return [...[...distinct.values()].flat(), ...hidden];
  }

  private readProperty(name: string, value: Value, options: Instance, known: OptionProperties): Value[] {
    const upper = name.toUpperCase();
    // A wrapper may spell a client's option in its own case.
    const option = known.get(name) ?? [...known].find(([other]) => other.toUpperCase() === upper)?.[1];
    const isTtl = !option && known.has('EX') && /^(?:TTL|EXPIR)/.test(upper);
    if (!option && !isTtl) return this.giveUp();
    if (isOff(value) && option?.kind !== 'operand') return [];
    this.spellings.add(known.get(name)?.spelling ?? null);
    switch (option?.kind) {
      case undefined:
        return [keywordOfTtl(upper), value];
      case 'flag':
        return [constant(option.keyword)];
      case 'amount':
        return [constant(option.keyword), value];
      case 'condition': {
        const keyword = readChoice(value);
        if (!comparisonOf(keyword)) return [keyword ? constant(keyword) : value];
        const operand = options.properties.get(option.operand ?? '');
        return operand && !isAbsent(operand) ? [constant(keyword), operand] : this.giveUp();
      }
      case 'operand':
        return comparisonOf(readChoice(options.properties.get(option.of))) ? [] : this.giveUp();
      case 'expiry':
        return this.readExpiry(value);
      case 'nested':
        return value.kind === 'object' ? this.readObject(value, option.properties) : this.giveUp();
      case 'ignored':
        return [];
    }
  }

  /** `{ type: 'PX', value: ms }`, `{ type: TimeUnit.Milliseconds, count: ms }`, `'KEEPTTL'` or a number. */
  private readExpiry(expiry: Value): Value[] {
    // Devvit takes the time at which the key expires.
    if (expiry.kind === 'unknown' && expiry.name === 'new Date') return [constant('PXAT'), expiry];
    const keyword = readChoice(expiry.kind === 'object' ? expiry.properties.get('type') : expiry);
    if (keyword === 'KEEPTTL' || keyword === 'PERSIST') return [constant(keyword)];
    if (expiry.kind !== 'object') return [constant('EX'), expiry];
    const amount = ['value', 'count', 'duration'].map((name) => expiry.properties.get(name)).find(Boolean);
    if (!amount) return this.giveUp();
    return [keyword ? constant(keyword) : TTL_OF_UNKNOWN_UNIT, amount];
  }

  private giveUp(): [] {
    this.hasUnknownProperty = true;
    return [];
  }
}

/** The keyword for a text, or for a member of a client's enum. */
function readChoice(value: Value | undefined): string | undefined {
  if (value?.kind === 'unknown') return value.origin === 'member' ? keywordOfChoice(value.name) : undefined;
  return keywordOfChoice(wordOf(value));
}

const keywordOfTtl = (option: string): Value =>
  /MS$|MILLI/.test(option) ? constant('PX') : option.includes('SEC') ? constant('EX') : TTL_OF_UNKNOWN_UNIT;

/** False for a list that ioredis spreads into the words of the command. */
function holdsPairs(value: Value): boolean {
  if (value.kind !== 'list') return value.kind === 'object' || value.kind === 'collection';
  const [first] = value.items;
  return !!first && !isCount(first) && !value.items.some((item) => wordOf(item) === 'FIELDS');
}

/** Each name and its value, from an object, a Map, a flat list, or a list of pairs or of GLIDE's `{ field, value }`. */
function listPairs(pairs: Value): Value[] {
  if (pairs.kind === 'collection') return [...pairs.entries.values()].flat();
  if (pairs.kind === 'object')
    return [...pairs.properties].flatMap(([key, value]) => [pairs.keys?.get(key) ?? keyOfName(key), value]);
  if (pairs.kind !== 'list') return [pairs];
  return pairs.items.flatMap((item) => {
    const [field, value] = [propertyIn(item, 'field'), propertyIn(item, 'value')];
    return field && value ? [field, value] : item.kind === 'list' ? item.items : [item];
  });
}
