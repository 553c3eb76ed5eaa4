/** Adds to a verified draft the edits that keep the project's tests passing. */
import { groupBy } from '../../support/groups.js';
import { normalizeEdits } from './apply.js';
import type { Draft } from './draft.js';

/** A repair that overlaps other edits is left out, and its caveat stays. */
export function withRepairs(draft: Draft): Draft {
  let { edits } = draft;
  const caveats = (draft.caveats ?? []).map(({ repair, ...caveat }) => {
    if (!repair) return caveat;
    const joined = [...edits, ...repair.edits];
    if (![...groupBy(joined, ({ path }) => path).values()].every(normalizeEdits)) return caveat;
    edits = joined;
    return { ...caveat, change: repair.change };
  });
  return { ...draft, edits, caveats };
}
