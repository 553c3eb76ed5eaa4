/** What is known of a project without parsing code: files, imports, configuration and the index. */
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tracked } from 'lockproof-engine/caches';
import { markRead, untracked } from 'lockproof-engine/reads';
import { canonicalPath } from './canonical-path.ts';
import { diskObserver } from './files.ts';
import type { SearchesState, SearchScope } from './searches.ts';
import { SourceIndex, type IndexState, type TextFilter } from './source-index.ts';
import { TestFiles, USES_TEST_FRAMEWORK, type TestImports } from './test-files.ts';
import { BuildOutput } from './build-output.ts';
import { Inputs } from './inputs.ts';
import { CONFIG_FILE, NO_CONFIG, readConfig, type ProjectConfig } from './config.ts';
import { forgetManifests } from './json.ts';
import { ModuleResolver, type ResolverState } from './resolver.ts';
import { FileStore, FOLDERS, LAYOUT, MODULES, type StoreState } from './store.ts';
import { findRepository, listRepository, mergeListings, type Listing } from './repository.ts';
import { isDataFile, type FolderListings } from './walk.ts';
import type { Schema } from './validate.ts';
import { getOrInsert } from '../support/groups.ts';

type Repository = Listing & SearchScope & { readonly folders?: FolderListings };

export interface WorkspaceState {
  readonly store: StoreState;
  readonly resolver: ResolverState;
  readonly index: IndexState;
  readonly searches: SearchesState;
  readonly listings: ReadonlyMap<string, Repository>;
  readonly testUses: ReadonlyMap<string, TestUses>;
}

/** What the application of one repository takes from the files that look like tests. */
interface TestUses {
  readonly imports: TestImports;
  readonly used: ReadonlySet<string>;
}

/** Tells the users of resolved imports that one of those has a new meaning. No result reads it. */
export const IMPORTS = '<imports>';
/** The input that stands for the list of files in languages that are not analysed. */
const FOREIGN_SOURCES = '<foreign sources>';

const sourcesOf = tracked(({ sources }: Listing) => new Set(sources));

const linksOf = tracked(({ folders }: Repository) =>
  [...(folders ?? [])].flatMap(([folder, { links }]) => links.map((name) => join(folder, name))),
);

const isWithin = (path: string, folder: string): boolean => path === folder || path.startsWith(folder + sep);

/** All of a listing but its sources. A new `.gitignore` also changes the folders below it. */
const describeLayout = ({ packages, isComplete, folders }: Repository): unknown => [
  packages,
  isComplete,
  [...(folders ?? [])].flatMap(([path, { patterns }]) => (patterns ? [path, patterns] : [])),
];

const NO_FILES: Repository = { id: '', sources: [], foreignSources: [], packages: [], isComplete: true };

/** Keeps polling a large repository to a small share of the time. */
const POLL_INTERVAL_FACTOR = 50;

export class Workspace {
  readonly root: string;
  /** Innermost first. */
  private readonly folders: readonly string[];
  readonly inputs = new Inputs();
  readonly store: FileStore = new FileStore(this.inputs, (input) => {
    untracked(() => {
      this.handleChange(input);
    });
  });
  readonly resolver = new ModuleResolver(this.store, this.inputs, (from) => this.list(from).packages);
  readonly index = new SourceIndex(this.store, this.inputs, this.resolver);
  readonly buildOutput = new BuildOutput(this.store, this.inputs);
  private readonly testFiles = new TestFiles(this.index, this.resolver, (path) => {
    const root = this.rootOf(path);
    return path.startsWith(root + sep) ? root : (this.repositoryOf(path) ?? '');
  });
  /** By repository. Searches leave the tests out, so the files in `used` are part of the layout. */
  private readonly testUses = new Map<string, TestUses>();
  private readonly configSchema: () => Schema;
  private readonly repositoryIn = tracked((folder: string): string | null => {
    const file = join(folder, CONFIG_FILE);
    return findRepository(this.store, file, this.rootOf(file));
  }, this.inputs);
  /** By folder. Results depend on their sources only through searches, so a new file invalidates few of them. */
  private readonly listings = new Map<string, Repository>();
  /** By repository, its listing together with those of the editor's folders. */
  private readonly merged = new Map<string | null, Repository>();
  private readonly configIn = tracked((folder: string) => this.findConfig(folder), this.inputs);
  private polledAt = performance.now();
  private pollDuration = 0;

  /**
   * @param configSchema of `lockproof.config.json`, which lists the rules
   * @param folders an editor's workspace folders
   */
  constructor(root: string, configSchema: () => Schema, folders: readonly string[] = []) {
    this.root = canonicalPath(root);
    this.configSchema = configSchema;
    this.folders = folders
      .map((folder) => canonicalPath(resolve(folder)))
      .sort((a, b) => b.length - a.length);
  }

  /** The canonical path of a file that a host names. A listed one has it already, which spares a system call for each file. */
  pathOf(given: string): string {
    return this.isListed(given) ? given : canonicalPath(given);
  }

  /** Lists the repository of a file, then the editor's folders and their repositories. */
  list(from: string): Repository {
    const repository = this.store.isOnDisk(from) ? this.repositoryOf(from) : null;
    const folders = this.folders.length === 0 && this.isLinkedIn(from) ? [this.root] : this.folders;
    if (folders.length === 0) return this.listFolder(repository);
    return getOrInsert(this.merged, repository, () => {
      const roots = [...new Set([repository, ...folders.flatMap((folder) => this.rootsOf(folder))])];
      return { id: roots.join('\0'), ...mergeListings(roots.map((root) => this.listFolder(root))) };
    });
  }

  /** The files in the repository of `from` whose language is not analysed. */
  listForeignSources(from: string): readonly string[] {
    markRead(FOREIGN_SOURCES);
    return this.list(from).foreignSources.filter((path) => !isDataFile(path));
  }

  /** The files in the repository of `from` from which a program may load settings. */
  listDataFiles(from: string): readonly string[] {
    markRead(FOREIGN_SOURCES);
    return this.list(from).foreignSources.filter(isDataFile);
  }

  /** The source files in the repository of `from` that contain every needle. */
  search(from: string, needles: readonly string[], filter?: TextFilter): string[] {
    return this.index.searches.find(this.list(from), needles, filter);
  }

  /** The nearest `lockproof.config.json` above a file. @throws ConfigError */
  configOf(path: string): ProjectConfig {
    return isAbsolute(path) ? this.configIn(dirname(path)) : NO_CONFIG;
  }

  /** @param text spares a host that has read the file the look at the rest of the repository, for most tests */
  isTest(path: string, text = ''): boolean {
    if (!this.testFiles.looksLikeTest(path)) return false;
    if (USES_TEST_FRAMEWORK.test(text) || !isAbsolute(path)) return true;
    const repository = this.repositoryOf(path);
    if (repository === null) return true;
    const find = (): TestUses => untracked(() => this.findTestUses(repository));
    return !getOrInsert(this.testUses, repository, find).used.has(path);
  }

  invalidate(path?: string): void {
    forgetManifests();
    this.store.refresh(path);
  }

  /** Starts a request, and looks for changes on disk at an interval, for hosts that have no file watcher. */
  poll(intervalMs: number): void {
    diskObserver.current = this.store.probe;
    this.index.searches.trim();
    const now = performance.now();
    if (now - this.polledAt >= Math.max(intervalMs, this.pollDuration * POLL_INTERVAL_FACTOR))
      this.compareWithDisk();
  }

  exportState(): WorkspaceState {
    const { store, index, listings } = this;
    return {
      store: store.exportState(),
      resolver: this.resolver.exportState(),
      index: index.exportState(),
      searches: index.searches.exportState(),
      listings,
      testUses: this.testUses,
    };
  }

  /** Takes over another workspace's view, and invalidates what has changed since. False if that view contradicts this one. */
  importState({ store, resolver, index, searches, listings, testUses }: WorkspaceState): boolean {
    const agrees = [...listings].every(([folder, listing]) =>
      isDeepStrictEqual(this.listings.get(folder) ?? listing, listing),
    );
    if (!agrees || !this.store.importState(store)) return false;
    this.resolver.importState(resolver);
    this.index.importState(index);
    this.index.searches.importState(searches);
    for (const [folder, listing] of listings) this.listings.set(folder, listing);
    for (const [repository, uses] of testUses) this.testUses.set(repository, uses);
    this.compareWithDisk();
    return true;
  }

  private findConfig(folder: string): ProjectConfig {
    const file = join(folder, CONFIG_FILE);
    if (this.store.isFile(file)) return readConfig(this.store, file, this.configSchema());
    return dirname(folder) === folder ? NO_CONFIG : this.configIn(dirname(folder));
  }

  private compareWithDisk(): void {
    const start = performance.now();
    this.invalidate();
    this.polledAt = performance.now();
    this.pollDuration = this.polledAt - start;
  }

  private handleChange(input: string): void {
    if (input === LAYOUT) {
      this.listings.clear();
      this.testUses.clear();
      this.merged.clear();
      this.index.forgetImports();
      this.index.searches.clear();
      this.resolver.forgetLayout();
    } else if (input === MODULES) {
      if (!this.resolver.update()) return;
      this.index.forgetImports();
      this.inputs.markChanged(IMPORTS);
      this.compareTestUses();
    } else if (input === FOLDERS) for (const listing of this.listings.values()) this.relist(listing);
    else if (!input.startsWith('<')) {
      this.index.update(input);
      if (!this.isListed(input)) return;
      this.index.searches.update(input, true);
      this.compareTestUses([input]);
    }
  }

  private isListed(path: string): boolean {
    return [...this.listings.values()].some((listing) => sourcesOf(listing).has(path));
  }

  /** True for a file outside the root that a symbolic link makes a part of it. Its callers are then in the root too. */
  private isLinkedIn(path: string): boolean {
    if (isWithin(path, this.root) || !this.store.isOnDisk(path)) return false;
    const home = this.repositoryIn(this.root);
    return (
      home !== this.repositoryOf(path) &&
      linksOf(this.listFolder(home)).some((link) =>
        isWithin(path, this.store.probe('realPath', link) || link),
      )
    );
  }

  private relist(before: Repository): void {
    const { changedFolders } = this.store;
    const unchanged = new Map(
      [...(before.folders ?? [])].filter(([path]) => changedFolders?.has(path) === false),
    );
    const after = this.walk(before.id, unchanged);
    if (!isDeepStrictEqual(describeLayout(before), describeLayout(after))) {
      this.store.notify(LAYOUT);
      return;
    }
    const changed = [
      ...before.sources.filter((path) => !sourcesOf(after).has(path)),
      ...after.sources.filter((path) => !sourcesOf(before).has(path)),
    ];
    this.listings.set(after.id, after);
    // A path that has become a link, or whose letter case has changed, still exists. But its imports now lead to another one.
    if (changed.some((path) => canonicalPath(path) !== path)) this.handleChange(MODULES);
    const hasOtherForeign = !isDeepStrictEqual(before.foreignSources, after.foreignSources);
    if (hasOtherForeign) this.inputs.markChanged(FOREIGN_SOURCES);
    if (hasOtherForeign || changed.length > 0) this.merged.clear();
    for (const path of changed) this.index.searches.update(path, sourcesOf(after).has(path));
    this.compareTestUses(changed);
  }

  private findTestUses(repository: string): TestUses {
    const imports = this.testFiles.followImports(this.listFolder(repository).sources);
    return { imports, used: this.testFiles.listUsed(imports) };
  }

  /** @param changed the edited, new and deleted files, unless any import may have changed */
  private compareTestUses(changed?: readonly string[]): void {
    for (const [repository, { imports, used }] of this.testUses) {
      const matters = (path: string): boolean =>
        [...imports.values()].some((imported) => imported.includes(path)) ||
        imports.has(path) ||
        ((used.has(path) || !this.testFiles.looksLikeTest(path)) &&
          this.testFiles.listImported(path, this.listFolder(repository).sources).length > 0);
      if (changed && !changed.some(matters)) continue;
      const after = this.findTestUses(repository);
      this.testUses.set(repository, after);
      if (!isDeepStrictEqual(after.used, used)) this.store.notify(LAYOUT);
    }
  }

  private listFolder(folder: string | null): Repository {
    if (folder === null) return NO_FILES;
    return getOrInsert(this.listings, folder, () => untracked(() => this.walk(folder)));
  }

  private walk(folder: string, unchanged?: FolderListings): Repository {
    const listing = listRepository(this.store, folder, unchanged);
    return {
      ...listing,
      id: folder,
      sources: listing.sources.filter((path) => !this.buildOutput.includes(path)),
    };
  }

  /** A folder is listed apart from its repository, whose `.gitignore` may exclude it. The home folder has neither. */
  private rootsOf(folder: string): string[] {
    const repository = this.repositoryIn(folder);
    return repository === null ? [] : [repository, folder];
  }

  private rootOf(path: string): string {
    return this.folders.find((folder) => path.startsWith(folder + sep)) ?? this.root;
  }

  private repositoryOf(path: string): string | null {
    return this.repositoryIn(dirname(path));
  }
}
