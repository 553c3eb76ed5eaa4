/** Maps documents to paths and to workspace folders. */
import { dirname, isAbsolute, join, parse, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { canonicalPath } from '../../../eslint-plugin/src/api/internal.ts';
import { EDITOR_LANGUAGES, languageOfFile } from '../protocol/languages.ts';
import { tryOrNull } from './cli.ts';

export interface Folder {
  readonly uri: string;
  readonly path: string;
}

/** The canonical path of a document; undefined for one that is not on disk. */
export function pathOf(uri: string, windows?: boolean): string | undefined {
  const path = spelledPathOf(uri, windows);
  return path && canonicalPath(path);
}

/** The URI by which the editor knows a file. If its folder was opened through a link, another URI would open the file a second time. */
export function uriOf(path: string, folders: readonly Folder[]): string {
  const folder = folderOf(path, folders);
  const spelled = folder && spelledPathOf(folder.uri);
  return pathToFileURL(folder && spelled ? join(spelled, relative(folder.path, path)) : path).href;
}

/** VS Code writes a drive letter in lower case, whereas other programs have it in upper case. */
function spelledPathOf(uri: string, windows = process.platform === 'win32'): string | undefined {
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

/** A folder that does not exist, so that no project's files or configuration are near it. */
const UNTITLED = join(parse(process.cwd()).root, 'lockproof-untitled');

/** An untitled document, such as the walkthrough's example, is a project of its own until it is saved. */
export const isUntitled = (path: string): boolean => dirname(path) === UNTITLED;

/**
 * The path under which the project model knows a document. The model reads the language from the extension, so one is added
 * where needed. A notebook cell lies beside its notebook.
 */
export function modelPathOf(uri: string, languageId: string): string {
  const path = pathOf(uri);
  if (path !== undefined && languageOfFile(path)) return path;
  const cell = uri.startsWith('vscode-notebook-cell:') ? new URL(uri) : undefined;
  const notebook = cell && pathOf(`file://${cell.pathname}`);
  const name = (cell?.hash ?? uri).replaceAll(/\W/g, '-');
  const stem = path ?? (notebook ? notebook + name : join(UNTITLED, name));
  const extension = EDITOR_LANGUAGES[languageId];
  return extension ? `${stem}.${extension}` : stem;
}
