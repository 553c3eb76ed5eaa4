/** Replaces or creates several files: all of them or none. */
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, resolve } from 'node:path';
import { messageOf, tryOrNull } from './errors.ts';
import { ancestorsOf, readOrNull } from './paths.ts';

export interface FileWrite {
  readonly path: string;
  /** Null for a new file. */
  readonly before: Uint8Array | null;
  readonly after: Uint8Array;
}

export interface Replacement extends FileWrite {
  readonly before: Uint8Array;
}

/** Another program wrote a file after it was read. The message is the file's path. */
export class FileChangedError extends Error {}

/** Node's own errors name a staged copy, or no file at all. */
export class WriteError extends Error {
  readonly path: string;
  readonly reason: string;

  constructor(path: string, cause: unknown) {
    const reason = messageOf(cause).replace(/, \w+(?: '.*)?$/s, '');
    super(`${path}: ${reason}`, { cause });
    this.path = path;
    this.reason = reason;
  }
}

/**
 * Stages every new content beside its file, then renames them. It is synchronous, so no signal handler can end it halfway.
 *
 * @throws FileChangedError or WriteError; all files then have their old contents
 */
export function replaceFiles(writes: readonly FileWrite[]): void {
  const files = applyToEach(writes, resolveUnchanged);
  const newFolders = files
    .flatMap(({ path }) => ancestorsOf(dirname(path)))
    .filter((folder) => !existsSync(folder));
  const touched = new Set<FileWrite>();
  const writeInPlace = (file: FileWrite): void => {
    touched.add(file);
    overwrite(file.path, file.after);
  };
  try {
    const isStaged = applyToEach(files, stage);
    // A write in place may find the disk full, so those come before the first rename.
    applyToEach(
      files.filter((_, index) => !isStaged[index]),
      writeInPlace,
    );
    applyToEach(
      files.filter((_, index) => isStaged[index]),
      (file) => {
        if (commit(file)) touched.add(file);
        else writeInPlace(file);
      },
    );
    applyToEach(files, ({ path, after }) => {
      if (statSync(path).size > after.length) truncateSync(path, after.length);
    });
  } catch (error) {
    removeStaged(files);
    for (const file of touched) ignoreFailure(restore, file);
    for (const folder of newFolders.sort().reverse()) ignoreFailure(rmdirSync, folder);
    throw error;
  }
  removeStaged(files);
}

/** Replaces or creates one file, whatever it holds now. */
export function replaceFile(path: string, content: Uint8Array | string): void {
  replaceFiles([{ path, before: readOrNull(path), after: Buffer.from(content) }]);
}

function applyToEach<Result>(files: readonly FileWrite[], step: (file: FileWrite) => Result): Result[] {
  return files.map((file) => {
    try {
      return step(file);
    } catch (error) {
      throw error instanceof FileChangedError ? error : new WriteError(file.path, error);
    }
  });
}

/** One step of a rollback must neither stop the others nor hide the cause. */
function ignoreFailure<Subject>(step: (subject: Subject) => void, subject: Subject): void {
  tryOrNull(() => {
    step(subject);
  });
}

/** Follows symbolic links, which a rename would replace. */
function resolveUnchanged(file: FileWrite): FileWrite {
  if (file.before === null) {
    if (existsSync(file.path)) throw new FileChangedError(file.path);
    return { ...file, path: resolve(file.path) };
  }
  const path = realpathSync(file.path);
  accessSync(path, constants.W_OK);
  if (!readFileSync(path).equals(file.before)) throw new FileChangedError(path);
  return { ...file, path };
}

/** Does not truncate, so that the file keeps the space that a rollback needs. */
function overwrite(path: string, content: Uint8Array): void {
  writeFileSync(path, content, { flag: existsSync(path) ? 'r+' : 'w' });
}

function restore({ path, before }: FileWrite): void {
  if (before === null) {
    rmSync(realpathSync(path));
    return;
  }
  truncateSync(path, before.length);
  overwrite(path, before);
}

const stagingPath = ({ path }: FileWrite): string => `${path}.${process.pid}.lockproof`;

function removeStaged(files: readonly FileWrite[]): void {
  for (const file of files) ignoreFailure(rmSync, stagingPath(file));
}

/** The folder takes no further file, or none with a longer name. */
const CANNOT_STAGE = ['EACCES', 'EROFS', 'ENAMETOOLONG'];

/** @returns false if the file must be written in place: it has other links, its owner cannot be copied, or its folder takes no copy */
function stage(file: FileWrite): boolean {
  const stats = lstatSync(file.path, { throwIfNoEntry: false });
  if (!stats) mkdirSync(dirname(file.path), { recursive: true });
  else if (stats.nlink > 1 || stats.isSymbolicLink()) return false;
  const copy = stagingPath(file);
  try {
    writeFileSync(copy, file.after, { mode: stats?.mode ?? 0o666, flag: 'wx' });
    if (stats) {
      chownSync(copy, stats.uid, stats.gid);
      // The umask and chown both clear mode bits.
      chmodSync(copy, stats.mode);
    }
    return true;
  } catch (error) {
    const { code = '', syscall } = error as NodeJS.ErrnoException;
    if (CANNOT_STAGE.includes(code) || syscall === 'chown' || syscall === 'chmod') return false;
    throw error;
  }
}

/** @returns false if the file cannot be renamed over: it is mounted into a container, or another program has it open on Windows */
function commit(file: FileWrite): boolean {
  try {
    renameSync(stagingPath(file), file.path);
    return true;
  } catch (error) {
    if (['EBUSY', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}
