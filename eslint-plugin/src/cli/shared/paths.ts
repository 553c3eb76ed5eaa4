/** File system paths. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { tryOrNull } from './errors.ts';

/** A folder and its ancestors, nearest first, ending at `last` or at the root of the file system. */
export const ancestorsOf = (folder: string, last?: string): string[] =>
  folder === last || folder === dirname(folder) ? [folder] : [folder, ...ancestorsOf(dirname(folder), last)];

/** The root of the git repository around a folder; null outside of one. */
export const findRepository = (folder: string): string | null =>
  ancestorsOf(folder).find((ancestor) => existsSync(join(ancestor, '.git'))) ?? null;

/** A relative path with forward slashes, as reports and stored files spell it. */
export const relativePath = (path: string, from = process.cwd()): string =>
  relative(from, path).replaceAll(sep, '/');

/** Null if the file does not exist. */
export const readOrNull = (path: string): Buffer | null => (existsSync(path) ? readFileSync(path) : null);

/** Reads a file that is only a hint, so that a missing or unreadable one cannot end a run. */
export function readOrEmpty(path: string): string {
  return (existsSync(path) ? tryOrNull(() => readFileSync(path, 'utf8')) : null) ?? '';
}
