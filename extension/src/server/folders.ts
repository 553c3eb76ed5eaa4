/** Maps documents to paths and to workspace folders. */
import { isAbsolute, join, parse, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EDITOR_LANGUAGES, languageOfFile } from '../protocol/languages.js';
import { tryOrNull } from './cli.js';

export interface Folder {
  readonly uri: string;
  readonly path: string;
}

/**
 * Undefined for a document that is not on disk. VS Code writes a drive letter in lower case, whereas the targets of links, Git and
 * the package managers have it in upper case. One file must have one path, so the letter is raised.
 */
export function pathOf(uri: string, windows = process.platform === 'win32'): string | undefined {
  if (!uri.startsWith('file:')) return undefined;
  // The conversion fails for a host on a system without UNC paths, and for `%2F` in a name.
  return tryOrNull(() => fileURLToPath(uri, { windows }))?.replace(/^[a-z]:/, (drive) => drive.toUpperCase());
}

function contains(folder: string, path: string): boolean {
  const inner = relative(folder, path);
  return inner.split(sep)[0] !== '..' && !isAbsolute(inner);
}

/** The innermost workspace folder of a file. */
export const folderOf = (path: string, folders: readonly Folder[]): Folder | undefined =>
  folders.filter((folder) => contains(folder.path, path)).sort((a, b) => b.path.length - a.path.length)[0];

/**
 * The path under which the project model knows a document. The model reads the language from the extension, so one is added
 * where needed. An untitled document lies in the first folder, and a notebook cell beside its notebook.
 */
export function modelPathOf(uri: string, languageId: string, [first]: readonly Folder[]): string {
  const path = pathOf(uri);
  if (path !== undefined && languageOfFile(path)) return path;
  const cell = uri.startsWith('vscode-notebook-cell:') ? new URL(uri) : undefined;
  const notebook = cell && pathOf(`file://${cell.pathname}`);
  const name = (cell?.hash ?? uri).replaceAll(/\W/g, '-');
  const stem = path ?? (notebook ? notebook + name : join(first?.path ?? parse(process.cwd()).root, name));
  const extension = EDITOR_LANGUAGES[languageId];
  return extension ? `${stem}.${extension}` : stem;
}
