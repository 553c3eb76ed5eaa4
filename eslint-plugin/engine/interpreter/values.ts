/**
 * What an expression can be while code runs without its surroundings: known, made on the spot, or a name for something unknown.
 *
 * Two values are the same exactly when their `id` is. Ids are built from places in the source, so a value of one run can be
 * compared with a value of another. They have a longest length: a value that grows without end becomes an unknown one.
 */
import type { ClassNode, FunctionNode, Node } from '../syntax.js';
import type { Scope } from './scope.js';

export type Primitive = string | number | bigint | boolean | null | undefined;

/** Whose value it is: that of the request that we follow, or of the second one. */
export type Request = 'A' | 'B';

export interface Constant {
  readonly kind: 'constant';
  readonly id: string;
  readonly value: Primitive;
}

/** Something from outside: a parameter, an import, what a call of somebody else's function brings. Equal to itself. */
export interface Unknown {
  readonly kind: 'unknown';
  readonly id: string;
  /** The last word of its name in the source; `''` where it has none. */
  readonly name: string;
  /** The names that lead to it from a global or an import: `['crypto', 'randomUUID']`. */
  readonly path: readonly string[];
  /** The module that it was imported from. */
  readonly module: string | null;
  readonly origin: 'parameter' | 'import' | 'global' | 'field' | 'member' | 'result' | 'computed' | 'state';
  /** What it was made from. */
  readonly from: readonly Value[];
  /** What holds when it is true, for the result of a comparison. */
  readonly predicate?: Predicate | undefined;
}

/** `left` and `right` are the same, or `of` is falsy. */
type Predicate =
  | { readonly kind: 'same'; readonly left: Value; readonly right: Value }
  | { readonly kind: 'not'; readonly of: Value };

/** What kind of thing was made on the spot. Only `unique` is like no other in any process. */
export type FreshSource = 'unique' | 'random' | 'clock' | 'counter' | 'pid' | 'host';

export interface Fresh {
  readonly kind: 'fresh';
  readonly id: string;
  readonly source: FreshSource;
  /** Once, when the module was loaded or its object made, or anew in each request. */
  readonly created: 'once' | 'perRequest';
  readonly by: Request;
}

/** A text of which some parts are unknown. */
interface Template {
  readonly kind: 'template';
  readonly id: string;
  readonly parts: readonly Value[];
}

/** An answer that clients spell differently: one of a few constants, all of which mean the same. */
export interface Reply {
  readonly kind: 'reply';
  readonly id: string;
  readonly variants: readonly Primitive[];
  /** Did what was asked for happen? */
  readonly success: boolean;
}

export interface Instance {
  readonly kind: 'object';
  readonly id: string;
  readonly properties: Map<string, Value>;
  /** What it inherits from: the `prototype` of a class or function. */
  proto: Value | null;
  /** Properties that were not seen may exist: they came from something unknown. */
  open: boolean;
  /** That unknown, for `{ ...order }`. */
  spread?: Unknown;
}

/** A property that runs code when it is read or written. Only found among properties: reading one brings what `get` returns. */
export interface Accessor {
  readonly kind: 'accessor';
  readonly id: string;
  readonly get: Function | Native | null;
  readonly set: Function | null;
  /** A plain field whose value is computed on the first read. A write replaces it. */
  readonly isLazyField?: boolean;
}

export interface List {
  readonly kind: 'list';
  readonly id: string;
  readonly items: Value[];
  /** The items stand for any number of their like. */
  open: boolean;
}

/** A Map or a Set: by the id of the key. */
export interface Collection {
  readonly kind: 'collection';
  readonly id: string;
  readonly type: 'Map' | 'Set';
  readonly entries: Map<string, readonly [key: Value, value: Value]>;
  /** More may be in it than was seen. */
  open: boolean;
}

export interface Function {
  readonly kind: 'function';
  readonly id: string;
  readonly node: FunctionNode;
  readonly scope: Scope;
  readonly properties: Map<string, Value>;
  /** What `fn.bind(self, …args)` has fixed. */
  readonly bound?: { readonly self: Value; readonly args: readonly Value[] };
}

/** A function that the world brings along. */
export interface Native {
  readonly kind: 'native';
  readonly id: string;
  readonly call: (args: readonly Value[], site: Node, self: Value, scope: Scope) => Value;
}

export interface Class {
  readonly kind: 'class';
  readonly id: string;
  readonly node: ClassNode;
  readonly scope: Scope;
  readonly parent: Value | null;
  readonly statics: Map<string, Value>;
  /** Its methods, and those of the classes above as `model`. */
  readonly prototype: Instance;
}

export interface Promised {
  readonly kind: 'promise';
  readonly id: string;
  state: 'pending' | 'fulfilled' | 'rejected';
  value: Value;
  readonly waiting: (() => void)[];
}

export type Value =
  | Constant
  | Unknown
  | Fresh
  | Template
  | Reply
  | Instance
  | Accessor
  | List
  | Collection
  | Function
  | Native
  | Class
  | Promised;

const MAX_ID_LENGTH = 240;
const MAX_PARTS = 64;
/** A known text that is longer becomes an unknown one. */
export const MAX_STRING_LENGTH = 10_000;

/** An id of bounded length: of a long one, its start and a number made of the rest (FNV-1a). */
export function boundedId(id: string): string {
  if (id.length <= MAX_ID_LENGTH) return id;
  let hash = 0x811c9dc5;
  for (let i = 0; i < id.length; i++) hash = Math.imul(hash ^ id.charCodeAt(i), 0x01000193);
  return `${id.slice(0, MAX_ID_LENGTH / 2)}…${(hash >>> 0).toString(36)}`;
}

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
});

export const fresh = (
  source: FreshSource,
  place: string,
  created: Fresh['created'],
  by: Request = 'A',
): Fresh => ({
  kind: 'fresh',
  id: `#${by}:${source}:${place}`,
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

/** Joins parts to one text; constants next to each other become one. */
export function concat(parts: readonly Value[]): Value {
  const joined: Value[] = [];
  for (const value of parts)
    for (const part of value.kind === 'template' ? value.parts : [value]) {
      const last = joined.at(-1);
      const spelled = spellingOf(part);
      if (spelled === null) joined.push(part);
      else if (last?.kind === 'constant') joined[joined.length - 1] = constant(String(last.value) + spelled);
      else if (spelled !== '') joined.push(constant(spelled));
    }
  const [only] = joined;
  if (!only) return constant('');
  if (joined.length === 1 && only.kind === 'constant')
    return String(only.value).length > MAX_STRING_LENGTH ? unknown(only.id, 'computed') : only;
  const id = joined.map((part) => part.id).join('+');
  if (joined.length > MAX_PARTS) return unknown(id, 'computed', { from: joined.slice(0, MAX_PARTS) });
  return { kind: 'template', id: boundedId(`(${id})`), parts: joined };
}

/** Where all is text, as in Redis, `${token}` is `token`. */
export const unwrapTemplate = (value: Value): Value =>
  value.kind === 'template' && value.parts.length === 1 ? (value.parts[0] ?? value) : value;

const spellingOf = (value: Value): string | null => (value.kind === 'constant' ? String(value.value) : null);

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

function partsOf(value: Value): Iterable<Value> | null {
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
      return value.origin === 'computed' && value.from.length > 0 ? value.from : null;
    default:
      return null;
  }
}

/** Is there something in it that was made on the spot? */
export const hasFresh = (value: Value): boolean => leavesOf(value).some(({ kind }) => kind === 'fresh');

/** Is it truthy? Null where that can't be told. */
export function truth(value: Value): boolean | null {
  switch (value.kind) {
    case 'constant':
      return Boolean(value.value);
    case 'reply': {
      const [first, ...others] = value.variants.map(Boolean);
      return first !== undefined && others.every((other) => other === first) ? first : null;
    }
    case 'template':
      return value.parts.some(
        (part) => part.kind === 'fresh' || (part.kind === 'constant' && part.value !== ''),
      )
        ? true
        : null;
    case 'unknown':
      return null;
    default:
      return true;
  }
}

/** Is it null or undefined? Null where that can't be told. */
export function isNullish(value: Value): boolean | null {
  switch (value.kind) {
    case 'constant':
      return value.value === null || value.value === undefined;
    case 'reply':
      return value.variants.every((spelling) => spelling === null || spelling === undefined);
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

export const derivesFrom = (value: Value, source: Value): boolean =>
  somePart(value, ({ id }) => id === source.id, inputsOf, 8);

function inputsOf(value: Value): Iterable<Value> | null {
  if (value.kind === 'unknown') return value.from;
  return value.kind === 'template' || value.kind === 'object' ? partsOf(value) : null;
}
