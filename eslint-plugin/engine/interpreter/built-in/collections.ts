/** Methods of Map, Set and their weak kin. */
import { callValue } from '../calls.js';
import { bool, fingerprint, listOf, UNDEFINED, unknown, type Collection, type Value } from '../values.js';
import type { Method, Methods } from './index.js';

/** What changes in a loop whose end isn't known may have changed more often. */
const changing =
  (change: Method<Collection>): Method<Collection> =>
  (self, args, callSite) => {
    const { scope, site } = callSite;
    scope.run.widenings?.push(() => (self.open = true));
    // One that was there before the request is there for others, too.
    if (self.open && !scope.run.loading)
      scope.run.record({
        kind: 'write',
        site,
        name: '',
        id: `${self.id}@${site.range[0]}(${args.map((arg) => fingerprint(arg)).join()})`,
        scope,
        values: args,
        self: null,
      });
    return change(self, args, callSite);
  };

/** What can't be found may have been put in when nobody looked. */
const missing = ({ id, open }: Collection, key: Value, answer: Value): Value =>
  open ? unknown(`${id}[${key.id}]${answer === UNDEFINED ? '' : '?'}`, 'state', { from: [key] }) : answer;

/** What going through it brings: items of a Set, pairs of a Map. */
export const itemsOfCollection = (self: Collection): Value[] =>
  [...self.entries.values()].map(([key, value]) => (self.type === 'Set' ? key : pair(self, key, value)));

const pair = ({ id }: Collection, key: Value, value: Value): Value =>
  listOf(`${id}[${key.id}]`, [key, value]);

export const COLLECTION: Methods<Collection> = {
  get: (self, [key = UNDEFINED]) => self.entries.get(key.id)?.[1] ?? missing(self, key, UNDEFINED),
  has: (self, [key = UNDEFINED]) => (self.entries.has(key.id) ? bool(true) : missing(self, key, bool(false))),
  set: changing((self, [key = UNDEFINED, value = UNDEFINED]) => {
    self.entries.set(key.id, [key, value]);
    return self;
  }),
  add: changing((self, [item = UNDEFINED]) => {
    self.entries.set(item.id, [item, item]);
    return self;
  }),
  delete: changing((self, [key = UNDEFINED]) =>
    self.entries.delete(key.id) ? bool(true) : missing(self, key, bool(false)),
  ),
  clear: ({ entries }) => {
    entries.clear();
    return UNDEFINED;
  },
  forEach: (self, [fn = UNDEFINED], { site, scope }) => {
    for (const [key, value] of self.entries.values()) callValue(fn, null, [value, key, self], site, scope);
    return UNDEFINED;
  },
  keys: ({ id, entries, open }) =>
    listOf(
      `keys:${id}`,
      [...entries.values()].map(([key]) => key),
      open,
    ),
  values: ({ id, entries, open }) =>
    listOf(
      `values:${id}`,
      [...entries.values()].map(([, value]) => value),
      open,
    ),
  entries: (self) =>
    listOf(
      `entries:${self.id}`,
      [...self.entries.values()].map(([key, value]) => pair(self, key, value)),
      self.open,
    ),
};
