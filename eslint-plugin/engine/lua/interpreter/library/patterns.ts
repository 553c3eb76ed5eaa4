/** Lua's patterns as regular expressions. */
import { compileRegExp } from '../../../interpreter/built-in/regexp.ts';

const CLASSES: Readonly<Record<string, string>> = {
  a: 'A-Za-z',
  c: '\\x00-\\x1f\\x7f',
  d: '0-9',
  l: 'a-z',
  p: '!-\\/:-@\\[-`{-~',
  s: '\\t-\\r ',
  u: 'A-Z',
  w: 'A-Za-z0-9',
  x: 'A-Fa-f0-9',
};

const escaped = (character: string): string => character.replace(/[\\^$.*+?()[\]{}|/-]/, '\\$&');

/** `%d`, `%D`, `%.`; null for what regular expressions don't have: `%b()`, `%f`. */
function classOf(letter: string, inSet: boolean): string | null {
  const known = CLASSES[letter.toLowerCase()];
  if (!known) return /[a-z]/i.test(letter) ? null : escaped(letter);
  const isOther = letter !== letter.toLowerCase();
  if (inSet) return isOther ? null : known;
  return `[${isOther ? '^' : ''}${known}]`;
}

/** @returns null where a pattern has no equal among regular expressions. */
export function patternToRegExp(pattern: string, flags = ''): RegExp | null {
  let source = '';
  for (let i = 0; i < pattern.length; i++) {
    const character = pattern.charAt(i);
    let part: string | null;
    if (character === '%')
      part = /[1-9]/.test(pattern.charAt(++i)) ? `\\${pattern.charAt(i)}` : classOf(pattern.charAt(i), false);
    else if (character === '[') {
      const set = setAt(pattern, i);
      part = set?.source ?? null;
      i = set?.end ?? i;
    } else if (character === '.') part = '[^]';
    else if (character === '-') part = '*?';
    else if ((character === '^' && i === 0) || (character === '$' && i === pattern.length - 1))
      part = character;
    else if (character === '(' && pattern.charAt(i + 1) === ')') part = null;
    else part = /[*+?()]/.test(character) ? character : escaped(character);
    if (part === null) return null;
    source += part;
  }
  return compileRegExp(source, flags);
}

function setAt(pattern: string, start: number): { source: string; end: number } | null {
  let i = start + 1;
  let source = '[';
  if (pattern.charAt(i) === '^') source += pattern.charAt(i++);
  for (const first = i; i < pattern.length; i++) {
    const character = pattern.charAt(i);
    if (character === ']' && i > first) return { source: `${source}]`, end: i };
    const isRange = character === '-' && i > first && pattern.charAt(i + 1) !== ']';
    const part = character === '%' ? classOf(pattern.charAt(++i), true) : isRange ? '-' : escaped(character);
    if (part === null) return null;
    source += part;
  }
  return null;
}
