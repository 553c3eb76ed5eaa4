/** The ends of fixes, to show and to compare. The fix of one request moves all others on its key, so it is planned once for all of them. */
import type { Defect, Project } from '../../api/index.ts';
import type { PreviewBudget } from './preview-budget.ts';
import { findingId, type ReportedFinding } from './result.ts';

type Preview = NonNullable<Awaited<ReturnType<Project['previewCompleteFix']>>>;

/** A fix may change how a finding's key is read, or move it to another function, so either one shows that it is left. */
export const removesAll = (fix: Preview, findings: readonly ReportedFinding[]): boolean =>
  findings.every(
    ({ path, rule, within, keyPattern }) =>
      fix.files.some((file) => file.path === path) &&
      !fix.left.some(
        (left) =>
          left.path === path &&
          left.rule === rule &&
          (left.within === within || left.keyPattern === keyPattern),
      ),
  );

/** It keeps its results, so use it only after the last fix has been applied. */
export class Previews {
  /** Null if the output needs every fix. */
  budget: PreviewBudget | null = null;
  readonly #project: Project;
  readonly #planned = new Map<string, { start: ReportedFinding; fix: Preview | null }>();

  constructor(project: Project) {
    this.#project = project;
  }

  /** Null also if the budget does not allow it. */
  async of(defect: Defect<ReportedFinding>): Promise<Preview | null> {
    const { findings } = defect;
    const start = findings[0].fixedWith ?? findings[0];
    const known = this.#planned.get(findingId(start));
    if (known) return known.fix;
    for (const { start: other, fix } of this.#planned.values())
      if (fix && isSameFault(start, other) && removesAll(fix, findings)) return fix;
    if (this.budget?.spendOnDiff(defect) === false) return null;
    const fix = await this.#project.previewCompleteFix(start);
    this.#planned.set(findingId(start), { start, fix });
    return fix;
  }
}

const isSameFault = (a: ReportedFinding, b: ReportedFinding): boolean =>
  a.lockId !== null && a.lockId === b.lockId && a.rule === b.rule && a.fix?.kind === b.fix?.kind;
