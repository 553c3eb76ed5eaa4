/** Collects the fixes of a run. They are applied in memory only. */
import type { FileChange, Finding, Rewrite } from 'eslint-plugin-lockproof/project';
import type { Analyzer } from './analyzer.js';
import type { SourceFile } from './discover.js';
import type { Progress } from './progress.js';
import type { AppliedFix } from './result.js';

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

  async fixFiles(
    files: readonly SourceFile[],
    kinds: readonly Rewrite['kind'][],
    progress: Progress,
  ): Promise<void> {
    const { project } = this.#analyzer;
    const mayEdit = (path: string): boolean => !this.#isExcluded(path);
    const skipsUnsafe = !kinds.includes('unsafe');
    const choose = async (finding: Finding): Promise<Rewrite | null> => {
      await progress.throwIfStopped();
      const fix = await progress.interruptibly((request) =>
        project.planFix(finding, { ...request, mayEdit, skipsUnsafe }),
      );
      if (fix.kind === 'declined' || !kinds.includes(fix.kind)) return null;
      return fix.files.every(({ path }) => mayEdit(path)) ? fix : null;
    };
    for await (const { fix, finding } of project.applyFixes(files, { ...progress.request, choose }))
      this.#record(fix, finding);
  }

  /** Runs the project's Prettier on each fixed file that it had formatted. */
  async format(formatChange: (change: FileChange) => Promise<FileChange>): Promise<void> {
    for (const [path, { before, after: unformatted }] of this.changes) {
      const edits = [{ range: [0, before.length] as const, text: unformatted }];
      const { after } = await formatChange({ path, before, after: unformatted, edits });
      if (after === unformatted) continue;
      this.changes.set(path, { before, after });
      this.#analyzer.project.setText(path, after);
    }
  }

  /** Returns the project to the texts on disk. */
  revert(): void {
    for (const path of this.changes.keys()) this.#analyzer.project.setText(path, null);
  }

  #record(fix: Rewrite, finding: Finding): void {
    for (const { path, before, after } of fix.files)
      this.changes.set(path, { before: this.changes.get(path)?.before ?? before, after });
    for (const path of fix.needsRuntime) this.needsRuntime.add(path);
    const { path, line, rule, keyPattern } = finding;
    this.applied.push({ path, line, rule, keyPattern, ...this.#analyzer.describeFix(fix) });
  }
}
