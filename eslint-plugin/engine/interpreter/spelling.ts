/**
 * Compares two symbolic values as Redis does: as text. `equal` must answer for any JavaScript value, and so leaves most of these open.
 *
 *     token              and  `${token}:done`        differ, whatever the token is
 *     randomUUID()       and  randomUUID()           differ
 *     JSON.stringify(id) and  id                     differ if the id is a string
 *     `${host}:${nonce}` and  `${host}:${given}`     may be equal
 */
import { isString, withoutConversions } from './operators.ts';
import { fingerprint, hasFresh, isApproximate, type Value } from './values.ts';

/** One character, or one symbolic part. */
interface Piece {
  readonly id: string;
  /** True if it may stand for any text, the empty one included. */
  readonly isOpen: boolean;
}

/** Names a symbolic part. Parts with one name are the same text. */
type Identify = (part: Value) => string;

const spell = (text: string): Piece[] => Array.from(text, (id) => ({ id, isOpen: false }));

const isText = (value: Value): boolean => isString(value) || (value.kind === 'fresh' && !!value.isText);

function piecesOf(given: Value, identify: Identify): Piece[] {
  const value = withoutConversions(given);
  switch (value.kind) {
    case 'constant':
      return spell(String(value.value ?? ''));
    case 'template':
      return value.parts.flatMap((part) => piecesOf(part, identify));
    case 'fresh': {
      // Each call of `os.hostname()` returns the same, and a function that was not read may do so.
      const isStable = value.source === 'host' || value.source === 'pid';
      const isOpen = isStable || value.source === 'counter' || isApproximate(value);
      return [{ id: isStable ? `#${value.source}` : value.id, isOpen }];
    }
    case 'unknown': {
      const [inner] = value.name === 'JSON.stringify' ? value.from : [];
      if (inner && isText(inner)) return [...spell('"'), ...piecesOf(inner, identify), ...spell('"')];
      if (inner?.kind === 'object')
        return [...spell('{'), { id: fingerprint(inner), isOpen: true }, ...spell('}')];
      return [{ id: identify(value), isOpen: true }];
    }
    default:
      return [{ id: fingerprint(value), isOpen: true }];
  }
}

/** True if the two are the same text, false if they never are, and null if that depends on their unknown parts. */
export function isSameText(a: Value, b: Value, identify: Identify): boolean | null {
  const [left, right] = [piecesOf(a, identify), piecesOf(b, identify)];
  for (const end of [0, -1])
    while (left.length > 0 && left.at(end)?.id === right.at(end)?.id) {
      left.splice(end, 1);
      right.splice(end, 1);
    }
  const rest = [...left, ...right];
  if (rest.length === 0) return true;
  if (left.length === 0 || right.length === 0) return rest.some(({ isOpen }) => !isOpen) ? false : null;
  if ([0, -1].some((end) => !left.at(end)?.isOpen && !right.at(end)?.isOpen)) return false;
  // No literal foresees a generated value.
  return (a.kind === 'constant' && hasFresh(b)) || (b.kind === 'constant' && hasFresh(a)) ? false : null;
}
