/**
 * Reads the entries of 0.7.0 and earlier, whose lists of callers are incomplete. Such an entry accepts its finding for all callers.
 * One without `references` may also lie at a caller, and then stands for its rule's findings in the helpers that its file uses.
 * `--prune-baseline` replaces these entries by complete ones.
 */
import { hasTrait, type Defect } from 'lockproof-engine';
import { mayUse } from '../../project/cache/source-file.ts';
import { findReach, listLockReferences } from '../../project/helpers/lock-references.ts';
import type { Model } from '../../project/interfaces.ts';
import { RULE_PREFIX } from '../../rules/prefix.ts';
import type { BareFinding } from './candidates.ts';
import type { Entry } from './format.ts';

export const isOutdated = ({ revision, references }: Entry): boolean => !revision || !references;

/** True if an entry may be the record of a helper's finding at one of its callers. */
export function standsForHelper(model: Model, entry: Entry, finding: BareFinding): boolean {
  if (entry.references || entry.rule !== finding.rule) return false;
  if (!hasTrait(finding.messageId, 'keepsExclusion'))
    return listLockReferences(model, finding, new Set([entry.file])).length > 0;
  // A finding that gives no lock two holders has no references, so any use of its module counts.
  return (
    mayUse(model, entry.file, finding.path) ||
    findReach(model, finding.path, finding.within ?? '').files.includes(entry.file)
  );
}

/** The files whose entries may stand for one of these findings. */
export const listRecordingCallers = (
  model: Model,
  entries: readonly Entry[],
  findings: readonly BareFinding[],
): string[] =>
  entries
    .filter((entry) => findings.some((finding) => standsForHelper(model, entry, finding)))
    .map(({ file }) => file);

const FORMER_RULES: Readonly<Record<string, readonly string[]>> = {
  releaseByNonHolder: ['no-blind-release'],
  // `no-blind-renew` reported an EXPIRE of 0.
  blindDelete: ['no-blind-renew', 'no-delete-after-lost', 'no-get-then-del'],
  compareInClient: ['no-blind-release'],
  deleteAfterLost: ['no-blind-release'],
} satisfies Partial<Record<Defect, readonly string[]>>;

/** The other rules that the entry of a finding may name, in a baseline of any release. */
export const formerRulesOf = (messageId: string): string[] =>
  (FORMER_RULES[messageId] ?? []).map((name) => RULE_PREFIX + name);
