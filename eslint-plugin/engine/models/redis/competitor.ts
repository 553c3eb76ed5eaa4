/** The second request, B: it runs the same code for the same thing, on somebody else's behalf. */
import { concat, fresh, leavesOf, type Unknown, type Value } from '../../interpreter/values.js';

/**
 * The value that B stores: like that of A, but what A made on the spot or was handed in is another. It always differs: a fixed
 * value is a defect of its own, and the other questions are asked as if it were mended.
 *
 * @param key what both want; its parts are the same for both
 */
export function competitorToken(value: Value, key: Value): Value {
  const shared = new Set(leavesOf(key).map(({ id }) => id));
  const theirs = forCompetitor(value, shared, 5);
  return theirs.id === value.id ? fresh('unique', `instead of ${value.id}`, 'perRequest', 'B') : theirs;
}

/** What A finds when it asks whether B is at work: `running` is the same for both. */
export const competitorValue = (value: Value, key: Value): Value =>
  leavesOf(value).every(({ kind }) => kind === 'constant') ? value : competitorToken(value, key);

function forCompetitor(value: Value, shared: ReadonlySet<string>, depth: number): Value {
  if (depth === 0 || shared.has(value.id)) return value;
  const next = (inner: Value): Value => forCompetitor(inner, shared, depth - 1);
  switch (value.kind) {
    case 'fresh':
      return { ...value, id: value.id.replace('#A:', '#B:'), by: 'B' };
    case 'template':
      return concat(value.parts.map(next));
    case 'object':
      return {
        ...value,
        id: `${value.id} of B`,
        properties: new Map([...value.properties].map(([name, item]) => [name, next(item)])),
      };
    case 'unknown': {
      if (value.origin !== 'computed') return fresh('unique', `instead of ${value.id}`, 'perRequest', 'B');
      const from = value.from.map(next);
      if (from.every((part, index) => part.id === value.from[index]?.id)) return value;
      const theirs: Unknown = { ...value, id: `${value.id} of B`, from };
      return theirs;
    }
    default:
      return value;
  }
}
