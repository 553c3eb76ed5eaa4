/** Compares the key patterns of two releases. One may read a part of a key, or the whole key, that is unknown to the other. */
import { matchesGlob } from 'lockproof-engine/glob';

/** Null for a key without a known part. */
type Pattern = string | null;

/** True for `lock:*` and `lock:ship:*`, in this order. */
const isVaguerKey = (a: Pattern, b: Pattern): boolean =>
  a !== b && b !== null && (a === null || matchesGlob(a, b));

/** True if one pattern only fills holes of the other. Keys that merely overlap, as `compareKeys` allows, are different code. */
export const isRereadKey = (a: Pattern, b: Pattern): boolean =>
  a === b || isVaguerKey(a, b) || isVaguerKey(b, a);

const countKnown = (key: Pattern | undefined): number => key?.replaceAll('*', '').length ?? 0;

/** A lock takes the most exact record that fits, because a vaguer one may be all that another lock has. */
export const exactKeysFirst = <Item extends { readonly key?: Pattern }>(records: readonly Item[]): Item[] =>
  records.toSorted((a, b) => countKnown(b.key) - countKnown(a.key));
