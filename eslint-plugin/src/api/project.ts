/** The project model for hosts other than ESLint. Requests are asynchronous only because frontends load on demand. */
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { markRead, track, type Read } from 'lockproof-engine/reads';
import {
  declineUnplanned,
  fixedRace,
  planFix,
  planFixes,
  type FixRequest,
  type PlanOptions,
} from '../fixes/index.js';
import { findAffectedLocks, type AffectedLocks } from '../fixes/affected-locks.js';
import { supportsRuntime } from '../fixes/manifest.js';
import type { Declined, Fix, Rewrite } from '../fixes/result.js';
import { REASONS } from '../fixes/reasons.js';
import { groupBy } from '../support/groups.js';
import installFolder from '../install-folder.cjs';
import { once } from '../support/once.js';
import { presetSettings } from '../rules/presets.js';
import { listCallerRaces, type CallerRace } from '../locks/caller-race.js';
import type { LockRace } from '../locks/race-diagram.js';
import { readSettings, type LockproofSettings, type Preset } from '../workspace/settings.js';
import type { Text } from '../support/text.js';
import { CacheFile } from '../workspace/cache-file.js';
import { CONFIG_FILE, type RuleEntries } from '../workspace/config.js';
import { completeFix, type CompletionOptions } from './complete-fix.js';
import { withoutTexts, withTexts, type StoredFix } from './fix-preview.js';
import { ProjectCache } from './project-cache.js';
import { respectDisableComments } from '../rules/disabled-code.js';
import { describeChange } from '../project/dependents.js';
import type { FileContent } from '../workspace/encoding.js';
import { attempt, CancelledError, ConfigError, Interruption } from '../workspace/errors.js';
import { applyFixes, type AppliedRewrite, type ChooseFix, type FileToFix } from './fix-loop.js';
import { joinLock, omitHelpers } from '../project/join.js';
import { languageOfFile, needsFrontend, type FrontendId, type LanguageId } from '../workspace/languages.js';
import { ProjectModel } from '../project/model.js';
import { javascriptFrontend, languageFrontend, type Frontend, type Parse } from '../frontends/parse/index.js';
import { parseJavaScript } from '../frontends/parse/javascript.js';
import { layerRules } from './rule-layers.js';
import type { FileSummary, Finding, Lock } from '../project/records.js';
import { listReports, listUnreported, summarizeFile, type SummaryRequest } from './summarize.js';
import { resolveRule } from '../rules/presets.js';
import { Workspace } from '../workspace/workspace.js';
import { buildConfigSchema } from '../rules/config-schema.js';
import { inputOfSettings, listInputs } from '../workspace/inputs.js';

/** The part of a host's own configuration that applies to one file. */
export interface HostConfig {
  /** In the format of `settings.lockproof`. Each key overrides that of `lockproof.config.json`. */
  readonly settings?: Readonly<Record<string, unknown>> | undefined;
  readonly rules?: RuleEntries | undefined;
}

export interface ProjectOptions {
  readonly root: string;
  /** An editor's workspace folders. They count as one project: every search covers all of them, and their repositories. */
  readonly folders?: readonly string[] | undefined;
  /** Overrides the preset of `lockproof.config.json`. */
  readonly preset?: Preset | undefined;
  /** Runs these rules, whatever their preset, and no others. Names have no prefix. */
  readonly onlyRules?: readonly string[] | undefined;
  readonly language?: keyof Text | undefined;
  /** Asked for every file, because settings widen the prefilter. Create a new project when its answers change. */
  readonly configFor?: ((path: string) => HostConfig | undefined) | undefined;
  /** Replaces oxc for JavaScript and TypeScript. */
  readonly parser?: Parse;
  /** Returns the result of `loadGo`, `loadJava` or `loadPython`, for hosts that bundle the grammars. */
  readonly loadFrontend?: (language: FrontendId) => Promise<object>;
  /** Polls the disk for changes at this interval. Without it, the host reports them by `invalidate`. */
  readonly revalidateMs?: number;
  /** Where `cache.save()` stores results for a later project with the same options; see `findCacheFolder`. */
  readonly cacheFolder?: string | undefined;
  /** For a host whose `configFor` knows only some files. The project starts from the stored results, but saves its own beside them. */
  readonly keepsCacheApart?: boolean | undefined;
}

export interface RequestOptions {
  /** Polled during the analysis; true rejects the request with a `CancelledError`. */
  readonly isCancelled?: (() => boolean) | undefined;
  /** Collects the inputs that the request depends on, for `watch`. Several requests may share one set. */
  readonly reads?: Set<Read> | undefined;
}

interface EditOptions {
  /** A fix that would update tests for which this is false only names them. It may still edit other such files. */
  readonly mayEdit?: ((path: string) => boolean) | undefined;
}

/** A helper with many callers may take minutes to fix, which a check that only shows the fix must not spend. */
const MAX_PREVIEW_PLANS = 16;

type FindingId = Pick<Finding, 'messageId' | 'path' | 'range'>;

const indexByOffset = once((reports: ReturnType<typeof listReports>) =>
  groupBy(reports, ({ report }) => report.range[0]),
);

const declineFix = ({ path }: FindingId, error?: Error): Declined =>
  languageOfFile(path) === 'lua'
    ? { kind: 'declined', reason: 'callersToken', message: REASONS.callersToken, blockedAt: null }
    : declineUnplanned(error);

class FrontendNeeded extends Interruption {
  readonly language: FrontendId;

  constructor(language: FrontendId) {
    super(language);
    this.language = language;
  }
}

class NotStored extends Interruption {}

class TooManyPlans extends Interruption {}

async function loadPackagedFrontend(language: FrontendId): Promise<object> {
  const { href } = pathToFileURL(join(installFolder.path, `${language}.js`));
  return ((await import(href)) as { default: object }).default;
}

/** Paths are absolute. Every request may reject with a `ConfigError`. */
export class Project {
  readonly cache: ProjectCache;
  private readonly options: ProjectOptions;
  private readonly workspace: Workspace;
  private readonly model: ProjectModel;
  private readonly frontends = new Map<FrontendId, Frontend>();
  private readonly hostConfigs = new Map<string, HostConfig | undefined>();
  private readonly overlays = new Map<string, string>();
  private lastPath: string | undefined;
  private request: RequestOptions = {};

  constructor(options: ProjectOptions) {
    this.options = options;
    this.workspace = new Workspace(resolve(options.root), buildConfigSchema, options.folders);
    this.model = new ProjectModel(this.workspace, {
      frontendFor: (language) => this.frontendFor(language),
      settingsFor: (path) => this.settingsFor(path),
      ownsProcess: true,
      listUnreported: (path) => listUnreported(this.requestFor(path)),
      checkCancelled: () => {
        if (this.request.isCancelled?.()) throw new CancelledError('The analysis was cancelled');
      },
    });
    this.cache = new ProjectCache(
      this.model,
      this.listCacheFiles(),
      (path) => this.configFor(path),
      () => this.hostConfigs.keys(),
    );
  }

  /** Returns the same object until the file or a dependency changes. `explicit` also analyses a generated file. */
  summarize(
    path: string,
    options: RequestOptions & { readonly explicit?: boolean } = {},
  ): Promise<FileSummary> {
    return this.run(path, options, () => summarizeFile(this.requestFor(path, options.explicit)));
  }

  /** The locks that the summarized files take part in, with their uses and findings in all other files. */
  async locks(summaries: Iterable<FileSummary>, options: RequestOptions = {}): Promise<Lock[]> {
    const byPath = new Map(Array.from(summaries, (summary) => [summary.path, summary]));
    const summaryOf = (path: string, asksCallers?: boolean): FileSummary =>
      byPath.get(path) ?? summarizeFile(this.requestFor(path), asksCallers);
    const fragments = [...byPath.keys()].sort().flatMap((path) => summaryOf(path).locks);
    const locks: Lock[] = [];
    for (const group of groupBy(fragments, ({ id }) => id).values()) {
      const lock = await this.run(group[0].uses[0]?.path, options, () =>
        joinLock(this.model, group, summaryOf),
      );
      if (lock) locks.push(lock);
    }
    return omitHelpers(locks);
  }

  /** True if the `lockproof.config.json` of a folder has an entry that turns this rule on. */
  isRuleChosen(name: string, folder: string): boolean {
    const { rules } = this.workspace.configOf(join(folder, CONFIG_FILE));
    return (resolveRule({ name }, [rules]).severity ?? 'off') !== 'off';
  }

  /** The other files whose result depends on one of the paths, which may have been deleted. `among` defaults to their repository. */
  async dependentsOf(
    paths: readonly string[],
    options: RequestOptions & { readonly among?: readonly string[] | undefined } = {},
  ): Promise<string[]> {
    const { candidates, affects } = await this.run(undefined, options, () =>
      describeChange(this.workspace, paths, options.among),
    );
    const dependents: string[] = [];
    for (const path of candidates) if (affects(await this.summarize(path, options))) dependents.push(path);
    return dependents;
  }

  /** The best fix. The finding may come from another thread; one that is no longer reported is declined. */
  planFix(finding: FindingId, options: RequestOptions & PlanOptions & EditOptions = {}): Promise<Fix> {
    const { mayEdit } = options;
    return this.run(finding.path, options, () => {
      const fix = this.planBestFix(finding, options);
      return fix.kind !== 'declined' && mayEdit && !fix.files.every(({ path }) => mayEdit(path))
        ? this.planBestFix(finding, { ...options, keepsTests: true })
        : fix;
    });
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
          listCallers: async (each) => (await this.affectedLocks(each, request)).paths,
          setText: (path, text) => {
            if (!originals.has(path)) originals.set(path, this.overlays.get(path) ?? null);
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
  async previewCompleteFix(finding: Finding): Promise<Rewrite | null> {
    const { path, messageId, range } = finding;
    const derive = (compute: () => StoredFix | null): Promise<Rewrite | null> =>
      this.run(path, {}, () => {
        const stored = this.model.derive('preview', `${messageId} ${range[0]} ${path}`, compute);
        const fix = stored && withTexts(stored, this.workspace.store);
        return fix?.kind === 'declined' ? null : fix;
      });
    try {
      return await derive(() => {
        throw new NotStored();
      });
    } catch (error) {
      if (!(error instanceof NotStored)) throw error;
    }
    const inputs = new Set([path]);
    const fix = await this.cache.keepResultsAcross(() => this.planPreview(finding, inputs));
    return derive(() => {
      markRead(inputs);
      return fix && withoutTexts(fix);
    });
  }

  /** The fix that `planFix` would give, to describe or show. It may come from an earlier run, so it is not for applying. */
  previewFix(finding: FindingId, options: RequestOptions = {}): Promise<Fix> {
    const { path, messageId, range } = finding;
    const plan = () => withoutTexts(this.planBestFix(finding, {}));
    return this.run(path, options, () =>
      withTexts(this.model.derivePlan(`fix ${messageId} ${range[0]}`, path, plan), this.workspace.store),
    );
  }

  /** The best fix, then its alternatives. */
  async planFixes(finding: FindingId, options: RequestOptions & PlanOptions = {}): Promise<readonly Fix[]> {
    const fixes = await this.plan(finding, options, (request) =>
      planFixes(request, options).map((fix) => respectDisableComments(request.file, fix)),
    );
    return !fixes || fixes instanceof Error ? [declineFix(finding, fixes)] : fixes;
  }

  /** Yields each chosen fix after it has been laid over its files, as by `setText`. */
  applyFixes(
    files: readonly FileToFix[],
    { choose, ...options }: RequestOptions & { readonly choose: ChooseFix },
  ): AsyncGenerator<AppliedRewrite> {
    const summarize = ({ path, explicit }: FileToFix) => this.summarize(path, { ...options, explicit });
    return applyFixes({ summarize, setText: this.setText.bind(this) }, files, choose);
  }

  /** The steps of the finding's race after its best fix. With `caller`, they are those of that lock, and lie in its file. */
  async fixedRace(
    finding: FindingId,
    options: RequestOptions & Pick<PlanOptions, 'caller'> = {},
  ): Promise<LockRace['steps'] | null> {
    const steps = await this.plan(finding, options, (request) => fixedRace(request, options.caller));
    return !steps || steps instanceof Error ? null : steps;
  }

  /** The race that a helper's finding causes at one of its calls. */
  callerRace(
    call: Pick<Finding, 'path' | 'range'>,
    messageId: string,
    options: RequestOptions = {},
  ): Promise<CallerRace | null> {
    return this.run(call.path, options, () => {
      // One result serves all calls, because a key with an offset would not outlive an edit.
      const races = this.model.deriveMovable(`races of ${messageId}`, call.path, () => {
        const file = this.model.open(call.path);
        return file ? listCallerRaces(file.locks(), file.facts().sourceCode.ast, messageId) : [];
      });
      return races.find(({ range }) => range.join() === call.range.join())?.own ?? null;
    });
  }

  /** The locks that race because of a helper's finding. */
  async affectedLocks(finding: FindingId, options: RequestOptions = {}): Promise<AffectedLocks> {
    const found = await this.plan(finding, options, findAffectedLocks);
    return !found || found instanceof Error ? { count: 0, paths: [] } : found;
  }

  /** Returns a test for whether the changes from now on have outdated the requests that collected `reads`. */
  async watch(reads: ReadonlySet<Read>): Promise<() => Promise<boolean>> {
    const { inputs } = this.workspace;
    const revision = await this.run(this.lastPath, {}, () => inputs.revision);
    return () => this.run(this.lastPath, {}, () => inputs.hasChanged(reads, revision));
  }

  /** Overlays a file with unsaved text; null returns to the text on disk. */
  setText(path: string, text: string | null): void {
    if (text === null) this.overlays.delete(path);
    else this.overlays.set(path, text);
    this.workspace.store.setText(path, text);
  }

  /** Reports that a file was created, changed or deleted on disk. Without a path, everything is compared again. */
  invalidate(path?: string): void {
    this.workspace.invalidate(path);
  }

  read(path: string): FileContent | null {
    const content = this.workspace.store.read(path);
    return 'text' in content ? content : null;
  }

  /** The language of the messages for a file. */
  languageFor(path: string): keyof Text {
    return this.settingsFor(path).language;
  }

  /** The number of source files that a fix in this file has to search. */
  countSources(path: string): number {
    return this.workspace.list(path).sources.length;
  }

  /** False if a file's package allows or pins a version of Node.js that is too old for the runtime. */
  supportsRuntime(path: string, options: RequestOptions = {}): Promise<boolean> {
    return this.run(path, options, () => {
      const file = this.model.open(path);
      return !!file && supportsRuntime(file);
    });
  }

  isExcluded(path: string): boolean {
    return this.workspace.configOf(path).excludes(path);
  }

  /** @param inputs collects what the steps read, and the files that they edit */
  private async planPreview(finding: Finding, inputs: Set<string>): Promise<Rewrite | null> {
    const reads = new Set<Read>();
    let plans = 0;
    // A query forgets what it has read when the next step makes it run again.
    const noteInputs = (fix?: Fix): void => {
      const edited = !fix || fix.kind === 'declined' ? [] : fix.files.map(({ path }) => path);
      for (const input of [...listInputs(reads), ...edited]) inputs.add(input);
      reads.clear();
    };
    const onPlan = (_: Finding, fix: Fix): void => {
      noteInputs(fix);
      if (++plans > MAX_PREVIEW_PLANS) throw new TooManyPlans();
    };
    try {
      const planned = await this.previewFix(finding, { reads });
      return planned.kind === 'declined' ? null : await this.completeFix(finding, { planned, reads, onPlan });
    } catch (error) {
      if (error instanceof TooManyPlans) return null;
      throw error;
    } finally {
      noteInputs();
      // The model has to notice the restored texts before it gets its earlier results back.
      await this.run(finding.path, {}, () => undefined);
    }
  }

  private planBestFix(finding: FindingId, options: PlanOptions): Fix {
    const fix = this.withRequest(finding, (request) =>
      respectDisableComments(request.file, planFix(request, options)),
    );
    return !fix || fix instanceof Error ? declineFix(finding, fix) : fix;
  }

  private plan<T>(
    finding: FindingId,
    options: RequestOptions,
    compute: (request: FixRequest) => T,
  ): Promise<T | Error | undefined> {
    return this.run(finding.path, options, () => this.withRequest(finding, compute));
  }

  /** Undefined if the finding is no longer reported. */
  private withRequest<T>(
    { path, messageId, range }: FindingId,
    compute: (request: FixRequest) => T,
  ): T | Error | undefined {
    return attempt(() => {
      const file = this.model.open(path);
      if (!file) return undefined;
      const found = indexByOffset(listReports(this.requestFor(path), file))
        .get(range[0])
        ?.find(({ report, isDisabled }) => !isDisabled && report.messageId === messageId);
      return found && this.model.trackPlan(file, () => compute({ ...found.report, file }));
    });
  }

  /** The one to write comes first. */
  private listCacheFiles(): CacheFile[] {
    const { cacheFolder, root, folders = [], preset, onlyRules, language, parser } = this.options;
    if (cacheFolder === undefined) return [];
    const homes = (folders.length > 0 ? folders : [root]).map((folder) => resolve(folder, CONFIG_FILE));
    try {
      if (!homes.every((path) => this.settingsFor(path).cache)) return [];
    } catch (error) {
      // The first request reports it.
      if (error instanceof ConfigError) return [];
      throw error;
    }
    const configs = homes.map((path) => this.configFor(path));
    const key = [root, homes, configs, preset, onlyRules, language, !parser];
    return [...(this.options.keepsCacheApart ? [[...key, 'apart']] : []), key].map(
      (each) => new CacheFile(cacheFolder, each),
    );
  }

  private configFor(path: string): HostConfig | undefined {
    if (this.options.configFor) markRead(inputOfSettings(path));
    if (!this.hostConfigs.has(path)) this.hostConfigs.set(path, this.options.configFor?.(path));
    return this.hostConfigs.get(path);
  }

  /** Repeats a computation after loading a frontend that it needed; its finished parts are cached. */
  private async run<T>(path: string | undefined, options: RequestOptions, compute: () => T): Promise<T> {
    for (;;) {
      try {
        this.request = options;
        this.workspace.poll(this.options.revalidateMs ?? Infinity);
        // Consecutive requests on one file share its analysis, even if that alone fills the caches.
        if (path !== this.lastPath) this.model.trim();
        this.lastPath = path;
        this.model.checkCancelled();
        this.model.refresh();
        return options.reads ? track(options.reads, compute) : compute();
      } catch (error) {
        if (!(error instanceof FrontendNeeded)) throw error;
        this.frontends.set(error.language, await this.loadFrontend(error.language));
      }
    }
  }

  /** A frontend that cannot be loaded fails the files of its language, and no others. */
  private async loadFrontend(language: FrontendId): Promise<Frontend> {
    const { loadFrontend = loadPackagedFrontend } = this.options;
    try {
      return languageFrontend(await loadFrontend(language), this.workspace.store);
    } catch (error) {
      return javascriptFrontend(() => {
        throw error;
      });
    }
  }

  private frontendFor(language: LanguageId | null): Frontend {
    if (!needsFrontend(language)) return javascriptFrontend(this.options.parser ?? parseJavaScript);
    const frontend = this.frontends.get(language);
    if (!frontend) throw new FrontendNeeded(language);
    return frontend;
  }

  private settingsFor(path: string): LockproofSettings {
    const config = this.workspace.configOf(path);
    const { preset = config.preset, language } = this.options;
    const settings = readSettings({
      ...presetSettings(preset),
      ...config.settings,
      ...this.configFor(path)?.settings,
    });
    return language ? { ...settings, language } : settings;
  }

  private requestFor(path: string, explicit = false): SummaryRequest {
    const rules = (): RuleEntries[] => {
      const config = this.workspace.configOf(path);
      const { preset = config.preset, onlyRules } = this.options;
      return layerRules(preset, config.rules, this.configFor(path)?.rules ?? {}, onlyRules);
    };
    return { model: this.model, path, explicit, rules };
  }
}
