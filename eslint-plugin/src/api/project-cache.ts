/** Stores a project's results between runs, and passes them between threads. The host's configuration of each file is an input too. */
import type { ProjectModel } from '../project/model.js';
import { isWorthSaving, restoreSnapshot, takeSnapshot } from '../project/snapshot.js';
import { groupBy } from '../support/groups.js';
import type { CacheFile } from '../workspace/cache-file.js';

/** The paths that had each configuration, by its JSON. */
type ConfiguredPaths = ReadonlyMap<string, readonly string[]>;

export class ProjectCache {
  private readonly model: ProjectModel;
  private readonly file: CacheFile | null;
  private readonly configFor: (path: string) => unknown;
  private readonly listConfigured: () => Iterable<string>;

  /** @param listConfigured the paths that `configFor` has been asked about */
  constructor(
    model: ProjectModel,
    file: CacheFile | null,
    configFor: (path: string) => unknown,
    listConfigured: () => Iterable<string>,
  ) {
    this.model = model;
    this.file = file;
    this.configFor = configFor;
    this.listConfigured = listConfigured;
    this.restore(file?.read() ?? null);
  }

  /** Writes the results, if there are new ones. A failure is ignored. */
  save(): void {
    const bytes = this.export();
    if (bytes) this.file?.write(bytes);
  }

  /** For `import` in another thread; null if nothing is worth storing. */
  export(): Uint8Array | null {
    const { model } = this;
    if (!this.file || !isWorthSaving(model.workspace, [model])) return null;
    return takeSnapshot(model.workspace, [model], (): ConfiguredPaths =>
      groupBy([...this.listConfigured()], (path) => this.describeConfig(path)),
    );
  }

  /** Adds the results of a project with the same options. */
  import(bytes: Uint8Array): void {
    this.restore(bytes);
    this.model.hasUnsavedWork = true;
  }

  private restore(bytes: Uint8Array | null): void {
    const isCurrent = (host: unknown): boolean =>
      [...(host as ConfiguredPaths)].every(([config, paths]) =>
        paths.every((path) => this.describeConfig(path) === config),
      );
    restoreSnapshot(this.model.workspace, bytes, isCurrent)(this.model);
  }

  private describeConfig(path: string): string {
    return JSON.stringify(this.configFor(path) ?? null);
  }
}
