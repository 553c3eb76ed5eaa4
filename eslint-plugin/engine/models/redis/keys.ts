/** Reads the identity and the pattern of a key from its value. */
import { pure, tracked } from '../../caches.ts';
import { matchEitherWay } from '../../glob.ts';
import { createSpeller } from '../../interpreter/built-in/substrings.ts';
import {
  concat as joined,
  isClock,
  itemIndexOf,
  leavesOf,
  somePart,
  type Instance,
  type Unknown,
  type Value,
} from '../../interpreter/values.ts';

/** Identifies a key by its structure, so that two calls of an unknown `lockKey(id)` name the same key. */
export function symbolicKeyOf(value: Value, depth = 5): string {
  if (depth === 0) return '…';
  switch (value.kind) {
    case 'template':
      return value.parts.map((part) => symbolicKeyOf(part, depth - 1)).join('+');
    case 'unknown':
      if (value.origin === 'result' && (value.from.length > 0 || value.name !== ''))
        return `${value.name}(${value.from.map((part) => symbolicKeyOf(part, depth - 1)).join()})`;
      if (value.origin === 'member' && value.from[0]) {
        const index = itemIndexOf(value);
        return symbolicKeyOf(value.from[0], depth - 1) + (index === null ? `.${value.name}` : `[${index}]›`);
      }
      return value.id;
    case 'list':
      return value.items[0] ? symbolicKeyOf(value.items[0], depth - 1) : value.id;
    case 'object':
      return value.proto || value.open ? value.id : contentOf(value);
    default:
      return value.id;
  }
}

/** Each call of `lockKey({ id })` makes a new object. The result is kept, so that a later write to the object changes no key. */
const contentOf = tracked(
  ({ properties }: Instance): string =>
    `{${[...properties].map(([name, { id }]) => `${name}:${id}`).join()}}`,
);

/** True if a literal or a variable name in the key contains one of the given strings. */
export const isIgnored = (key: Value, parts: readonly string[]): boolean =>
  parts.length > 0 &&
  leavesOf(key).some((leaf) => {
    const text = leaf.kind === 'constant' ? String(leaf.value) : leaf.kind === 'unknown' ? leaf.name : '';
    return parts.some((part) => text.includes(part));
  });

/** The wildcard for a caller-supplied part. */
const ANY = '*';

/** True for a field of what a query for the current time returns, such as a job that is due. It differs between requests, as an input does. */
const isFoundByTime = (value: Unknown): boolean =>
  value.origin === 'member' &&
  somePart(value, isClock, (part) => (part.kind === 'unknown' ? part.from : null));

/** The key with `*` for caller-supplied parts, which two functions may name differently. */
export function patternOf(value: Value, depth = 5): string {
  if (depth === 0) return ANY;
  const inside = (part: Value): string => patternOf(part, depth - 1);
  switch (value.kind) {
    case 'constant':
      return String(value.value).replaceAll(ANY, '?');
    case 'template':
      return value.parts.map(inside).join('').replaceAll(/\*+/g, ANY);
    case 'unknown':
      if (value.name === '+') return patternOf(joined(value.from), depth);
      if (value.name === 'JSON.stringify') return value.from.map(inside).join();
      // An external function's name is part of the pattern: `lockKey(id)` is not `resultKey(id)`.
      if (value.origin === 'result' && value.from.length > 0 && value.name !== 'get')
        return `⟨${value.name}(${value.from.map(inside).join()})⟩`;
      return dependsOnInput(value) || isFoundByTime(value) ? ANY : `⟨${symbolicKeyOf(value)}⟩`;
    case 'fresh':
      return `⟨${value.source}⟩`;
    case 'object':
      return `{${[...value.properties]
        .filter(([, { kind }]) => kind !== 'function')
        .map(([name, item]) => `${name}:${inside(item)}`)
        .join()}}`;
    default:
      return ANY;
  }
}

/** True if the value derives from a parameter, and so may differ between requests. */
export function dependsOnInput(value: Value, depth = 5): boolean {
  if (depth === 0) return false;
  if (value.kind === 'template') return value.parts.some((part) => dependsOnInput(part, depth - 1));
  if (value.kind !== 'unknown') return false;
  if (value.origin === 'parameter') return true;
  if (value.origin === 'result' || value.origin === 'member' || value.origin === 'computed')
    return value.from.some((part) => dependsOnInput(part, depth - 1));
  return false;
}

/**
 * True if the model may let a command with one pattern find a key with the other. That selects the runs to try, and does not show that
 * two keys are the same, which `lock/key.ts` decides. Apart from a lone `*`, two different patterns with wildcards never match.
 */
export const modelMayMatch = (a: string, b: string): boolean =>
  a === b || a === ANY || b === ANY || (!(a.includes(ANY) && b.includes(ANY)) && matchEitherWay(a, b));

/** True if a key embeds another one: `${key}:lock`. */
export const isPartOf = (part: Value, key: Value): boolean =>
  key.kind === 'template' && key.parts.some(({ id }) => id === part.id);

/** True if a key is another one with a prefix, as wrappers add for namespacing. */
export function isSuffixOf(part: Value, key: Value): boolean {
  // `client.get(prefixed(key))`
  if (key.kind === 'unknown' && key.from.some(({ id }) => id === part.id)) return true;
  const known = new Set(leavesOf(key).map(({ id }) => id));
  const isMadeOf = leavesOf(part).every(({ kind, id }) => kind === 'constant' || known.has(id));
  return isMadeOf && patternOf(key).endsWith(patternOf(part));
}

/** False for a pattern that consists only of wildcards and unknown prefixes. */
export const isSpecificPattern = (pattern: string): boolean =>
  pattern.includes(ANY) ? pattern.replaceAll(/\*|⟨[^⟨⟩]*⟩/g, '') !== '' : pattern !== '';

/** Writes every unknown part of a pattern as `*`. */
export function blankUnknowns(pattern: string): string {
  const blanked = pattern.replaceAll(/⟨[^⟨⟩]*⟩/g, ANY);
  return blanked === pattern ? pattern.replaceAll(/\*+/g, ANY) : blankUnknowns(blanked);
}

/** The pattern that is comparable across files; null if it has no literal part. */
export function sharedPattern(pattern: string): string | null {
  const shared = blankUnknowns(pattern);
  return /\w/.test(shared) ? shared : null;
}

/** True if a pattern of KEYS or SCAN matches the key whatever their symbolic parts are. */
export function isListedByGlob(glob: Value, key: Value): boolean {
  const spell = createSpeller();
  return globMatcherOf(spell(glob)).test(spell(key));
}

/** A wildcard for one character does not match the placeholder of a symbolic part, whose length is unknown. */
const NO_PLACEHOLDER = String.raw`(?![\ue000-\uf8ff])`;

const globMatcherOf = pure((glob) => {
  const source = glob.replaceAll(/\*+|\[\^?(?:\w-\w|[\w:.])+\]|\\?./gs, (token) => {
    if (token.startsWith('*')) return '.*';
    if (token === '?') return `${NO_PLACEHOLDER}.`;
    if (token.length > 2) return NO_PLACEHOLDER + token.replaceAll(/\w-\w/g, inAscendingOrder);
    return RegExp.escape(token.slice(-1));
  });
  return new RegExp(`^${source}$`, 's');
});

/** Redis reads `z-a` as `a-z`, whereas a regular expression rejects it. */
const inAscendingOrder = (range: string): string => range.split('-').sort().join('-');
