/** Recognises the files that TypeScript has compiled from the project's own sources. The next build would overwrite a fix there. */
import { dirname, join, resolve, sep } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import type { Inputs } from './inputs.ts';
import { attemptOr } from './errors.ts';
import type { FileStore } from './store.ts';
import { parseConfig } from './tsconfig.ts';

interface Build {
  /** Ends in a separator. */
  readonly outDir: string;
  /** The folders whose layout `outDir` may repeat. */
  readonly roots: readonly string[];
  /** True if JavaScript is compiled too. */
  readonly allowJs: boolean;
}

const OUTPUT_EXTENSION = /\.([cm]?)jsx?$/;

export class BuildOutput {
  private readonly store: FileStore;
  private readonly buildsAround: (folder: string) => readonly Build[];

  constructor(store: FileStore, inputs: Inputs) {
    this.store = store;
    this.buildsAround = tracked((folder: string) => this.findBuilds(folder), inputs);
  }

  /** True for a file in an `outDir` whose source exists. Hand-written files may stand beside it. */
  includes(path: string): boolean {
    if (!OUTPUT_EXTENSION.test(path)) return false;
    return this.buildsAround(dirname(path)).some(({ outDir, roots, allowJs }) => {
      if (!path.startsWith(outDir)) return false;
      const sources = ['.$1ts', '.$1tsx', ...(allowJs ? ['$&'] : [])].map((extension) =>
        path.slice(outDir.length).replace(OUTPUT_EXTENSION, extension),
      );
      return roots.some((root) =>
        sources.some((name) => join(root, name) !== path && this.store.isFile(join(root, name))),
      );
    });
  }

  private findBuilds(folder: string): readonly Build[] {
    const names = this.store.isFile(join(folder, 'tsconfig.json'))
      ? this.store.listFolder(folder, /^tsconfig.*\.json$/)
      : [];
    const own = names.flatMap(
      (name) => attemptOr(null, () => readBuild(this.store, join(folder, name))) ?? [],
    );
    return dirname(folder) === folder ? own : [...own, ...this.buildsAround(dirname(folder))];
  }
}

/** Throws for an invalid file. */
function readBuild(store: FileStore, path: string): Build | null {
  const home = dirname(path);
  const { compilerOptions = {}, include = [], files = [] } = parseConfig(store, path);
  const { outDir, rootDir, noEmit, emitDeclarationOnly, allowJs = false } = compilerOptions;
  if (!outDir || noEmit || emitDeclarationOnly) return null;
  // Without `rootDir`, the root is the common folder of all sources.
  const roots = rootDir ? [rootDir] : ['.', 'src', ...[...include, ...files].flatMap(listPrefixes)];
  return {
    outDir: join(resolve(home, outDir), sep),
    roots: roots.map((root) => resolve(home, root)),
    allowJs,
  };
}

/** `server` and `server/src` for `server/src/*.ts`. */
function listPrefixes(pattern: string): string[] {
  const segments = pattern.replace(/[^/]*[*?].*/, '').split('/');
  return segments.map((_, index) => segments.slice(0, index + 1).join('/'));
}
