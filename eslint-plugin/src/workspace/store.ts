/** The project's files: open buffers first, then the disk. Every read is recorded as an input of the running computation. */
import { readdirSync, type Dirent } from 'node:fs';
import { basename, dirname } from 'node:path';
import { markRead } from 'lockproof-engine/reads';
import { digestOf } from './digest.ts';
import {
  distrustRecent,
  isSameKind,
  isSameStamp,
  readFileBytes,
  readStamp,
  type ReadFailure,
  type Stamp,
} from './disk.ts';
import { decode, stripBom, toSearchable, type FileContent } from './encoding.ts';
import { attemptOr } from './errors.ts';
import { positionsIn, type Inputs } from './inputs.ts';
import { languageOfFile } from './languages.ts';
import { runProbe, type Probe } from './probes.ts';
import { getOrInsert } from '../support/groups.ts';

/** The input that stands for manifests and configuration, and for the existence of each path that was asked about, other than sources. */
export const LAYOUT = '<layout>';
/** Tells the workspace that a source file has come or gone where an import may lead. No result reads it. */
export const MODULES = '<modules>';
/** Tells the workspace that a folder may have gained or lost files. No result reads it. */
export const FOLDERS = '<folders>';

/** The characters of decoded text that are kept. V8 grows a heap to several times its live size. */
const TEXT_CAPACITY = 3_000_000;

/** The digest of a file that two reads have found with different contents. It equals no other. */
const UNSTABLE = '';

/** What the store has seen of the disk. */
export interface StoreState {
  readonly paths: readonly (readonly [
    path: string,
    stamp: Stamp | null,
    digest: string | undefined,
    roles: number,
  ])[];
  readonly answers: ReadonlyMap<string, Answer>;
}

interface SeenPath {
  stamp: Stamp | null;
  /** Of the content, or of the failure to read it. Undefined until it is read. */
  digest: string | undefined;
  /** A sum of `ROLES`. */
  roles: number;
}

/** What a change of a path means, beside a new text. */
const ROLES = {
  /** Its existence is part of the layout. */
  layout: 1,
  /** Its text is part of the layout. */
  configuration: 2,
  /** It is a source file whose existence was asked about, or a missing folder that stands for such files. */
  module: 4,
  /** It is a folder of a listing. */
  walked: 8,
};

const existenceOf = (path: string): string => `<exists> ${path}`;

type Answer = readonly [probe: Probe, path: string, answer: string];

export class FileStore {
  /** The number of files that were read again because their stamps changed, since the last export. */
  touchedFiles = 0;
  /** The bytes of files that are kept, outside the heap, so that a file is read only once. */
  byteCapacity = 0;
  /** The folders that the last `refresh` has found changed; null after an event, which stamps may be too coarse to show. */
  changedFolders: Set<string> | null = null;
  private readonly createdAt = Date.now();
  private readonly inputs: Inputs;
  private readonly buffers = new Map<string, string>();
  private readonly contents = new Map<string, FileContent>();
  private readonly bytes = new Map<string, Buffer>();
  /** The files for which `isUtf8` has answered false. */
  private readonly notUtf8 = new Set<string>();
  private readonly seen = new Map<string, SeenPath>();
  private readonly answers = new Map<string, Answer>();
  private readonly onChange: (input: string) => void;
  private cachedChars = 0;
  private cachedBytes = 0;

  /** @param onChange receives the path of each changed file, `LAYOUT`, `MODULES` and `FOLDERS` */
  constructor(inputs: Inputs, onChange: FileStore['onChange']) {
    this.inputs = inputs;
    this.onChange = onChange;
  }

  read(path: string): FileContent | ReadFailure {
    markRead(path);
    return this.peek(path);
  }

  /** Reads a file on which all results depend. */
  readConfiguration(path: string): FileContent | ReadFailure {
    markRead(LAYOUT);
    this.see(path).roles |= ROLES.configuration;
    return this.peek(path);
  }

  /** Reads a JSON file of which all results depend on the fields that the probe describes. */
  readProbed(probe: Probe, path: string): string | null {
    this.probe(probe, path);
    return textOf(this.buffers.has(path) ? this.readConfiguration(path) : this.peek(path));
  }

  /** Reads without recording a dependency. */
  peek(path: string): FileContent | ReadFailure {
    const saved = this.contents.get(path) ?? this.load(path);
    const text = this.buffers.get(path);
    if (text === undefined) return saved;
    return 'text' in saved ? { ...saved, text } : { text, isUtf8: true };
  }

  /** The text in an encoding that extends ASCII, without decoding or caching it; empty if it cannot be read. Valid until the next read. */
  peekBytes(path: string): Buffer {
    const known =
      this.buffers.get(path) ?? (this.bytes.has(path) ? undefined : this.contents.get(path)?.text);
    const bytes = known === undefined ? this.loadBytes(path) : Buffer.from(known);
    return 'failure' in bytes ? Buffer.alloc(0) : toSearchable(bytes);
  }

  readonly readText = (path: string): string | null => textOf(this.read(path));

  /** False for a file that is saved in another encoding, also while an editor has it open. */
  readonly isUtf8 = (path: string): boolean => {
    const content = this.read(path);
    if ('failure' in content || content.isUtf8) return true;
    this.notUtf8.add(path);
    return false;
  };

  readonly exists = (path: string): boolean => this.isFile(path) || this.stampOf(path) !== null;

  /** @param pattern without flags. Every result is computed again when a matching name comes or goes, so keep it narrow. */
  readonly listFolder = (folder: string, pattern?: RegExp): string[] =>
    this.probe('names', `${folder}\0${pattern?.source ?? ''}`)
      .split('/')
      .filter(Boolean);

  /** The answer becomes part of the layout. */
  readonly probe = (probe: Probe, path: string): string => {
    markRead(LAYOUT);
    const ask = (): Answer => [probe, path, runProbe(probe, path)];
    return getOrInsert(this.answers, `${probe} ${path}`, ask)[2];
  };

  /** True if a file has this text. One whose digest is known is not read for that. */
  hasText(path: string, text: string): boolean {
    const digest =
      this.buffers.has(path) || this.contents.has(path) ? undefined : this.seen.get(path)?.digest;
    return (
      (digest !== undefined && digest === digestOf(text)) ||
      (textOf(this.peek(path)) === text && !this.isUnstable(path))
    );
  }

  isFile(path: string): boolean {
    return this.isOnDisk(path) || this.buffers.has(path);
  }

  isOnDisk(path: string): boolean {
    return this.stampOf(path)?.[0] ?? false;
  }

  /** Sorted by name; null if the folder cannot be read. A change is announced as `FOLDERS`. */
  readFolder(folder: string): Dirent[] | null {
    this.see(folder).roles |= ROLES.walked;
    const entries = attemptOr(null, () => readdirSync(folder, { withFileTypes: true }));
    return entries?.sort((a, b) => (a.name < b.name ? -1 : 1)) ?? null;
  }

  /** Overlays a file with unsaved text; null returns to the text on disk. */
  setText(path: string, text: string | null): void {
    const before = textOf(this.peek(path));
    if (text === null) this.buffers.delete(path);
    else this.buffers.set(path, stripBom(text));
    const after = textOf(this.peek(path));
    if (before === after && !this.isUnstable(path)) return;
    if (before === null || after === null || languageOfFile(path) === null) this.notify(LAYOUT);
    this.notify(path);
  }

  /** Null if the file has the text on disk. */
  bufferOf(path: string): string | null {
    return this.buffers.get(path) ?? null;
  }

  /** Compares a path with the disk again; without one, every path seen so far. */
  refresh(path?: string): void {
    const isEdit = path !== undefined && !!this.seen.get(path)?.stamp?.[0] && !!readStamp(path)?.[0];
    const changed = new Set<string>(path === undefined || isEdit ? [] : [FOLDERS]);
    this.changedFolders = path === undefined ? new Set() : null;
    for (const each of isEdit ? [path] : this.seen.keys()) this.compare(each, each === path, changed);
    for (const [id, [probe, at, before]] of this.answers) {
      const after = runProbe(probe, at);
      if (after === before) continue;
      this.answers.set(id, [probe, at, after]);
      changed.add(LAYOUT);
    }
    if (changed.delete(LAYOUT)) this.notify(LAYOUT);
    for (const input of changed) this.notify(input);
  }

  /** An open buffer is exported as the content of its file, so the importer notices if it was never saved. */
  exportState(): StoreState {
    this.touchedFiles = 0;
    const paths = Array.from(this.seen, ([path, { stamp, digest, roles }]) => {
      const buffer = this.buffers.get(path);
      // A failure to read may pass without a change of the file.
      const since = isFailure(digest) ? -Infinity : this.createdAt;
      if (buffer === undefined) return [path, distrustRecent(stamp, since), digest, roles] as const;
      return [
        path,
        [true, 0, NaN, 0],
        stamp && digest !== UNSTABLE ? digestOf(buffer) : UNSTABLE,
        roles,
      ] as const;
    });
    return { paths, answers: this.answers };
  }

  /** Takes over what another store has seen, unless it contradicts this one. `refresh` then finds what has changed since. */
  importState({ paths, answers }: StoreState): boolean {
    const agrees =
      this.buffers.size === 0 &&
      paths.every(([path, stamp, digest]) => {
        const own = this.seen.get(path);
        return !own || (isSameKind(own.stamp, stamp) && (own.digest ?? digest) === (digest ?? own.digest));
      }) &&
      [...answers].every(([id, [, , answer]]) => (this.answers.get(id)?.[2] ?? answer) === answer);
    if (!agrees) return false;
    for (const [path, stamp, digest, roles] of paths) {
      const own = this.seen.get(path);
      this.seen.set(path, {
        // Whichever side is behind the disk, `refresh` has to notice it.
        stamp: !own || isSameStamp(own.stamp, stamp) ? stamp : distrustRecent(stamp, -Infinity),
        digest: digest ?? own?.digest,
        roles: roles | (own?.roles ?? 0),
      });
    }
    for (const [id, answer] of answers) this.answers.set(id, answer);
    return true;
  }

  /** Adds the inputs that a path has changed. @param isForced compares the content even if the stamp is the same */
  private compare(path: string, isForced: boolean, changed: Set<string>): void {
    const seen = this.see(path);
    const { stamp, digest } = seen;
    seen.stamp = readStamp(path);
    if (!isForced && digest !== UNSTABLE && isSameStamp(stamp, seen.stamp)) return;
    const { roles } = seen;
    if (!isSameKind(stamp, seen.stamp)) {
      changed.add(FOLDERS);
      if (roles & ROLES.layout) changed.add(LAYOUT);
      if (roles & ROLES.module) changed.add(MODULES).add(existenceOf(path));
    }
    if (roles & ROLES.walked) {
      changed.add(FOLDERS);
      this.changedFolders?.add(path);
    }
    if (digest === undefined) return;
    this.touchedFiles++;
    this.evict(path);
    this.cachedBytes -= this.bytes.get(path)?.length ?? 0;
    this.bytes.delete(path);
    seen.digest = undefined;
    this.loadBytes(path);
    if (this.see(path).digest === digest) return;
    if (roles & ROLES.configuration) changed.add(LAYOUT);
    // The first line of a file without an extension decides whether its folder lists it.
    if (!basename(path).includes('.')) {
      changed.add(FOLDERS);
      this.changedFolders?.add(dirname(path));
    }
    // Saving a buffer changes nothing that a result has read, except perhaps the file's encoding.
    if (this.notUtf8.delete(path) || !this.buffers.has(path)) changed.add(path);
  }

  notify(input: string): void {
    if (input === LAYOUT) this.forgetLayout();
    this.inputs.markChanged(input);
    if (!input.startsWith('<')) this.inputs.markChanged(positionsIn(input));
    this.onChange(input);
  }

  /** No result depends on the old layout any more. */
  private forgetLayout(): void {
    this.answers.clear();
    for (const [path, seen] of this.seen)
      if (seen.digest === undefined) this.seen.delete(path);
      else seen.roles = 0;
  }

  /** True if the disk has changed unannounced, so that results may stem from another text than the one that is read now. */
  private isUnstable(path: string): boolean {
    return this.seen.get(path)?.digest === UNSTABLE;
  }

  private stampOf(path: string): Stamp | null {
    // Most paths that an import may mean are in a missing folder, which then stands for all of them.
    const folder = dirname(path);
    const decisive = folder !== path && !this.seen.has(path) && !this.see(folder).stamp ? folder : path;
    const seen = this.see(decisive);
    const isSource = languageOfFile(path) !== null;
    seen.roles |= isSource ? ROLES.module : ROLES.layout;
    markRead(LAYOUT);
    if (isSource) markRead(existenceOf(decisive));
    return seen.stamp;
  }

  private see(path: string): SeenPath {
    return getOrInsert(this.seen, path, () => ({ stamp: readStamp(path), digest: undefined, roles: 0 }));
  }

  private load(path: string): FileContent | ReadFailure {
    const bytes = this.loadBytes(path);
    if ('failure' in bytes) return bytes;
    const content = decode(bytes);
    if (content) this.remember(path, content);
    return content ?? { failure: 'encoding', detail: '' };
  }

  private loadBytes(path: string): Buffer | ReadFailure {
    const kept = this.bytes.get(path);
    if (kept) return kept;
    const bytes = this.readBytes(path);
    if ('failure' in bytes || this.cachedBytes + bytes.length > this.byteCapacity) return bytes;
    this.bytes.set(path, Buffer.from(bytes));
    this.cachedBytes += bytes.length;
    return bytes;
  }

  private readBytes(path: string): Buffer | ReadFailure {
    const seen = this.see(path);
    const bytes = readFileBytes(path, seen.stamp);
    // Most files are read for several purposes, and a stamp costs less than a digest.
    const isKnown = seen.digest !== undefined && !('failure' in bytes) && !isFailure(seen.digest);
    if (isKnown && isSameStamp(distrustRecent(seen.stamp, this.createdAt), readStamp(path))) return bytes;
    const digest = 'failure' in bytes ? `${bytes.failure} ${bytes.detail}` : digestOf(bytes);
    seen.digest = (seen.digest ?? digest) === digest ? digest : UNSTABLE;
    return bytes;
  }

  private remember(path: string, content: FileContent): void {
    if (this.cachedChars > TEXT_CAPACITY)
      for (const oldest of this.contents.keys()) {
        if (this.cachedChars < TEXT_CAPACITY / 2) break;
        this.evict(oldest);
      }
    this.contents.set(path, content);
    this.cachedChars += content.text.length;
  }

  private evict(path: string): void {
    this.cachedChars -= this.contents.get(path)?.text.length ?? 0;
    this.contents.delete(path);
  }
}

/** Only the text that stands in for a failed read's digest has a space. */
const isFailure = (digest = ''): boolean => digest.includes(' ');

export const textOf = (content: FileContent | ReadFailure): string | null =>
  'text' in content ? content.text : null;
