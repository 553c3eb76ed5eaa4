/** A lock spans files. A run over some of them reports the whole lock, so that it agrees with a run over all. */
import type { Finding, Lock, Project } from '../../api/index.ts';
import type { SourceFile } from './discover.ts';
import type { FileReport } from './analyzer.ts';
import { analyzeFiles } from './pool.ts';
import type { Progress } from './progress.ts';
import { findingId, type ReportedFinding } from './result.ts';
import type { RunContext } from './run.ts';
import type { Selection } from './select.ts';

export const toSourceFile = (path: string): SourceFile => ({ path, language: null, explicit: false });

/** The unselected files whose result depends on a named or changed file. */
export async function findDependents(
  selection: Selection,
  project: Project,
  progress: Progress,
): Promise<SourceFile[]> {
  const { files, narrowedTo, scope, isLeftOut } = selection;
  const selected = new Set(files.map(({ path }) => path));
  const dependents = narrowedTo
    ? await project.dependentsOf(narrowedTo, { ...progress.request, among: scope })
    : [];
  return dependents.filter((path) => !selected.has(path) && !isLeftOut(path)).map(toSourceFile);
}

/** A hidden finding counts as one that a comment disables. */
export function suppressHidden(lock: Lock, isHidden: (finding: Finding) => boolean): Lock {
  const hidden = lock.findings.filter(isHidden);
  if (hidden.length === 0) return lock;
  const findings = lock.findings.filter((finding) => !hidden.includes(finding));
  return {
    ...lock,
    findings,
    suppressed: [...lock.suppressed, ...hidden],
    verdict: findings.length > 0 ? 'wrong' : 'pass',
  };
}

/** The findings that the locks have outside the analysed files, as in a helper. */
export async function findOutsideFindings(
  locks: readonly Lock[],
  reports: readonly FileReport[],
  context: RunContext,
): Promise<ReportedFinding[]> {
  const analysed = new Set(reports.map(({ path }) => path));
  const outside = locks.flatMap(({ findings }) => findings).filter(({ path }) => !analysed.has(path));
  const ids = new Set(outside.map(findingId));
  const others = await analyzeFiles([...new Set(outside.map(({ path }) => path))].map(toSourceFile), context);
  return others.flatMap(({ findings }) => findings.filter((finding) => ids.has(findingId(finding))));
}
