/** Builds and inspects symbolic values. Sizes are bounded: a value that keeps growing becomes unknown. */
import type {
  Constant,
  Fresh,
  FreshSource,
  Instance,
  List,
  Primitive,
  Reply,
  Request,
  Unknown,
  Value,
  Native,
} from './value-kinds.ts';
import type { Guess } from './values.ts';

export type * from './value-kinds.ts';

const MAX_ID_LENGTH = 240;
const MAX_PARTS = 64;
/** Longer strings become unknown. */
export const MAX_STRING_LENGTH = 10_000;

/** The 32-bit FNV-1a hash. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

/** Shortens a long id to its start and a hash. */
export const boundedId = (id: string): string =>
  id.length <= MAX_ID_LENGTH ? id : `${id.slice(0, MAX_ID_LENGTH / 2)}…${hashOf(id).toString(36)}`;

export const constant = (value: Primitive): Constant => ({
  kind: 'constant',
  id:
    typeof value === 'string'
      ? boundedId(`"${value}"`)
      : typeof value === 'bigint'
        ? `${value}n`
        : String(value),
  value,
});

export const UNDEFINED = constant(undefined);
export const NULL = constant(null);
export const TRUE = constant(true);
export const FALSE = constant(false);
export const bool = (value: boolean): Constant => (value ? TRUE : FALSE);

const NONE: readonly never[] = [];

export const unknown = (
  id: string,
  origin: Unknown['origin'],
  more: Partial<Omit<Unknown, 'kind' | 'id' | 'origin'>> = {},
): Unknown => ({
  kind: 'unknown',
  id: boundedId(`‹${id}›`),
  origin,
  name: more.name ?? '',
  path: more.path ?? NONE,
  module: more.module ?? null,
  from: more.from ?? NONE,
  predicate: more.predicate,
  guess: more.guess,
});

export const fresh = (
  source: FreshSource,
  siteId: string,
  created: Fresh['created'],
  by: Request = 'A',
): Fresh => ({
  kind: 'fresh',
  id: `#${by}:${source}:${siteId}`,
  source,
  created,
  by,
});

export const clientReply = (success: boolean, variants: readonly Primitive[]): Reply => ({
  kind: 'reply',
  id: `${success ? 'yes' : 'no'}(${variants.join('|')})`,
  variants,
  success,
});

export const isUndefined = (value: Value): boolean => value.kind === 'constant' && value.value === undefined;

export const plainObject = (
  id: string,
  properties: Iterable<readonly [string, Value]> = [],
  proto: Value | null = null,
): Instance => ({ kind: 'object', id, properties: new Map(properties), proto, open: false });

/** An own property of a known object, read without calling a getter. */
export const propertyIn = (value: Value | undefined, name: string): Value | undefined =>
  value?.kind === 'object' ? value.properties.get(name) : undefined;

export const nativeFunction = (id: string, call: Native['call']): Native => ({ kind: 'native', id, call });

export const MAX_LIST_LENGTH = 1_000;

/** Cuts an overlong list; its remaining items then stand for the rest. */
export function boundList(list: List): List {
  if (list.items.length > MAX_LIST_LENGTH) {
    list.items.length = MAX_LIST_LENGTH;
    list.open = true;
  }
  return list;
}

export const listOf = (id: string, items: Iterable<Value>, open = false): List =>
  boundList({ kind: 'list', id, items: [...items], open });

/** Concatenates values, merging adjacent constants. */
export function concat(parts: readonly Value[]): Value {
  const joined: Value[] = [];
  for (const value of parts)
    for (const part of value.kind === 'template' ? value.parts : [value]) {
      const last = joined.at(-1);
      const string = part.kind === 'constant' ? String(part.value) : null;
      if (string === null) joined.push(part);
      else if (last?.kind === 'constant') joined[joined.length - 1] = constant(String(last.value) + string);
      else if (string !== '') joined.push(constant(string));
    }
  const [only] = joined;
  if (!only) return constant('');
  if (joined.length === 1 && only.kind === 'constant')
    return String(only.value).length > MAX_STRING_LENGTH ? unknown(only.id, 'computed') : only;
  const id = joined.map((part) => part.id).join('+');
  if (joined.length > MAX_PARTS) return unknown(id, 'computed', { from: joined.slice(0, MAX_PARTS) });
  return { kind: 'template', id: boundedId(`(${id})`), parts: joined };
}

/** Reduces `${token}` to `token`, since Redis stores both as the same string. */
export const unwrapTemplate = (value: Value): Value =>
  value.kind === 'template' && value.parts.length === 1 ? (value.parts[0] ?? value) : value;

/** Values share their parts, so a walk without this limit can take exponential time. */
const MAX_VISITS = 2_000;

/** Tests a value and its parts, depth first, until one passes or a limit is reached. */
export function somePart(
  value: Value,
  test: (part: Value) => boolean,
  childrenOf: (part: Value) => Iterable<Value> | null,
  maxDepth = MAX_PARTS,
): boolean {
  if (value.kind === 'constant') return test(value);
  let visits = 0;
  const visit = (part: Value, depth: number): boolean => {
    if (test(part)) return true;
    for (const child of (depth < maxDepth ? childrenOf(part) : null) ?? NONE) {
      if (++visits > MAX_VISITS) return false;
      if (visit(child, depth + 1)) return true;
    }
    return false;
  };
  return visit(value, 0);
}

/** True if a structure is too large to copy or print. */
export function isOversized(value: Value): boolean {
  let size = 0;
  return somePart(
    value,
    () => ++size > MAX_VISITS,
    (part) => (part.kind === 'collection' ? [...part.entries.values()].flat() : partsOf(part)),
  );
}

/** The atoms of a value: the parts of a template or structure, and the inputs of a computed value. */
export function leavesOf(value: Value): Value[] {
  const leaves: Value[] = [];
  const collect = (part: Value): boolean => {
    if (!partsOf(part)) leaves.push(part);
    return false;
  };
  somePart(value, collect, partsOf, 5);
  return leaves;
}

/** True if the value holds an object into which an unknown one was spread. Those properties are not among its leaves. */
export const hasUnknownSpread = (value: Value): boolean =>
  somePart(value, (part) => part.kind === 'object' && !!part.spread, partsOf);

/** True if the run has guessed what the value is made of, and not merely how it got here. */
export const isApproximate = ({ guess }: Value): boolean =>
  !!guess && guess.kind !== 'call' && guess.kind !== 'relay' && guess.kind !== 'result';

/** True if the guess has yielded the value, or something that the value was computed from. */
export const restsOn = (value: Value, guess: Guess): boolean =>
  somePart(value, (part) => isSameGuess(part.guess, guess), inputsOf, 8);

/** A replay records its guesses anew, but may be given a value of the first run, such as the key that it starts with. */
const isSameGuess = (a: Guess | undefined, b: Guess): boolean =>
  a === b || (a?.site === b.site && a.eventIndex === b.eventIndex && a.activation.run !== b.activation.run);

/** True for an argument that an entry received from its unknown caller. */
export const isParameter = (value: Value | undefined): boolean =>
  value?.kind === 'unknown' && value.origin === 'parameter';

export function partsOf(value: Value): Iterable<Value> | null {
  switch (value.kind) {
    case 'template':
      return value.parts;
    case 'list':
      return value.items;
    case 'object':
      return value.properties.values();
    case 'promise':
      return [value.value];
    case 'unknown':
      return value.origin === 'computed' && !isApproximate(value) && value.from.length > 0
        ? value.from
        : null;
    default:
      return null;
  }
}

/** True if the value contains a generated part, such as a UUID or a timestamp. */
export const hasFresh = (value: Value): boolean => leavesOf(value).some(({ kind }) => kind === 'fresh');

/** The value's truthiness; null if unknown. */
export function truth(value: Value): boolean | null {
  switch (value.kind) {
    case 'constant':
      return Boolean(value.value);
    case 'reply': {
      const [first, ...others] = value.variants.map(Boolean);
      return first !== undefined && others.every((other) => other === first) ? first : null;
    }
    case 'template':
      return value.parts.some((part) => part.kind === 'fresh' || part.kind === 'constant') || null;
    case 'unknown':
      return (
        isTime(value) || isPieceOfRandom(value) || hasPositiveFloor(value) || isJsonOfObject(value) || null
      );
    default:
      return true;
  }
}

const isJsonOfObject = ({ name, from: [given] }: Unknown): boolean =>
  name === 'JSON.stringify' && (given?.kind === 'object' || given?.kind === 'list');

/** As in `Math.max(ttl, 1)`. Its other operands are taken to be numbers. */
const hasPositiveFloor = ({ origin, name, from }: Unknown): boolean =>
  origin === 'computed' &&
  name === 'Math.max' &&
  from.some((part) => part.kind === 'constant' && Number(part.value) > 0);

/** As in `Math.random().toString(36).slice(2)`. */
const isPieceOfRandom = ({ origin, name, from: [whole, ...bounds] }: Unknown): boolean =>
  origin === 'computed' &&
  /^(?:slice|substr(?:ing)?)$/.test(name) &&
  whole?.kind === 'fresh' &&
  bounds.every(({ kind }) => kind === 'constant');

/** A `Date`, or a time after the clock's. */
const isTime = ({ origin, name, from }: Unknown): boolean =>
  origin === 'computed' && (name === 'new Date' || (name === '+' && from.some(isClock)));

/** Null if unknown. */
export function isNullish(value: Value): boolean | null {
  switch (value.kind) {
    case 'constant':
      return value.value === null || value.value === undefined;
    case 'reply':
      return value.variants.every((variant) => variant === null || variant === undefined);
    case 'unknown':
      return null;
    default:
      return false;
  }
}

/** Identifies a value by its contents, to compare what two runs pass to external code. */
export function fingerprint(value: Value, depth = 3, budget = { visits: MAX_VISITS }): string {
  if (depth === 0 || --budget.visits < 0) return '…';
  let text = '';
  switch (value.kind) {
    case 'object':
      for (const [name, item] of value.properties)
        text += `${text && ','}${name}:${fingerprint(item, depth - 1, budget)}`;
      return boundedId(`{${text}}`);
    case 'list':
      for (const item of value.items) text += (text && ',') + fingerprint(item, depth - 1, budget);
      return boundedId(`[${text}]`);
    case 'promise':
      // The receiver cannot see the result yet.
      return '~';
    default:
      return value.id;
  }
}

/** The index of an unknown item of a list, such as 0 for `keys[0]`; null for any other value. */
export function itemIndexOf({ id }: Value): number | null {
  const match = /\[(\d+)\]›$/.exec(id);
  return match && Number(match[1]);
}

export const isListItem = (value: Value): boolean => itemIndexOf(value) !== null;

export const derivesFromListItem = (value: Value): boolean => somePart(value, isListItem, inputsOf, 8);

/** True if a generated value comes from this call, or from one below it. Its id holds the call path that has made it. */
export const isMadeIn = ({ id }: Value, callPath: string): boolean => id.includes(callPath);

export const derivesFrom = (value: Value, source: Value): boolean =>
  somePart(value, ({ id }) => id === source.id, inputsOf, 8);

function inputsOf(value: Value): Iterable<Value> | null {
  if (value.kind === 'unknown') return value.from;
  return value.kind === 'template' || value.kind === 'object' ? partsOf(value) : null;
}

export const fingerprintAll = (values: readonly Value[]): string =>
  values.map((value) => fingerprint(value)).join();

/** The result of a pure function. Calls that are spelled alike give the same value. */
export const computedBy = (call: string, name: string, from: readonly Value[]): Unknown =>
  unknown(boundedId(call), 'computed', { name, from });

/** True for a reading of the clock. */
/** True for the result of a call that was not read. It may be a slow promise. */
export const isCallResult = (value: Value): boolean => value.kind === 'unknown' && value.origin === 'result';

export const isClock = (value: Value): value is Fresh & { source: 'clock' } =>
  value.kind === 'fresh' && value.source === 'clock';
