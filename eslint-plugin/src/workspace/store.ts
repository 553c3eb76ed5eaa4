/** The project's files: open buffers first, then the disk. Every read is recorded as an input of the running computation. */
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
  type Dirent,
  type Stats,
} from 'node:fs';
import { dirname } from 'node:path';
import { lazy } from '../support/once.js';
import type { Inputs } from './cache.js';
import { decode, isWide, stripBom, type FileContent } from './encoding.js';
import { languageOfFile } from './languages.js';

/** Larger files are not read at all. */
const MAX_READ_BYTES = 64 * 1024 * 1024;
const MAX_CACHED_CHARS = 12_000_000;

/** The input that stands for which files exist, and for the manifests and configuration among them. */
export const LAYOUT = '<layout>';

interface ReadFailure {
  readonly failure: 'encoding' | 'tooLarge' | 'unreadable';
  readonly detail: string;
}

export class FileStore {
  private readonly inputs: Inputs;
  private readonly buffers = new Map<string, string>();
  private readonly contents = new Map<string, FileContent>();
  private readonly stamps = new Map<string, Stamp | null>();
  private readonly listeners: ((path: string) => void)[] = [];
  private cachedChars = 0;

  constructor(inputs: Inputs) {
    this.inputs = inputs;
  }

  read(path: string): FileContent | ReadFailure {
    this.inputs.markRead(path);
    return this.peek(path);
  }

  /** Reads without recording a dependency. */
  peek(path: string): FileContent | ReadFailure {
    const saved = this.contents.get(path) ?? this.load(path);
    const text = this.buffers.get(path);
    if (text === undefined) return saved;
    return 'text' in saved ? { ...saved, text } : { text, encoding: 'utf8', hasBom: false };
  }

  /** The text in an encoding that extends ASCII, without decoding or caching it; empty if it cannot be read. Valid until the next read. */
  peekBytes(path: string): Buffer {
    const known = this.buffers.get(path) ?? this.contents.get(path)?.text;
    const bytes = known === undefined ? this.loadBytes(path) : Buffer.from(known);
    if ('failure' in bytes) return Buffer.alloc(0);
    return known === undefined && isWide(bytes) ? Buffer.from(decode(bytes)?.text ?? '') : bytes;
  }

  readonly readText = (path: string): string | null => textOf(this.read(path));

  readonly exists = (path: string): boolean => this.isFile(path) || this.stampOf(path) !== null;

  readonly listFolder = (folder: string): string[] => (this.readFolder(folder) ?? []).map(({ name }) => name);

  isFile(path: string): boolean {
    return this.isOnDisk(path) || this.buffers.has(path);
  }

  isOnDisk(path: string): boolean {
    return this.stampOf(path)?.isFile ?? false;
  }

  /** Sorted by name; null if the folder cannot be read. */
  readFolder(folder: string): Dirent[] | null {
    this.stampOf(folder);
    try {
      return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
    } catch {
      return null;
    }
  }

  /** Overlays a file with unsaved text; null returns to the text on disk. */
  setText(path: string, text: string | null): void {
    const before = textOf(this.peek(path));
    if (text === null) this.buffers.delete(path);
    else this.buffers.set(path, stripBom(text));
    const after = textOf(this.peek(path));
    if (before !== after) this.markChanged(path, before === null || after === null);
  }

  /** Compares a path with the disk again; without one, every path seen so far. */
  refresh(path?: string): void {
    if (path !== undefined && !this.stamps.has(path)) this.notify(LAYOUT);
    for (const each of path === undefined ? [...this.stamps.keys()] : [path, dirname(path)]) {
      const [before, after] = [this.stamps.get(each), toStamp(tryStat(each))];
      if (before === undefined || (isSameStamp(before, after) && each !== path)) continue;
      const text = this.evict(each);
      this.stamps.set(each, after);
      const isEdit = before?.isFile && after?.isFile;
      if (!isEdit || text !== textOf(this.load(each))) this.markChanged(each, !isEdit);
    }
  }

  /** @param listener receives the path of each changed file, and `LAYOUT` */
  onChange(listener: (input: string) => void): void {
    this.listeners.push(listener);
  }

  private markChanged(path: string, changesLayout: boolean): void {
    if (changesLayout || languageOfFile(path) === null) this.notify(LAYOUT);
    this.notify(path);
  }

  private notify(input: string): void {
    this.inputs.markChanged(input);
    for (const listener of this.listeners) listener(input);
  }

  private stampOf(path: string): Stamp | null {
    this.inputs.markRead(LAYOUT);
    let stamp = this.stamps.get(path);
    if (stamp === undefined) this.stamps.set(path, (stamp = toStamp(tryStat(path))));
    return stamp;
  }

  private load(path: string): FileContent | ReadFailure {
    const bytes = this.loadBytes(path);
    if ('failure' in bytes) return bytes;
    const content = decode(bytes);
    if (content) this.remember(path, content);
    return content ?? { failure: 'encoding', detail: '' };
  }

  private loadBytes(path: string): Buffer | ReadFailure {
    try {
      // Most files are read for several purposes, and the first read has checked their kind and size.
      const stamp = this.stamps.get(path);
      if (stamp?.isFile && stamp.size <= MAX_READ_BYTES) return readBytes(path, stamp.size);
      const stats = statSync(path, { throwIfNoEntry: false });
      if (!this.stamps.has(path)) this.stamps.set(path, toStamp(stats));
      if (!stats) return { failure: 'unreadable', detail: 'ENOENT: no such file or directory' };
      // Reading a named pipe would block.
      if (!stats.isFile()) return { failure: 'unreadable', detail: 'not a regular file' };
      if (stats.size > MAX_READ_BYTES) return { failure: 'tooLarge', detail: '' };
      return readBytes(path, stats.size);
    } catch (error) {
      return { failure: 'unreadable', detail: (error as Error).message.replace(/, \w+ '.*/s, '') };
    }
  }

  private remember(path: string, content: FileContent): void {
    if (this.cachedChars > MAX_CACHED_CHARS)
      for (const oldest of this.contents.keys()) {
        if (this.cachedChars < MAX_CACHED_CHARS / 2) break;
        this.evict(oldest);
      }
    this.contents.set(path, content);
    this.cachedChars += content.text.length;
  }

  private evict(path: string): string | undefined {
    const text = this.contents.get(path)?.text;
    this.contents.delete(path);
    this.cachedChars -= text?.length ?? 0;
    return text;
  }
}

export const textOf = (content: FileContent | ReadFailure): string | null =>
  'text' in content ? content.text : null;

/** Uses ctime, because package managers set mtime to a fixed date. */
interface Stamp extends Pick<Stats, 'ctimeMs' | 'size'> {
  readonly isFile: boolean;
}

const toStamp = (stats: Stats | undefined): Stamp | null =>
  stats ? { isFile: stats.isFile(), ctimeMs: stats.ctimeMs, size: stats.size } : null;

const isSameStamp = (a: Stamp | null, b: Stamp | null): boolean =>
  a?.isFile === b?.isFile && a?.ctimeMs === b?.ctimeMs && a?.size === b?.size;

/** Allocating a buffer for each file costs more than reading it. */
const sharedBuffer = lazy(() => Buffer.allocUnsafeSlow(2 ** 20));

/** The result is valid until the next call. @param size the expected one; the file may have changed since */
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

function tryStat(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
