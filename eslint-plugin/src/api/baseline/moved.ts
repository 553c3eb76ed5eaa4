/** Up to 0.6.0, a helper's fault that only a caller's run shows was reported at each caller. Those entries stand for the helper's finding. */
import { hasTrait } from 'lockproof-engine';
import type { HelperCall } from '../../project/records/index.ts';
import { groupBy } from '../../support/groups.ts';
import { overlaps } from '../../support/spans.ts';
import { isInSameFunction } from './callers.ts';
import {
  isSamePlace,
  listReferences,
  type BareFinding,
  type Candidate,
  type Findings,
} from './candidates.ts';
import type { Entry } from './format.ts';
import type { FormerReport } from './former-reports.ts';
import { exactKeysFirst, isRereadKey } from './keys.ts';

export const mayStandFor = ({ rule, references }: Entry, finding: Pick<BareFinding, 'rule'>): boolean =>
  !references && rule === finding.rule;

/** A caller's lock that goes through the helper. */
interface CallerLock {
  readonly path: string;
  readonly calls: readonly HelperCall[];
  readonly reports: readonly FormerReport[];
}

/**
 * Lets a helper's finding claim the entries of its callers.
 * @param free the entries that no finding has claimed, each as often as it is left
 * @returns those that it claims, and the calls of the locks that should have one but have none
 */
export function claimAtCallers(
  result: Findings,
  candidate: Candidate,
  free: readonly Entry[],
): { claims: Entry[]; newCalls: HelperCall[] } {
  const entries = exactKeysFirst(free.filter((entry) => mayStandFor(entry, candidate.finding)));
  if (entries.length === 0) return { claims: [], newCalls: [] };
  const locks = listCallerLocks(result, candidate);
  const recorded = new Map<CallerLock, Entry>();
  for (const matches of [isAtReport, isAtCall, hasKey])
    for (const lock of locks.filter((each) => !recorded.has(each))) {
      const index = entries.findIndex((entry) => entry.file === lock.path && matches(entry, lock));
      for (const entry of index < 0 ? [] : entries.splice(index, 1)) recorded.set(lock, entry);
    }
  return {
    claims: [...recorded.values(), ...entries.filter((entry) => hasHomeAt(result, entry, candidate.finding))],
    newCalls: listNewCalls(result, candidate, locks, recorded),
  };
}

function listCallerLocks(result: Findings, candidate: Candidate): CallerLock[] {
  const { finding } = candidate;
  // A finding at the helper's work or timer lies on the way to no command, so the commands of its function count too.
  const places = [
    finding,
    ...result.fragments
      .flatMap(({ uses }) => uses)
      .filter(({ path, within }) => path === finding.path && within !== null && within === finding.within),
  ];
  const references = candidate.isBesideCommands ? listReferences(result, candidate) : [];
  const comesToFinding = (call: HelperCall): boolean =>
    call.reaches.some((step) => places.some((place) => overlaps(step, place))) ||
    references.some((reference) => isSamePlace(reference, call));
  const through = result.fragments.flatMap(({ helperCalls }) => helperCalls).filter(comesToFinding);
  return Array.from(
    groupBy(through, ({ anchor }) => [anchor.path, anchor.range].join()).values(),
    (calls) => {
      const [{ path, anchor }] = calls;
      const inFile = result.listFormerReports?.(path, finding.rule) ?? [];
      return {
        path,
        calls,
        reports: inFile.filter(({ acquires }) => acquires.some((call) => isSamePlace(call, anchor))),
      };
    },
  );
}

const isInFunction = ({ within }: Entry, place: FormerReport | HelperCall): boolean =>
  within === undefined || within === place.within;

const isRecordOf = (entry: Entry, report: FormerReport): boolean =>
  (entry.messageId ?? report.messageId) === report.messageId && isInFunction(entry, report);

const mayHaveKey = ({ key = null }: Entry, { calls }: CallerLock): boolean =>
  calls.some(({ keyPattern }) => isRereadKey(key, keyPattern));

const isAtReport = (entry: Entry, lock: CallerLock): boolean =>
  mayHaveKey(entry, lock) && lock.reports.some((report) => isRecordOf(entry, report));

const isAtCall = (entry: Entry, { calls }: CallerLock): boolean =>
  calls.some((call) => isInFunction(entry, call));

/** The key survives a renamed function. */
const hasKey = ({ key }: Entry, { calls }: CallerLock): boolean =>
  !!key && calls.some(({ keyPattern }) => key === keyPattern);

/** The release of a wrong key is no call of its lock, but the caller's run names it. */
const hasHomeAt = ({ fragments, listFormerReports }: Findings, entry: Entry, finding: BareFinding): boolean =>
  fragments.some(({ uses }) => uses.some(({ path }) => path === entry.file)) &&
  !!listFormerReports?.(entry.file, entry.rule).some(
    (report) => !!report.home && overlaps(report.home, finding) && isRecordOf(entry, report),
  );

function listNewCalls(
  { mayHaveBeenUnseen }: Findings,
  { finding, calls, isBesideCommands }: Candidate,
  locks: readonly CallerLock[],
  recorded: ReadonlyMap<CallerLock, Entry>,
): HelperCall[] {
  if (recorded.size === 0 || hasTrait(finding.messageId, 'keepsExclusion')) return [];
  const known = [...recorded.keys()];
  const messageIds = [finding, ...recorded.values()].map(({ messageId }) => messageId);
  const callers = known
    .flatMap((lock) => lock.calls)
    .map(({ path, keyPattern, within }) => ({ file: path, key: keyPattern, within }));
  // Two locks around one function's work had one report.
  const isShared = (report: FormerReport): boolean =>
    known.some(({ reports }) => reports.some((other) => isSamePlace(other, report)));
  const wouldHaveEntry = (lock: CallerLock): boolean => {
    const reports = lock.reports.filter(({ messageId }) => messageIds.includes(messageId));
    if (reports.length === 0) return !isBesideCommands;
    return reports.some((report) => !report.isSilenced && !isShared(report));
  };
  return locks
    .filter((lock) => ![...recorded].some(([other, entry]) => sharesEntry(lock, other, entry)))
    .filter((lock) => wouldHaveEntry(lock) && !mayHaveBeenUnseen?.(lock.calls, callers))
    .flatMap((lock) => lock.calls.filter((call) => isBesideCommands || calls.includes(call)));
}

/** Of several calls that lead to each other, only one may have had the report. The entry of an inner one may list the outer ones. */
function sharesEntry(lock: CallerLock, owner: CallerLock, { callers = [] }: Entry): boolean {
  const isListed = callers.some((caller) => lock.calls.some((call) => isInSameFunction(caller, call)));
  return leadsTo(owner, lock) || (leadsTo(lock, owner) && (isListed || callers.length === 0));
}

const leadsTo = (outer: CallerLock, inner: CallerLock): boolean =>
  outer.calls
    .flatMap((call) => [call, ...call.reaches])
    .some((step) => inner.calls.some((call) => isSamePlace(step, call)));
