/** Applies fixes in memory, one at a time, so that each is planned and verified on the result of those before it. */
import type { Finding, Rewrite } from 'eslint-plugin-lockproof/project';
import type { Analyzer } from './analyzer.js';
import type { SourceFile } from './discover.js';
import type { Progress } from './progress.js';
import type { AppliedFix } from './result.js';

/** A fix may uncover another finding. The bound ends two fixes that undo each other. */
const MAX_FIXES_PER_FINDING = 4;

export class Fixer {
  readonly applied: AppliedFix[] = [];
  readonly changes = new Map<string, { readonly before: string; readonly after: string }>();
  readonly needsRuntime = new Set<string>();
  readonly #analyzer: Analyzer;
  readonly #isExcluded: (path: string) => boolean;

  constructor(analyzer: Analyzer, isExcluded: (path: string) => boolean) {
    this.#analyzer = analyzer;
    this.#isExcluded = isExcluded;
  }

  /** Repeats while fixes apply, because a fix in one file can unblock one in an earlier file. */
  async fixFiles(
    files: readonly SourceFile[],
    kinds: readonly Rewrite['kind'][],
    progress: Progress,
  ): Promise<void> {
    const budgets = new Map<SourceFile, number>();
    let appliedBefore: number;
    do {
      appliedBefore = this.applied.length;
      for (const [done, file] of files.entries()) {
        const step = (): Promise<void> => progress.step(done, files.length, file.path);
        await step();
        let budget = budgets.get(file) ?? (await this.#listFindings(file)).length * MAX_FIXES_PER_FINDING;
        while (budget > 0 && (await this.#fixNext(file, kinds, step))) budget -= 1;
        budgets.set(file, budget);
      }
    } while (this.applied.length > appliedBefore);
  }

  /** Returns the project to the texts on disk. */
  revert(): void {
    for (const path of this.changes.keys()) this.#analyzer.project.setText(path, null);
  }

  async #fixNext(
    file: SourceFile,
    kinds: readonly Rewrite['kind'][],
    step: () => Promise<void>,
  ): Promise<boolean> {
    for (const finding of await this.#listFindings(file)) {
      await step();
      const fix = await this.#analyzer.project.planFix(finding);
      if (fix.kind === 'declined' || !kinds.includes(fix.kind)) continue;
      if (fix.files.some(({ path }) => this.#isExcluded(path))) continue;
      this.#apply(fix, finding);
      return true;
    }
    return false;
  }

  #apply(fix: Rewrite, finding: Finding): void {
    for (const { path, before, after } of fix.files) {
      this.#analyzer.project.setText(path, after);
      this.changes.set(path, { before: this.changes.get(path)?.before ?? before, after });
    }
    for (const path of fix.needsRuntime) this.needsRuntime.add(path);
    const { path, line, rule } = finding;
    this.applied.push({ path, line, rule, ...this.#analyzer.describeFix(fix) });
  }

  async #listFindings({ path, explicit }: SourceFile): Promise<readonly Finding[]> {
    return (await this.#analyzer.project.summarize(path, { explicit })).findings;
  }
}
