/** Caches resolved imports and immutable exports across the runs of one analysis. */
import { getOrInsert } from '../groups.ts';
import type { Program } from '../syntax.ts';
import type { Value } from './values.ts';

export interface SourceFile {
  readonly path: string;
  readonly program: Program;
}

/** Finds the file behind an import; null for packages, and where none can be read. */
export type Resolve = (from: string, source: string) => SourceFile | null;

export type MayExport = (from: string, source: string, name: string) => boolean;

/** The project's Lua scripts that no JavaScript import leads to. */
export interface ScriptFiles {
  /** The text of a `.lua` file, by an import specifier or a relative path; null if there is none. */
  readonly read: (from: string, path: string) => string | null;
  /** The file from which `read` has returned a text. */
  readonly pathOf: (text: string) => string | undefined;
  /** The specifiers of the files that may define a custom command of this name. */
  readonly findDefiners: (from: string, command: string) => readonly string[];
}

/** The immutable kinds of value. */
const IMMUTABLE: ReadonlySet<Value['kind']> = new Set(['constant', 'template', 'unknown']);

export class Files {
  readonly scripts: ScriptFiles | undefined;
  private readonly found = new Map<string, SourceFile | null>();
  private tags = new Map<string, string>();
  private readonly exports = new Map<string, Value>();
  /** For each specifier that led to no file, the files that import it. */
  private readonly importers = new Map<string, string[]>();
  /** The files that imports have led to. */
  readonly imported = new Map<string, SourceFile>();
  private readonly stars = new Map<string, readonly string[]>();
  private original: Files | null = null;
  private loading = false;
  /** How often an import has led into a module that was still initialising. */
  circularImports = 0;
  private readonly resolve: Resolve;
  private readonly mayExport: MayExport;

  constructor(resolve: Resolve, mayExport: MayExport = () => true, scripts?: ScriptFiles) {
    this.scripts = scripts;
    this.resolve = resolve;
    this.mayExport = mayExport;
  }

  find(from: string, source: string): SourceFile | null {
    const id = `${from} ${source}`;
    let file = this.found.get(id);
    if (file !== undefined) return file;
    this.found.set(id, (file = this.resolve(from, source)));
    if (file) this.imported.set(file.path, file);
    else this.importers.set(source, [...this.importersOf(source), from]);
    return file;
  }

  /** The specifiers of a file's `export *` that may supply a name. */
  findStars(path: string, stars: readonly string[], name: string): readonly string[] {
    const id = `${path} ${name}`;
    return getOrInsert(this.stars, id, () => stars.filter((source) => this.mayExport(path, source, name)));
  }

  importersOf(source: string): readonly string[] {
    return this.importers.get(source) ?? [];
  }

  /** A short prefix for the ids of a file's values. It is empty for the analysed file. */
  tagOf(path: string): string {
    const tag = this.tags.get(path) ?? (this.tags.size === 0 ? '' : `${this.tags.size}:`);
    this.tags.set(path, tag);
    return tag;
  }

  /** Makes runs comparable with those before a fix: values get the same ids, whatever the order in which files load. */
  compareWith(original: Files): void {
    this.tags = original.tags;
    this.original = original;
  }

  /** An imported file as it was before the fix; null outside a verification. */
  originalOf(path: string): Program | null {
    return this.original?.imported.get(path)?.program ?? null;
  }

  /**
   * Loads an export once if it is immutable, and otherwise in every run.
   * @param isExtended true for a value that its module has given properties, which only that run knows
   */
  onceForAllRuns(
    name: string,
    load: () => Value | null,
    isExtended: (value: Value) => boolean,
  ): Value | null {
    const known = this.exports.get(name);
    if (known) return known;
    const isOutermost = !this.loading;
    const { circularImports } = this;
    this.loading = true;
    try {
      const value = load();
      // Within a circle of imports, a nested load may have seen a half-initialised module.
      const isWhole = isOutermost || this.circularImports === circularImports;
      if (isWhole && value && IMMUTABLE.has(value.kind) && !isExtended(value)) this.exports.set(name, value);
      return value;
    } finally {
      if (isOutermost) this.loading = false;
    }
  }
}
