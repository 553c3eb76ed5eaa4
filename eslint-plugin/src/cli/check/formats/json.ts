/** `--json`. Scripts depend on these fields: add new ones, but never remove or rename one. */
import {
  pageOf,
  type Basis,
  type Gap,
  type Location,
  type Lock,
  type Repair,
  type RepairStep,
} from '../../../api/index.ts';
import { relativePath } from '../../shared/paths.ts';
import { mapRepairs } from '../repairs.ts';
import { countFiles, countLocks, findingId, ruleName, verdictOf, type ReportedFinding } from '../result.ts';
import type { Run } from '../run.ts';
import { listDiffs } from './fixes.ts';
import { summarizeRepair } from './repair.ts';
import { describeCommentFault, describeSettling } from './wording.ts';

const withFile = <Item extends { path: string }>({ path, ...rest }: Item) => ({
  file: relativePath(path),
  ...rest,
});

const toLocation = ({ path, line, column, endLine, endColumn }: Location) =>
  withFile({ path, line, column, endLine, endColumn });

const toGap = (gap: Gap) => ({ ...toLocation(gap), kind: gap.kind, message: gap.message });

const toBasis = (basis: Basis) => ({ ...toGap(basis), isAssumption: basis.isAssumption });

export function toJson(run: Run) {
  const { result, options } = run;
  const { findings, outcomes, plan } = result;
  const indexes = new Map(findings.map((finding, index) => [findingId(finding), index]));
  const repairs = mapRepairs(run);
  const analysed = result.analysed.map((path) => ({ path, status: 'analysed' }));
  return {
    files: countFiles(result),
    repairedFiles: plan && options.fix === 'write' ? plan.sources.length : 0,
    changes: plan ? listDiffs(plan) : [],
    install: plan?.install ?? null,
    fixes: plan?.fixes.map(withFile) ?? [],
    findings: findings.map((finding) => toFinding(finding, repairs.get(finding), run)),
    summary: { locks: result.locks.length, ...countLocks(result, options) },
    locks: result.locks.map((lock) => toLock(lock, indexes, run)),
    gaps: result.gaps.map(toGap),
    comments: result.commentFaults.map((fault) => ({
      ...toLocation(fault),
      kind: fault.kind,
      rule: fault.rule,
      message: describeCommentFault(fault, run),
    })),
    unread: outcomes
      .filter(({ status, reason }) => status !== 'skipped' || reason === 'language')
      .map(({ path, status, line, message }) =>
        withFile({ path, reason: line === null ? message : `${line}: ${message}`, status }),
      ),
    generated: outcomes.filter(({ reason }) => reason === 'generated').map(({ path }) => relativePath(path)),
    unmatched: result.unmatched,
    baseline: result.baseline,
    outcomes: [...outcomes, ...analysed].map(withFile),
  };
}

const toStep = (step: RepairStep) => ({ ...step, places: step.places.map(toLocation) });

function toFinding(finding: ReportedFinding, repair: Repair | undefined, run: Run) {
  const { analyzer } = run;
  const { severity, rule, messageId, message, code, lockId, fix } = finding;
  const page = `${pageOf(ruleName(finding), analyzer.setup.language)}#by-hand`;
  return {
    ...toLocation(finding),
    severity,
    rule,
    messageId,
    message,
    fixable: fix?.kind === 'safe',
    suggestions: fix?.kind === 'unsafe' ? [fix.title] : [],
    byHand:
      repair && fix?.kind === 'declined'
        ? { advice: summarizeRepair(repair, finding, run), reason: fix.reason, page }
        : null,
    repair: repair
      ? { ...repair, steps: repair.steps.map(toStep), unless: repair.unless && toStep(repair.unless) }
      : null,
    code,
    lockId,
    fix: !fix || fix.kind === 'declined' ? fix : { ...fix, verified: true },
  };
}

function toLock(lock: Lock, indexes: ReadonlyMap<string, number>, run: Run) {
  const { id, key, keyPattern, ttlMs, lifetime, verdict, confidence } = lock;
  const toIndexes = (findings: Lock['findings']): number[] =>
    findings.flatMap((finding) => indexes.get(findingId(finding)) ?? []);
  return {
    id,
    key,
    keyPattern,
    ttlMs,
    lifetime,
    verdict: verdictOf(lock, run.options),
    confidence,
    uses: lock.uses.map((use) => ({
      role: use.role,
      ...toLocation(use),
      callStack: use.callStack.map(toLocation),
    })),
    evidence: lock.evidence.map(({ location, ...rest }) => ({
      ...rest,
      location: location && toLocation(location),
    })),
    // With `--rule`, the other rules have not run, so the table would claim too much.
    obligations: (run.options.rules ? [] : lock.obligations).map((row) => ({
      ...row,
      basis: row.basis.map(toBasis),
      gaps: row.gaps.map(toGap),
      findings: toIndexes(row.findings),
    })),
    basis: lock.basis.map(toBasis),
    gaps: lock.gaps.map(toGap),
    findings: toIndexes(lock.findings),
    suppressed: lock.suppressed.map((finding) => ({ ...toLocation(finding), rule: finding.rule })),
    advice: verdict === 'undecided' ? describeSettling(lock, run) : null,
  };
}
