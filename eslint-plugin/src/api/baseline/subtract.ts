/** Decides which findings a baseline leaves, and which of its records are of no further use. */
import type { HelperReference } from '../../project/records/index.js';
import { RULE_PREFIX } from '../../rules/prefix.js';
import { groupBy } from '../../support/groups.js';
import { overlaps } from '../../support/spans.js';
import { claimCallers, isInSameFunction, isRecordOf, type Caller } from './callers.js';
import {
  acquires,
  isSamePlace,
  listCandidates,
  listReferences,
  type Candidate,
  type Findings,
  type QuotedFinding,
} from './candidates.js';
import type { Entry, Unused } from './format.js';
import { matchEntries } from './match.js';
import { claimAtCallers } from './moved.js';

/** The findings that the baseline lacks, each with no call, and a helper's recorded ones with the calls that it lacks. */
type Fresh = ReadonlyMap<QuotedFinding, readonly HelperReference[]>;

/** A finding that has claimed an entry. */
interface Accepted extends Candidate {
  readonly entry: Entry;
  /** The callers and references of the entry that still occur. */
  readonly claimed: readonly Caller[];
  readonly newCalls: readonly HelperReference[];
}

/** Only entries of the analysed files, and of the `rules` that ran, can count as repaired. */
export function subtractBaseline(
  result: Findings & { readonly analysed: readonly string[]; readonly isChecked?: (entry: Entry) => boolean },
  entries: readonly Entry[],
  rules?: readonly string[],
): { fresh: Fresh; repaired: number; unused: Unused } {
  const accepted = Array.from(matchEntries(result, entries), ([candidate, entry]) => ({
    ...candidate,
    entry,
    ...compareCallers(result, candidate, entry, entries),
  }));
  accepted.push(...acceptByCallers(result, entries, accepted));
  const analysed = new Set(result.analysed);
  const claims = groupBy(accepted, ({ entry }) => entry);
  const unused = new Map<Caller | Entry, number>();
  let repaired = 0;
  for (const entry of entries) {
    if (!analysed.has(entry.file) || rules?.includes(entry.rule.replace(RULE_PREFIX, '')) === false) continue;
    if (result.isChecked?.(entry) === false) continue;
    const own = claims.get(entry) ?? [];
    const callers = [...(entry.callers ?? []), ...(entry.references ?? [])];
    const left = Math.max(0, entry.count - own.length);
    repaired += left;
    // The entry of a helper may stand for findings at callers that this run has not seen.
    if (callers.every(({ file }) => analysed.has(file))) unused.set(entry, left);
    for (const caller of callers)
      if (analysed.has(caller.file) && !own.some(({ claimed }) => claimed.includes(caller)))
        unused.set(caller, 1);
  }
  return { fresh: findFresh(result.findings, accepted, entries), repaired, unused };
}

/** Two faults of a helper may have shown as one at a caller, so both may claim its entry. */
function acceptByCallers(
  result: Findings,
  entries: readonly Entry[],
  accepted: readonly Accepted[],
): Accepted[] {
  const claimed = groupBy(accepted, ({ entry }) => entry);
  const free = entries
    .filter(({ references }) => !references)
    .flatMap((entry) => Array.from({ length: entry.count - (claimed.get(entry)?.length ?? 0) }, () => entry));
  const findings = result.findings.filter((finding) => !accepted.some((each) => each.finding === finding));
  return listCandidates({ ...result, findings }).flatMap((candidate) => {
    const { claims, newCalls } = claimAtCallers(result, candidate, free);
    return claims.map((entry) => ({ ...candidate, entry, claimed: entry.callers ?? [], newCalls }));
  });
}

/** Which calls a run follows depends on the release, so unchanged code must pass whichever list its call was recorded in. */
function compareCallers(
  result: Findings,
  candidate: Candidate,
  { file, callers, references }: Entry,
  entries: readonly Entry[],
): Pick<Accepted, 'claimed' | 'newCalls'> {
  if (!callers) return { claimed: [], newCalls: [] };
  const stillAcquires = (caller: Caller): boolean => acquires(result, caller);
  const present = references ? listReferences(result, candidate) : [];
  const followed = claimCallers(candidate.calls, callers, stillAcquires);
  const written = claimCallers(present, references ?? [], stillAcquires);
  const wasUnfollowed = (call: HelperReference): boolean => {
    if (callers.some((caller) => isInSameFunction(caller, call))) return false;
    if (references)
      return present.some((each) => isSamePlace(each, call) && !written.newCalls.includes(each));
    // An entry without references may know the lock by its call of another helper of the file.
    const beside = entries.flatMap((other) => (other.file === file ? (other.callers ?? []) : []));
    if (beside.some((caller) => isRecordOf(caller, call))) return true;
    const lock = result.fragments
      .flatMap(({ helperCalls }) => helperCalls)
      .filter(({ anchor }) => isSamePlace(anchor, call.anchor));
    const outside = beside.filter((caller) => caller.file !== file);
    return !!result.mayHaveBeenUnseen?.(lock, outside);
  };
  return {
    claimed: [...followed.claimed, ...written.claimed],
    newCalls: [
      ...followed.newCalls.filter((call) => !wasUnfollowed(call)),
      ...written.newCalls.filter((each) => !candidate.calls.some((call) => isSamePlace(each, call))),
    ],
  };
}

function findFresh(
  findings: readonly QuotedFinding[],
  accepted: readonly Accepted[],
  entries: readonly Entry[],
): Fresh {
  const newCallsOf = new Map(accepted.map(({ finding, newCalls }) => [finding, newCalls]));
  const reported = groupBy(findings, ({ rule, path }) => rule + path);
  const isCovered = createHelperCover(accepted, entries);
  const fresh = findings.flatMap((finding) => {
    const hasOwnFinding = (call: HelperReference): boolean =>
      !!reported.get(finding.rule + call.path)?.some((other) => overlaps(call, other));
    const newCalls = newCallsOf.get(finding)?.filter((call) => !hasOwnFinding(call));
    const isFresh = newCalls ? newCalls.length > 0 : !isCovered(finding);
    return isFresh ? [[finding, newCalls ?? []] as const] : [];
  });
  return new Map(fresh);
}

/**
 * A fix that makes a helper's token optional gives the callers that it leaves findings of their own. The returned test tells whether
 * the helper's entry stands for such a finding.
 */
function createHelperCover(
  accepted: readonly Accepted[],
  entries: readonly Entry[],
): (finding: QuotedFinding) => boolean {
  const acceptedIn = groupBy(accepted, ({ finding }) => finding.rule + finding.path);
  const causesIn = groupBy(
    accepted.flatMap(({ finding }) => finding.cause ?? []),
    ({ path }) => path,
  );
  const recorded = new Set(entries.map(({ rule, file }) => rule + file));
  const covers = ({ finding: helper, entry, calls, newCalls }: Accepted, finding: QuotedFinding): boolean => {
    const own = calls.filter((call) => overlaps(call, finding));
    if (entry.callers) return own.some((call) => !newCalls.includes(call));
    // An earlier release recorded callers only by their own findings. If it has none, its entry has to stand for all.
    if (!causesIn.get(helper.path)?.some((cause) => overlaps(helper, cause))) return true;
    return own
      .flatMap(({ reaches }) => reaches)
      .some(({ path }) => path !== helper.path && recorded.has(finding.rule + path));
  };
  return (finding) => {
    const { cause, rule } = finding;
    const helpers =
      cause && acceptedIn.get(rule + cause.path)?.filter((each) => overlaps(each.finding, cause));
    return !!helpers?.some((helper) => covers(helper, finding));
  };
}
