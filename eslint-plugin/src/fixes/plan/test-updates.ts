/** Adds to a verified draft the edits that keep the project's tests passing. */
import { overlaps } from '../../support/spans.ts';
import { normalizeEdits } from '../draft/apply.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { tag, type Caveat, type Draft } from '../draft/index.ts';

/** The caveats whose edits are made keep their `testUpdate`. An update that overlaps other edits is left out. */
export function withTestUpdates(draft: Draft, updatesTests: boolean): Draft {
  let { edits } = draft;
  const caveats = (draft.caveats ?? []).map(({ testUpdate, ...caveat }) => {
    if (!testUpdate || !updatesTests) return caveat;
    const joined = [...edits, ...tag('other', testUpdate.edits)];
    if (![...Map.groupBy(joined, ({ path }) => path).values()].every(normalizeEdits)) return caveat;
    edits = joined;
    return { ...caveat, testUpdate };
  });
  return { ...draft, edits, caveats };
}

/** Says that a test is updated only if no other caveat is about it. An update meets all needs at its own place. */
export function wordTestUpdates(caveats: readonly Caveat[]): Caveat[] {
  const isMet = ({ at }: Caveat): boolean =>
    caveats.some((other) => other.testUpdate && at && other.at && overlaps(at, other.at));
  const left = caveats.filter((one) => one.testUpdate ?? !(one.change === 'widerInterface' && isMet(one)));
  const filesOf = ({ test, at }: Caveat): string[] => [test ?? [], at?.path ?? []].flat();
  const unmet = new Set(left.filter((one) => !one.testUpdate && one.change !== 'editsTest').flatMap(filesOf));
  return left.map((caveat) => {
    if (!caveat.testUpdate) return caveat;
    const isPartial = filesOf(caveat).some((path) => unmet.has(path));
    return { ...caveat, change: isPartial ? 'testPartlyUpdated' : caveat.testUpdate.change };
  });
}

/** A fix that edits a test is never safe, because that test no longer checks it. */
export function findEditedTest({ path: home, project }: OpenFile, { edits }: Draft): Caveat[] {
  const edit = project.isTest(home) ? undefined : edits.find(({ path = home }) => project.isTest(path));
  return edit?.path ? [{ change: 'editsTest', at: { path: edit.path, range: edit.range } }] : [];
}
