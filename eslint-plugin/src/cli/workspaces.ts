/** Where a package is installed: in its own folder, or in a workspace that lists it. */
import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import picomatch from 'picomatch';
import { parseDocument } from 'yaml';
import { tryOrNull } from './shared/errors.ts';
import { readManifest } from './shared/manifest.ts';
import { ancestorsOf, findRepository, readOrEmpty, relativePath } from './shared/paths.ts';
import { detectManager, listManagersIn, managerOf, MANAGERS, PNPM_WORKSPACE } from './shared/project.ts';

const toGlobs = (list: unknown): string[] => (Array.isArray(list) ? list.map(String) : []);

/** @returns null if the folder is no workspace */
function readGlobs(root: string): string[] | null {
  const pnpm = join(root, PNPM_WORKSPACE);
  if (existsSync(pnpm)) {
    const settings = tryOrNull(
      () => parseDocument(readOrEmpty(pnpm)).toJS() as { packages?: unknown } | null,
    );
    return settings?.packages === undefined ? ['**'] : toGlobs(settings.packages);
  }
  const { workspaces } = readManifest(join(root, 'package.json'));
  if (!workspaces) return null;
  return toGlobs(Array.isArray(workspaces) ? workspaces : workspaces.packages);
}

/** True if an install in the workspace `root` covers a folder. One that is no package belongs to the workspace around it. */
function isInWorkspace(folder: string, root: string): boolean {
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

/** The folder whose lock file covers a package, and the package manager's files there. Never a folder above the repository. */
export function findInstallRoot(folder: string): { root: string; files: string[] } {
  const ancestors =
    listManagersIn(folder).length > 0 ? [] : ancestorsOf(folder, findRepository(folder) ?? undefined);
  const root = ancestors.find((each) => isInWorkspace(folder, each)) ?? folder;
  return { root, files: detectManager(folder).files.map((file) => join(root, file)) };
}

/** The lock files that cover a package, whether they exist or not. */
export const listLockFiles = (manifest: string): string[] =>
  findInstallRoot(dirname(manifest)).files.filter((path) => !path.endsWith(PNPM_WORKSPACE));

/** The files of all package managers. One may write another's: npm keeps a `yarn.lock` up to date. */
export function listManagerFiles(manifest: string): string[] {
  const { root } = findInstallRoot(dirname(manifest));
  return MANAGERS.flatMap(({ files }) => files.map((file) => join(root, file)));
}

/** The command that installs what `package.json` lists. */
export function installingAll(folder: string): string {
  const manager = managerOf(folder);
  const workspace = ancestorsOf(folder).find((each) => existsSync(join(each, PNPM_WORKSPACE)));
  // In a package that its workspace does not list, pnpm 10 would install the workspace instead.
  const isUnlisted = manager === 'pnpm' && workspace !== undefined && !isInWorkspace(folder, workspace);
  return `${manager} install${isUnlisted ? ' --ignore-workspace' : ''}`;
}
