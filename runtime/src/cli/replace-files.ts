/** Replaces the contents of several files: all of them or none. */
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

export interface Replacement {
  readonly path: string;
  readonly before: Uint8Array;
  readonly after: Uint8Array;
}

/** Another program wrote a file after it was read. The message is the file's path. */
export class FileChangedError extends Error {}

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
