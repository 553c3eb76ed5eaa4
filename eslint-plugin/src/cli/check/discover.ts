/** Expands the command line's files, folders and globs into source files. */
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
  type Dirent,
} from 'node:fs';
import { basename, extname, join, resolve, sep } from 'node:path';
import picomatch from 'picomatch';
import { canonicalPath } from '../../workspace/canonical-path.ts';
import { decode } from '../../workspace/encoding.ts';
import { languageOfFile, type LanguageId } from '../../workspace/languages.ts';
import { compilePatterns, type PathMatcher } from '../../workspace/patterns.ts';
import { isTracked } from '../../workspace/tracked.ts';
import { walkFolders, type Disk } from '../../workspace/walk.ts';
import { ancestorsOf, findRepository, relativePath } from '../shared/paths.ts';
import type { Texts } from '../texts.ts';
import { outcomeOf, type FileOutcome } from './result.ts';

/** Third-party code that projects commit. */
const VENDORED = /(?:^|\/)\.pnp\.[^/]*$|\.min\.[cm]?js$|(?:^|\/)vendor\/.*\.go$/;
const SHEBANG_BYTES = 128;

export interface SourceFile {
  readonly path: string;
  readonly language: LanguageId | null;
  /** Named on the command line, so it is analysed even if it is ignored by git or looks generated. */
  readonly explicit: boolean;
}

export class Discovery {
  /** By canonical path, so that a file and a link to it are checked and fixed once. */
  readonly files = new Map<string, SourceFile>();
  /** The links and folders that were not entered. */
  readonly outcomes: FileOutcome[] = [];
  /** The arguments that name a folder without a source file. */
  readonly emptyFolders: string[] = [];
  readonly #texts: Texts;
  readonly #isExcluded: (path: string) => boolean;

  constructor(isExcluded: (path: string) => boolean, texts: Texts) {
    this.#isExcluded = isExcluded;
    this.#texts = texts;
  }

  /** @returns false for a missing path, and for a glob that matches no source file */
  add(argument: string): boolean {
    // An existing path wins over its reading as a glob: `app/[id]/route.ts`.
    if (!existsSync(argument)) return this.#addGlob(argument.replaceAll(sep, '/'));
    const path = canonicalPath(resolve(argument));
    if (!statSync(path).isDirectory())
      this.files.set(path, { path, language: this.#detectLanguage(path), explicit: true });
    else if (!this.#addFolder(path, () => true)) this.emptyFolders.push(argument);
    return true;
  }

  #addGlob(pattern: string): boolean {
    const { base, glob, negated } = picomatch.scan(pattern, { unescape: true });
    if (glob === '' || negated || !existsSync(resolve(base))) return false;
    const matches = picomatch([glob, `${glob.replace(/\/$/, '')}/**/*`], { dot: true });
    return this.#addFolder(canonicalPath(resolve(base)), matches);
  }

  #addFolder(folder: string, matches: (file: string) => boolean): boolean {
    const start = join(folder, sep).length;
    let hasMatch = false;
    for (const [found, isPlain] of this.#walk(folder)) {
      const file = found.slice(start).replaceAll(sep, '/');
      if (VENDORED.test(file) || !matches(file)) continue;
      const path = isPlain ? found : this.#followLink(found);
      const language = path === null ? null : this.#detectLanguage(path);
      if (path === null || language === null) continue;
      hasMatch = true;
      if (!this.files.has(path)) this.files.set(path, { path, language, explicit: false });
    }
    return hasMatch;
  }

  /** Yields each path with whether it is a plain file, rather than a link or a pipe. */
  *#walk(root: string): Generator<[path: string, isPlain: boolean]> {
    const disk: Disk = {
      readFolder: (folder) => this.#readFolder(folder),
      readPatterns: (path) => this.#readPatterns(path),
      readStart,
      isTracked,
    };
    for (const [folder, listing] of walkFolders(disk, root, { outer: this.#readOuterIgnores(root) })) {
      for (const name of listing?.sources ?? []) yield [join(folder, name), true];
      for (const name of listing?.unresolved ?? []) yield [join(folder, name), false];
    }
  }

  #readFolder(folder: string): Dirent[] | null {
    try {
      return readdirSync(folder, { withFileTypes: true });
    } catch (error) {
      if (!this.#isExcluded(folder + sep)) this.#fail(folder, error);
      return null;
    }
  }

  #readOuterIgnores(folder: string): PathMatcher[] {
    const root = findRepository(folder) ?? (relativePath(folder).startsWith('..') ? folder : process.cwd());
    const compile = (home: string, file = '.gitignore'): PathMatcher[] => {
      const patterns = this.#readPatterns(join(home, file));
      return patterns ? [compilePatterns(home, patterns)] : [];
    };
    const above = ancestorsOf(folder, root).slice(1);
    return [...above.flatMap((home) => compile(home)), ...compile(root, '.git/info/exclude')];
  }

  #readPatterns(path: string): string | null {
    if (!existsSync(path)) return null;
    try {
      return decode(readFileSync(path))?.text ?? null;
    } catch (error) {
      this.#fail(path, error);
      return null;
    }
  }

  /** Links to folders are not followed, as in git. */
  #followLink(path: string): string | null {
    const exists = existsSync(path);
    if (exists && !statSync(path).isDirectory()) return canonicalPath(path);
    const reason = exists ? 'folderLink' : 'danglingLink';
    if (!this.#isExcluded(path))
      this.outcomes.push(outcomeOf(path, 'skipped', reason, this.#texts.check[reason]));
    return null;
  }

  #detectLanguage(path: string): LanguageId | null {
    return languageOfFile(basename(path), extname(path) === '' ? readStart(path) : '');
  }

  #fail(path: string, error: unknown): void {
    this.outcomes.push(outcomeOf(path, 'failed', 'unreadable', (error as Error).message));
  }
}

function readStart(path: string): string {
  let descriptor: number | undefined;
  try {
    // Opening a named pipe would block.
    if (!statSync(path).isFile()) return '';
    const bytes = Buffer.alloc(SHEBANG_BYTES);
    descriptor = openSync(path, 'r');
    return decode(bytes.subarray(0, readSync(descriptor, bytes)))?.text ?? '';
  } catch {
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
