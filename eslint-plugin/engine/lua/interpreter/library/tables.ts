/** The table `table`, and the functions that walk over tables. */
import { ITEMS_OF_MANY } from '../../../interpreter/iteration.ts';
import { concat, constant, unknown, type Value } from '../../../interpreter/values.ts';
import { callValue } from '../calls.ts';
import { raise } from '../errors.ts';
import { binary } from '../operators.ts';
import type { Site } from '../script.ts';
import {
  asNumber,
  asString,
  at,
  derived,
  isNil,
  itemsOf,
  NIL,
  typeName,
  write,
  type Lua,
  type Routine,
  type Table,
} from '../values.ts';
import { library, routine } from './define.ts';

/** Replaces a table's sequence. */
function rewrite(of: Table, items: readonly Lua[]): void {
  const before = itemsOf(of).length;
  for (let index = 0; index < Math.max(before, items.length); index++)
    write(of, constant(index + 1), at(items, index));
}

/** Defines a function whose first argument must be a table or unknown. */
const onTable =
  (name: string, run: (of: Table, args: readonly Lua[], site: Site) => readonly Lua[]): Routine['call'] =>
  (args, site) => {
    const [of = NIL, ...rest] = args;
    if (of.kind === 'table') return run(of, rest, site);
    return of.kind === 'unknown'
      ? [derived(name, args)]
      : raise(`bad argument #1 to '${name}' (table expected)`);
  };

export const TABLE = library('table', {
  insert: onTable('table.insert', (of, args) => {
    const items = [...itemsOf(of)];
    const position = args.length > 1 ? asNumber(at(args, 0)) : items.length + 1;
    if (position === null) of.open = true;
    else items.splice(position - 1, 0, at(args, args.length - 1));
    rewrite(of, items);
    return [];
  }),
  remove: onTable('table.remove', (of, args) => {
    const items = [...itemsOf(of)];
    const position = args[0] ? asNumber(args[0]) : items.length;
    if (position === null) return [derived('table.remove', [of, ...args])];
    const [removed] = items.splice(position - 1, position > 0 ? 1 : 0);
    rewrite(of, items);
    return removed ? [removed] : [];
  }),
  concat: onTable('table.concat', (of, [between = constant(''), from, to]) => {
    const [first, last] = [from ? asNumber(from) : 1, to ? asNumber(to) : undefined];
    if (of.open || first === null || last === null) return [derived('table.concat', [of, between])];
    const parts = itemsOf(of)
      .slice(first - 1, last)
      .map(
        (item) => asString(item) ?? raise(`invalid value (${typeName(item) ?? ''}) in table for 'concat'`),
      );
    return [
      concat(
        parts.flatMap((part, index) => (index > 0 ? [asString(between) ?? constant(''), part] : [part])),
      ),
    ];
  }),
  sort: onTable('table.sort', (of, [comes], site) => {
    const { script } = site;
    const isBefore = (a: Lua, b: Lua): boolean =>
      script.decide(comes ? at(callValue(comes, [a, b], site), 0) : binary('<', a, b, script), true);
    rewrite(
      of,
      itemsOf(of).toSorted((a, b) => (isBefore(a, b) ? -1 : isBefore(b, a) ? 1 : 0)),
    );
    return [];
  }),
  getn: onTable('table.getn', (of) => [constant(itemsOf(of).length)]),
  maxn: onTable('table.maxn', (of) => [
    constant(Math.max(0, ...[...of.entries.values()].map(([key]) => asNumber(key) ?? 0))),
  ]),
});

/** Defines an iterator. An unknown table yields representative entries. */
function walk(name: string, take: (of: Table) => readonly (readonly [Lua, Lua])[]): Routine['call'] {
  return ([of = NIL]) => {
    const isKnown = of.kind === 'table' && !(of.open && of.entries.size === 0);
    if (!isKnown && of.kind !== 'unknown' && of.kind !== 'table')
      raise(`bad argument #1 to '${name}' (table expected)`);
    const entries = isKnown ? take(of) : someOf(of, name === 'ipairs');
    let index = 0;
    return [routine(name, () => entries[index++] ?? [])];
  };
}

const someOf = (of: Lua, isCounted: boolean): readonly (readonly [Lua, Lua])[] =>
  Array.from({ length: ITEMS_OF_MANY }, (_, index) => [
    isCounted ? constant(index + 1) : itemAt(of, `key${index + 1}`),
    itemAt(of, String(index + 1)),
  ]);

const itemAt = (of: Lua, name: string): Value =>
  unknown(`${of.id}.${name}`, 'member', { from: of.kind === 'unknown' ? [of] : [] });

export const WALKS: Readonly<Record<string, Routine['call']>> = {
  ipairs: walk('ipairs', (of) => itemsOf(of).map((item, index) => [constant(index + 1), item])),
  pairs: walk('pairs', (of) => [...of.entries.values()]),
  next: onTable('next', (of, [after = NIL]) => {
    const entries = [...of.entries.values()];
    const index = isNil(after) ? 0 : entries.findIndex(([key]) => key.id === after.id) + 1;
    return entries[index] ?? [NIL];
  }),
  unpack: onTable('unpack', (of, [from = constant(1), to]) => {
    const items = itemsOf(of);
    const [first, last] = [asNumber(from), to ? asNumber(to) : items.length];
    if (first === null || last === null || last - first > 1_000) return items;
    const length = last - first + 1;
    return Array.from({ length }, (_, index) => of.entries.get(String(first + index))?.[1] ?? NIL);
  }),
};
