/** Finds the ESLint configuration of a file. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { foldersAbove } from '../folders.js';
import { findPluginManifest } from '../version.js';

export interface EslintConfig {
  /** ESLint's working directory. */
  readonly cwd: string;
  /** True for `eslint.config.*`, false for `.eslintrc*`. */
  readonly flat: boolean;
}

const FLAT = /^eslint\.config\.[cm]?[jt]s$/;
const CASCADING = /^\.eslintrc(?:\.\w+)?$/;

/** The configuration nearest to a file; null if it cannot be using Lockproof. */
export function findEslintConfig(filename: string): EslintConfig | null {
  for (const folder of foldersAbove(filename)) {
    const names = listFolder(folder);
    const name = names.find((each) => FLAT.test(each)) ?? names.find((each) => CASCADING.test(each));
    if (!name) continue;
    return mayUseLockproof(folder, name) ? { cwd: folder, flat: FLAT.test(name) } : null;
  }
  return null;
}

/** An installed plugin is enough, because a shared configuration may load it. */
const mayUseLockproof = (folder: string, name: string): boolean =>
  readFileSync(join(folder, name), 'utf8').includes('lockproof') ||
  findPluginManifest(join(folder, name)) !== undefined;

function listFolder(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
