/** The project's files: open buffers first, then the disk. Every read is recorded as an input of the running computation. */
import { readdirSync, readFileSync, statSync, type Dirent, type Stats } from 'node:fs';
import { dirname } from 'node:path';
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
  private readonly stamps = new Map<string, string>();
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

  /** The text in an encoding that extends ASCII, without decoding or caching it; empty if it cannot be read. */
  peekBytes(path: string): Buffer {
    const known = this.buffers.get(path) ?? this.contents.get(path)?.text;
    const bytes = known === undefined ? this.loadBytes(path) : Buffer.from(known);
    if ('failure' in bytes) return Buffer.alloc(0);
    return known === undefined && isWide(bytes) ? Buffer.from(decode(bytes)?.text ?? '') : bytes;
  }

  readonly readText = (path: string): string | null => textOf(this.read(path));

  readonly exists = (path: string): boolean => this.isFile(path) || this.stampOf(path) !== MISSING;

  readonly listFolder = (folder: string): string[] => (this.readFolder(folder) ?? []).map(({ name }) => name);

  isFile(path: string): boolean {
    return this.isOnDisk(path) || this.buffers.has(path);
  }

  isOnDisk(path: string): boolean {
    return this.stampOf(path).startsWith(FILE);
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
      if (before === undefined || (before === after && each !== path)) continue;
      const text = this.evict(each);
      this.stamps.set(each, after);
      const isEdit = before.startsWith(FILE) && after.startsWith(FILE);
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

  private stampOf(path: string): string {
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
      if (this.isSmallFile(path)) return readFileSync(path);
      const stats = statSync(path, { throwIfNoEntry: false });
      if (!this.stamps.has(path)) this.stamps.set(path, toStamp(stats));
      if (!stats) return { failure: 'unreadable', detail: 'ENOENT: no such file or directory' };
      // Reading a named pipe would block.
      if (!stats.isFile()) return { failure: 'unreadable', detail: 'not a regular file' };
      if (stats.size > MAX_READ_BYTES) return { failure: 'tooLarge', detail: '' };
      return readFileSync(path);
    } catch (error) {
      return { failure: 'unreadable', detail: (error as Error).message.replace(/, \w+ '.*/s, '') };
    }
  }

  private isSmallFile(path: string): boolean {
    const [kind, , size] = this.stamps.get(path)?.split(' ') ?? [];
    return kind === FILE && Number(size) <= MAX_READ_BYTES;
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

const MISSING = '';
const FILE = 'file';

/** Uses ctime, because package managers set mtime to a fixed date. */
const toStamp = (stats: Stats | undefined): string =>
  stats ? `${stats.isFile() ? FILE : 'other'} ${stats.ctimeMs} ${stats.size}` : MISSING;

function tryStat(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
