/** The one walk through a project's folders, for the workspace, `lockproof check` and the editor. It keeps what git tracks or does not ignore. */
import type { Dirent } from 'node:fs';
import { basename, extname, join, sep } from 'node:path';
import { languageOfFile } from './languages.ts';
import { compilePatterns, isIgnored, type PathMatcher } from './patterns.ts';

export const MANIFESTS = [
  'package.json',
  'go.mod',
  'pom.xml',
  'build.gradle',
  'pyproject.toml',
  'requirements.txt',
];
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

export const isDataFile = (path: string): boolean =>
  DATA_FILE.test(basename(path)) && !TOOL_DATA.test(basename(path));

/** What a walk asks of the disk. */
export interface Disk {
  /** Null if the folder cannot be read. */
  readonly readFolder: (folder: string) => readonly Dirent[] | null;
  readonly readPatterns: (path: string) => string | null;
  /** At least the `#!` line of a file. */
  readonly readStart: (path: string) => string;
  readonly isTracked: (path: string) => boolean;
}

/** The names in one folder that are not ignored. */
export interface FolderListing {
  readonly sources: string[];
  readonly foreignSources: string[];
  /** Links and pipes whose names may be those of sources or folders. */
  readonly unresolved: string[];
  readonly folders: string[];
  /** All symbolic links, also the ignored ones. */
  readonly links: string[];
  readonly isPackage: boolean;
  /** The text of its `.gitignore`. */
  readonly patterns: string | null;
}

/** By the folder's path. */
export type FolderListings = ReadonlyMap<string, FolderListing>;

interface WalkOptions {
  /** The patterns of the folders above the root, innermost first. */
  readonly outer?: readonly PathMatcher[];
  /** Leaves out `dist` and the like beside a manifest. */
  readonly skipsOutput?: boolean;
  /** The folders of an earlier walk that need not be read again. */
  readonly unchanged?: FolderListings | undefined;
}

interface Visit {
  readonly folder: string;
  /** Innermost first. */
  readonly matchers: readonly PathMatcher[];
  /** True within an ignored folder, of which only the tracked files count. */
  readonly isInIgnored: boolean;
}

/** Yields the outer folders first. The listing is null for a folder that cannot be read. */
export function* walkFolders(
  disk: Disk,
  root: string,
  { outer = [], skipsOutput = false, unchanged }: WalkOptions,
): Generator<[folder: string, listing: FolderListing | null]> {
  const queue = [enter(root, outer, false)];
  for (const visit of queue) {
    const listing = unchanged?.get(visit.folder) ?? listFolder(disk, visit, skipsOutput);
    yield [visit.folder, listing];
    if (!listing) continue;
    const matchers = addPatterns(visit, listing.patterns);
    for (const name of listing.folders) {
      const folder = join(visit.folder, name);
      queue.push(enter(folder, matchers, visit.isInIgnored || isIgnored(matchers, folder + sep)));
    }
  }
}

/** A folder that the user has named, or that an inner `!pattern` includes again, escapes the file that ignores it. */
const enter = (folder: string, outer: readonly PathMatcher[], isInIgnored: boolean): Visit => ({
  folder,
  matchers: outer.filter((match) => match(join(folder, sep)) !== true),
  isInIgnored,
});

const addPatterns = ({ folder, matchers }: Visit, patterns: string | null): readonly PathMatcher[] =>
  patterns ? [compilePatterns(folder, patterns), ...matchers] : matchers;

function listFolder(disk: Disk, visit: Visit, skipsOutput: boolean): FolderListing | null {
  const entries = disk.readFolder(visit.folder);
  if (!entries) return null;
  const prefix = join(visit.folder, sep);
  const names = new Set(entries.map(({ name }) => name));
  const patterns = names.has('.gitignore') ? disk.readPatterns(`${prefix}.gitignore`) : null;
  const matchers = addPatterns(visit, patterns);
  const isKept = (path: string, slash = ''): boolean =>
    !(visit.isInIgnored || isIgnored(matchers, path + slash)) || disk.isTracked(path);
  const hasOutput = skipsOutput && MANIFESTS.some((name) => names.has(name));
  const listing: FolderListing = {
    sources: [],
    foreignSources: [],
    unresolved: [],
    folders: [],
    links: [],
    isPackage: names.has('package.json'),
    patterns,
  };
  for (const entry of entries) {
    const { name } = entry;
    const path = prefix + name;
    if (entry.isSymbolicLink()) listing.links.push(name);
    if (INSTALLED.test(name)) continue;
    if (entry.isDirectory()) {
      if (!(hasOutput && OUTPUT.test(name)) && isKept(path, '/')) listing.folders.push(name);
    } else if (!entry.isFile()) {
      if ((languageOfFile(name) !== null || extname(name) === '') && isKept(path))
        listing.unresolved.push(name);
    } else if (isSource(disk, path, isKept)) listing.sources.push(name);
    else if ((FOREIGN_SOURCE.test(name) || isDataFile(name)) && isKept(path))
      listing.foreignSources.push(name);
  }
  return listing;
}

/** A file without an extension is a program if its `#!` line says so. */
function isSource(disk: Disk, path: string, isKept: (path: string) => boolean): boolean {
  if (basename(path).includes('.')) return languageOfFile(path) !== null && isKept(path);
  return isKept(path) && languageOfFile(path, disk.readStart(path)) !== null;
}
