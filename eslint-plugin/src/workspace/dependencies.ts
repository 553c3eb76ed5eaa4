/** Rules out, from the manifests alone, that a file's imports lead to Redis. Most projects then need no import resolved. */
import { basename, dirname, join } from 'node:path';
import { foldersAbove } from './files.js';
import { isObject, jsonAt } from './json.js';
import { DEPENDENCIES } from './packages.js';
import type { FileStore } from './store.js';

/** Heuristic: clients, lock libraries, and packages that bring a client of their own. */
const REDIS_PACKAGE =
  /redis|valkey|upstash|(?:^|\W)(?:kv|keyv|bull|bullmq|bun)$|(?<![bc])lock(?!proof$)|mutex|semaphore|^(?:egg|nitro)/;
/** The version of a package whose source is in the repository. */
const LOCAL_VERSION = /^(?:workspace|file|link):/;

/** False if the manifests around a file declare dependencies, and none of them can lead to Redis. */
export function mayDependOnRedis(store: FileStore, path: string): boolean {
  const dependencies: [name: string, version: unknown][] = [];
  for (const folder of foldersAbove(path)) {
    const file = join(folder, 'package.json');
    const manifest = store.isFile(file) ? jsonAt(file)?.json : undefined;
    if (manifest && 'workspaces' in manifest) return true;
    for (const list of DEPENDENCIES.map((field) => manifest?.[field]))
      if (isObject(list)) dependencies.push(...Object.entries(list));
    if (basename(dirname(folder)) === 'node_modules' || store.exists(join(folder, '.git'))) break;
  }
  return (
    dependencies.length === 0 ||
    dependencies.some(([name, version]) => REDIS_PACKAGE.test(name) || LOCAL_VERSION.test(String(version)))
  );
}
