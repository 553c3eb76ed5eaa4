/** The files that an install writes. It takes minutes, so taking them back has to keep what the user has saved meanwhile. */
import { isUtf8 } from 'node:buffer';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Localized } from '../../support/text.ts';
import { addRuntime, restoreDependencies } from '../edit-manifest.ts';
import { parseManifest, RUNTIME } from '../shared/manifest.ts';
import { readOrNull } from '../shared/paths.ts';
import { replaceFile } from '../shared/replace-files.ts';
import { listsRuntime } from './manager.ts';
import type { INSTALL_TEXTS } from './texts.ts';

interface Change {
  readonly path: string;
  readonly undo: () => void;
}

function restore(path: string, content: Buffer | null): void {
  if (content) replaceFile(path, content);
  else rmSync(path, { force: true });
}

export class Changes {
  readonly #changes: Change[] = [];
  readonly #texts: Localized<typeof INSTALL_TEXTS>;

  constructor(texts: Localized<typeof INSTALL_TEXTS>) {
    this.#texts = texts;
  }

  get count(): number {
    return this.#changes.length;
  }

  /** @param takeBack removes our part from a text that has been edited since; by default, such a file is left alone */
  write(path: string, content: Buffer | string, takeBack?: (text: string) => string): void {
    this.#createFolder(dirname(path));
    const before = readOrNull(path);
    // An edited text has lost the bytes that are not UTF-8.
    if (typeof content === 'string' && before && !isUtf8(before)) throw new Error(this.#texts.notUtf8(path));
    replaceFile(path, content);
    this.#record(path, () => {
      const now = readOrNull(path);
      if (now?.equals(Buffer.from(content))) restore(path, before);
      else if (now && takeBack) replaceFile(path, takeBack(now.toString()));
    });
  }

  appendLine(path: string, line: string): void {
    const before = readOrNull(path)?.toString() ?? '';
    const added = `${line}${before.includes('\r\n') ? '\r\n' : '\n'}`;
    const separator = before === '' || before.endsWith('\n') ? '' : '\n';
    this.write(path, before + separator + added, (text) => text.replace(added, ''));
  }

  addDependency(manifest: string, spec: string): void {
    const before = readFileSync(manifest, 'utf8');
    const after = addRuntime(before, spec);
    if (after !== null) this.writeManifest(manifest, after, [RUNTIME]);
  }

  /** @param names the packages whose entries change */
  writeManifest(path: string, after: string, names: readonly string[]): void {
    const before = readFileSync(path, 'utf8');
    // Yarn formats a manifest anew, which is no edit of the user's.
    this.write(path, after, (text) =>
      isDeepStrictEqual(parseManifest(text), parseManifest(after))
        ? before
        : restoreDependencies(text, before, names),
    );
  }

  /** The package manager writes this file. A version without the runtime is someone else's, as after a `git pull`. */
  expectLockFile(path: string): void {
    const before = readOrNull(path);
    this.#record(path, () => {
      const now = readOrNull(path);
      if (now && !before?.equals(now) && listsRuntime(now.toString())) restore(path, before);
    });
  }

  /**
   * @param kept the number of earlier changes to keep
   * @returns the files that could not be restored
   */
  undo(kept = 0): string[] {
    return this.#changes
      .splice(kept)
      .reverse()
      .flatMap(({ path, undo }) => {
        try {
          undo();
          return [];
        } catch {
          return path;
        }
      });
  }

  /** The files that exist, for the user to commit. */
  listFiles(): string[] {
    const paths = new Set(this.#changes.map(({ path }) => path));
    return [...paths].filter(
      (path) => existsSync(path) && ![...paths].some((each) => dirname(each) === path),
    );
  }

  #record(path: string, undo: () => void): void {
    this.#changes.push({ path, undo });
  }

  #createFolder(path: string): void {
    if (existsSync(path)) return;
    mkdirSync(path);
    this.#record(path, () => {
      if (existsSync(path) && readdirSync(path).length === 0) rmdirSync(path);
    });
  }
}
