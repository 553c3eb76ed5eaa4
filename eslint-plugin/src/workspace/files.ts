/** Uncached access to the disk. Source files are read through the `FileStore`. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { canonicalPath } from './canonical-path.ts';
import { readStamp } from './disk.ts';
import { decode } from './encoding.ts';
import { attemptOr } from './errors.ts';

export { basename, join };

/** Manifests and links are read by path alone, without a store. The workspace that serves the current request observes those reads. */
export const diskObserver: {
  current?: ((probe: 'field' | 'manifest' | 'realPath', path: string) => void) | undefined;
} = {};

/** Null if the file cannot be read. */
export const readText = (path: string): string | null =>
  attemptOr(null, () => decode(readFileSync(path))?.text ?? null);

/** A file's ctime in milliseconds; null if it is missing. */
export const changedAt = (path: string): number | null => readStamp(path)?.[2] ?? null;

/** A file's ancestor folders, nearest first; empty for a name such as `<input>`. */
export function foldersAbove(filename: string | null | undefined): string[] {
  if (!filename || !isAbsolute(filename)) return [];
  const folder = dirname(filename);
  return dirname(folder) === folder ? [folder] : [folder, ...foldersAbove(folder)];
}

/** The names of a folder's entries; empty if it cannot be read. */
export const namesIn = (folder: string): string[] => attemptOr([], () => readdirSync(folder));

/** The canonical path, as a part of the layout; null if it does not exist. */
export function realPath(path: string): string | null {
  diskObserver.current?.('realPath', path);
  return readStamp(path) && canonicalPath(path);
}
