/** Up to 0.6.0, a helper's fault that only a caller's run shows was reported at each caller. Those entries stand for the helper's finding. */
import type { HelperCall } from '../../project/records/index.js';
import { groupBy } from '../../support/groups.js';
import { overlaps } from '../../support/spans.js';
import { isSamePlace, type BareFinding, type Candidate, type Findings } from './candidates.js';
import type { Entry } from './format.js';
import { containsWords } from '../../workspace/words.js';

export const mayStandFor = ({ rule, references }: Entry, finding: Pick<BareFinding, 'rule'>): boolean =>
  !references && rule === finding.rule;

/**
 * Lets a helper's finding claim the entries of its callers.
 * @param free the entries that no finding has claimed, each as often as it is left
 * @returns those that it claims, and the calls of the locks that have none
 */
export function claimAtCallers(
  { fragments }: Findings,
  { finding, calls }: Candidate,
  free: readonly Entry[],
): { claims: Entry[]; newCalls: HelperCall[] } {
  const entries = free.filter((entry) => mayStandFor(entry, finding));
  if (entries.length === 0) return { claims: [], newCalls: [] };
  // A finding at the helper's work or timer lies on the way to no command, so the commands of its function count too.
  const places = [
    finding,
    ...fragments
      .flatMap(({ uses }) => uses)
      .filter(({ path, within }) => path === finding.path && within !== null && within === finding.within),
  ];
  // The release of a wrong key is no call of its lock, but the entry quotes it.
  const quoting = entries.filter(
    ({ messageId, code }) =>
      messageId === finding.messageId && !!finding.within && containsWords(code, finding.within),
  );
  const comesToFinding = (call: HelperCall): boolean => {
    const inHelper = call.reaches.filter(({ path }) => path === finding.path);
    const isQuoted = quoting.some((entry) => entry.file === call.path && isInFunction(entry, call));
    return inHelper.some((step) => isQuoted || places.some((place) => overlaps(step, place)));
  };
  const through = fragments.flatMap(({ helperCalls }) => helperCalls).filter(comesToFinding);
  const locks = [...groupBy(through, ({ anchor }) => [anchor.path, anchor.range].join()).values()];
  const claims: Entry[] = [];
  const known = new Set<HelperCall>();
  for (const matches of [isInFunction, hasKey])
    for (const lock of locks.filter(([call]) => !known.has(call))) {
      const index = entries.findIndex((entry) =>
        lock.some((call) => entry.file === call.path && matches(entry, call)),
      );
      if (index < 0) continue;
      claims.push(...entries.splice(index, 1));
      for (const call of lock) known.add(call);
    }
  // Of several calls that lead to each other, only one had the report.
  const isKnown = (call: HelperCall): boolean =>
    [...known].some((other) => leadsTo(call, other) || leadsTo(other, call));
  return { claims, newCalls: calls.filter((call) => !isKnown(call)) };
}

const isInFunction = ({ within }: Entry, call: HelperCall): boolean =>
  within === undefined || within === call.within;

/** A report at the caller's work may lie in another function than the call of the helper. */
const hasKey = ({ key }: Entry, call: HelperCall): boolean => !!key && key === call.keyPattern;

const leadsTo = (outer: HelperCall, inner: HelperCall): boolean =>
  [outer, ...outer.reaches].some((call) => isSamePlace(call, inner));
