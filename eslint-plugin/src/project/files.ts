/** Uncached access to the disk. Source files are read through the `FileStore`. */
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';

export { basename, join };

/** The text of a file; null when it can't be read. */
export function readText(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}

/** A file that comes with the plugin. */
export const readOwn = (file: URL): Uint8Array<ArrayBuffer> => new Uint8Array(readFileSync(file));

/**
 * When a file was last changed or put in place, in milliseconds; null when it is not there. Not the time of the
 * last write: package managers set that one to a fixed date, so it stays the same when a package is replaced.
 */
export function changedAt(path: string): number | null {
  try {
    return statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? null;
  } catch {
    return null;
  }
}

/** The folders from a file's own up to the root; none for names that are no paths (`<input>`). */
export function foldersAbove(filename: string | null | undefined): string[] {
  if (!filename || !isAbsolute(filename)) return [];
  const folders: string[] = [];
  for (let folder = dirname(filename); ; folder = dirname(folder)) {
    folders.push(folder);
    if (dirname(folder) === folder) return folders;
  }
}

/** The entries of a folder. */
export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** Resolves symbolic links; null if the path does not exist. */
export function realPath(path: string): string | null {
  try {
    return realpathSync(path);
  } catch {
    return null;
  }
}
