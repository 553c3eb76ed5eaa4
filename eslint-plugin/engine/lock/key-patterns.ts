/** Relations between key patterns such as `job:lock:*`, in which `*` is a hole for a run-time value. */
import { matchesGlob } from '../glob.ts';
import { hasLockWord } from '../knowledge/vocabulary.ts';

/** False for a bare id or word, which a program may also use for other things than the key. */
export const isDistinctive = (text: string): boolean => /\w[:_./-]|[:_./-]\w|[a-z][A-Z]/.test(text);

export const literalPartsOf = (pattern: string): string[] =>
  pattern.split('*').filter((part) => /[\p{L}\d]/u.test(part));

export const wordsOf = (pattern: string): string[] => [
  ...new Set(pattern.match(/[\p{L}\d]*\p{L}[\p{L}\d]*/gu)),
];

/** True if every key of the pattern `specific` is one of `general`. A hole stands for one segment, or for several holes. */
export function covers(general: string, specific: string): boolean {
  // A message such as `job:lock:* is busy` is no key.
  if (/\*\S*\s+\p{L}/u.test(specific) && !/\s/.test(general)) return false;
  if (!specific.startsWith(prefixOf(general))) return false;
  if (!general.includes('*') || !/\p{L}/u.test(general)) return general === specific;
  const source = general.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', String.raw`[^:]+(?::\*)*`);
  return new RegExp(`^${source}$`).test(specific);
}

/** True if the search for the key `own` follows a string of the pattern `other`, which need not be a key at all. */
export const isSpellingOf = (own: string, other: string): boolean =>
  covers(own, other) || (covers(other, own) && hasLockWord(other));

/** True if the string is the key, or further concatenation may make it the key. */
export const isPieceOf = (own: string, other: string): boolean =>
  other.split('*').every((piece) => own.includes(piece)) || isSpellingOf(own, other);

/** The text before the first hole; empty without one. */
const prefixOf = (pattern: string): string => pattern.slice(0, Math.max(0, pattern.indexOf('*')));

const SEPARATOR = /(?<=[:/])|(?=[:/])/;

/** True if a key may fit both patterns, and they share a word. A hole is one segment; after a word such as `lock`, it may be more. */
export function mayOverlap(own: string, other: string): boolean {
  if (!own.startsWith(prefixOf(other)) && !other.startsWith(prefixOf(own))) return false;
  if (hasLockWord(other) && matchesGlob(other, own)) return true;
  const [first, second] = [own.split(SEPARATOR), other.split(SEPARATOR)];
  const pairs = first.map((segment, index) => [segment, second[index] ?? ''] as const);
  return (
    first.length === second.length &&
    pairs.every(([one, two]) => matchesGlob(one, two) || matchesGlob(two, one)) &&
    wordsOf(other).some((word) => wordsOf(own).includes(word))
  );
}

/**
 * True if the patterns share a word, and their literal text does not conflict. A hole may hold anything but the lock word that sets a
 * lock apart from its data, as in `page:*:lock` beside `page:*`.
 */
export function mayBeOneKey(own: string, other: string): boolean {
  if (!wordsOf(other).some((word) => wordsOf(own).includes(word))) return false;
  if (hasLockWord(own) && !hasLockWord(other)) return false;
  if (!own.includes('*') || !other.includes('*')) return matchesGlob(own, other) || matchesGlob(other, own);
  const suffixOf = (pattern: string): string => pattern.slice(pattern.lastIndexOf('*') + 1);
  return (
    (own.startsWith(prefixOf(other)) || other.startsWith(prefixOf(own))) &&
    (own.endsWith(suffixOf(other)) || other.endsWith(suffixOf(own)))
  );
}

/** True if KEYS or SCAN with this glob lists the key, and not simply every key. */
export const isListedBy = (own: string, glob: string): boolean =>
  wordsOf(glob).length > 0 && matchesGlob(glob, own);
