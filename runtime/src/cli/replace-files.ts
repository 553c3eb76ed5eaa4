/** Replaces the contents of several files: all of them or none. */
import { isUtf8 } from 'node:buffer';
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { linesOf, runsBetween } from './lines.js';

export interface Replacement {
  readonly path: string;
  readonly before: Buffer;
  readonly after: Buffer;
}

/**
 * The bytes of a new text. Those of lines that stay are taken from the file as it is, whatever its encoding.
 *
 * @param before what the file holds; `text` was read from it as UTF-8
 * @returns null when a new line holds characters of another encoding
 */
export function encode(before: Buffer, text: string): Buffer | null {
  if (isUtf8(before)) return Buffer.from(text);
  // Each character is one byte: no byte is lost.
  const bytes = linesOf(before.toString('latin1'));
  const [old, young] = [linesOf(before.toString()), linesOf(text)];
  const parts: string[] = [];
  let at = 0;
  for (const run of runsBetween(old, young)) {
    const added = young.slice(...run.after).join('');
    if (added.includes('\uFFFD')) return null;
    parts.push(...bytes.slice(at, run.before[0]), Buffer.from(added).toString('latin1'));
    at = run.before[1];
  }
  return Buffer.from([...parts, ...bytes.slice(at)].join(''), 'latin1');
}

/** Another program wrote the file after it was read. */
export class FileChangedError extends Error {
  readonly path: string;

  constructor(path: string) {
    super(path);
    this.path = path;
  }
}

/**
 * Stages every new file beside its original, then renames them. It is synchronous, so no signal handler can end it halfway.
 *
 * @throws FileChangedError or a file system error; all files then have their old contents
 */
export function replaceFiles(replacements: readonly Replacement[]): void {
  const files = replacements.map((file) => ({ ...file, path: realpathSync(file.path) }));
  const touched: Replacement[] = [];
  for (const { path, before } of files) {
    accessSync(path, constants.W_OK);
    if (!readFileSync(path).equals(before)) throw new FileChangedError(path);
  }
  try {
    const staged = new Set(files.filter(stage));
    for (const file of files) {
      touched.push(file);
      if (staged.has(file)) renameSync(stagingPath(file), file.path);
      else writeFileSync(file.path, file.after);
    }
  } catch (error) {
    removeStaged(files);
    for (const { path, before } of touched) writeFileSync(path, before);
    throw error;
  }
  removeStaged(files);
}

const stagingPath = ({ path }: Replacement): string => `${path}.${process.pid}.lockproof`;

function removeStaged(files: readonly Replacement[]): void {
  for (const file of files) rmSync(stagingPath(file), { force: true });
}

/** @returns false if the file must be written in place: it has hard links, its owner cannot be copied, or its folder is read-only */
function stage(file: Replacement): boolean {
  const { mode, uid, gid, nlink } = statSync(file.path);
  if (nlink > 1) return false;
  const copy = stagingPath(file);
  try {
    writeFileSync(copy, file.after, { mode, flag: 'wx' });
    chownSync(copy, uid, gid);
    // The umask and chown both clear mode bits.
    chmodSync(copy, mode);
    return true;
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === 'EACCES' || syscall === 'chown' || syscall === 'chmod') return false;
    throw error;
  }
}
