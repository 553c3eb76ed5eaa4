/** The project model for hosts other than ESLint. Requests are asynchronous only because frontends load on demand. */
import { join } from 'node:path';
import type { Read } from 'lockproof-engine/reads';
import { findAffectedLocks, type AffectedLocks } from '../fixes/affected-locks.ts';
import { fixedRace, type FixRequest, type PlanOptions } from '../fixes/index.ts';
import { supportsRuntime } from '../fixes/manifest.ts';
import { writeRepair, type Repair, type RepairedDefect } from '../fixes/repairs/index.ts';
import type { FileChange, Fix, Rewrite } from '../fixes/result.ts';
import { listCallerRaces, type CallerRace } from '../locks/caller-race.ts';
import type { LockRace } from '../locks/race-diagram.ts';
import { describeChange } from '../project/cache/dependents.ts';
import { joinLock, omitHelpers } from '../project/verdict/join.ts';
import type { FileSummary, Finding, Lock } from '../project/records/index.ts';
import { resolveRule } from '../rules/levels.ts';
import type { Text } from '../support/text.ts';
import type { Span } from '../support/types.ts';
import { canonicalPath } from '../workspace/canonical-path.ts';
import { CONFIG_FILE, type ProjectConfig } from '../workspace/config.ts';
import type { FileContent } from '../workspace/encoding.ts';
import { consultBaseline, type Acceptance } from './baseline/configured.ts';
import { BaselineQueries } from './baseline/queries.ts';
import { listCommentFaults, type CommentFault } from './comment-faults.ts';
import { completeFix, type CompletionOptions } from './complete-fix.ts';
import { previewCompleteFix, type CompletePreview } from './complete-preview.ts';
import {
  applyFixes,
  type AppliedRewrite,
  type ChooseFix,
  type FileToFix,
  type ProjectToFix,
} from './fix-loop.ts';
import type { EditOptions, ProjectOptions, RequestOptions, VisitOptions } from './options.ts';
import {
  planAllFixes,
  planRequest,
  planToApply,
  recallFix,
  withRequest,
  type ApplyOptions,
  type FindingId,
} from './plans.ts';
import type { ProjectCache } from './project-cache.ts';
import { SafeFixes } from './safe-fixes.ts';
import { Session } from './session.ts';
import { shareScripts, type Originals } from './shared-scripts.ts';
import { summarizeFile } from './summarize.ts';

/** Paths are absolute. Every request may reject with a `ConfigError`. */
export class Project {
  readonly cache: ProjectCache;
  readonly baselines: BaselineQueries;
  private readonly session: Session;
  private readonly safeFixes = new SafeFixes();

  constructor(options: ProjectOptions) {
    this.session = new Session(options);
    this.cache = this.session.cache;
    this.baselines = new BaselineQueries(this.session);
  }

  /** Returns the same object until the file or a dependency changes. `explicit` also analyses a generated file. */
  summarize(
    path: string,
    options: RequestOptions & { readonly explicit?: boolean } = {},
  ): Promise<FileSummary> {
    return this.session.run(path, options, () =>
      summarizeFile(this.session.requestFor(this.session.workspace.pathOf(path), options.explicit)),
    );
  }

  /** The locks that the summarized files take part in, with their uses and findings in all other files. */
  async locks(summaries: Iterable<FileSummary>, options: RequestOptions = {}): Promise<Lock[]> {
    const byPath = new Map(Array.from(summaries, (summary) => [summary.path, summary]));
    const summaryOf = (path: string, asksCallers?: boolean): FileSummary =>
      byPath.get(path) ?? summarizeFile(this.session.requestFor(path), asksCallers);
    const fragments = [...byPath.keys()].sort().flatMap((path) => summaryOf(path).locks);
    const locks: Lock[] = [];
    for (const group of Map.groupBy(fragments, ({ id }) => id).values()) {
      const lock = await this.session.run(group[0].uses[0]?.path, options, () =>
        joinLock(this.session.model, group, summaryOf),
      );
      if (lock) locks.push(lock);
    }
    return omitHelpers(locks);
  }

  /** The disable comments of a file that name an unknown rule, or hide nothing. */
  listCommentFaults(path: string, options: RequestOptions = {}): Promise<CommentFault[]> {
    return this.session.run(path, options, () =>
      listCommentFaults(this.session, this.session.workspace.pathOf(path)),
    );
  }

  /** True if the `lockproof.config.json` of a folder has an entry that turns this rule on. */
  isRuleChosen(name: string, folder: string): boolean {
    const { rules } = this.session.workspace.configOf(join(folder, CONFIG_FILE));
    return (resolveRule({ name }, [rules]).severity ?? 'off') !== 'off';
  }

  /** The baseline that the configuration of a file names. */
  baselineOf(path: string): ProjectConfig['baseline'] {
    return this.session.workspace.configOf(path).baseline;
  }

  /** What that baseline accepts of a summarized file. */
  consultBaseline(summary: FileSummary, options: RequestOptions = {}): Promise<Acceptance> {
    const helpers = summary.locks.flatMap(({ uses }) => uses.flatMap(({ callStack }) => callStack));
    return this.session.run(summary.path, options, () =>
      consultBaseline(this.session.model, summary.path, {
        helpers: helpers.map(({ path }) => path),
        resultOf: (path) => {
          const { findings, locks } =
            path === summary.path ? summary : summarizeFile(this.session.requestFor(path), false);
          return { findings, fragments: locks };
        },
      }),
    );
  }

  /** The other files whose result depends on one of the paths, which may have been deleted. `among` defaults to their repository. */
  async dependentsOf(
    paths: readonly string[],
    options: VisitOptions & { readonly among?: readonly string[] | undefined } = {},
  ): Promise<string[]> {
    const { candidates, affects } = await this.session.run(undefined, options, () =>
      describeChange(this.session.workspace, paths.map(canonicalPath), options.among),
    );
    const dependents: string[] = [];
    for (const [index, path] of candidates.entries()) {
      await options.onFile?.(index, candidates.length, path);
      if (affects(await this.summarize(path, options))) dependents.push(path);
    }
    return dependents;
  }

  /** The best fix. The finding may come from another thread; one that is no longer reported is declined. */
  planFix(finding: FindingId, options: RequestOptions & ApplyOptions = {}): Promise<Fix> {
    return this.session.run(finding.path, options, () =>
      this.safeFixes.reassess(finding, planToApply(this.session, finding, options)),
    );
  }

  /**
   * All that `applyFixes` does to the commands of a finding's lock, as one rewrite. For a helper, that covers all of its callers.
   * Null if nothing changes. The project keeps its texts.
   */
  async completeFix(
    finding: Finding,
    options: RequestOptions & EditOptions & CompletionOptions = {},
  ): Promise<Rewrite | null> {
    const { isCancelled, reads, mayEdit = (path: string) => !this.isExcluded(path) } = options;
    const request = { isCancelled, reads };
    const originals = new Map<string, string | null>();
    try {
      return await completeFix(
        {
          mayEdit,
          summarize: ({ path, explicit }) => this.summarize(path, { ...request, explicit }),
          planFix: (each) => this.planFix(each, { ...request, mayEdit }),
          planRequest: (acquire) => this.planRequest(acquire, { ...request, mayEdit }),
          listCallers: async (each) => (await this.affectedLocks(each, request)).paths,
          setText: (path, text) => {
            if (!originals.has(path)) originals.set(path, this.session.workspace.store.bufferOf(path));
            this.setText(path, text);
          },
        },
        finding,
        options,
      );
    } finally {
      for (const [path, text] of originals) this.setText(path, text);
    }
  }

  /** The result of `completeFix`, to show. It may come from an earlier run. Null also for a fix with too many steps. */
  previewCompleteFix(finding: Finding): Promise<CompletePreview | null> {
    return previewCompleteFix(this.session, finding, (options) => this.completeFix(finding, options));
  }

  /** The fix that `planFix` would give, to describe or show. It may come from an earlier run, so it is not for applying. */
  previewFix(finding: FindingId, options: RequestOptions = {}): Promise<Fix> {
    return this.session.run(finding.path, options, () =>
      this.safeFixes.reassess(finding, recallFix(this.session, finding).fix),
    );
  }

  /** What to write by hand for findings without a fix. Null if they report no defect. */
  describeRepair(defect: RepairedDefect, language: keyof Text): Repair | null {
    const { session } = this;
    return session.runNow(defect.findings[0].path, {}, () => writeRepair(session.model, defect, language));
  }

  /** The best fix, then its alternatives. */
  planFixes(finding: FindingId, options: RequestOptions & PlanOptions = {}): Promise<readonly Fix[]> {
    return this.session.run(finding.path, options, () => planAllFixes(this.session, finding, options));
  }

  /** Yields each chosen fix after it has been laid over its files, as by `setText`. */
  applyFixes(
    files: readonly FileToFix[],
    { choose, ...options }: VisitOptions & EditOptions & { readonly choose: ChooseFix },
  ): AsyncGenerator<AppliedRewrite> {
    return applyFixes(this.visit(files, options), files, choose);
  }

  /** Like `applyFixes`, but applies only safe fixes, and none whose result has a new finding. Such a fix counts as unsafe afterwards. */
  applySafeFixes(
    files: readonly FileToFix[],
    { choose, ...options }: VisitOptions & EditOptions & { readonly choose: ChooseFix },
  ): Promise<AppliedRewrite[]> {
    const dependentsOf = (paths: readonly string[]): Promise<string[]> => this.dependentsOf(paths, options);
    // A fix may give way to an earlier one, so the order must not be the caller's.
    const sorted = files.toSorted((a, b) => Number(a.path > b.path) - Number(a.path < b.path));
    return this.safeFixes.apply({ ...this.visit(files, options), dependentsOf }, sorted, choose);
  }

  /** After `applyFixes`, joins the copies of a script that the fixes have written. Yields each change after it has been laid over its file. */
  shareScripts(originals: Originals, mayEdit: (path: string) => boolean): AsyncGenerator<FileChange> {
    return shareScripts(this.session, originals, mayEdit);
  }

  /** The steps of the finding's race after its best fix. With `caller`, they are those of that lock, and lie in its file. */
  fixedRace(
    finding: FindingId,
    options: RequestOptions & Pick<PlanOptions, 'caller'> = {},
  ): Promise<LockRace['steps'] | null> {
    return this.plan(finding, options, (request) => fixedRace(request, options.caller));
  }

  /** The race that a helper's finding causes at one of its calls. */
  callerRace(
    call: Pick<Finding, 'path' | 'range'>,
    messageId: string,
    options: RequestOptions = {},
  ): Promise<CallerRace | null> {
    return this.session.run(call.path, options, () => {
      // One result serves all calls, because a key with an offset would not outlive an edit.
      const races = this.session.model.store('movable', `races of ${messageId}`, call.path, () => {
        const file = this.session.model.open(call.path);
        return file ? listCallerRaces(file.locks(), file.facts().sourceCode.ast, messageId) : [];
      });
      return races.find(({ range }) => range.join() === call.range.join())?.own ?? null;
    });
  }

  /** The locks that race because of a helper's finding. */
  async affectedLocks(finding: FindingId, options: RequestOptions = {}): Promise<AffectedLocks> {
    return (await this.plan(finding, options, findAffectedLocks)) ?? { count: 0, paths: [] };
  }

  /** Returns a test for whether the changes from now on have outdated the requests that collected `reads`. */
  async watch(reads: ReadonlySet<Read>): Promise<() => Promise<boolean>> {
    const { inputs } = this.session.workspace;
    const revision = await this.session.runBeside(() => inputs.revision);
    return () => this.session.runBeside(() => inputs.hasChanged(reads, revision));
  }

  /** Overlays a file with unsaved text; null returns to the text on disk. */
  setText(path: string, text: string | null): void {
    this.session.workspace.store.setText(canonicalPath(path), text);
  }

  /** Reports that a file was created, changed or deleted on disk. Without a path, everything is compared again. */
  invalidate(path?: string): void {
    this.session.workspace.invalidate(path && canonicalPath(path));
  }

  read(path: string): FileContent | null {
    const content = this.session.workspace.store.read(this.session.workspace.pathOf(path));
    return 'text' in content ? content : null;
  }

  /** The language of the messages for a file. */
  languageFor(path: string): keyof Text {
    return this.session.settingsFor(path).language;
  }

  /** The number of source files that a fix in this file has to search. */
  countSources(path: string): number {
    return this.session.workspace.list(path).sources.length;
  }

  /** The number of files that may use one of the paths, directly or not. No file is analysed for it. */
  countImporters(paths: readonly string[]): Promise<number> {
    return this.session.runBeside(() => describeChange(this.session.workspace, paths).candidates.length);
  }

  /** False if a file's package allows or pins a version of Node.js that is too old for the runtime. */
  supportsRuntime(path: string, options: RequestOptions = {}): Promise<boolean> {
    return this.session.run(path, options, () => {
      const file = this.session.model.open(path);
      return !!file && supportsRuntime(file);
    });
  }

  isExcluded(path: string): boolean {
    return this.session.workspace.configOf(path).excludes(path);
  }

  /** The project as a loop of fixes uses it, which tells the host of each file. */
  private visit(
    files: readonly FileToFix[],
    { onFile, ...options }: VisitOptions & EditOptions,
  ): ProjectToFix {
    const positions = new Map(files.map(({ path }, index) => [path, index]));
    const summarize = async ({ path, explicit }: FileToFix): Promise<FileSummary> => {
      await onFile?.(positions.get(path) ?? 0, files.length, path);
      return this.summarize(path, { ...options, explicit });
    };
    return {
      summarize,
      setText: this.setText.bind(this),
      planRequest: (acquire) => this.planRequest(acquire, options),
    };
  }

  private planRequest(acquire: Span, options: RequestOptions & EditOptions): Promise<AppliedRewrite | null> {
    const { mayEdit = (path: string) => !this.isExcluded(path) } = options;
    return this.session.run(acquire.path, options, () => planRequest(this.session, acquire, { mayEdit }));
  }

  /** Null if the finding is no longer reported, or its plan fails. */
  private async plan<T>(
    id: FindingId,
    options: RequestOptions,
    compute: (request: FixRequest) => T,
  ): Promise<T | null> {
    const result = await this.session.run(id.path, options, () => withRequest(this.session, id, compute));
    return !result || result instanceof Error ? null : result;
  }
}
