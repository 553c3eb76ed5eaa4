import { cpSync, existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { installRuntime } from './installed-runtime.ts';
import { projectForSuite } from './project.ts';

const PACKAGES = join(import.meta.dirname, '../../node_modules');

/**
 * Copies a folder to a temporary one that lasts as long as the test file.
 * The plugin searches the whole repository of a linted file, which takes seconds in this one.
 * Imports in the copy find the folder's own packages, then the installed runtime, then this repository's packages.
 */
export function copyOutside(folder: string): string {
  const { folder: outer } = projectForSuite();
  symlinkSync(PACKAGES, join(outer, 'node_modules'), 'dir');
  mkdirSync(join(outer, 'inner/node_modules'), { recursive: true });
  symlinkSync(installRuntime(), join(outer, 'inner/node_modules/lockproof'), 'dir');

  const copy = join(outer, 'inner', basename(folder));
  cpSync(folder, copy, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
  const ownPackages = join(folder, 'node_modules');
  if (existsSync(ownPackages)) symlinkSync(ownPackages, join(copy, 'node_modules'), 'dir');
  return copy;
}
