/** Stores a project's results between runs, and passes them between threads. The host's configuration of each file is an input too. */
import type { Model } from '../project/interfaces.ts';
import { isWorthSaving, restoreSnapshot, takeSnapshot } from '../project/cache/snapshot.ts';
import type { CacheFile } from '../workspace/cache-file.ts';
import { inputOfSettings } from '../workspace/inputs.ts';
import { LAYOUT } from '../workspace/store.ts';

/** The paths that had each configuration, by its JSON. */
type ConfiguredPaths = ReadonlyMap<string, readonly string[]>;

const testsIn = (config: string): unknown =>
  (JSON.parse(config) as { settings?: { tests?: unknown } } | null)?.settings?.tests;

export class ProjectCache {
  private readonly model: Model;
  private readonly file: CacheFile | undefined;
  private readonly configFor: (path: string) => unknown;
  private readonly listConfigured: () => Iterable<string>;

  /**
   * @param files the first is written, and the first that exists is read
   * @param listConfigured the paths that `configFor` has been asked about
   */
  constructor(
    model: Model,
    files: readonly CacheFile[],
    configFor: (path: string) => unknown,
    listConfigured: () => Iterable<string>,
  ) {
    this.model = model;
    [this.file] = files;
    this.configFor = configFor;
    this.listConfigured = listConfigured;
    this.restore(files.reduce<Uint8Array | null>((bytes, file) => bytes ?? file.read(), null));
  }

  /** Writes the results, if there are new ones. A failure is ignored. */
  save(): void {
    const bytes = this.export();
    if (bytes) this.file?.write(bytes);
  }

  /** For `import` in another thread; null if nothing is worth storing. */
  export(): Uint8Array | null {
    const { model } = this;
    return isWorthSaving(model.workspace, [model]) ? this.takeSnapshot() : null;
  }

  /** Adds the results of a project with the same options. */
  import(bytes: Uint8Array): void {
    this.restore(bytes);
    this.model.hasUnsavedWork = true;
  }

  /** For a task that changes texts and then restores them. The results that it outdates are valid again afterwards. */
  async keepResultsAcross<T>(task: () => Promise<T>): Promise<T> {
    const bytes = this.takeSnapshot();
    const result = await task();
    if (bytes) this.import(bytes);
    return result;
  }

  private takeSnapshot(): Uint8Array | null {
    if (!this.file) return null;
    return takeSnapshot(this.model.workspace, [this.model], (): ConfiguredPaths =>
      Map.groupBy([...this.listConfigured()], (path) => this.describeConfig(path)),
    );
  }

  private restore(bytes: Uint8Array | null): void {
    const { store } = this.model.workspace;
    restoreSnapshot(this.model.workspace, bytes, (host) => {
      for (const [config, paths] of host as ConfiguredPaths)
        for (const path of paths.filter((each) => this.describeConfig(each) !== config)) {
          // Searches leave out the tests that are not analysed.
          if (testsIn(config) !== testsIn(this.describeConfig(path))) store.notify(LAYOUT);
          store.notify(inputOfSettings(path));
          store.notify(path);
        }
    })(this.model);
  }

  private describeConfig(path: string): string {
    return JSON.stringify(this.configFor(path) ?? null);
  }
}
