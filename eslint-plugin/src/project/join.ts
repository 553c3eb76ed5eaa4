/** Joins the fragments of file summaries into one record per lock. */
import { distinct, groupBy } from '../groups.js';
import { once } from '../once.js';
import { crossCheck } from './cross-check.js';
import { compareLocations, idOfLocation, mergeFragments } from './fragments.js';
import type { ProjectModel } from './model.js';
import type { FileSummary, Gap, Location, Lock, LockFragment } from './records.js';
import { createGap, isAdvisory } from './texts.js';

const indexOf = once(({ findings, locks }: FileSummary) => ({
  findings: groupBy(findings, ({ lockId }) => lockId),
  fragments: groupBy(locks, ({ id }) => id),
  byUse: groupBy(
    locks.flatMap((lock) => lock.uses.map((use) => ({ use, lock }))),
    ({ use }) => idOfLocation(use),
  ),
}));

/** @param summaryOf also asked for the lock's files that the caller did not select */
export function joinLock(
  model: ProjectModel,
  [first, ...others]: readonly [LockFragment, ...LockFragment[]],
  summaryOf: (path: string) => FileSummary,
): Lock | null {
  const selected = mergeFragments(first, others);
  if (!selected.uses[0]) return null;
  const whole = crossCheck(model, selected, selected.uses[0].path);
  const files = [...new Set(whole.uses.map(({ path }) => path))].map((path) => indexOf(summaryOf(path)));
  const gaps = [...whole.gaps, ...findUncheckedUses(model, whole, summaryOf)];
  const lock = mergeFragments(
    { ...whole, gaps },
    files.flatMap((file) => file.fragments.get(whole.id) ?? []),
  );
  const findings = distinct(
    [...files.flatMap((file) => file.findings.get(lock.id) ?? []), ...findHelperFindings(lock, summaryOf)],
    (finding) => finding,
  ).sort(compareLocations);
  const isChecked = lock.confidence !== 'undecided' && lock.gaps.every(({ kind }) => isAdvisory(kind));
  return { ...lock, findings, verdict: findings.length > 0 ? 'wrong' : isChecked ? 'pass' : 'undecided' };
}

/** The commands that change a held key but belong to no lock of their file, so that no checker has seen them. */
function findUncheckedUses(
  model: ProjectModel,
  { uses, gaps }: LockFragment,
  summaryOf: (path: string) => FileSummary,
): Gap[] {
  const explained = new Set(gaps.map(idOfLocation));
  const isChecked = (call: Location): boolean =>
    explained.has(idOfLocation(call)) || indexOf(summaryOf(call.path)).byUse.has(idOfLocation(call));
  return uses
    .filter(
      (use) => /^(?:overwrite|release|renew)$/.test(use.role) && ![use, ...use.callStack].some(isChecked),
    )
    .map((use) => createGap('commandNotChecked', use, model.settingsFor(use.path).language));
}

/** A helper's defects are reported once, in its own file, but they affect every lock that goes through it. */
const findHelperFindings = (
  { uses }: LockFragment,
  summaryOf: (path: string) => FileSummary,
): Lock['findings'] =>
  uses.flatMap((use) =>
    use.callStack.flatMap((call) => {
      if (call.path === use.path) return [];
      const { byUse, findings } = indexOf(summaryOf(call.path));
      return (byUse.get(idOfLocation(call)) ?? []).flatMap(({ lock }) => findings.get(lock.id) ?? []);
    }),
  );

/** A helper that receives its key is no lock of its own if its callers' locks cover it and it has nothing to report. */
export function omitHelpers(locks: readonly Lock[]): Lock[] {
  const named = locks.filter(({ keyPattern }) => keyPattern !== null);
  const covered = new Set(
    named.flatMap(({ uses }) => uses.flatMap(({ callStack }) => callStack.map(idOfLocation))),
  );
  return locks.filter(
    ({ keyPattern, findings, uses, gaps }) =>
      keyPattern !== null ||
      findings.length > 0 ||
      gaps.some(({ kind }) => !isAdvisory(kind)) ||
      !uses.every((use) => covered.has(idOfLocation(use))),
  );
}
