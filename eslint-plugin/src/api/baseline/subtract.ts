/** Decides which findings a baseline leaves, and which of its records are of no further use. */
import type { HelperReference } from '../../project/records/index.ts';
import { RULE_PREFIX } from '../../rules/prefix.ts';
import { groupBy } from '../../support/groups.ts';
import { overlaps } from '../../support/spans.ts';
import type { Caller } from './callers.ts';
import { listCandidates, type Candidate, type Findings, type QuotedFinding } from './candidates.ts';
import type { Entry, Unused } from './format.ts';
import { matchEntries } from './match.ts';
import { claimAtCallers } from './moved.ts';
import { compareCallers, type ComparedCallers } from './new-calls.ts';

/** The findings that the baseline lacks, each with no call, and a helper's recorded ones with the calls that it lacks. */
type Fresh = ReadonlyMap<QuotedFinding, readonly HelperReference[]>;

/** A finding that has claimed an entry. */
interface Accepted extends Candidate, ComparedCallers {
  readonly entry: Entry;
}

interface Checked extends Findings {
  readonly analysed: readonly string[];
  /** False if the entry's rule is off in its file. */
  readonly isChecked?: (entry: Entry) => boolean;
}

/** Only entries of the analysed files, and of the `rules` that ran, can count as repaired. */
export function subtractBaseline(
  result: Checked,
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
  result: Checked,
  entries: readonly Entry[],
  accepted: readonly Accepted[],
): Accepted[] {
  const claimed = groupBy(accepted, ({ entry }) => entry);
  const free = entries
    .filter(({ references }) => !references)
    .flatMap((entry) => Array.from({ length: entry.count - (claimed.get(entry)?.length ?? 0) }, () => entry));
  // An old entry of a finding beside the commands lists no callers, so only their own entries can tell a new one.
  const settled = new Set(
    accepted
      .filter(
        ({ entry, isBesideCommands, calls }) => !!entry.references || !isBesideCommands || calls.length > 0,
      )
      .map(({ finding }) => finding),
  );
  const findings = result.findings.filter((finding) => !settled.has(finding));
  return listCandidates({ ...result, findings }).flatMap((candidate) => {
    const { claims, newCalls } = claimAtCallers(result, candidate, free);
    return claims.map((entry) => ({
      ...candidate,
      entry,
      claimed: entry.callers ?? [],
      newCalls: newCalls.filter(({ path }) => result.isChecked?.({ ...entry, file: path }) !== false),
    }));
  });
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
