/** Reading and writing properties. */
import type { Node } from '../syntax.ts';
import { readEnvelope } from './approximations.ts';
import { callLater } from './background.ts';
import { typeError } from './built-in/errors.ts';
import { propertyOfGlobal } from './built-in/globals.ts';
import { builtInProperty } from './built-in/index.ts';
import { callFunction, callValue } from './calls.ts';
import { raise } from './flow.ts';
import { inOrder, isUnknownKey, keyOfName, mayHold } from './keys.ts';
import type { Run } from './run.ts';
import type { Scope } from './scope.ts';
import { MARK_OF_B } from './second-request.ts';
import {
  constant,
  fingerprint,
  isClock,
  MAX_LIST_LENGTH,
  plainObject,
  UNDEFINED,
  unknown,
  type Accessor,
  type Class,
  type Function,
  type Instance,
  type List,
  type Unknown,
  type Value,
} from './values.ts';

/** @param key the value of a computed name, with the inputs that the name does not keep */
export function propertyOf(of: Value, name: string, scope: Scope, key?: Value): Value {
  const { run } = scope;
  const value = run.refine(of);
  const wrapped = value.guess && readEnvelope(value, name);
  if (wrapped) return wrapped;
  if (EPOCH_TIMES.has(name) && isCurrentTime(value)) return value;
  switch (value.kind) {
    case 'object':
    case 'class':
    case 'function':
      return lookUp(value, value, name, scope);
    case 'unknown':
      return expandoOf(value, name, run) ?? memberOf(value, name, scope);
    case 'constant':
      if (value.value === null || value.value === undefined) {
        run.nullReads.push(run.events.length);
        raise(typeError(`Cannot read properties of ${value.value} (reading '${name}')`, scope));
      }
      // `alphabet[index]`
      if (typeof value.value === 'string' && isUnknownKey(name))
        return unknown(`${value.id}[${name}]`, 'result', {
          name: 'charAt',
          from: [value, key ?? keyOfName(name)],
        });
      break;
    default:
  }
  const known = expandoOf(value, name, run) ?? builtInProperty(value, name, scope);
  if (known) return known;
  // An external call may return more than its callback's promise: `router.get(path, handler).post(…)`.
  // So may a generator: `newTokens().access`.
  return value.kind === 'promise' || value.kind === 'fresh'
    ? unknown(`${value.id}.${name}`, 'member', { name, from: [value] })
    : missingProperty(value, name);
}

/** A time of `Temporal` stands for its number, as a `Date` does for its `getTime()`. */
const EPOCH_TIMES = new Set(['epochMilliseconds', 'epochNanoseconds']);

/** True for a reading of the clock, and for what its methods make of it. */
const isCurrentTime = (value: Value): boolean =>
  value.kind === 'unknown'
    ? value.origin === 'computed' && !!value.from[0] && isCurrentTime(value.from[0])
    : isClock(value);

/** Every value has a `constructor`, so `parts.constructor.name` must not throw. */
const missingProperty = (of: Value, name: string): Value =>
  name === 'constructor' ? unknown(`${of.id}.${name}`, 'member', { name, from: [of] }) : UNDEFINED;

/** Most runs have no expandos, and hashing a long id is slow. */
const expandoOf = (value: Value, name: string, run: Run): Value | undefined =>
  run.expandos.size > 0 ? run.expandos.get(`${identityOf(value, run)}.${name}`) : undefined;

/** Request B's inputs have the ids of A's, but are other objects. */
const identityOf = (value: Value, { secondRequest }: Run): string =>
  secondRequest?.hasReceived(value) ? value.id + MARK_OF_B : value.id;

/** Aliases of the global object. */
const GLOBAL = new Set(['globalThis', 'global', 'window', 'self']);

function memberOf(value: Unknown, name: string, scope: Scope): Value {
  // `require('redlock').default`
  if (name === 'default' && value.origin === 'import') return value;
  const special = scope.run.externals.member(value, name) ?? propertyOfGlobal(value, name, scope);
  if (special) return special;
  if (value.origin === 'global' && GLOBAL.has(value.name))
    return scope.run.expandos.get(`global.${name}`) ?? unknown(name, 'global', { name, path: [name] });
  // `ids[0]` has the same id as the first item of a loop over `ids`.
  const member = unknown(/^\d+$/.test(name) ? `${value.id}[${name}]` : `${value.id}.${name}`, 'member', {
    name,
    from: [value],
    path: value.path.length > 0 ? [...value.path, name] : [],
    module: value.module,
  });
  const { secondRequest } = scope.run;
  return secondRequest?.hasReceived(value) ? secondRequest.receive(member) : member;
}

type Holder = Instance | Class | Function;

const propertiesOf = (holder: Holder): Map<string, Value> =>
  holder.kind === 'class' ? holder.statics : holder.properties;

const parentOf = (holder: Holder): Value | null =>
  holder.kind === 'object' ? holder.proto : holder.kind === 'class' ? holder.parent : null;

/** Looks a property up along the prototype chain. */
export function lookUp(start: Value | null, self: Holder, name: string, scope: Scope): Value {
  for (let at = start; at; at = parentOf(at)) {
    if (at.kind !== 'object' && at.kind !== 'class' && at.kind !== 'function')
      // An external superclass may define any property.
      return self.kind === 'object' && at.kind === 'unknown'
        ? unknown(`${self.id}.${name}`, 'field', { name, from: [self, at] })
        : propertyOf(at, name, scope);
    const own = propertiesOf(at).get(name) ?? intrinsicProperty(at, name);
    if (own?.kind === 'accessor')
      return own.get ? callValue(own.get, self, [], scope.activation.here, scope) : UNDEFINED;
    if (own) return own;
  }
  if (self.kind === 'object' && self.spread) return propertyOf(self.spread, name, scope);
  // Other code may have set it: a decorator, a subclass, a function that assigns all fields.
  if (self.kind === 'object' && (self.open || mayHold(self.properties, name)))
    return unknown(`${self.id}.${name}`, 'field', { name, from: [self] });
  return builtInProperty(self, name, scope) ?? missingProperty(self, name);
}

/** The implicit `prototype` and `name` of functions and classes. */
function intrinsicProperty(of: Holder, name: string): Value | undefined {
  if (of.kind === 'object') return undefined;
  if (name === 'prototype') {
    if (of.kind === 'class') return of.prototype;
    if (of.node.type === 'ArrowFunctionExpression') return undefined;
    const prototype = plainObject(`${of.id}.prototype`, [['constructor', of]]);
    of.properties.set(name, prototype);
    return prototype;
  }
  return name === 'name' && of.node.id ? constant(of.node.id.name) : undefined;
}

/** Writes a property, and records an event if the target outlives the request. */
export function setProperty(of: Value, name: string, value: Value, site: Node, scope: Scope): void {
  const { run, activation } = scope;
  const target = run.refine(of);
  activation.noteWrite(identityOf(target, run), value, site);
  switch (target.kind) {
    case 'object':
    case 'class':
    case 'function': {
      const accessor = accessorOf(target, name);
      if (accessor) {
        if (!accessor.set) raise(typeError(`Cannot set property ${name} which has only a getter`, scope));
        else callFunction(accessor.set, target, [value], site, activation);
        return;
      }
      const properties = propertiesOf(target);
      const before = properties.get(name);
      properties.set(name, value);
      if (before?.id !== value.id)
        run.widenings?.push(() => {
          properties.set(name, unknown(`later ${target.id}.${name}`, 'computed', { name }));
        });
      break;
    }
    case 'list':
      if (/^(?:\d+|length)$/.test(name)) setItem(target, name, value);
      else run.expandos.set(`${target.id}.${name}`, value);
      run.widenings?.push(() => (target.open = true));
      break;
    case 'constant':
      if (target.value === null || target.value === undefined)
        raise(typeError(`Cannot set properties of ${target.value} (setting '${name}')`, scope));
      return;
    default:
      run.expandos.set(`${identityOf(target, run)}.${name}`, value);
      // `response.json = (body) => …`
      if (!run.loading && value.kind === 'function' && run.externals.reachesLock(value))
        callLater(value, site, scope);
  }
  // A timer's write to an escaped object is observable too.
  const isObservable =
    activation.background && run.events.some(({ kind, values }) => kind !== 'log' && values.includes(target));
  if (!run.loading && (outlives(target) || isObservable))
    scope.record('write', site, name, `${target.id}.${name}=${fingerprint(value)}`, [value]);
}

/** Holes are filled with undefined. */
function setItem(list: List, name: string, value: Value): void {
  const { items } = list;
  const index = name === 'length' ? (value.kind === 'constant' ? Number(value.value) : NaN) : Number(name);
  if (!(index >= 0 && index <= MAX_LIST_LENGTH)) {
    list.open = true;
    return;
  }
  while (items.length < index) items.push(UNDEFINED);
  if (name === 'length') items.length = index;
  else items[index] = value;
}

function accessorOf(start: Holder, name: string): Accessor | null {
  for (let at: Value | null = start; at; at = parentOf(at)) {
    if (at.kind !== 'object' && at.kind !== 'class' && at.kind !== 'function') return null;
    const own = propertiesOf(at).get(name);
    if (own) return own.kind === 'accessor' && !own.isLazyField ? own : null;
  }
  return null;
}

/** True for singletons, classes and external objects. */
const outlives = (value: Value): boolean =>
  value.kind === 'unknown' ||
  value.kind === 'class' ||
  (value.kind === 'object' && value.id.startsWith(SERVICE));

export const SERVICE = 'service:';

/** The enumerable own properties, as `Object.entries` and spread see them. */
export const ownEntries = (object: Instance, scope: Scope): [key: Value, value: Value, name: string][] =>
  inOrder(object.properties.keys()).map((name) => [
    object.keys?.get(name) ?? keyOfName(name),
    lookUp(object, object, name, scope),
    name,
  ]);

/** The keys and values of an object or a list; null if its keys are not known. */
export function knownEntries(of: Value, scope: Scope): [key: Value, value: Value, name?: string][] | null {
  if (of.kind === 'list' && !of.open) return of.items.map((item, index) => [constant(String(index)), item]);
  return of.kind === 'object' && (!of.open || of.keys) ? ownEntries(of, scope) : null;
}
