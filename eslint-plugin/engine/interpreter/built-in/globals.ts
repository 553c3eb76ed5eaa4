/** The global functions and constructors of the language, by their names. */
import { recordOperands } from '../folded-numbers.ts';
import { itemsOf } from '../iteration.ts';
import { knownEntries, ownEntries, propertyOf, setProperty } from '../members.ts';
import { asString, not } from '../operators.ts';
import type { ExternalCall } from '../run.ts';
import type { Scope } from '../scope.ts';
import {
  bool,
  boundedId,
  computedBy,
  constant,
  fingerprint,
  NULL,
  plainObject,
  propertyIn,
  UNDEFINED,
  unknown,
  type Collection,
  type List,
  type Unknown,
  type Value,
} from '../values.ts';
import { errorPrototype, isError, makeError } from './errors.ts';
import { FORMATS } from './formats.ts';
import { apply, itemsIn } from './functions.ts';
import { callHost } from './host.ts';
import type { CallSite } from './index.ts';
import { LIST, newList } from './lists.ts';
import { hasOwn } from './objects.ts';
import { makePromise, PROMISE_STATICS } from './promises.ts';

/** Returns undefined if the result is unknown. */
type Global = (args: readonly Value[], callSite: CallSite) => Value | undefined;

/** The number of items that `new Array(n)` creates at most. A longer array is open. */
const MAX_HOLES = 100;

const sparseList = (length: number, callSite: CallSite): List => {
  const holes = Array.from({ length: Math.min(length, MAX_HOLES) }, () => UNDEFINED);
  return newList(callSite, holes, !(length <= MAX_HOLES));
};

const newArray: Global = (args, callSite) => {
  const [length] = args;
  return args.length === 1 && length?.kind === 'constant' && typeof length.value === 'number'
    ? sparseList(length.value, callSite)
    : newList(callSite, args);
};

const arrayFrom: Global = ([of = UNDEFINED, map], callSite) => {
  const length = propertyIn(of, 'length');
  const listFrom = (): List => {
    if (length?.kind === 'constant') return sparseList(Number(length.value), callSite);
    return length
      ? newList(callSite, [UNDEFINED], true)
      : newList(callSite, itemsOf(of, callSite.site, callSite.scope), of.kind === 'unknown');
  };
  const list = listFrom();
  return map ? LIST.map?.(list, [map], callSite) : list;
};

const onEntries =
  (collect: (key: Value, value: Value, callSite: CallSite) => Value): Global =>
  ([of = UNDEFINED], callSite) => {
    const items = knownEntries(of, callSite.scope)?.map(([key, value]) => collect(key, value, callSite));
    return items && newList(callSite, items, of.kind === 'object' && of.open);
  };

const assign: Global = ([target = UNDEFINED, ...sources], { site, scope }) => {
  for (const source of sources) {
    if (source.kind === 'object')
      for (const [, value, name] of ownEntries(source, scope)) setProperty(target, name, value, site, scope);
    if (target.kind === 'object')
      target.open ||= source.kind === 'unknown' || (source.kind === 'object' && source.open);
  }
  return target;
};

/** `util.inherits(Child, Parent)` and `Object.setPrototypeOf(Child.prototype, Parent.prototype)` */
const inherit = (child: Value, parent: Value): Value => {
  if (child.kind === 'object') child.proto = parent.kind === 'constant' ? null : parent;
  return child;
};

const defineProperty: Global = ([target = UNDEFINED, name, how], { site, scope }) => {
  if (name?.kind !== 'constant' || how?.kind !== 'object') return undefined;
  const get = how.properties.get('get');
  const set = how.properties.get('set');
  if (get?.kind === 'function' && target.kind === 'object')
    target.properties.set(String(name.value), {
      kind: 'accessor',
      id: `get ${get.id}`,
      get,
      set: set?.kind === 'function' ? set : null,
    });
  // `{ enumerable: false }` hides a property and leaves its value.
  else if (how.properties.has('value') || how.open)
    setProperty(target, String(name.value), propertyOf(how, 'value', scope), site, scope);
  return target;
};

const newCollection =
  (type: Collection['type']): Global =>
  ([from], callSite) => {
    const entries: Collection['entries'] = new Map();
    for (const item of itemsIn(from, callSite)) {
      const [key = item, value = item] = type === 'Map' && item.kind === 'list' ? item.items : [];
      entries.set(key.id, [key, value]);
    }
    const id = `collection:${callSite.scope.activation.idAt(callSite.site)}`;
    const open = from?.kind === 'unknown' || (from?.kind === 'list' && from.open);
    return { kind: 'collection', id, type, entries, open };
  };

/** Converts an id with letters, such as a UUID, and a reply, which becomes a constant if all its variants convert alike. */
const toNumber: Global = ([value], { scope, site }) => {
  const known = value && scope.run.refine(value);
  // A test of a lock's age stays open. It also holds for a free key, which another request may take before the DEL.
  const isCompared = site.parent?.type === 'BinaryExpression';
  if (known?.kind === 'fresh' && known.isText && !known.guess && !isCompared) return constant(NaN);
  if (known?.kind !== 'reply') return undefined;
  const [first, ...others] = new Set(known.variants.map(Number));
  return others.length === 0 ? constant(first) : known;
};

/**
 * Truthiness for languages in which empty containers are false. An empty one is unknown, since external code may have
 * filled it.
 */
const truthOf: Global = ([value = UNDEFINED]) => {
  const isEmpty =
    value.kind === 'list' ? value.items.length === 0 : value.kind === 'object' && value.properties.size === 0;
  return isEmpty ? unknown(`filled(${value.id})`, 'computed') : value;
};

/** For clients that leave an option out where its value is null. */
const option: Global = (words, callSite) => newList(callSite, words[1]?.id === NULL.id ? [] : words);

const CALLS: Readonly<Record<string, Global>> = {
  ...FORMATS,
  'Object.truth': truthOf,
  'Array.option': option,
  'new Promise': makePromise,
  'new Map': newCollection('Map'),
  'new WeakMap': newCollection('Map'),
  'new Set': newCollection('Set'),
  'new WeakSet': newCollection('Set'),
  Array: newArray,
  'new Array': newArray,
  'Array.from': arrayFrom,
  'Array.of': (args, callSite) => newList(callSite, args),
  'Array.isArray': ([of = UNDEFINED]) => (of.kind === 'unknown' ? undefined : bool(of.kind === 'list')),
  String: ([value = constant('')], { scope }) => asString(value, scope),
  Number: toNumber,
  Boolean: ([value = UNDEFINED], { scope }) => scope.run.asBoolean(value),
  'Object.assign': assign,
  'Object.create': ([proto = NULL], { site, scope }) =>
    inherit(plainObject(`object:${scope.activation.idAt(site)}`), proto),
  'Object.defineProperty': defineProperty,
  'Object.entries': onEntries((key, value, callSite) => newList(callSite, [key, value])),
  'Object.freeze': ([of = UNDEFINED]) => of,
  'Object.getPrototypeOf': ([of = UNDEFINED]) => (of.kind === 'object' ? (of.proto ?? undefined) : undefined),
  'Object.hasOwn': ([of = UNDEFINED, name = UNDEFINED], callSite) =>
    of.kind === 'object' ? hasOwn(of, [name], callSite) : undefined,
  'Object.keys': onEntries((key) => key),
  'Object.seal': ([of = UNDEFINED]) => of,
  'Object.setPrototypeOf': ([of = UNDEFINED, proto = NULL]) => inherit(of, proto),
  'Object.values': onEntries((_, value) => value),
  'Reflect.apply': ([fn = UNDEFINED, ...args], callSite) => apply(fn, args, callSite),
  'JSON.parse': ([of = UNDEFINED]) => {
    if (of.kind !== 'unknown') return undefined;
    if (of.name === 'JSON.stringify') return of.from[0];
    // The parsed value is assumed to be truthy exactly when the string is.
    return unknown(boundedId(`JSON.parse(${fingerprint(of, 5)})`), 'computed', {
      name: 'JSON.parse',
      from: [of],
      predicate: { kind: 'not', of: not(of) },
    });
  },
};

/** Globals whose members are all constants or pure functions, except `Math.random`. */
const PURE_HOLDERS: Readonly<Record<string, object>> = { JSON, Math, Number, String };

/** Pure functions; null for those that are not evaluated natively. */
const PURE: Readonly<Record<string, unknown>> = {
  BigInt,
  Number,
  'Object.fromEntries': Object.fromEntries,
  'Object.is': Object.is,
  'String.raw': null,
  Symbol: null,
  'Symbol.for': null,
  decodeURIComponent,
  encodeURIComponent,
  isFinite,
  isNaN,
  'new Date': null,
  'new Intl.DateTimeFormat': null,
  'new URL': null,
  parseFloat,
  parseInt,
  structuredClone: (value: unknown) => value,
};

/** The native value of a pure global, or undefined. */
function nativeOf(path: readonly string[]): unknown {
  const name = path.join('.');
  if (Object.hasOwn(PURE, name)) return PURE[name];
  const [of = '', member = ''] = path;
  if (path.length !== 2 || name === 'Math.random' || !Object.hasOwn(PURE_HOLDERS, of)) return undefined;
  return Object.getOwnPropertyDescriptor(PURE_HOLDERS[of], member)?.value;
}

/** Numeric constants such as `Math.PI`, and the prototypes of error classes. */
export function propertyOfGlobal(of: Unknown, name: string, scope: Scope): Value | undefined {
  if (of.origin !== 'global') return undefined;
  if (name === 'prototype') return errorPrototype(of.name, scope);
  const native = nativeOf([...of.path, name]);
  return typeof native === 'number' ? constant(native) : undefined;
}

/** Calls a built-in function. Returns undefined for any other callee. */
export function callGlobal(callSite: ExternalCall): Value | undefined {
  const { callee, args, site, scope, isNew, name: called } = callSite;
  if (callee.kind !== 'unknown') return undefined;
  if (called === 'inherits' && args.length === 2) {
    const [child, parent] = args.map((arg) => propertyOf(arg, 'prototype', scope));
    if (child && parent) inherit(child, parent);
    return UNDEFINED;
  }
  if (called === 'createRequire') return unknown('require', 'global', { name: 'require', path: ['require'] });
  if (/^(?:node:)?util$/.test(callee.module ?? '') && called === 'format')
    return FORMATS['String.format'](args, callSite);
  if (callee.module !== null || callee.path.length === 0) return undefined;
  const path = callee.path.join('.');
  if (path === 'require' && args[0]?.kind === 'constant')
    return scope.activation.module.require(String(args[0].value), site);
  const name = isNew ? `new ${path}` : path;
  if (isError(path)) return makeError(path, args, scope.activation.idAt(site), scope);
  if (path.startsWith('Promise.')) return PROMISE_STATICS[path.slice(8)]?.(args[0] ?? UNDEFINED, callSite);
  // The platform model provides the clock.
  if (name === 'new Date' && args.length === 0) return undefined;
  const result = Object.hasOwn(CALLS, name) ? CALLS[name]?.(args, callSite) : undefined;
  if (result) return result;
  const native = isNew ? PURE[name] : nativeOf(callee.path);
  if (native === undefined && !Object.hasOwn(CALLS, name)) return undefined;
  const returned = typeof native === 'function' && callHost(native as () => unknown, null, args, callSite);
  if (returned) return recordOperands(returned, args);
  return computedBy(`${name}(${args.map((arg) => fingerprint(arg, 5)).join()})`, name, args);
}
