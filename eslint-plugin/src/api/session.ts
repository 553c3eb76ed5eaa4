/** The state that all requests of a project share: its model, its configuration, its frontends and its unsaved texts. */
import { resolve } from 'node:path';
import { markRead, track } from 'lockproof-engine/reads';
import { javascriptFrontend, languageFrontend, type Frontend } from '../frontends/parse/index.ts';
import { parseJavaScript } from '../frontends/parse/javascript.ts';
import { ProjectModel } from '../project/model.ts';
import { buildConfigSchema } from '../rules/config-schema.ts';
import { presetSettings } from '../rules/presets.ts';
import { CacheFile } from '../workspace/cache-file.ts';
import { CONFIG_FILE, type RuleEntries } from '../workspace/config.ts';
import { CancelledError, ConfigError, Interruption, recoverFrom } from '../workspace/errors.ts';
import { inputOfSettings } from '../workspace/inputs.ts';
import { needsFrontend, type FrontendId, type LanguageId } from '../workspace/languages.ts';
import { readSettings, type LockproofSettings } from '../workspace/settings.ts';
import { Workspace } from '../workspace/workspace.ts';
import type { HostConfig, ProjectOptions, RequestOptions } from './options.ts';
import { ProjectCache } from './project-cache.ts';
import { layerRules } from './rule-layers.ts';
import { listUnreported, type SummaryRequest } from './summarize.ts';

/** A session has its process to itself, so it keeps this much of the files that it has read. Under ESLint, a file is read again instead. */
const BYTE_CAPACITY = 200 * 2 ** 20;

class FrontendNeeded extends Interruption {
  readonly language: FrontendId;

  constructor(language: FrontendId) {
    super(language);
    this.language = language;
  }
}

const PACKAGED_FRONTENDS = {
  go: () => import('../languages/go/ready.ts'),
  java: () => import('../languages/java/ready.ts'),
  python: () => import('../languages/python/ready.ts'),
};

const loadPackagedFrontend = async (language: FrontendId): Promise<object> =>
  (await PACKAGED_FRONTENDS[language]()).default;

export class Session {
  readonly cache: ProjectCache;
  readonly workspace: Workspace;
  readonly model: ProjectModel;
  private readonly options: ProjectOptions;
  private readonly frontends = new Map<FrontendId, Frontend>();
  private readonly hostConfigs = new Map<string, HostConfig | undefined>();
  private lastPath: string | undefined;
  private request: RequestOptions = {};

  constructor(options: ProjectOptions) {
    this.options = options;
    this.workspace = new Workspace(resolve(options.root), buildConfigSchema, options.folders);
    this.workspace.store.byteCapacity = BYTE_CAPACITY;
    this.model = new ProjectModel(this.workspace, {
      frontendFor: (language) => this.frontendFor(language),
      settingsFor: (path) => this.settingsFor(path),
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

  /** Repeats a computation after loading a frontend that it needed; its finished parts are cached. */
  async run<T>(path: string | undefined, options: RequestOptions, compute: () => T): Promise<T> {
    for (;;) {
      try {
        return this.runNow(path, options, compute);
      } catch (error) {
        if (!(error instanceof FrontendNeeded)) throw error;
        this.frontends.set(error.language, await this.loadFrontend(error.language));
      }
    }
  }

  /** For a computation that needs no frontend. */
  runNow<T>(path: string | undefined, options: RequestOptions, compute: () => T): T {
    this.request = options;
    this.workspace.poll(this.options.revalidateMs ?? Infinity);
    // Consecutive requests on one file share its analysis, even if that alone fills the caches.
    if (path !== this.lastPath) this.model.trim();
    this.lastPath = path;
    this.model.checkCancelled();
    this.model.refresh();
    return options.reads ? track(options.reads, compute) : compute();
  }

  /** For a request that concerns no file of its own, and so should evict nothing. */
  runBeside<T>(compute: () => T): Promise<T> {
    return this.run(this.lastPath, {}, compute);
  }

  settingsFor(path: string): LockproofSettings {
    const config = this.workspace.configOf(path);
    const { preset = config.preset, language } = this.options;
    const settings = readSettings({
      ...presetSettings(preset),
      ...config.settings,
      ...this.configFor(path)?.settings,
    });
    return language ? { ...settings, language } : settings;
  }

  requestFor(path: string, explicit = false): SummaryRequest {
    const rules = (): RuleEntries[] => {
      const config = this.workspace.configOf(path);
      const { preset = config.preset, onlyRules } = this.options;
      return layerRules(preset, config.rules, this.configFor(path)?.rules ?? {}, onlyRules);
    };
    return { model: this.model, path, explicit, rules };
  }

  /** The one to write comes first. */
  private listCacheFiles(): CacheFile[] {
    const { cacheFolder, root, folders = [], preset, onlyRules, language, parser } = this.options;
    if (cacheFolder === undefined) return [];
    const homes = (folders.length > 0 ? folders : [root]).map((folder) => resolve(folder, CONFIG_FILE));
    // The first request reports an invalid configuration.
    if (!recoverFrom(ConfigError, false, () => homes.every((path) => this.settingsFor(path).cache)))
      return [];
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
}
