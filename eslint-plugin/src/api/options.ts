/** What a host passes to a project, and to each of its requests. */
import type { Read } from 'lockproof-engine/reads';
import type { Parse } from '../frontends/parse/index.ts';
import type { Text } from '../support/text.ts';
import type { RuleEntries } from '../workspace/config.ts';
import type { FrontendId } from '../workspace/languages.ts';
import type { Preset } from '../workspace/settings.ts';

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

/** For a request that visits many files. */
export interface VisitOptions extends RequestOptions {
  /** Awaited before each file, so that a host can show progress and return to its event loop. */
  readonly onFile?: ((index: number, total: number, path: string) => Promise<void>) | undefined;
}

export interface EditOptions {
  /** A fix that would update tests for which this is false only names them. It may still edit other such files. */
  readonly mayEdit?: ((path: string) => boolean) | undefined;
}
