/** Decides which findings a baseline leaves, and how many of its entries are repaired. */
import type { HelperCall } from '../../project/records/index.js';
import { RULE_PREFIX } from '../../rules/prefix.js';
import { groupBy } from '../../support/groups.js';
import { overlaps } from '../../support/spans.js';
import { listNewCalls } from './callers.js';
import type { Candidate, Findings, QuotedFinding } from './candidates.js';
import type { Entry } from './format.js';
import { matchEntries } from './match.js';

/** The findings that the baseline lacks, each with no call, and a helper's recorded ones with the calls that it lacks. */
type Fresh = ReadonlyMap<QuotedFinding, readonly HelperCall[]>;

/** A finding that has claimed an entry. */
interface Accepted extends Candidate {
  readonly entry: Entry;
  readonly newCalls: readonly HelperCall[];
}

/** Only entries of the analysed files, and of the `rules` that ran, can count as repaired. */
export function subtractBaseline(
  result: Findings & { readonly analysed: readonly string[] },
  entries: readonly Entry[],
  rules?: readonly string[],
): { fresh: Fresh; repaired: number } {
  const { matched, left } = matchEntries(result, entries);
  const accepted = Array.from(matched, ([candidate, entry]) => ({
    ...candidate,
    entry,
    newCalls: entry.callers ? listNewCalls(candidate.calls, entry.callers) : [],
  }));
  const analysed = new Set(result.analysed);
  const repaired = left
    .filter(
      (entry) => analysed.has(entry.file) && (rules?.includes(entry.rule.replace(RULE_PREFIX, '')) ?? true),
    )
    .reduce((sum, { count }) => sum + count, 0);
  return { fresh: findFresh(result.findings, accepted, entries), repaired };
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
    const hasOwnFinding = (call: HelperCall): boolean =>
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
