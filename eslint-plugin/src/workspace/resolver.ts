/** Resolves imports to the project's own source files. Installed packages are never followed. */
import fs from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import { markRead, untracked } from 'lockproof-engine/reads';
import { distinct, getOrInsert } from '../support/groups.ts';
import { canonicalPath } from './canonical-path.ts';
import { stripBom } from './encoding.ts';
import type { Inputs } from './inputs.ts';
import { foldersAbove, realPath } from './files.ts';
import { isObject, jsonAt, parseJsonc, parseJsonObject } from './json.ts';
import { languageOfFile, LANGUAGES, needsFrontend } from './languages.ts';
import { LAYOUT, type FileStore } from './store.ts';
import { readAliases, type AliasMatcher } from './tsconfig.ts';
import { vendor } from '../support/vendor.ts';

const EXTENSIONS = [...LANGUAGES.typescript.extensions, ...LANGUAGES.javascript.extensions];
const OUTPUT_FOLDER = /^(?:dist|build|lib|out)(?:[\\/](?:esm|cjs|es|src))?(?=[\\/]|$)/;
const CONVENTIONAL_ALIASES = new Map([
  ['@', ['src', '.']],
  ['~', ['src', 'app', '.']],
  ['$lib', ['src/lib']],
]);

/** The resolver's own `JSON.parse` rejects a byte order mark, and it would read a manifest again for each request. */
const createFileSystem = () => ({
  ...fs,
  readJsonSync: (path: string) => jsonAt(path)?.json ?? parseJsonc(stripBom(fs.readFileSync(path, 'utf8'))),
});

const packageResolver = tracked(() =>
  vendor.resolve().ResolverFactory.createResolver({
    fileSystem: createFileSystem(),
    useSyncFileSystemCalls: true,
    conditionNames: ['source', 'node', 'import', 'require'],
    mainFields: ['source', 'module', 'main'],
    extensions: ['.js'],
    modules: [],
  }),
);

/** Bare specifiers resolve alike in all folders up to the nearest of these. */
const SCOPE_MARKERS = ['tsconfig.json', 'jsconfig.json', 'package.json', 'node_modules'];

const isRelative = (specifier: string): boolean => /^\.\.?(?:\/|$)/.test(specifier);

/** True if a specifier is written like that of one of the project's source files, whether or not that file exists. */
export const namesOwnModule = (specifier: string): boolean =>
  /^(?:[.#~$]|@\/|src\/)/.test(specifier) && !/\.(?:json|lua)$/.test(specifier);

/** What one specifier means in all the files of a folder or, if it is bare, of a package. */
interface Resolution {
  /** One of those files. */
  readonly from: string;
  readonly specifier: string;
  readonly input: string;
  path: string | null;
}

export type ResolverState = readonly (readonly [from: string, specifier: string, path: string | null])[];

export class ModuleResolver {
  private readonly store: FileStore;
  private readonly inputs: Inputs;
  private readonly listPackages: (from: string) => readonly string[];
  /** By their input. */
  private readonly resolutions = new Map<string, Resolution>();
  private readonly byImporter = new Map<string, Map<string, Resolution | null>>();
  private readonly inPackages = new Map<string, string | null>();
  /** Takes a folder and the names to look for in it and above it, with null characters between them. */
  private readonly nearest: (query: string) => string | null;
  private readonly aliasesOf: (config: string) => AliasMatcher;
  private readonly readManifest: (folder: string) => Readonly<Record<string, unknown>>;
  /** Those of earlier runs, which are needed only when a source file comes or goes. */
  private stored: ResolverState = [];

  /** @param listPackages the package folders of a file's repository */
  constructor(store: FileStore, inputs: Inputs, listPackages: (from: string) => readonly string[]) {
    this.store = store;
    this.inputs = inputs;
    this.listPackages = listPackages;
    this.nearest = tracked((query: string) => {
      const [folder = '', ...names] = query.split('\0');
      return names.map((name) => join(folder, name)).find(store.exists) ?? this.findNearest(folder, names);
    }, inputs);
    this.aliasesOf = tracked((config: string) => readAliases(store, config), inputs);
    this.readManifest = tracked((folder: string) => {
      const path = join(folder, 'package.json');
      return (store.isFile(path) ? parseJsonObject(store.readProbed('manifest', path)) : null) ?? {};
    }, inputs);
  }

  /** The interpreter asks for one import in every run, so the answer is also kept by file, where no path has to be built. */
  resolve(from: string, specifier: string): string | null {
    const known = getOrInsert(this.byImporter, from, () => new Map());
    const resolution = getOrInsert(known, specifier, () => this.findResolution(from, specifier));
    markRead(LAYOUT);
    if (resolution) markRead(resolution.input);
    return resolution?.path ?? null;
  }

  /** Resolves each import again after source files have come or gone. Returns whether one of them has a new meaning. */
  update(): boolean {
    const { revision } = this.inputs;
    this.inPackages.clear();
    for (const resolution of this.resolutions.values()) {
      const { from, specifier, input, path } = resolution;
      resolution.path = untracked(() => this.resolveAnew(from, specifier));
      if (resolution.path !== path) this.inputs.markChanged(input);
    }
    for (const [from, specifier, path] of this.stored) {
      const resolution = this.findResolution(from, specifier);
      if (resolution && resolution.path !== path) this.inputs.markChanged(resolution.input);
    }
    this.stored = [];
    return this.inputs.revision > revision;
  }

  forgetLayout(): void {
    for (const cache of [this.resolutions, this.byImporter, this.inPackages]) cache.clear();
    this.stored = [];
  }

  exportState(): ResolverState {
    const own = Array.from(
      this.resolutions.values(),
      ({ from, specifier, path }) => [from, specifier, path] as const,
    );
    return distinct([...own, ...this.stored], ([from, specifier]) => `${dirname(from)}\n${specifier}`);
  }

  importState(state: ResolverState): void {
    this.stored = [...this.stored, ...state];
  }

  /** Null for a specifier that names no file of the project, whichever files exist. */
  private findResolution(from: string, specifier: string): Resolution | null {
    if (!isAbsolute(from) || specifier.startsWith('node:')) return null;
    // Frontends resolve their own imports, and name each file by its relative path.
    if (!isRelative(specifier) && needsFrontend(languageOfFile(from))) return null;
    const input = isRelative(specifier)
      ? `<import> ${join(dirname(from), specifier)}`
      : `<import> ${this.findNearest(from, SCOPE_MARKERS) ?? ''}\n${specifier}`;
    const resolveNow = (): string | null => untracked(() => this.resolveAnew(from, specifier));
    return getOrInsert(this.resolutions, input, () => ({ from, specifier, input, path: resolveNow() }));
  }

  private resolveAnew(from: string, specifier: string): string | null {
    const found = this.findAsSpelled(from, specifier);
    if (found === null) return null;
    const path = canonicalPath(found);
    // The store has to notice when a link gets another target.
    if (path !== found) this.store.probe('realPath', found);
    return path;
  }

  private findAsSpelled(from: string, specifier: string): string | null {
    if (isRelative(specifier)) return this.resolvePath(join(dirname(from), specifier));
    return (
      this.resolveAlias(from, specifier) ??
      this.resolvePackage(from, specifier) ??
      this.resolveBundlerAlias(from, specifier)
    );
  }

  private resolvePath(path: string): string | null {
    const isPackage = (): boolean => this.store.isFile(join(path, 'package.json'));
    return this.findSource([path]) ?? (isPackage() ? this.resolveInPackage(path, '.') : null);
  }

  private resolveAlias(from: string, specifier: string): string | null {
    const config = this.findNearest(from, ['tsconfig.json', 'jsconfig.json']);
    if (config === null) return null;
    const match = this.aliasesOf(config);
    return this.findSource(match(specifier).map((path) => join(path)));
  }

  /** The `_moduleAliases` of module-alias and, as a heuristic, the aliases that bundlers and frameworks conventionally define. */
  private resolveBundlerAlias(from: string, specifier: string): string | null {
    const manifest = this.findNearest(from, ['package.json']);
    if (manifest === null) return null;
    const home = dirname(manifest);
    const { _moduleAliases: declared } = this.readManifest(home);
    const [alias = '', ...rest] = specifier.split('/');
    const target = isObject(declared) ? declared[alias] : undefined;
    const folders = typeof target === 'string' ? [target] : (CONVENTIONAL_ALIASES.get(alias) ?? []);
    return this.findSource(folders.map((folder) => join(home, folder, ...rest)));
  }

  private resolvePackage(from: string, specifier: string): string | null {
    if (specifier.startsWith('#')) {
      const manifest = this.findNearest(from, ['package.json']);
      return manifest && this.resolveInPackage(dirname(manifest), specifier);
    }
    const [, name, subpath = ''] = /^((?:@[^/]+\/)?[^/]+)(\/.*)?$/.exec(specifier) ?? [];
    const home = name === undefined || isBuiltin(name) ? null : this.findWorkspacePackage(from, name);
    if (home === null) return null;
    const manifest = this.readManifest(home);
    const request = 'exports' in manifest ? `${String(manifest.name)}${subpath}` : `.${subpath}`;
    const conventional = ['src/', './', 'lib/'].map((folder) => join(home, folder, subpath));
    const find = (): string | null => this.resolveInPackage(home, request) ?? this.findSource(conventional);
    return getOrInsert(this.inPackages, `${home}\n${request}`, find);
  }

  /** A workspace package is linked into `node_modules`. Before an install it is found by its path or name in the manifests. */
  private findWorkspacePackage(from: string, name: string): string | null {
    const link = this.findNearest(from, [`node_modules/${name}`]);
    if (link !== null) {
      const home = realPath(link);
      return home === null || /[\\/]node_modules[\\/]/.test(home) ? null : home;
    }
    const above = foldersAbove(from);
    for (const folder of above) {
      const { dependencies } = this.readManifest(folder);
      const path = isObject(dependencies) && /^(?:file|link):(.+)/.exec(String(dependencies[name]))?.[1];
      if (path && this.store.isFile(resolve(folder, path, 'package.json'))) return resolve(folder, path);
    }
    return this.listCandidates(from).find((folder) => this.readManifest(folder).name === name) ?? null;
  }

  /** Plain `workspaces` such as `packages/*` spare the walk of the repository. */
  private listCandidates(from: string): readonly string[] {
    if (this.findNearest(from, ['pnpm-workspace.yaml', 'lerna.json', 'rush.json']) !== null)
      return this.listPackages(from);
    const above = foldersAbove(from);
    const roots = above.filter((folder) => 'workspaces' in this.readManifest(folder));
    if (roots.length === 0) return above.filter((folder) => 'exports' in this.readManifest(folder));
    const members = roots.flatMap((root) =>
      [this.readManifest(root).workspaces].flat().flatMap((glob) => this.expandGlob(root, glob)),
    );
    return members.every((folder) => folder !== null) ? [...members, ...above] : this.listPackages(from);
  }

  /** Null for anything but a folder, or a folder and `/*`. */
  private expandGlob(root: string, glob: unknown): string[] | null {
    const [, path, star] = (typeof glob === 'string' ? /^([\w@./-]+)(\/\*)?$/.exec(glob) : null) ?? [];
    if (!path) return null;
    const folder = resolve(root, path);
    return star
      ? this.store
          .probe('packages', folder)
          .split('/')
          .map((name) => join(folder, name))
      : [folder];
  }

  /** Applies `exports`, `imports` and `main`. They often name build output, which may be missing; its source is preferred. */
  private resolveInPackage(home: string, request: string): string | null {
    const tried = new Set<string>();
    packageResolver().resolve({}, home, request, { missingDependencies: tried }, (_, found) => {
      if (found) tried.add(found);
    });
    // The library asks the disk itself, so the store learns here which paths the answer depends on.
    for (const path of tried) this.store.exists(path);
    const targets = [...tried].map((path) => relative(home, path)).filter((path) => /^[^.]/.test(path));
    const sources = targets.map((path) => path.replace(OUTPUT_FOLDER, 'src'));
    return this.findSource([...sources, ...targets].map((path) => join(home, path)));
  }

  /** Tries each path as it is, as the output of a TypeScript file, with an extension, and as a folder. */
  private findSource(paths: readonly string[]): string | null {
    for (const path of paths) {
      const stem = path.replace(/\.[cm]?jsx?$/, '');
      const folder = join(path, sep);
      if (languageOfFile(path) && this.store.isFile(path)) return path;
      const found = this.withExtension(stem) ?? this.withExtension(`${folder}index`);
      if (found !== undefined) return found;
    }
    return null;
  }

  private withExtension(stem: string): string | undefined {
    const extension = EXTENSIONS.find((each) => this.store.isFile(`${stem}.${each}`));
    return extension && `${stem}.${extension}`;
  }

  private findNearest(from: string, names: readonly string[]): string | null {
    const folder = dirname(from);
    return folder === from ? null : this.nearest([folder, ...names].join('\0'));
  }
}
