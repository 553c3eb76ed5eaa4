/** Methods of arrays. */
import { callValue } from '../calls.ts';
import { itemsOf } from '../iteration.ts';
import { asString, equal, joinItems } from '../operators.ts';
import {
  bool,
  boundList,
  constant,
  FALSE,
  isOversized,
  isUndefined,
  listOf,
  TRUE,
  UNDEFINED,
  unknown,
  type List,
  type Value,
} from '../values.ts';
import type { CallSite, Method, Methods } from './index.ts';

export const newList = ({ site, scope }: CallSite, items: Iterable<Value>, open = false): List =>
  listOf(`list:${scope.activation.idAt(site)}`, items, open);

/** Calls a function for each item, for as long as the results are read. */
function* visit(self: List, fn: Value, { site, scope }: CallSite, fromEnd = false) {
  const indexes = [...self.items.keys()];
  if (fromEnd) indexes.reverse();
  for (const index of indexes) {
    const item = self.items[index] ?? UNDEFINED;
    yield { item, index, returned: callValue(fn, null, [item, constant(index), self], site, scope) };
  }
}

const mapItems = (self: List, fn: Value, callSite: CallSite): Value[] =>
  Array.from(visit(self, fn, callSite), ({ returned }) => returned);

const isTruthy = (returned: Value, { scope, site }: CallSite): boolean =>
  scope.run.decide(returned, true, site);

const find =
  (found: (item: Value, index: number) => Value, none: Value, fromEnd = false): Method<List> =>
  (self, [fn = UNDEFINED], callSite) => {
    for (const { returned, item, index } of visit(self, fn, callSite, fromEnd))
      if (isTruthy(returned, callSite)) return found(item, index);
    return none;
  };

/** Implements `some` and `every`. Without a deciding item, the result is the first unknown one. */
const quantifier =
  (end: boolean): Method<List> =>
  (self, [fn = UNDEFINED], callSite) => {
    let result: Value = bool(!end);
    for (const { returned } of visit(self, fn, callSite)) {
      const known = callSite.scope.run.truthOf(returned);
      if (known === end) return bool(end);
      if (known === null && result.kind === 'constant') result = returned;
    }
    return result;
  };

/** Converts arguments to numbers; null if one is unknown. */
function numbersIn(args: readonly Value[]): (number | undefined)[] | null {
  const known = args.every((arg) => arg.kind === 'constant');
  return known ? args.map((arg) => (isUndefined(arg) ? undefined : Number(arg.value))) : null;
}

/** Wraps a mutating method. After a loop of unknown length, the receiver may hold further items. */
const mutating =
  (change: Method<List>): Method<List> =>
  (self, args, callSite) => {
    callSite.scope.run.widenings?.push(() => (self.open = true));
    const { length } = self.items;
    const result = change(self, args, callSite);
    self.isFilled = self.items.length > length;
    boundList(self);
    return result;
  };

function flat(items: readonly Value[], depth: number): Value[] {
  return items.flatMap((item) => (item.kind === 'list' && depth > 0 ? flat(item.items, depth - 1) : [item]));
}

/** Sorts by the comparator or as strings, with undefined last. */
function sorted({ items }: List, by: Value | undefined, { site, scope }: CallSite): Value[] {
  const order = (a: Value, b: Value): number => {
    if (by && !isUndefined(by)) {
      const returned = callValue(by, null, [a, b], site, scope);
      return returned.kind === 'constant' ? Number(returned.value) || 0 : 0;
    }
    const [x, y] = [asString(a, scope), asString(b, scope)];
    if (x.kind !== 'constant' || y.kind !== 'constant') return 0;
    return x.id === y.id ? 0 : String(x.value) < String(y.value) ? -1 : 1;
  };
  const ordered = [...items.filter((item) => !isUndefined(item)).sort(order), ...items.filter(isUndefined)];
  // A result that the run could not compute may come anywhere, so no constant has a known place. Inputs and keys keep their order.
  const isOrderLost = items.some((item) => item.kind === 'unknown' && item.origin === 'computed');
  const hide = (item: Value): Value => unknown(`sorted ${item.id}`, 'computed', { from: [item] });
  return ordered.map((item) => (isOrderLost && item.kind === 'constant' ? hide(item) : item));
}

const reduce =
  (fromEnd: boolean): Method<List> =>
  (self, [fn = UNDEFINED, start], { site, scope }) => {
    const entries = [...self.items.entries()];
    if (fromEnd) entries.reverse();
    let total = start ?? entries.shift()?.[1] ?? UNDEFINED;
    for (const [index, item] of entries)
      total = callValue(fn, null, [total, item, constant(index), self], site, scope);
    return total;
  };

const search =
  (fromEnd: boolean): Method<List> =>
  ({ items, open }, [wanted = UNDEFINED]) => {
    const results = items.map((item) => equal(item, wanted));
    if (open || results.includes(null)) return undefined;
    return constant(fromEnd ? results.lastIndexOf(true) : results.indexOf(true));
  };

const take =
  (from: 'pop' | 'shift'): Method<List> =>
  ({ items, open }) =>
    (open ? items[0] : items[from]()) ?? UNDEFINED;

const splice: Method<List> = (self, args, callSite) => {
  const numbers = numbersIn(args.slice(0, 2));
  if (self.open || !numbers) return undefined;
  const [start = 0, count = args.length > 1 ? 0 : Infinity] = numbers;
  return newList(callSite, self.items.splice(start, count, ...args.slice(2)));
};

const replaceAll = (self: List, items: readonly Value[]): List => {
  self.items.splice(0, self.items.length, ...items);
  return self;
};

const stringify: Method<List> = (self, _, { scope }) => asString(self, scope);

export const LIST: Methods<List> = {
  at: ({ items, open }, [index]) =>
    open || index?.kind !== 'constant' ? items[0] : (items.at(Number(index.value)) ?? UNDEFINED),
  concat: (self, args, callSite) =>
    newList(
      callSite,
      [...self.items, ...flat(args, 1)],
      self.open || args.some((arg) => arg.kind === 'unknown' || (arg.kind === 'list' && arg.open)),
    ),
  entries: (self, _, callSite) =>
    newList(
      callSite,
      self.items.map((item, index) => newList(callSite, [constant(index), item])),
      self.open,
    ),
  every: quantifier(false),
  fill: mutating((self, [value = UNDEFINED, ...range]) => {
    const [start, end] = numbersIn(range) ?? [];
    const filled = self.items.slice(start, end).map(() => value);
    self.items.splice(start ?? 0, filled.length, ...filled);
    return self;
  }),
  filter: (self, [fn = UNDEFINED], callSite) => {
    const kept: Value[] = [];
    for (const { returned, item } of visit(self, fn, callSite))
      if (isTruthy(returned, callSite)) kept.push(item);
    // If every representative item is rejected, the result is empty.
    return newList(callSite, kept, self.open && (kept.length > 0 || self.items.length === 0));
  },
  find: find((item) => item, UNDEFINED),
  findIndex: find((_, index) => constant(index), constant(-1)),
  findLast: find((item) => item, UNDEFINED, true),
  findLastIndex: find((_, index) => constant(index), constant(-1), true),
  flat: (self, [depth = constant(1)], callSite) =>
    isOversized(self)
      ? undefined
      : newList(callSite, flat(self.items, depth.kind === 'constant' ? Number(depth.value) : 1), self.open),
  flatMap: (self, [fn = UNDEFINED], callSite) =>
    newList(callSite, flat(mapItems(self, fn, callSite), 1), self.open),
  forEach: (self, [fn = UNDEFINED], callSite) => {
    mapItems(self, fn, callSite);
    return UNDEFINED;
  },
  includes: (self, [wanted = UNDEFINED]) => {
    const results = self.items.map((item) => item.id === wanted.id || equal(item, wanted));
    if (results.includes(true)) return TRUE;
    return results.includes(null) || self.open ? undefined : FALSE;
  },
  indexOf: search(false),
  join: ({ items, open }, [separator], { scope }) => (open ? undefined : joinItems(items, scope, separator)),
  keys: (self, _, callSite) => newList(callSite, [...self.items.keys()].map(constant), self.open),
  lastIndexOf: search(true),
  map: (self, [fn = UNDEFINED], callSite) => newList(callSite, mapItems(self, fn, callSite), self.open),
  pop: mutating(take('pop')),
  push: mutating(({ items, open }, args) => {
    const length = constant(items.push(...args));
    return open ? undefined : length;
  }),
  reduce: reduce(false),
  reduceRight: reduce(true),
  reverse: mutating((self) => replaceAll(self, self.items.toReversed())),
  shift: mutating(take('shift')),
  slice: (self, args, callSite) => {
    const numbers = numbersIn(args);
    return self.open || !numbers ? self : newList(callSite, self.items.slice(...numbers));
  },
  some: quantifier(true),
  sort: (self, [by], callSite) => replaceAll(self, sorted(self, by, callSite)),
  splice: mutating(splice),
  toReversed: (self, _, callSite) => newList(callSite, [...self.items].reverse(), self.open),
  toSorted: (self, [by], callSite) => newList(callSite, sorted(self, by, callSite), self.open),
  toString: stringify,
  unshift: mutating(({ items }, args) => constant(items.unshift(...args))),
  values: (self) => self,
  with: (self, [index = UNDEFINED, value = UNDEFINED], callSite) => {
    if (self.open || index.kind !== 'constant' || !self.items.at(Number(index.value))) return undefined;
    return newList(callSite, self.items.with(Number(index.value), value));
  },
};

/** Applies an array method to representative items of an unknown value. */
const onAny =
  (name: string): Method =>
  (self, args, callSite) => {
    if (args[0]?.kind !== 'function') return undefined;
    const items = itemsOf(self, callSite.site, callSite.scope);
    return LIST[name]?.(listOf(`items of ${self.id}`, items, true), args, callSite);
  };

export const LIST_OF_ANYTHING: Methods<Value> = Object.fromEntries(
  ['every', 'filter', 'find', 'flatMap', 'forEach', 'map', 'some'].map((name) => [name, onAny(name)]),
);
