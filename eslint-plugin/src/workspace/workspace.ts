/** What is known of a project without parsing code: files, imports, configuration and the index. */
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { isTestFile } from './settings.js';
import { SourceIndex, type TextFilter } from './source-index.js';
import { BuildOutput } from './build-output.js';
import { Inputs } from './cache.js';
import { LayoutCache } from './layout-cache.js';
import { CONFIG_FILE, NO_CONFIG, readConfig, type ProjectConfig } from './config.js';
import { forgetManifests } from './json.js';
import { ModuleResolver } from './resolver.js';
import { FileStore } from './store.js';
import { findRepository, listRepository, mergeListings, type Listing } from './walk.js';
import type { Schema } from './validate.js';

const NO_FILES: Listing = { sources: [], foreignSources: [], packages: [], isComplete: true };

/** Keeps polling a large repository to a small share of the time. */
const POLL_INTERVAL_FACTOR = 50;

export class Workspace {
  readonly root: string;
  /** Innermost first. */
  private readonly folders: readonly string[];
  readonly inputs = new Inputs();
  readonly store = new FileStore(this.inputs);
  readonly resolver = new ModuleResolver(this.store, this.inputs, (from) => this.list(from).packages);
  readonly index = new SourceIndex(this.store, this.inputs, this.resolver);
  readonly buildOutput = new BuildOutput(this.store, this.inputs);
  private readonly configSchema: () => Schema;
  private readonly repositories = new LayoutCache<string | null>(this.inputs);
  private readonly listings = new LayoutCache<Listing>(this.inputs);
  private readonly configs = new LayoutCache<ProjectConfig>(this.inputs);
  private polledAt = performance.now();
  private pollDuration = 0;

  /**
   * @param configSchema of `lockproof.config.json`, which lists the rules
   * @param folders an editor's workspace folders
   */
  constructor(root: string, configSchema: () => Schema, folders: readonly string[] = []) {
    this.root = root;
    this.configSchema = configSchema;
    this.folders = folders.map((folder) => resolve(folder)).sort((a, b) => b.length - a.length);
  }

  /** Lists the repository of a file, then the editor's folders and their repositories. */
  list(from: string): Listing {
    const repository = this.store.isOnDisk(from) ? this.repositoryOf(from) : null;
    if (this.folders.length === 0) return this.listFolder(repository);
    return this.listings.get(`<with folders> ${repository ?? ''}`, () => {
      const roots = new Set([repository, ...this.folders.flatMap((folder) => this.rootsOf(folder))]);
      return mergeListings([...roots].map((root) => this.listFolder(root)));
    });
  }

  /** The source files in the repository of `from` that contain every needle. */
  search(from: string, needles: readonly string[], filter?: TextFilter): string[] {
    return this.index.search(this.list(from), needles, filter);
  }

  /** The nearest `lockproof.config.json` above a file. @throws ConfigError */
  configOf(path: string): ProjectConfig {
    if (!isAbsolute(path)) return NO_CONFIG;
    return this.configs.get(dirname(path), () => {
      const folder = dirname(path);
      if (folder === path) return NO_CONFIG;
      const file = join(folder, CONFIG_FILE);
      return this.store.isFile(file)
        ? readConfig(file, this.store.readText(file), this.configSchema())
        : this.configOf(folder);
    });
  }

  /** Folders above the project do not count, so a checkout in `~/test/` is still analysed. */
  isTest(path: string): boolean {
    const root = this.rootOf(path);
    return isTestFile(path, path.startsWith(root + sep) ? root : (this.repositoryOf(path) ?? ''));
  }

  invalidate(path?: string): void {
    forgetManifests();
    this.store.refresh(path);
  }

  /** Looks for changes on disk, for hosts that have no file watcher. */
  poll(intervalMs: number): void {
    this.index.trim();
    const now = performance.now();
    if (now - this.polledAt < Math.max(intervalMs, this.pollDuration * POLL_INTERVAL_FACTOR)) return;
    this.invalidate();
    this.polledAt = performance.now();
    this.pollDuration = this.polledAt - now;
  }

  private listFolder(folder: string | null): Listing {
    if (folder === null) return NO_FILES;
    return this.listings.get(folder, () => {
      const listing = listRepository(this.store, folder);
      return { ...listing, sources: listing.sources.filter((path) => !this.buildOutput.includes(path)) };
    });
  }

  /** A folder is listed apart from its repository, whose `.gitignore` may exclude it. The home folder has neither. */
  private rootsOf(folder: string): string[] {
    const repository = this.repositoryOf(join(folder, CONFIG_FILE));
    return repository === null ? [] : [repository, folder];
  }

  private rootOf(path: string): string {
    return this.folders.find((folder) => path.startsWith(folder + sep)) ?? this.root;
  }

  private repositoryOf(path: string): string | null {
    return this.repositories.get(dirname(path), () => findRepository(this.store, path, this.rootOf(path)));
  }
}
