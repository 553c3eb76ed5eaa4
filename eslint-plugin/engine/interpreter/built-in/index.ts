/** Looks up built-in methods and properties by the kind of value. */
import { isErrorSlot } from '../../knowledge/result-wrappers.ts';
import type { Node } from '../../syntax.ts';
import { isUnknownKey } from '../keys.ts';
import type { Scope } from '../scope.ts';
import { constant, NULL, unknown, type Value } from '../values.ts';
import { COLLECTION } from './collections.ts';
import { BORROWED, FUNCTION, UNREAD_METHOD } from './functions.ts';
import { LIST, LIST_OF_ANYTHING } from './lists.ts';
import { OBJECT } from './objects.ts';
import { PROMISE } from './promises.ts';
import { stringMethod } from './strings.ts';

export interface CallSite {
  readonly site: Node;
  readonly scope: Scope;
}

/** Returns undefined if the result is unknown. The call is then treated as external. */
export type Method<Self extends Value = Value> = (
  self: Self,
  args: readonly Value[],
  callSite: CallSite,
) => Value | undefined;

export type Methods<Self extends Value> = Readonly<Record<string, Method<Self>>>;

/** An unknown receiver of one of these methods is assumed to be an array, a promise or a function. */
const ANYTHING: Methods<Value> = { ...LIST_OF_ANYTHING, ...PROMISE, ...UNREAD_METHOD };

function methodsOf(self: Value): Methods<never> | undefined {
  switch (self.kind) {
    case 'collection':
      return COLLECTION;
    case 'function':
    case 'native':
    case 'class':
      return FUNCTION;
    case 'list':
      return LIST;
    case 'object':
      return OBJECT;
    case 'promise':
      return PROMISE;
    case 'unknown':
      return self.path.at(-2) === 'prototype' ? BORROWED : ANYTHING;
    default:
      return undefined;
  }
}

export function builtInMethod(self: Value, name: string): Method | undefined {
  const own = methodsOf(self) as Methods<Value> | undefined;
  return own && Object.hasOwn(own, name) ? own[name] : stringMethod(self, name);
}

export function builtInProperty(self: Value, name: string, scope: Scope): Value | undefined {
  if (self.kind === 'reply') return isErrorSlot(name) ? NULL : self;
  if (self.kind === 'list') {
    if (/^\d+$/.test(name)) return self.open ? self.items[0] : self.items[Number(name)];
    // `clients[hash(key) % clients.length]`
    if (isUnknownKey(name) && self.items.length > 0)
      return self.open
        ? self.items[0]
        : unknown(`${self.id}.${name}`, 'member', { name: 'item', from: [self] });
    if (name === 'length') {
      if (!self.open) return constant(self.items.length);
      const length = unknown(`${self.id}.length of ${self.items.length}`, 'member', { name, from: [self] });
      if (self.isFilled) scope.run.assume(length);
      return length;
    }
  }
  if (name === 'size' && self.kind === 'collection') return constant(self.entries.size);
  if (self.kind === 'constant' && typeof self.value === 'string') {
    if (name === 'length') return constant(self.value.length);
    if (/^\d+$/.test(name)) return constant(self.value[Number(name)]);
  }
  if (self.kind === 'template' && /^(?:length|\d+)$/.test(name))
    return unknown(`${self.id}.${name}`, 'member', { name, from: [self] });
  const method = builtInMethod(self, name);
  return (
    method && {
      kind: 'native',
      id: `${self.kind}.${name}`,
      call: (args, site, of) =>
        // `[].slice.call(value)` borrows the method for a receiver of any kind.
        (of.kind === self.kind ? method : builtInMethod(of, name))?.(of, args, { site, scope }) ??
        unknown(scope.activation.idAt(site), 'computed', { name, from: [of, ...args] }),
    }
  );
}
