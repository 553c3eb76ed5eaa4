/** The table `string`. */
import { concat, constant, type Primitive, type Value } from '../../../interpreter/values.ts';
import { callValue } from '../calls.ts';
import { raise } from '../errors.ts';
import type { Site } from '../script.ts';
import { asNumber, asString, at, derived, isLua, isNil, read, formatNumber, type Lua } from '../values.ts';
import { library, pure, routine } from './define.ts';
import { patternToRegExp } from './patterns.ts';

/** Positions count from 1, and from the end where they are negative. */
const slice = (from: string, start: number, end = -1): string => {
  const place = (position: number): number => (position < 0 ? from.length + position + 1 : position);
  return from.slice(Math.max(place(start), 1) - 1, Math.max(place(end), 0));
};

/** The captures of a match, or the whole match if there are none. */
const captures = ([whole, ...groups]: RegExpExecArray): readonly string[] =>
  groups.length > 0 ? groups : [whole];

function search(
  from: string,
  pattern: string,
  start = 1,
): { match: RegExpExecArray; offset: number } | null | undefined {
  const expression = patternToRegExp(pattern);
  if (!expression) return undefined;
  const offset = start < 0 ? Math.max(from.length + start, 0) : Math.max(start - 1, 0);
  const match = expression.exec(from.slice(offset));
  return match && { match, offset };
}

export const STRING = library('string', {
  len: pure('string.len', 's', (from: string) => from.length),
  lower: pure('string.lower', 's', (from: string) => from.toLowerCase()),
  upper: pure('string.upper', 's', (from: string) => from.toUpperCase()),
  reverse: pure('string.reverse', 's', (from: string) => Array.from(from).reverse().join('')),
  rep: pure('string.rep', 'sn', (from: string, count: number) =>
    from.length * count < 10_000 ? from.repeat(Math.max(count, 0)) : undefined,
  ),
  sub: pure('string.sub', 'snN', slice),
  byte: pure('string.byte', 'sNN', (from: string, start = 1, end = start) =>
    Array.from(slice(from, start, end), (character) => character.charCodeAt(0)),
  ),
  char: pure('string.char', 'N', (...codes: number[]) => String.fromCharCode(...codes)),
  find: pure('string.find', 'ssNB', (from: string, pattern: string, start = 1, isPlain = false) => {
    const found = search(from, isPlain ? pattern.replace(/\W/g, '%$&') : pattern, start);
    if (!found) return found;
    const first = found.offset + found.match.index + 1;
    return [first, first + found.match[0].length - 1, ...found.match.slice(1)];
  }),
  match: pure('string.match', 'ssN', (from: string, pattern: string, start?: number) => {
    const found = search(from, pattern, start);
    return found && captures(found.match);
  }),
  gmatch: (args) => [eachMatch(args)],
  gsub: substitute,
  format: (args) => [format(args)],
});

function eachMatch(args: readonly Lua[]): Lua {
  const [subject = null, written = null] = args.map(known);
  const expression = written === null ? null : patternToRegExp(written, 'g');
  if (subject === null || !expression) return routine('gmatch', () => [derived('gmatch', args)]);
  const matches = subject.matchAll(expression);
  return routine('gmatch', () => {
    const next = matches.next();
    return next.done ? [] : captures(next.value).map((part) => constant(part));
  });
}

const known = (value: Lua): string | null => {
  const written = asString(value);
  return written?.kind === 'constant' ? String(written.value) : null;
};

function substitute(args: readonly Lua[], site: Site): readonly Lua[] {
  const [subject = null, pattern = null] = args.map(known);
  const most = asNumber(at(args, 3)) ?? Infinity;
  const expression = pattern === null ? null : patternToRegExp(pattern, 'g');
  if (subject === null || !expression) return [derived('string.gsub', args), derived('string.gsub#', args)];
  const by = at(args, 2);
  const parts: Value[] = [];
  let [end, count] = [0, 0];
  for (const match of subject.matchAll(expression)) {
    if (count === most) break;
    count++;
    parts.push(constant(subject.slice(end, match.index)), replacement(match, by, site));
    end = match.index + match[0].length;
  }
  return [concat([...parts, constant(subject.slice(end))]), constant(count)];
}

function replacement(match: RegExpExecArray, by: Lua, site: Site): Value {
  const found = captures(match).map((part) => constant(part));
  if (isLua(by)) {
    const given = by.kind === 'table' ? read(by, at(found, 0)) : at(callValue(by, found, site), 0);
    if (isNil(given) || given.id === 'false') return constant(match[0]);
    return asString(given) ?? raise('invalid replacement value');
  }
  const written = asString(by) ?? raise('string.gsub: bad argument #3');
  if (written.kind !== 'constant') return written;
  return constant(
    String(written.value).replace(/%(.)/g, (_, sign: string) =>
      sign === '0' ? match[0] : /\d/.test(sign) ? String(found[Number(sign) - 1]?.value ?? '') : sign,
    ),
  );
}

const DIRECTIVE = /%([-+ #0]*)(\d{0,2})(?:\.(\d{0,2}))?([a-zA-Z%])/g;

function format(args: readonly Lua[]): Value {
  const pattern = known(at(args, 0));
  if (pattern === null) return derived('string.format', args);
  const parts: Value[] = [];
  let [end, index] = [0, 0];
  for (const match of pattern.matchAll(DIRECTIVE)) {
    const [whole, flags = '', width = '', precision, letter = ''] = match;
    parts.push(constant(pattern.slice(end, match.index)));
    end = match.index + whole.length;
    if (letter === '%') {
      parts.push(constant('%'));
      continue;
    }
    const value = at(args, ++index);
    if (isNil(value) || isLua(value)) raise(`bad argument #${index + 1} to 'format'`);
    if (value.kind !== 'constant') {
      parts.push(value);
      continue;
    }
    const written = formatted(value.value, letter, precision === undefined ? null : Number(precision));
    if (written === null) return derived('string.format', args);
    parts.push(constant(padded(written, flags, Number(width))));
  }
  return concat([...parts, constant(pattern.slice(end))]);
}

function formatted(value: Primitive, letter: string, precision: number | null): string | null {
  if (letter === 's') {
    const written = known(constant(value)) ?? raise("bad argument to 'format'");
    return precision === null ? written : written.slice(0, precision);
  }
  if (letter === 'q') return `"${String(value).replace(/["\\\n]/g, '\\$&')}"`;
  const number = asNumber(constant(value)) ?? raise("bad argument to 'format'");
  switch (letter) {
    case 'd':
    case 'i':
    case 'u':
      return String(Math.trunc(number));
    case 'x':
      return Math.trunc(number).toString(16);
    case 'X':
      return Math.trunc(number).toString(16).toUpperCase();
    case 'f':
      return number.toFixed(precision ?? 6);
    case 'g':
      return formatNumber(number, precision ?? 6);
    case 'c':
      return String.fromCharCode(number);
    default:
      return null;
  }
}

function padded(written: string, flags: string, width: number): string {
  const signed = flags.includes('+') && /^\d/.test(written) ? `+${written}` : written;
  if (flags.includes('-')) return signed.padEnd(width);
  if (!flags.includes('0')) return signed.padStart(width);
  const sign = /^[-+]?/.exec(signed)?.[0] ?? '';
  return sign + signed.slice(sign.length).padStart(width - sign.length, '0');
}
