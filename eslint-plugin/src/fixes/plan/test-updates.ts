/** Adds to a verified draft the edits that keep the project's tests passing. */
import { normalizeEdits } from '../draft/apply.ts';
import { tag, type Draft } from '../draft/index.ts';

/** An update that overlaps other edits is left out, and its caveat stays. */
export function withTestUpdates(draft: Draft): Draft {
  let { edits } = draft;
  const caveats = (draft.caveats ?? []).map(({ testUpdate, ...caveat }) => {
    if (!testUpdate) return caveat;
    const joined = [...edits, ...tag('other', testUpdate.edits)];
    if (![...Map.groupBy(joined, ({ path }) => path).values()].every(normalizeEdits)) return caveat;
    edits = joined;
    return { ...caveat, change: testUpdate.change };
  });
  return { ...draft, edits, caveats };
}
