import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll } from 'vitest';
import { installRuntime } from './installed-runtime.ts';

const PACKAGES = join(import.meta.dirname, '../../node_modules');

/**
 * Copies a folder to a temporary one that lasts as long as the test file.
 * The plugin searches the whole repository of a linted file, which takes seconds in this one.
 * Imports in the copy find the folder's own packages, then the installed runtime, then this repository's packages.
 */
export function copyOutside(folder: string): string {
  const outer = mkdtempSync(join(realpathSync(tmpdir()), 'lockproof-copy-'));
  afterAll(() => {
    rmSync(outer, { recursive: true, force: true });
  });
  symlinkSync(PACKAGES, join(outer, 'node_modules'), 'dir');
  mkdirSync(join(outer, 'inner/node_modules'), { recursive: true });
  symlinkSync(installRuntime(), join(outer, 'inner/node_modules/lockproof'), 'dir');

  const copy = join(outer, 'inner', basename(folder));
  cpSync(folder, copy, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
  const ownPackages = join(folder, 'node_modules');
  if (existsSync(ownPackages)) symlinkSync(ownPackages, join(copy, 'node_modules'), 'dir');
  return copy;
}
