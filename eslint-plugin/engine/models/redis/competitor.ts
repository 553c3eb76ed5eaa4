/** Derives the values of request B, which runs the same code for the same resource. */
import { concat, fresh, leavesOf, unknown, type Value } from '../../interpreter/values.ts';

/**
 * A's value with B's own generated and caller-supplied parts. It always differs from A's: a fixed value is a separate
 * defect, and the other checks assume that it is fixed.
 * @param key its parts are the same for both requests
 */
export function competitorToken(value: Value, key: Value): Value {
  const shared = new Set(leavesOf(key).map(({ id }) => id));
  const competing = forCompetitor(value, shared, 5);
  return competing.id === value.id ? fresh('unique', `instead of ${value.id}`, 'perRequest', 'B') : competing;
}

/** The value that A reads while B holds the key. A constant flag is the same for both. */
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
        ...(value.spread && {
          spread: unknown(`${value.spread.id} of B`, 'member', { from: [next(value.spread)] }),
        }),
      };
    case 'unknown': {
      if (value.origin !== 'computed') return fresh('unique', `instead of ${value.id}`, 'perRequest', 'B');
      const from = value.from.map(next);
      if (from.every((part, index) => part.id === value.from[index]?.id)) return value;
      return { ...value, id: `${value.id} of B`, from };
    }
    default:
      return value;
  }
}
