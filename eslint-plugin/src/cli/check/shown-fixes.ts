/** Planning a fix costs more than finding its defect, so only the fixes that the output shows are planned. */
import { groupDefects } from '../../api/index.ts';
import { PreviewBudget } from './preview-budget.ts';
import { removesAll } from './previews.ts';
import type { CheckResult, ReportedFinding } from './result.ts';
import type { RunContext } from './run.ts';

/** Completes the findings that a baseline has left. Where the output shows one fix per defect, its findings share that. */
export async function planShownFixes(result: CheckResult, context: RunContext): Promise<CheckResult> {
  const { findings, locks } = result;
  const { project, previews, setup } = context.analyzer;
  if (setup.showsFixPer === 'finding') return { ...result, findings: await planEach(result, context) };
  const defects = groupDefects(findings, locks);
  if (setup.showsFixPer === 'firstDefects' && defects.length > 0)
    previews.budget = new PreviewBudget(project, result);
  const groups = ((await previews.budget?.selectPlanned(defects)) ?? defects).map(
    (defect) => defect.findings,
  );
  return { ...result, findings: await planGroups(groups, result, context) };
}

/** Plans the fix of every finding, whatever the output shows. */
export async function countSafeFixes(result: CheckResult, context: RunContext): Promise<number> {
  context.analyzer.previews.budget = null;
  const planned = await planEach(result, context);
  return planned.filter(({ fix }) => fix?.kind === 'safe').length;
}

function planEach(result: CheckResult, context: RunContext): Promise<ReportedFinding[]> {
  const groups = result.findings.map((finding) => [finding] as const);
  return planGroups(groups, result, context);
}

/** Returns all findings. Those of a group get the fix of its first one. */
async function planGroups(
  groups: readonly (readonly [ReportedFinding, ...ReportedFinding[]])[],
  { findings, locks }: CheckResult,
  context: RunContext,
): Promise<ReportedFinding[]> {
  const { analyzer, progress } = context;
  const fixes = new Map<ReportedFinding, ReportedFinding['fix']>();
  for (const [index, group] of groups.entries()) {
    const [first] = group;
    await progress.step(index, groups.length, first.path);
    const fix = await analyzer.previewFix(first);
    for (const finding of group) fixes.set(finding, fix);
  }
  const planned = findings.map((each) => ({ ...each, fix: fixes.get(each) ?? each.fix }));
  return shareFixes(planned, locks, context);
}

/** A finding may have no fix yet and get one after another's, as a release does once its acquire has NX. It then shares that fix. */
async function shareFixes(
  findings: readonly ReportedFinding[],
  locks: CheckResult['locks'],
  { analyzer }: RunContext,
): Promise<ReportedFinding[]> {
  const defects = groupDefects(findings, locks);
  const declined = defects.filter((defect) => defect.findings[0].fix?.kind === 'declined');
  const shared = new Map<ReportedFinding, ReportedFinding>();
  // A safe fix comes last, so that it wins.
  for (const kind of ['unsafe', 'safe'])
    for (const defect of defects.filter((each) => each.findings[0].fix?.kind === kind)) {
      const [first] = defect.findings;
      const waiting = declined.filter((other) => other.locks.some((lock) => defect.locks.includes(lock)));
      const fix = waiting.length > 0 ? await analyzer.previews.of(defect) : null;
      if (!fix) continue;
      const repaired = waiting.filter((other) => removesAll(fix, other.findings));
      for (const finding of repaired.flatMap((other) => other.findings))
        shared.set(finding, { ...finding, fix: first.fix, fixedWith: first });
    }
  return findings.map((finding) => shared.get(finding) ?? finding);
}
