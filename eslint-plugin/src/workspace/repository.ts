/** Lists the files that can share a lock with a given file: those of its repository that git tracks or does not ignore. */
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, sep } from 'node:path';
import { foldersAbove } from './files.ts';
import { parseJsonObject } from './json.ts';
import { textOf, type FileStore } from './store.ts';
import { MANIFESTS, walkFolders, type Disk, type FolderListing, type FolderListings } from './walk.ts';

const MAX_FILES = 50_000;

export interface Listing {
  readonly sources: readonly string[];
  /** Code in languages that are not analysed, and data files. */
  readonly foreignSources: readonly string[];
  /** The folders that have a `package.json`. */
  readonly packages: readonly string[];
  /** False if there were too many files, or a folder could not be read. */
  readonly isComplete: boolean;
}

/** The git root of a file; outside git, the widest of its package, that package's workspace, and `root`. Null for a stray file. */
export function findRepository(store: FileStore, path: string, root: string): string | null {
  const shared = [homedir(), tmpdir()];
  let found: string | null = null;
  let hasPackage = false;
  for (const folder of foldersAbove(path)) {
    if (basename(folder) === 'node_modules' || folder === dirname(folder) || shared.includes(folder)) break;
    if (store.exists(join(folder, '.git'))) return folder;
    const isPackage = MANIFESTS.some((name) => store.isFile(join(folder, name)));
    if (folder === root || (isPackage && (!hasPackage || isWorkspaceRoot(store, folder)))) found = folder;
    hasPackage ||= isPackage;
  }
  return found;
}

const isWorkspaceRoot = (store: FileStore, folder: string): boolean =>
  store.isFile(join(folder, 'pnpm-workspace.yaml')) ||
  parseJsonObject(store.readProbed('manifest', join(folder, 'package.json')))?.workspaces !== undefined;

/** The store records each answer, so that the workspace notices when a listing is out of date. */
const diskOf = (store: FileStore): Disk => ({
  readFolder: (folder) => store.readFolder(folder),
  readPatterns: (path) => textOf(store.readConfiguration(path)),
  readStart: (path) => textOf(store.peek(path)) ?? '',
  isTracked: (path) => store.probe('tracked', path) !== '',
});

/** @param unchanged the folders of an earlier walk that need not be read again */
export function listRepository(
  store: FileStore,
  root: string,
  unchanged?: FolderListings,
): Listing & { readonly folders: FolderListings } {
  const sources: string[] = [];
  const foreignSources: string[] = [];
  const packages: string[] = [];
  const folders = new Map<string, FolderListing>();
  let isComplete = true;
  for (const [folder, listing] of walkFolders(diskOf(store), root, { skipsOutput: true, unchanged })) {
    if (sources.length > MAX_FILES || folders.size > MAX_FILES)
      return { sources, foreignSources, packages, folders, isComplete: false };
    isComplete &&= listing !== null;
    if (!listing) continue;
    folders.set(folder, listing);
    if (listing.isPackage) packages.push(folder);
    for (const name of listing.sources) sources.push(folder + sep + name);
    for (const name of listing.foreignSources) foreignSources.push(folder + sep + name);
  }
  return { sources, foreignSources, packages, folders, isComplete };
}

export const mergeListings = (listings: readonly Listing[]): Listing => ({
  sources: [...new Set(listings.flatMap(({ sources }) => sources))],
  foreignSources: [...new Set(listings.flatMap(({ foreignSources }) => foreignSources))],
  packages: [...new Set(listings.flatMap(({ packages }) => packages))],
  isComplete: listings.every(({ isComplete }) => isComplete),
});
