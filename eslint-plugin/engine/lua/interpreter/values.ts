/** Lua values: the engine's symbolic values, plus tables and functions. */
import { constant, NULL, unknown, type Value } from '../../interpreter/values.ts';
import { raise } from './errors.ts';
import type { Site } from './script.ts';

export type Lua = Value | Table | Routine;

export interface Table {
  readonly kind: 'table';
  readonly id: string;
  /** By the id of the key. */
  readonly entries: Map<string, readonly [key: Lua, value: Lua]>;
  /** True if it may have further, unknown entries. */
  open: boolean;
  /** True for Redis's read-only library tables. */
  readonly fixed: boolean;
}

export interface Routine {
  readonly kind: 'routine';
  readonly id: string;
  readonly call: (args: readonly Lua[], site: Site) => readonly Lua[];
}

export const NIL = NULL;

export const isNil = (value: Lua): boolean => value.kind === 'constant' && value.value === null;

export const at = (values: readonly Lua[], index: number): Lua => values[index] ?? NIL;

export const table = (id: string, entries: Iterable<readonly [Lua, Lua]> = [], fixed = false): Table => ({
  kind: 'table',
  id,
  entries: new Map(Array.from(entries, (entry) => [entry[0].id, entry])),
  open: false,
  fixed,
});

/** A table with these items at 1, 2, 3 … */
export const sequence = (id: string, items: readonly Lua[]): Table =>
  table(
    id,
    items.flatMap((item, index) => (isNil(item) ? [] : [[constant(index + 1), item] as const])),
  );

/** The items at 1, 2, 3 … up to the first that is missing. */
export function itemsOf({ entries }: Table): readonly Lua[] {
  const items: Lua[] = [];
  for (let entry = entries.get('1'); entry; entry = entries.get(String(items.length + 1)))
    items.push(entry[1]);
  return items;
}

/** `of[key]` */
export function read(of: Lua, key: Lua): Lua {
  if (of.kind === 'unknown') return member(of, key);
  if (of.kind !== 'table') {
    if (of.kind === 'constant' && typeof of.value !== 'string')
      raise(`attempt to index a ${typeName(of) ?? ''} value`);
    return NIL;
  }
  const found = of.entries.get(key.id);
  if (found) return found[1];
  const mayBeThere =
    of.open ||
    (isOpen(key) && of.entries.size > 0) ||
    [...of.entries.values()].some(([other]) => isOpen(other));
  return mayBeThere && !isNil(key) ? member(of, key) : NIL;
}

const isOpen = (key: Lua): boolean =>
  key.kind === 'unknown' || key.kind === 'template' || key.kind === 'fresh';

const member = (of: Lua, key: Lua): Value => {
  const name = key.kind === 'constant' ? String(key.value) : key.id;
  return unknown(`${of.id}.${name}`, 'member', { name, from: of.kind === 'unknown' ? [of] : [] });
};

/** `of[key] = value` */
export function write(of: Lua, key: Lua, value: Lua): void {
  if (of.kind === 'unknown') return;
  if (of.kind !== 'table') raise(`attempt to index a ${typeName(of) ?? ''} value`);
  if (of.fixed) raise('Attempt to modify a readonly table');
  if (isNil(key)) raise('table index is nil');
  if (isNil(value)) of.entries.delete(key.id);
  else of.entries.set(key.id, [key, value]);
}

/** Null if unknown. */
export function typeName(value: Lua): string | null {
  switch (value.kind) {
    case 'table':
      return 'table';
    case 'routine':
      return 'function';
    case 'template':
      return 'string';
    case 'constant':
      return value.value === null ? 'nil' : typeof value.value;
    default:
      return null;
  }
}

/** A number as C prints it with `%.{digits}g`. */
export function formatNumber(value: number, digits = 14): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  const [mantissa = '', power = '0'] = value.toExponential(digits - 1).split('e');
  const exponent = Number(power);
  const bare = (text: string): string => (text.includes('.') ? text.replace(/\.?0+$/, '') : text);
  if (exponent >= -4 && exponent < digits) return bare(value.toFixed(digits - 1 - exponent));
  return `${bare(mantissa)}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

/** Converts a number or string to a string; null for other types. */
export function asString(value: Lua, digits = 14): Value | null {
  if (isLua(value)) return null;
  if (value.kind !== 'constant' || typeof value.value === 'string') return value;
  return typeof value.value === 'number' ? constant(formatNumber(value.value, digits)) : null;
}

const NUMBER = /^\s*[-+]?(?:0x[\da-f]+|(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)\s*$/i;

/** Parses a number as `tonumber` does; null on failure. */
export function parseNumber(text: string): number | null {
  if (!NUMBER.test(text)) return null;
  const [, sign, digits = ''] = /^\s*([-+]?)(.*?)\s*$/.exec(text) ?? [];
  return sign === '-' ? -Number(digits) : Number(digits);
}

/** A concrete number or numeric string; otherwise null. */
export function asNumber(value: Lua): number | null {
  if (value.kind !== 'constant') return null;
  if (typeof value.value === 'string') return parseNumber(value.value);
  return typeof value.value === 'number' ? value.value : null;
}

/** The result of something that can't be computed, but is the same for the same arguments. */
export function derived(name: string, args: readonly Lua[]): Value {
  const from = args.filter((value): value is Value => !isLua(value));
  return unknown(`${name}(${args.map(({ id }) => id).join()})`, 'computed', { name, from });
}

export const isLua = (value: Lua): value is Exclude<Lua, Value> =>
  value.kind === 'table' || value.kind === 'routine';
