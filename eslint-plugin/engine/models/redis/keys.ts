/** Do two keys name the same thing? */
import { concat as joined, leavesOf, type Value } from '../../interpreter/values.js';
import { memoizeByName } from '../../memoize.js';

/**
 * What a key is made of, whoever made it: `lockKey(id)` is the same key each time it is worked out, though each call could bring
 * something new.
 */
export function symbolicKeyOf(value: Value, depth = 5): string {
  if (depth === 0) return '…';
  switch (value.kind) {
    case 'template':
      return value.parts.map((part) => symbolicKeyOf(part, depth - 1)).join('+');
    case 'unknown':
      if (value.origin === 'result' && (value.from.length > 0 || value.name !== ''))
        return `${value.name}(${value.from.map((part) => symbolicKeyOf(part, depth - 1)).join()})`;
      if (value.origin === 'member' && value.from[0])
        return `${symbolicKeyOf(value.from[0], depth - 1)}${/\[\d+\]›$/.exec(value.id)?.[0] ?? `.${value.name}`}`;
      return value.id;
    case 'list':
      return value.items[0] ? symbolicKeyOf(value.items[0], depth - 1) : value.id;
    default:
      return value.id;
  }
}

/** Is a part of it, or of the names that it is made of, among those that nobody wants to hear of? */
export const isIgnored = (key: Value, parts: readonly string[]): boolean =>
  parts.length > 0 &&
  leavesOf(key).some((leaf) => {
    const text = leaf.kind === 'constant' ? String(leaf.value) : leaf.kind === 'unknown' ? leaf.name : '';
    return parts.some((part) => text.includes(part));
  });

/** A part that any caller may fill in. */
const ANY = '*';

/** A key with `*` for what callers hand in: two functions may call the same thing by different names. */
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
      // What somebody else's function makes of a key is named by that function: `lockKey(id)` is not `resultKey(id)`.
      if (value.origin === 'result' && value.from.length > 0 && value.name !== 'get')
        return `⟨${value.name}(${value.from.map(inside).join()})⟩`;
      return dependsOnInput(value) ? ANY : `⟨${symbolicKeyOf(value)}⟩`;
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

/** Does it come from the request, so that each one may name another? */
export function dependsOnInput(value: Value, depth = 5): boolean {
  if (depth === 0) return false;
  if (value.kind === 'template') return value.parts.some((part) => dependsOnInput(part, depth - 1));
  if (value.kind !== 'unknown') return false;
  if (value.origin === 'parameter') return true;
  if (value.origin === 'result' || value.origin === 'member' || value.origin === 'computed')
    return value.from.some((part) => dependsOnInput(part, depth - 1));
  return false;
}

const escape = (text: string): string => text.replaceAll(/[.+?^${}()|[\]\\]/g, String.raw`\$&`);

const matcherOf = memoizeByName(
  (pattern) => new RegExp(`^${pattern.split(ANY).map(escape).join('.*')}$`, 's'),
);

const covers = (pattern: string, other: string): boolean =>
  pattern.includes(ANY) && matcherOf(pattern).test(other.replaceAll(ANY, 'x'));

/** Could both name the same key? What a caller hands in may be any key; a part of one is taken for a name without more parts. */
export function mayAlias(a: string, b: string): boolean {
  if (a === b || a === ANY || b === ANY) return true;
  if (a.includes(ANY) && b.includes(ANY)) return false;
  return covers(a, b) || covers(b, a);
}

/** Is a key made of another one, with something around it: `${key}:lock`? */
export const isPartOf = (part: Value, key: Value): boolean =>
  key.kind === 'template' && key.parts.some(({ id }) => id === part.id);

/** Is a key this one with something before it? Services of one server put their names before the keys that they are given. */
export function isSuffixOf(part: Value, key: Value): boolean {
  // `client.get(prefixed(key))`
  if (key.kind === 'unknown' && key.from.some(({ id }) => id === part.id)) return true;
  const known = new Set(leavesOf(key).map(({ id }) => id));
  const isMadeOf = leavesOf(part).every(({ kind, id }) => kind === 'constant' || known.has(id));
  return isMadeOf && patternOf(key).endsWith(patternOf(part));
}

/** Does a pattern tell more than that there is a key? A prefix that all keys of a service share doesn't. */
export const isSpecificPattern = (pattern: string): boolean =>
  pattern.includes(ANY) ? pattern.replaceAll(/\*|⟨[^⟨⟩]*⟩/g, '') !== '' : pattern !== '';

/** The pattern that a key has in every file, wherever that gets its parts from; null for one that only its own file can tell. */
export function sharedPattern(pattern: string): string | null {
  let shared = pattern;
  for (let before = ''; before !== shared;) [before, shared] = [shared, shared.replaceAll(/⟨[^⟨⟩]*⟩/g, ANY)];
  return /\w/.test(shared) ? shared.replaceAll(/\*+/g, ANY) : null;
}
