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
import { isTracked } from '../../workspace/tracked.ts';
import { compilePatterns, isIgnored, isInstalledFolder, type PathMatcher } from '../../workspace/walk.ts';
import { ancestorsOf, findRepository, relativePath } from '../shared/paths.ts';
import type { Texts } from '../texts.ts';
import { outcomeOf, type FileOutcome } from './result.ts';

type Matchers = readonly PathMatcher[];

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
    for (const [found, entry] of this.#walk(folder, this.#readOuterIgnores(folder))) {
      const file = found.slice(start).replaceAll(sep, '/');
      if (VENDORED.test(file) || !matches(file)) continue;
      const path = entry.isSymbolicLink() ? this.#followLink(found) : found;
      const language = path === null ? null : this.#detectLanguage(path);
      if (path === null || language === null) continue;
      hasMatch = true;
      if (!this.files.has(path)) this.files.set(path, { path, language, explicit: false });
    }
    return hasMatch;
  }

  /** @param isInIgnored true within an ignored folder, of which only the tracked files count */
  *#walk(folder: string, outer: Matchers, isInIgnored = false): Generator<[path: string, entry: Dirent]> {
    const entries = this.#readFolder(folder);
    const prefix = join(folder, sep);
    // A folder that the user named, or that an inner `!pattern` includes again, escapes the file that ignores it.
    const inherited = outer.filter((match) => match(prefix) !== true);
    const own = entries.some(({ name }) => name === '.gitignore') ? this.#readIgnores(folder) : [];
    const matchers = [...own, ...inherited];
    for (const entry of entries) {
      const path = prefix + entry.name;
      if (isInstalledFolder(entry.name)) continue;
      const isFolder = entry.isDirectory();
      if (!isFolder && languageOfFile(entry.name) === null && extname(entry.name) !== '') continue;
      const needsTracking = isInIgnored || isIgnored(matchers, isFolder ? path + sep : path);
      if (needsTracking && !isTracked(path)) continue;
      if (isFolder) yield* this.#walk(path, matchers, needsTracking);
      else yield [path, entry];
    }
  }

  #readFolder(folder: string): Dirent[] {
    try {
      return readdirSync(folder, { withFileTypes: true });
    } catch (error) {
      if (!this.#isExcluded(folder + sep)) this.#fail(folder, error);
      return [];
    }
  }

  #readOuterIgnores(folder: string): Matchers {
    const root = findRepository(folder) ?? (relativePath(folder).startsWith('..') ? folder : process.cwd());
    const above = ancestorsOf(folder, root).slice(1);
    return [
      ...above.flatMap((ancestor) => this.#readIgnores(ancestor)),
      ...this.#readIgnores(root, '.git/info/exclude'),
    ];
  }

  #readIgnores(folder: string, file = '.gitignore'): Matchers {
    const path = join(folder, file);
    if (!existsSync(path)) return [];
    try {
      return [compilePatterns(folder, decode(readFileSync(path))?.text ?? '')];
    } catch (error) {
      this.#fail(path, error);
      return [];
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
    return bytes.toString('utf8', 0, readSync(descriptor, bytes));
  } catch {
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
