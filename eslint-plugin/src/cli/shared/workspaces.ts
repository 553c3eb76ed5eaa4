/** Which packages a workspace lists. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import picomatch from 'picomatch';
import { readManifest } from './manifest.ts';
import { readOrEmpty, relativePath } from './paths.ts';

export const PNPM_WORKSPACE = 'pnpm-workspace.yaml';

/** The value of `packages`, up to the next key. This module loads with every command, so it does without a YAML parser. */
const PNPM_PACKAGES = /^['"]?packages['"]?:(.*(?:\r?\n(?![\w'"]).*)*)/m;
const YAML_ITEM = /#.*|'([^']*)'|"([^"]*)"|(?<!\S)-(?!\S)|([^\s,[\]]+)/g;

/** @returns null if the folder is no workspace */
function readGlobs(root: string): string[] | null {
  if (existsSync(join(root, PNPM_WORKSPACE))) {
    const list = PNPM_PACKAGES.exec(readOrEmpty(join(root, PNPM_WORKSPACE)))?.[1] ?? '**';
    return [...list.matchAll(YAML_ITEM)].map((match) => match.slice(1).join('')).filter(Boolean);
  }
  const { workspaces } = readManifest(join(root, 'package.json'));
  if (!workspaces) return null;
  const globs = Array.isArray(workspaces) ? workspaces : workspaces.packages;
  return Array.isArray(globs) ? globs.map(String) : [];
}

/** True if an install in the workspace `root` covers a folder. One that is no package belongs to the workspace around it. */
export function isInWorkspace(folder: string, root: string): boolean {
  const globs = readGlobs(root);
  if (globs === null) return false;
  if (folder === root || !existsSync(join(folder, 'package.json'))) return true;
  const path = `${relativePath(folder, root)}/package.json`;
  const matches = (glob: string): boolean => picomatch.isMatch(path, posix.join(glob, 'package.json'));
  return (
    globs.some((glob) => !glob.startsWith('!') && matches(glob)) &&
    !globs.some((glob) => glob.startsWith('!') && matches(glob.slice(1)))
  );
}
