/** Finds the repair by hand of a finding: the one that `lockproof check` prints for its entry. */
import {
  groupDefects,
  joinByRepair,
  overlaps,
  type Finding,
  type Repair,
} from 'eslint-plugin-lockproof/project';
import type { Context } from './projects.ts';

export async function findRepair(
  { project, options, scope }: Context,
  record: Finding,
): Promise<Repair | null> {
  const isRecord = (other: Finding): boolean =>
    other.messageId === record.messageId && overlaps(other, record);
  const summary = await project.summarize(record.path, { ...options, explicit: true });
  const locks = await project.locks([summary], options);
  const findings = [...new Set([...summary.findings, ...locks.flatMap((lock) => lock.findings)])];
  const entry = joinByRepair(groupDefects(findings, locks)).find((each) => each.findings.some(isRecord));
  return project.describeRepair(entry ?? { findings: [record], locks: [] }, scope.language);
}
