/** Collects the locks that a run of many fixes leaves, each with its reason. */
import type { Finding } from 'eslint-plugin-lockproof/project';
import { toPlainText, withFileName } from './messages.ts';
import type { Context } from './projects.ts';
import type { LeftLocks } from './types.ts';

interface Refusal {
  readonly finding: Finding;
  readonly reason: string;
  /** The number of locks that the finding stands for, if the run covers only some of a helper's callers. */
  readonly locks?: number | undefined;
}

export class Refusals {
  /** The first one of each lock. */
  readonly #byLock = new Map<string, Refusal>();

  add(refusal: Refusal): void {
    const { lockId, path, within } = refusal.finding;
    const id = lockId ?? `${path} ${within ?? ''}`;
    if (!this.#byLock.has(id)) this.#byLock.set(id, refusal);
  }

  /** The loop tries every finding again after a fix, which may have removed its obstacle. */
  clear(): void {
    this.#byLock.clear();
  }

  /** Must run while the model has the fixed texts. */
  async describe({ project, sources, options }: Context): Promise<LeftLocks[]> {
    const refusals = [...this.#byLock.values()];
    // Once a helper takes a token, the callers that pass none have findings of their own.
    const helpers = new Set(refusals.map(({ finding }) => finding.cause?.path));
    const left: LeftLocks[] = [];
    for (const { finding, reason, locks } of refusals) {
      const callers = locks ?? (finding.cause ? 0 : (await project.affectedLocks(finding, options)).count);
      if (callers > 0 && helpers.has(finding.path)) continue;
      left.push({
        count: Math.max(callers, 1),
        place: sources.placeOf(finding),
        reason: toPlainText(withFileName(reason, finding.path)),
      });
    }
    return left;
  }
}
