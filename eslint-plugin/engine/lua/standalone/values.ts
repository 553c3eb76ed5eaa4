/** The symbolic inputs of a script that is analysed without its caller, and where a value comes from. */
import { somePart, unknown, type Unknown, type Value } from '../../interpreter/values.ts';
import { HOLE } from '../parse.ts';

export const KEYS = unknown('KEYS', 'parameter', { name: 'KEYS' });
export const ARGV = unknown('ARGV', 'parameter', { name: 'ARGV' });

/** A reply that holds content read from Redis. */
export const storedValue = (id: string, command: string, key: Value): Value =>
  unknown(id, 'state', { name: command, from: [key] });

/** `caller` covers arguments and the counts that commands return; `other` is unknown code, or a mix. */
type Provenance = 'constant' | 'caller' | 'stored' | 'other';

const operandsOf = (value: Value): readonly Value[] | null =>
  value.kind === 'template'
    ? value.parts
    : value.kind === 'unknown' && value.origin !== 'state'
      ? value.from
      : null;

export function provenanceOf(value: Value): Provenance {
  const has = (test: (part: Unknown) => boolean): boolean =>
    somePart(value, (part) => part.kind === 'unknown' && test(part), operandsOf);
  if (has(({ origin, from }) => origin !== 'parameter' && from.length === 0)) return 'other';
  const isFromCaller = has(({ origin }) => origin === 'parameter');
  if (has(({ origin }) => origin === 'state')) return isFromCaller ? 'other' : 'stored';
  return isFromCaller ? 'caller' : 'constant';
}

/** Redis Cluster requires every key to come from KEYS. */
export type KeyOrigin =
  /** `index` is null for a loop over KEYS. */
  | { readonly kind: 'KEYS'; readonly index: number | null }
  /** Built in the script, taken from ARGV, or interpolated by JavaScript. */
  | { readonly kind: 'built'; readonly text: string }
  | { readonly kind: 'unknown' };

export function originOfKey(key: Value): KeyOrigin {
  if (key.kind === 'unknown' && key.from[0] === KEYS)
    return { kind: 'KEYS', index: Number(key.name) || null };
  const text = printValue(key, 4);
  return text === '?' ? { kind: 'unknown' } : { kind: 'built', text };
}

const isHole = (value: Value): boolean => value.kind === 'unknown' && HOLE.test(value.name);

/** The string that a key starts with, up to the first part that the script computes. */
export function prefixOf(key: Value): string {
  let prefix = '';
  for (const part of key.kind === 'template' ? key.parts : [key]) {
    if (part.kind === 'constant') prefix += String(part.value);
    else if (part.kind === 'unknown' && isHole(part)) prefix += part.name;
    else break;
  }
  return prefix;
}

/** True for a certain item of ARGV, and for a key with a part that JavaScript interpolates. */
export const isPassedBesideKeys = (key: Value): boolean =>
  (key.kind === 'unknown' && key.from[0] === ARGV && Number(key.name) > 0) ||
  somePart(key, isHole, operandsOf);

/** Prints a value roughly as the script writes it. */
function printValue(value: Value, depth: number): string {
  const print = (part: Value): string => (depth > 0 ? printValue(part, depth - 1) : '?');
  if (value.kind === 'constant') return `'${String(value.value)}'`;
  if (value.kind === 'template') return value.parts.map(print).join('..').replaceAll("'..'", '');
  if (value.kind !== 'unknown') return '?';
  const {
    name,
    origin,
    from: [base],
  } = value;
  if (!base) return isHole(value) ? `'${name}'` : origin === 'parameter' ? name : '?';
  if (base === KEYS || base === ARGV) return `${print(base)}[${Number(name) || 'i'}]`;
  return origin === 'member' ? print(base) : `${name}(${print(base)})`;
}
