/** The names of properties. */
import { constant, unknown, type Value } from './values.ts';

/** Prefixes the property names that represent unknown keys, so they cannot collide with literal names. */
const UNKNOWN_KEY = '\0';

export const nameOfKey = (key: Value): string =>
  key.kind === 'constant' ? String(key.value) : UNKNOWN_KEY + key.id;

export const isUnknownKey = (name: string): boolean => name.startsWith(UNKNOWN_KEY);

/** The inverse of `nameOfKey`. */
export const keyOfName = (name: string): Value =>
  name.startsWith(UNKNOWN_KEY) ? { ...unknown('key', 'computed'), id: name.slice(1) } : constant(name);

const symbolNamed = (name: string): string =>
  nameOfKey(unknown(`${unknown('Symbol', 'global').id}.${name}`, 'member'));

export const ITERATOR = symbolNamed('iterator');
export const ASYNC_ITERATOR = symbolNamed('asyncIterator');
export const DISPOSE = symbolNamed('dispose');
export const ASYNC_DISPOSE = symbolNamed('asyncDispose');

/** Private names and symbols are not among the keys of an object. */
const isHidden = (name: string): boolean =>
  name.startsWith('#') || (name.startsWith(UNKNOWN_KEY) && /^‹+Symbol\b/.test(name.slice(1)));

/** True if a lookup may hit an existing property because one of the two keys is unknown. */
export function mayHold(properties: ReadonlyMap<string, Value>, name: string): boolean {
  const isOpen = (one: string): boolean => one.startsWith(UNKNOWN_KEY) && !isHidden(one);
  return isOpen(name) ? properties.size > 0 : [...properties.keys()].some(isOpen);
}

const isIndex = (name: string): boolean => /^(?:0|[1-9]\d*)$/.test(name);

/** Enumerable names in JavaScript's order: integer keys first. */
export function inOrder(names: Iterable<string>): string[] {
  const visible = [...names].filter((name) => !isHidden(name));
  const indexes = visible.filter(isIndex);
  if (indexes.length === 0) return visible;
  return [...indexes.sort((a, b) => Number(a) - Number(b)), ...visible.filter((name) => !isIndex(name))];
}
