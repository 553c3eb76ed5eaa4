/** The system calls behind the `FileStore`. */
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { tracked } from 'lockproof-engine/caches';

/** Larger files are not read at all. */
const MAX_READ_BYTES = 64 * 1024 * 1024;

export interface ReadFailure {
  readonly failure: 'encoding' | 'tooLarge' | 'unreadable';
  readonly detail: string;
}

/** Uses ctime, because package managers set mtime to a fixed date. */
export type Stamp = readonly [isFile: boolean, size: number, ctimeMs: number, inode: number];

/** Null for a path that is missing or out of reach. */
export function readStamp(path: string): Stamp | null {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats ? [stats.isFile(), stats.size, stats.ctimeMs, stats.ino] : null;
  } catch {
    return null;
  }
}

export const isSameKind = (a: Stamp | null, b: Stamp | null): boolean => a?.[0] === b?.[0];

export const isSameStamp = (a: Stamp | null, b: Stamp | null): boolean =>
  a?.every((part, index) => part === b?.[index]) ?? b === null;

/** The coarsest clock of a common file system. */
const TICK_MS = 2_000;

/** A second write within one tick may leave the stamp as it is. A stamp that is not older than `since` is made to equal no other. */
export const distrustRecent = (stamp: Stamp | null, since: number): Stamp | null =>
  stamp && stamp[2] > since - TICK_MS ? [stamp[0], stamp[1], NaN, stamp[3]] : stamp;

/** The bytes are valid until the next call. @param stamp saves a system call; the file may have changed since */
export function readFileBytes(path: string, stamp: Stamp | null): Buffer | ReadFailure {
  try {
    if (stamp?.[0] && stamp[1] <= MAX_READ_BYTES) return readBytes(path, stamp[1]);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats) return { failure: 'unreadable', detail: 'ENOENT: no such file or directory' };
    // Reading a named pipe would block.
    if (!stats.isFile()) return { failure: 'unreadable', detail: 'not a regular file' };
    if (stats.size > MAX_READ_BYTES) return { failure: 'tooLarge', detail: '' };
    return readBytes(path, stats.size);
  } catch (error) {
    return { failure: 'unreadable', detail: (error as Error).message.replace(/, \w+ '.*/s, '') };
  }
}

/** Allocating a buffer for each file costs more than reading it. */
const sharedBuffer = tracked(() => Buffer.allocUnsafeSlow(2 ** 20));

function readBytes(path: string, size: number): Buffer {
  const buffer = sharedBuffer();
  if (size >= buffer.length) return readFileSync(path);
  const descriptor = openSync(path, 'r');
  try {
    const length = readSync(descriptor, buffer, 0, buffer.length, 0);
    return length === size ? buffer.subarray(0, length) : readFileSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
