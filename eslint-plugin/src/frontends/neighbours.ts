/** The files of a folder, for languages in which these need no import. */
import { basename, changedAt, foldersAbove, join, namesIn, readText } from '../project/files.js';

/** Their texts, by their names. */
export type Neighbours = ReadonlyMap<string, string>;

interface Folder {
  readonly seen: number;
  readonly texts: Neighbours;
}

/** Files of a folder are read one after the other, and an editor's session must see every change. */
const LIFETIME_MS = 2_000;
const MOST_FOLDERS = 50;

const folders = new Map<string, Folder>();

/** @param ending of the files */
export function textsIn(folder: string, ending: string): Neighbours {
  const id = join(folder, `*${ending}`);
  const known = folders.get(id);
  const now = performance.now();
  if (known && now - known.seen <= LIFETIME_MS) return known.texts;
  if (folders.size >= MOST_FOLDERS) folders.clear();
  const names = namesIn(folder).filter((name) => name.endsWith(ending));
  const texts = new Map(names.map((name) => [name, readText(join(folder, name)) ?? '']));
  folders.set(id, { seen: now, texts });
  return texts;
}

/** @param path of the file that is read, which is left out; empty for a text without one */
export function neighboursOf(path: string, ending: string): Neighbours {
  const [folder] = foldersAbove(path);
  if (folder === undefined || changedAt(path) === null) return new Map();
  return new Map([...textsIn(folder, ending)].filter(([name]) => name !== basename(path)));
}
