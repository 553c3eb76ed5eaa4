/** Access to the other source files of a project. */
import { basename, changedAt, foldersAbove, join, namesIn, readText } from '../workspace/files.ts';
import type { Node as Syntax } from 'web-tree-sitter';

/** The project model supplies an implementation that caches and prefers unsaved editor buffers. */
export interface Files {
  readonly readText: (path: string) => string | null;
  readonly listFolder: (path: string) => readonly string[];
  readonly exists: (path: string) => boolean;
}

export const DISK: Files = { readText, listFolder: namesIn, exists: (path) => changedAt(path) !== null };

export interface SourceLocation {
  /** Empty for text without a file. */
  readonly path: string;
  readonly files: Files;
}

export interface SourceContext extends SourceLocation {
  /** True for a test function in a file that is not a test file. */
  readonly isTest: (fn: Syntax) => boolean;
}

/** Source texts by file name. */
export type Neighbours = ReadonlyMap<string, string>;

export function readFolder(folder: string, extension: string, files: Files): Neighbours {
  const names = files.listFolder(folder).filter((name) => name.endsWith(extension));
  return new Map(names.map((name) => [name, files.readText(join(folder, name)) ?? '']));
}

/** The names of the other files in a file's folder, which Go and Java use without an import. */
export function listNeighbours({ path, files }: SourceLocation, extension: string): string[] {
  const [folder] = foldersAbove(path);
  if (folder === undefined || !files.exists(path)) return [];
  return files.listFolder(folder).filter((name) => name.endsWith(extension) && name !== basename(path));
}

export function readNeighbours(location: SourceLocation, extension: string): Neighbours {
  const { path, files } = location;
  return new Map(
    listNeighbours(location, extension).map((name) => [name, files.readText(join(path, '..', name)) ?? '']),
  );
}

/** For `pure`. The index of a file is cached by its content, so that an entry is never stale. */
export const MAX_CACHED_TEXTS = 2_000;
