/** Heuristics that replace the variable parts of a key: `order:lock:10086` becomes `order:lock:*`. */

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
const SEGMENT = /[^:/|]+/g;
const TOKEN = /[^-_.#={}\s*]+/g;
const WORD = /^(?:[a-zA-Z][a-z]+(?:[A-Z][a-z]+)*|[A-Z]{3,}|\p{Lo}+)$/u;
const NUMBER = /^(?:\d+|[\da-f]{6,})$/i;

/** Hides e-mail and IPv4 addresses. In a key without segments, a first word such as `signup_` is kept as the lock's name. */
function maskAddresses(key: string): string {
  const masked = key.replace(/\d{1,3}(?:\.\d{1,3}){3}/g, '*');
  return masked.replace(SEGMENT, (segment) => {
    if (!/.(?:@|%40)./.test(segment)) return segment;
    return `${segment === masked ? (/^[a-z]+[-_]/i.exec(segment)?.[0] ?? '') : ''}*`;
  });
}

export const toKeyPattern = (key: string): string =>
  maskAddresses(key)
    .replace(UUID, '0')
    .replace(SEGMENT, (segment, offset: number) =>
      /\d/.test(segment) ? generalizeSegment(segment, offset === 0) : segment,
    );

/** Keeps the words around a number. Other segments are random ids, unless they start the key and so carry its name. */
function generalizeSegment(segment: string, isFirst: boolean): string {
  const isRegular = segment.match(TOKEN)?.every((token) => WORD.test(token) || NUMBER.test(token));
  if (!isRegular && !isFirst) return '*';
  const pattern = segment.replace(TOKEN, (token) => {
    if (WORD.test(token)) return token;
    const [stem = ''] = token.split(/\d/, 1);
    return !NUMBER.test(token) && stem.length > 2 && WORD.test(stem) ? `${stem}*` : '*';
  });
  return /\p{L}/u.test(pattern) ? pattern.replace(/\*.*\*/, '*') : '*';
}

const LOCK_WORD = /^(?:(?:red)?locks?|mutex|lease|锁)$/i;
/** A longer run of letters is rather a token. */
const MAX_WORD_LENGTH = 20;

/**
 * A pattern that may be shown to others. An id without digits looks like a part of the lock's name, so the last part that is no
 * lock word is hidden too, unless it starts the key: `user:alice:lock` becomes `user:*:lock`.
 */
export function toSharedPattern(key: string): string {
  const parts = splitPattern(toKeyPattern(key));
  const id = parts.findLastIndex((part, index) => index % 2 === 0 && part !== '' && !LOCK_WORD.test(part));
  const mask = (token: string): string =>
    token.length <= 2 || (WORD.test(token) && token.length <= MAX_WORD_LENGTH) ? token : '*';
  return parts.map((part, index) => (index === id && id > 0 ? '*' : part.replace(TOKEN, mask))).join('');
}

/** Segments are at even indexes, separators at odd ones. */
export const splitPattern = (pattern: string): string[] =>
  pattern.split(/[:/|]/.test(pattern) ? /([:/|])/ : /([-_.])/);

/** Compiles a pattern as in the KEYS command: `*`, `?`, `[a-z]` and backslash escapes. */
export function compileGlob(glob: string): RegExp {
  const source = glob.replace(/\*+|\?|\[[^\]\\]+\]|\\?(.)/gsu, (part, literal: string | undefined) => {
    if (literal !== undefined) return RegExp.escape(literal);
    if (part === '?') return '.';
    return part.startsWith('*') ? '.*' : part;
  });
  return new RegExp(`^${source}$`, 'su');
}
