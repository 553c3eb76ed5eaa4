/** A project as users have it: sources of its own, the client library and the runtime installed. */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { installRuntime } from '../../support/installed-runtime.ts';

const root = resolve(import.meta.dirname, '../../..');
const all = join(root, 'test/extension/fixtures');
const fixtures = join(all, 'wrong-lock');

/** A source file with a wrong lock (a fixed value, a blind DEL), and what repairing it has to give. */
export const wrongLock = readFileSync(join(fixtures, 'project/stock.ts'), 'utf8');
export const repairedLock = readFileSync(join(fixtures, 'repaired/stock.ts'), 'utf8');

export interface Project {
  readonly folder: string;
  /** Writes a file, and the folders above it. */
  readonly write: (path: string, text: string) => void;
  readonly read: (path: string) => string;
  readonly remove: () => void;
}

/** A shop of 12 files, in which one function acquires a lock and another releases it, for callers in other files and tests. */
export const createShop = (packages: readonly string[] = []): Project =>
  createProject(
    ['typescript', 'typescript-7', 'vitest', '@types/node', ...packages],
    join(all, 'split-lock'),
  );

/**
 * Puts a project into a temporary folder: by default one with `stock.ts`, the file that holds the wrong lock.
 * @param packages what is installed beside ioredis and the runtime
 */
export function createProject(
  packages: readonly string[] = [],
  template = join(fixtures, 'project'),
): Project {
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'lockproof-project-'));
  cpSync(template, folder, { recursive: true });
  for (const name of ['lockproof', 'ioredis', ...packages]) {
    const target = join(folder, 'node_modules', name);
    mkdirSync(dirname(target), { recursive: true });
    const source = name === 'lockproof' ? installRuntime() : realpathSync(join(root, 'node_modules', name));
    symlinkSync(source, target, 'dir');
  }
  return {
    folder,
    write: (path, text) => {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    },
    read: (path) => readFileSync(join(folder, path), 'utf8'),
    remove: () => {
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
