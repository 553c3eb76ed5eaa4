/** Assigns the findings of a run to the entries of a baseline. */
import { overlaps } from '../../support/spans.ts';
import {
  acquires,
  listCandidates,
  normalize,
  type Candidate,
  type Findings,
  type QuotedFinding,
} from './candidates.ts';
import { isRenamed } from './callers.ts';
import type { Entry } from './format.ts';
import { exactKeysFirst, isRereadKey } from './keys.ts';
import { formerRulesOf } from './outdated.ts';

/** The key survives renamed functions, so the function counts only where a key is partly unknown, or is that of one of a helper's callers. */
function isSameLock(entry: Entry, { finding, calls, expression }: Candidate): boolean {
  const { key, within } = entry;
  // Without a key, a helper is told by its callers, and any other lock only by its unchanged code.
  if (isRenamed(entry) && !(key && key === finding.keyPattern))
    return (
      within === finding.within &&
      entry.expression === expression &&
      (key === finding.keyPattern || calls.length > 0)
    );
  if (key && finding.keyPattern)
    return (
      key === finding.keyPattern ||
      (within === finding.within && (calls.length > 0 || isRereadKey(key, finding.keyPattern)))
    );
  return within === undefined || within === finding.within;
}

/** A fix rewrites a command and may leave one of its findings, as when a helper gets an optional token. */
function isSameCommand(entry: Entry, { finding, calls, keyText }: Candidate): boolean {
  const isSamePlace = entry.within === undefined ? calls.length > 0 : entry.within === finding.within;
  if (keyText === undefined || !isSamePlace || (entry.messageId ?? finding.messageId) !== finding.messageId)
    return false;
  return (
    (!!entry.key && !!finding.keyPattern && isRereadKey(entry.key, finding.keyPattern)) ||
    (entry.expression ?? entry.code).includes(normalize(keyText))
  );
}

/** From strict to lenient, so that an unchanged finding claims its entry before a similar new one can. */
const MATCHERS: readonly ((entry: Entry, finding: Candidate) => boolean)[] = [
  (entry, { code, expression }) => entry.code === code && (entry.expression ?? expression) === expression,
  (entry, { expression }) => entry.expression === expression,
  // Version 1, after a formatter has split or joined the line.
  (entry, { code, expression }) =>
    entry.expression === undefined && (entry.code.includes(expression) || code.includes(entry.code)),
  isSameCommand,
];

/** An entry is claimed at most `count` times. */
export function matchEntries(result: Findings, entries: readonly Entry[]): Map<Candidate, Entry> {
  const left = exactKeysFirst(entries).map((entry) => ({ ...entry, code: normalize(entry.code), entry }));
  const groups = Map.groupBy(left, ({ rule, file }) => rule + file);
  const matched = new Map<Candidate, Entry>();
  const claim = (candidate: Candidate, rules: readonly string[], fits: (entry: Entry) => boolean): void => {
    const found = rules
      .flatMap((rule) => groups.get(rule + candidate.finding.path) ?? [])
      .find((each) => each.count > 0 && fits(each));
    if (!found) return;
    found.count -= 1;
    matched.set(candidate, found.entry);
  };
  const hasStayed = ({ within }: Entry, { finding }: Candidate): boolean => within === finding.within;
  // If both functions acquire the key, the finding is that of a second lock, even if the first has been repaired.
  const mayHaveMoved = ({ file, key = null, within = null }: Entry, { finding }: Candidate): boolean =>
    ![within, finding.within].every((name) => acquires(result, { file, key, within: name }));
  const candidates = listCandidates(result);
  for (const isAtPlace of [hasStayed, mayHaveMoved])
    for (const matches of MATCHERS)
      for (const byFormerRule of [false, true])
        for (const candidate of candidates.filter((each) => !matched.has(each))) {
          const { rule, messageId } = candidate.finding;
          claim(candidate, byFormerRule ? formerRulesOf(messageId) : [rule], (entry) =>
            [isSameLock, matches, isAtPlace].every((test) => test(entry, candidate)),
          );
        }
  for (const helper of listUnreportedHelpers(result)) claim(helper, [helper.finding.rule], () => true);
  return matched;
}

/** After a fix, a helper's fallback may be reported only at its callers. These stand for the finding that the helper had. */
function listUnreportedHelpers({ findings, fragments }: Findings): Candidate[] {
  const known = Map.groupBy(findings, ({ rule, path }) => rule + path);
  const helpers: QuotedFinding[] = [];
  for (const { cause, ...finding } of findings) {
    if (!cause) continue;
    const beside = known.get(finding.rule + cause.path) ?? [];
    if (beside.some((other) => overlaps(other, cause))) continue;
    const helper = { ...finding, ...cause };
    known.set(finding.rule + cause.path, [helper, ...beside]);
    helpers.push(helper);
  }
  return listCandidates({ findings: helpers, fragments });
}
