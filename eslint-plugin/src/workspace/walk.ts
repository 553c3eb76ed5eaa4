/** Lists the files that can share a lock with a given file: those of its repository that git tracks or does not ignore. */
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, sep } from 'node:path';
import { foldersAbove } from './files.ts';
import { parseJsonObject } from './json.ts';
import { languageOfFile } from './languages.ts';
import { textOf, type FileStore } from './store.ts';
import { lazy } from '../support/once.ts';
import { escapeRegExp } from '../support/regexp.ts';
import { vendor } from '../support/vendor.ts';

const MANIFESTS = ['package.json', 'go.mod', 'pom.xml', 'build.gradle', 'pyproject.toml', 'requirements.txt'];
const INSTALLED =
  /^(?:node_modules|bower_components|site-packages|__pycache__|\.(?:git|hg|svn|npm|pnpm-store|yarn|venv|tox|next|nuxt|svelte-kit|output|cache))$/;
/** Build output if it stands beside a manifest; `src/build/` is source. */
const OUTPUT = /^(?:dist|build|out|coverage|vendor|target|venv)$/;
/** Languages that are not analysed, but whose programs may share a Redis with those that are. */
const FOREIGN_SOURCE =
  /\.(?:bash|c|cc|clj|cpp|cs|dart|erl|exs?|groovy|kts?|php|pl|ps1|rb|rs|scala|sh|swift)$/;
/** Settings that a program may load. */
const DATA_FILE = /\.(?:env|ini|json[5c]?|properties|toml|ya?ml)$|^\.env\./;
/** Those of tools, which may be large or quote the source. */
const TOOL_DATA = /^(?:package|[jt]sconfig|pnpm-|npm-|\.?eslint|\.?lockproof)/;
const MAX_FILES = 50_000;

export const isInstalledFolder = (name: string): boolean => INSTALLED.test(name);

export const isDataFile = (path: string): boolean =>
  DATA_FILE.test(basename(path)) && !TOOL_DATA.test(basename(path));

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

/** True if a path is ignored, false if a `!` pattern includes it again, null if no pattern matches. Folders end in a slash. */
export type PathMatcher = (path: string) => boolean | null;

/** Compiles `.gitignore` patterns for the absolute paths below `folder`. */
export function compilePatterns(folder: string, patterns: string | readonly string[]): PathMatcher {
  const lines = typeof patterns === 'string' ? patterns.split(/\r?\n/) : patterns;
  const rules = lazy(() => vendor.ignore()({ allowRelativePaths: true, ignoreCase: false }).add(patterns));
  // The library tries every pattern on every path, and few paths match one.
  const mayMatch = new RegExp(lines.flatMap((line) => toNecessaryText(line) ?? []).join('|'), 's');
  const start = join(folder, sep).length;
  return (path) => {
    const relative = sep === '/' ? path.slice(start) : path.slice(start).replaceAll(sep, '/');
    if (!mayMatch.test(`/${relative}/`)) return null;
    const { ignored, unignored } = rules().test(relative);
    return ignored || (unignored ? false : null);
  };
}

/** A regular expression for text that all matches of a pattern contain, if written between slashes. Null for a comment or a blank line. */
function toNecessaryText(pattern: string): string | null {
  if (/^(?:#|\s*$)/.test(pattern)) return null;
  // What follows a class, an escape or a space is left to the library.
  const [plain = '', rest] = pattern.replace(/^\uFEFF?!?\/?/, '').split(/[[\\\s]/);
  const parts = `/${plain}${rest === undefined && !plain.endsWith('/') ? '/' : ''}`.split(/\/?\*\*+\/?|[*?]/);
  // Each further wildcard would multiply the backtracking.
  return parts
    .filter(({ length }) => length > 1)
    .slice(-2)
    .map(escapeRegExp)
    .join('.*');
}

/** The names in one folder that are not ignored. */
interface FolderListing {
  readonly sources: string[];
  readonly foreignSources: string[];
  readonly folders: string[];
  readonly links: string[];
  readonly isPackage: boolean;
  /** The text of its `.gitignore`. */
  readonly patterns: string | null;
}

/** By the folder's path. */
export type FolderListings = ReadonlyMap<string, FolderListing>;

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
  const queue = [{ folder: root, inherited: [] as readonly PathMatcher[] }];
  let isComplete = true;
  for (const { folder, inherited } of queue) {
    if (sources.length > MAX_FILES || queue.length > MAX_FILES)
      return { sources, foreignSources, packages, folders, isComplete: false };
    const listing = unchanged?.get(folder) ?? listFolder(store, folder, inherited);
    isComplete &&= listing !== null;
    if (!listing) continue;
    folders.set(folder, listing);
    if (listing.isPackage) packages.push(folder);
    for (const name of listing.sources) sources.push(folder + sep + name);
    for (const name of listing.foreignSources) foreignSources.push(folder + sep + name);
    const matchers = addMatcher(folder, listing.patterns, inherited);
    for (const name of listing.folders) queue.push({ folder: folder + sep + name, inherited: matchers });
  }
  return { sources, foreignSources, packages, folders, isComplete };
}

const addMatcher = (
  folder: string,
  patterns: string | null,
  inherited: readonly PathMatcher[],
): readonly PathMatcher[] => (patterns ? [compilePatterns(folder, patterns), ...inherited] : inherited);

/** Null if the folder cannot be read. */
function listFolder(
  store: FileStore,
  folder: string,
  inherited: readonly PathMatcher[],
): FolderListing | null {
  const entries = store.readFolder(folder);
  if (!entries) return null;
  const names = new Set(entries.map(({ name }) => name));
  const patterns = names.has('.gitignore')
    ? textOf(store.readConfiguration(join(folder, '.gitignore')))
    : null;
  const matchers = addMatcher(folder, patterns, inherited);
  const isKept = (path: string, slash = ''): boolean =>
    !isIgnored(matchers, path + slash) || store.probe('tracked', path) !== '';
  const hasManifest = MANIFESTS.some((name) => names.has(name));
  const listing: FolderListing = {
    sources: [],
    foreignSources: [],
    folders: [],
    links: [],
    isPackage: names.has('package.json'),
    patterns,
  };
  for (const entry of entries) {
    const { name } = entry;
    const path = folder + sep + name;
    if (entry.isDirectory()) {
      const isForeign = isInstalledFolder(name) || (hasManifest && OUTPUT.test(name));
      if (!isForeign && isKept(path, '/')) listing.folders.push(name);
    } else if (entry.isSymbolicLink()) listing.links.push(name);
    else if (entry.isFile() && isSource(store, path, isKept)) listing.sources.push(name);
    else if (entry.isFile() && (FOREIGN_SOURCE.test(name) || isDataFile(name)) && isKept(path))
      listing.foreignSources.push(name);
  }
  return listing;
}

/** A file without an extension is a program if its `#!` line says so. */
function isSource(store: FileStore, path: string, isKept: (path: string) => boolean): boolean {
  if (basename(path).includes('.')) return languageOfFile(path) !== null && isKept(path);
  return isKept(path) && languageOfFile(path, textOf(store.peek(path)) ?? '') !== null;
}

export const mergeListings = (listings: readonly Listing[]): Listing => ({
  sources: [...new Set(listings.flatMap(({ sources }) => sources))],
  foreignSources: [...new Set(listings.flatMap(({ foreignSources }) => foreignSources))],
  packages: [...new Set(listings.flatMap(({ packages }) => packages))],
  isComplete: listings.every(({ isComplete }) => isComplete),
});

/** The innermost `.gitignore` with a matching pattern decides. */
export const isIgnored = (matchers: readonly PathMatcher[], path: string): boolean =>
  matchers.reduce<boolean | null>((answer, match) => answer ?? match(path), null) ?? false;
