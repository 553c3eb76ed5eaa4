/** Methods of Map, Set, WeakMap and WeakSet. */
import { callValue } from '../calls.ts';
import { bool, fingerprintAll, listOf, UNDEFINED, unknown, type Collection, type Value } from '../values.ts';
import type { CallSite, Method, Methods } from './index.ts';

/** Wraps a mutating method. After a loop of unknown length, the receiver may hold further items. */
const mutating =
  (change: Method<Collection>): Method<Collection> =>
  (self, args, callSite) => {
    const { scope, site } = callSite;
    scope.run.widenings?.push(() => (self.open = true));
    scope.activation.noteWrite(self.id, args.at(-1) ?? UNDEFINED, site, args[0]);
    // An open collection outlives the request, so the write is observable.
    if (self.open && !scope.run.loading)
      scope.record('write', site, '', `${self.id}@${site.range[0]}(${fingerprintAll(args)})`, args);
    return change(self, args, callSite);
  };

/** The result of a failed lookup, which is unknown in an open collection. */
const failedLookup = ({ id, open, deleted }: Collection, key: Value, absent: Value): Value =>
  open && !deleted?.has(key.id)
    ? unknown(`${id}[${key.id}]${absent === UNDEFINED ? '' : '?'}`, 'state', { from: [key] })
    : absent;

/** The items of a Set, or the pairs of a Map. */
export const itemsOfCollection = (self: Collection): Value[] =>
  [...self.entries.values()].map(([key, value]) => (self.type === 'Set' ? key : pair(self, key, value)));

const pair = ({ id }: Collection, key: Value, value: Value): Value =>
  listOf(`${id}[${key.id}]`, [key, value]);

const listEntries = (
  self: Collection,
  view: string,
  pick: (entry: readonly [Value, Value]) => Value,
): Value => listOf(`${view}:${self.id}`, [...self.entries.values()].map(pick), self.open);

const get = (self: Collection, [key = UNDEFINED]: readonly Value[]): Value =>
  self.entries.get(key.id)?.[1] ?? failedLookup(self, key, UNDEFINED);

const has = (self: Collection, [key = UNDEFINED]: readonly Value[]): Value =>
  self.entries.has(key.id) ? bool(true) : failedLookup(self, key, bool(false));

const set = mutating((self, [key = UNDEFINED, value = UNDEFINED]) => {
  self.entries.set(key.id, [key, value]);
  return self;
});

/** `if (!map.has(key)) map.set(key, create()); return map.get(key)` */
function getOrCreate(self: Collection, key: Value, create: () => Value, callSite: CallSite): Value {
  if (!callSite.scope.run.decide(has(self, [key]), false, callSite.site))
    set(self, [key, create()], callSite);
  return get(self, [key]);
}

export const COLLECTION: Methods<Collection> = {
  get,
  has,
  set,
  getOrInsert: (self, [key = UNDEFINED, value = UNDEFINED], callSite) =>
    getOrCreate(self, key, () => value, callSite),
  getOrInsertComputed: (self, [key = UNDEFINED, fn = UNDEFINED], callSite) =>
    getOrCreate(self, key, () => callValue(fn, null, [key], callSite.site, callSite.scope), callSite),
  add: mutating((self, [item = UNDEFINED]) => {
    self.entries.set(item.id, [item, item]);
    return self;
  }),
  delete: mutating((self, [key = UNDEFINED]) => {
    const found = self.entries.delete(key.id) ? bool(true) : failedLookup(self, key, bool(false));
    (self.deleted ??= new Set()).add(key.id);
    return found;
  }),
  clear: ({ entries }) => {
    entries.clear();
    return UNDEFINED;
  },
  forEach: (self, [fn = UNDEFINED], { site, scope }) => {
    for (const [key, value] of self.entries.values()) callValue(fn, null, [value, key, self], site, scope);
    return UNDEFINED;
  },
  keys: (self) => listEntries(self, 'keys', ([key]) => key),
  values: (self) => listEntries(self, 'values', ([, value]) => value),
  entries: (self) => listEntries(self, 'entries', ([key, value]) => pair(self, key, value)),
};
