/** One file of the cache on disk. A file that is damaged, unwritable or from another build counts as absent. */
import {
  appendFileSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import { INSTALL_FOLDER, IS_SOURCE } from '../install-folder.ts';
import { digestOf } from './digest.ts';
import { attempt, attemptOr } from './errors.ts';
import { changedAt, namesIn } from './files.ts';

const MAX_FILES = 32;
const MAX_BYTES = 256 * 2 ** 20;
/** The folder may be shared with other tools, whose files are never removed. */
const OWN_FILE = /^lockproof-[\w-]+\.cache(?:\.[\w-]+)?$/;

/** `LOCKPROOF_CACHE_DIR`, or else a folder in the first of `homes` that has a `node_modules`. Pass no home of an untrusted project. */
export function findCacheFolder(homes: readonly string[]): string | undefined {
  const { LOCKPROOF_CACHE_DIR: chosen } = process.env;
  if (chosen) return resolve(chosen);
  const installed = homes.map((home) => join(home, 'node_modules')).find((path) => changedAt(path) !== null);
  return installed && join(installed, '.cache', 'lockproof');
}

const LOADED_AT = Date.now();

/** Two builds may have one version number, so the code itself is hashed. */
const identifyBuild = tracked(() => {
  const names = IS_SOURCE
    ? globSync('../{engine,src}/**/*.ts', { cwd: INSTALL_FOLDER })
    : namesIn(INSTALL_FOLDER).filter((name) => name.endsWith('.js'));
  const files = names.toSorted().map((name) => join(INSTALL_FOLDER, name));
  if (files.some((file) => (changedAt(file) ?? 0) > LOADED_AT))
    throw new Error('An upgrade has replaced the running code');
  return [process.version, INSTALL_FOLDER, ...files.map((file) => digestOf(readFileSync(file)))].join();
});

export class CacheFile {
  private readonly folder: string;
  private readonly name: string;

  /** @param key the project and the options that all results depend on */
  constructor(folder: string, key: unknown) {
    this.folder = folder;
    this.name = `lockproof-${digestOf(JSON.stringify(key))}.cache`;
  }

  read(): Uint8Array | null {
    const path = join(this.folder, this.name);
    return attemptOr(null, () => {
      const stats = statSync(path);
      if (!stats.isFile() || stats.size > MAX_BYTES) return null;
      const bytes = readFileSync(path);
      const start = bytes.indexOf('\n') + 1;
      const rest = bytes.subarray(start);
      return bytes.subarray(0, start).equals(this.headerOf(rest)) ? rest : null;
    });
  }

  /** The rename is atomic, so of several writers the last one wins. */
  write(body: Uint8Array): void {
    const path = join(this.folder, this.name);
    const temporary = `${path}.${crypto.randomUUID()}`;
    const failure = attempt(() => {
      mkdirSync(this.folder, { recursive: true });
      // Joining the two would copy the body at the peak of a large run's memory.
      writeFileSync(temporary, this.headerOf(body), { flag: 'wx' });
      appendFileSync(temporary, body);
      renameSync(temporary, path);
      this.removeOldest();
      return null;
    });
    if (failure)
      attempt(() => {
        rmSync(temporary);
      });
  }

  private headerOf(body: Uint8Array): Buffer {
    return Buffer.from(`${digestOf([identifyBuild(), this.name, digestOf(body)].join())}\n`);
  }

  private removeOldest(): void {
    const files = namesIn(this.folder)
      .filter((name) => OWN_FILE.test(name))
      .map((name) => join(this.folder, name))
      .map((path) => ({ path, stats: statSync(path) }))
      .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
    let bytes = 0;
    for (const [index, { path, stats }] of files.entries()) {
      bytes += stats.size;
      if (index >= MAX_FILES || bytes > MAX_BYTES) rmSync(path);
    }
  }
}
