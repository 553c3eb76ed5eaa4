/** Decides which findings a baseline leaves, and which of its records are of no further use. */
import type { HelperReference } from '../../project/records/index.ts';
import { RULE_PREFIX } from '../../rules/prefix.ts';
import { overlaps } from '../../support/spans.ts';
import type { Caller } from './callers.ts';
import { listCandidates, type Candidate, type Findings, type QuotedFinding } from './candidates.ts';
import type { Entry, Unused } from './format.ts';
import { matchEntries } from './match.ts';
import { compareCallers, type ComparedCallers } from './new-calls.ts';
import { isOutdated } from './outdated.ts';

/** The findings that the baseline lacks, each with no call, and a helper's recorded ones with the calls that it lacks. */
type Fresh = ReadonlyMap<QuotedFinding, readonly HelperReference[]>;

/** A finding that has claimed an entry. */
interface Accepted extends Candidate, ComparedCallers {
  readonly entry: Entry;
}

/** The outdated entries that are in use, and the findings that need entries of their own once these are gone. */
export interface Outdated {
  readonly entries: readonly Entry[];
  readonly findings: readonly QuotedFinding[];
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
): { fresh: Fresh; repaired: number; unused: Unused; outdated: Outdated } {
  const accepted = Array.from(matchEntries(result, entries), ([candidate, entry]) => ({
    ...candidate,
    entry,
    ...compareCallers(result, candidate, entry),
  }));
  accepted.push(...acceptByCallers(result, entries, accepted));
  const analysed = new Set(result.analysed);
  const claims = Map.groupBy(accepted, ({ entry }) => entry);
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
  const fresh = findFresh(result.findings, accepted);
  const settled = collectSettled(accepted);
  const outdated = {
    entries: [...claims.keys()].filter(isOutdated),
    findings: result.findings.filter((finding) => !fresh.has(finding) && !settled.has(finding)),
  };
  return { fresh, repaired, unused, outdated };
}

/** The findings whose entries list all of their callers. */
const collectSettled = (accepted: readonly Accepted[]): Set<QuotedFinding> =>
  new Set(accepted.filter(({ entry }) => !isOutdated(entry)).map(({ finding }) => finding));

/** Lets the findings of helpers claim the entries at their callers that no finding there has claimed. */
function acceptByCallers(
  result: Checked,
  entries: readonly Entry[],
  accepted: readonly Accepted[],
): Accepted[] {
  const claims = Map.groupBy(accepted, ({ entry }) => entry);
  const free = entries.filter((entry) => !entry.references && entry.count > (claims.get(entry)?.length ?? 0));
  if (free.length === 0) return [];
  const settled = collectSettled(accepted);
  const findings = result.findings.filter((finding) => !settled.has(finding));
  return listCandidates({ ...result, findings }).flatMap((candidate) =>
    free
      .filter((entry) => result.standsForHelper?.(entry, candidate.finding))
      .map((entry) => ({ ...candidate, entry, claimed: entry.callers ?? [], newCalls: [] })),
  );
}

function findFresh(findings: readonly QuotedFinding[], accepted: readonly Accepted[]): Fresh {
  const newCallsOf = new Map(accepted.map(({ finding, newCalls }) => [finding, newCalls]));
  const reported = Map.groupBy(findings, ({ rule, path }) => rule + path);
  const isCovered = createHelperCover(accepted);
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
function createHelperCover(accepted: readonly Accepted[]): (finding: QuotedFinding) => boolean {
  const acceptedIn = Map.groupBy(accepted, ({ finding }) => finding.rule + finding.path);
  const covers = ({ entry, calls, newCalls }: Accepted, finding: QuotedFinding): boolean =>
    isOutdated(entry) || calls.some((call) => overlaps(call, finding) && !newCalls.includes(call));
  return (finding) => {
    const { cause, rule } = finding;
    const helpers =
      cause && acceptedIn.get(rule + cause.path)?.filter((each) => overlaps(each.finding, cause));
    return !!helpers?.some((helper) => covers(helper, finding));
  };
}
