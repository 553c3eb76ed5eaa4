/** Plans the edits of `package.json` that make a project depend on Lockproof's tarballs. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { intersects, validRange } from 'semver';
import type { TextChange } from '../../eslint-plugin/src/api/index.ts';
import { readEslintVersion } from '../../eslint-plugin/src/cli/eslint.ts';
import { hasLintSetup, listEslintConfigs, listFolders } from '../../eslint-plugin/src/cli/init/linters.ts';
import { isPublished, manifestFor, readSpec, RUNTIME } from '../../eslint-plugin/src/cli/shared/manifest.ts';
import { addRuntime, setDependency } from '../../eslint-plugin/src/cli/edit-manifest.ts';
import { ancestorsOf, relativePath } from '../../eslint-plugin/src/cli/shared/paths.ts';
import { NAME as PLUGIN } from '../../eslint-plugin/src/support/version.ts';
import { findInstallRoot } from '../../eslint-plugin/src/cli/workspaces.ts';

/** For a project without a linter. */
const ESLINT_RANGE = '^10.0.0';

export interface Target {
  /** The `package.json` of the folder that the user has named. */
  readonly manifest: string;
  /** The folder of its lock file. */
  readonly root: string;
  /** All manifests that this lock file covers. */
  readonly workspace: readonly string[];
  /** True if the folder has the plugin already. */
  readonly isUpgrade: boolean;
}

export type Tarballs = Readonly<Record<typeof RUNTIME | typeof PLUGIN, string>>;

export const listManifestsBelow = (folder: string): string[] =>
  listFolders(folder)
    .map((each) => join(each, 'package.json'))
    .filter(existsSync);

const declares = (folders: readonly string[], name: string): boolean =>
  folders.some((folder) => readSpec(join(folder, 'package.json'), name));

export function readTarget(folder: string): Target {
  const { root } = findInstallRoot(folder);
  const manifest = join(folder, 'package.json');
  const covered = listManifestsBelow(root).filter((path) => findInstallRoot(dirname(path)).root === root);
  return {
    manifest,
    root,
    workspace: [...new Set([manifest, ...covered])],
    isUpgrade: declares(ancestorsOf(folder, root), PLUGIN),
  };
}

/** The version of the project's ESLint, if that is older than 8.57. Before an install, only a range that ends below it tells. */
export function findOldEslint({ manifest, root }: Target): string | null {
  const folders = ancestorsOf(dirname(manifest), root);
  const range = folders.map((each) => readSpec(join(each, 'package.json'), 'eslint')).find(Boolean);
  if (range === undefined && listEslintConfigs(folders).length === 0) return null;
  const version = readEslintVersion(dirname(manifest)) ?? range ?? '';
  return validRange(version) && !intersects(version, '>=8.57.0') ? version : null;
}

export function planManifests(
  { manifest, root, workspace, isUpgrade }: Target,
  tarballs: Tarballs,
): TextChange[] {
  const folders = ancestorsOf(dirname(manifest), root);
  const [config] = listEslintConfigs(folders);
  // With pnpm and Yarn, a configuration can import only what its own package declares.
  const configManifest = config && manifestFor(config.path);
  const addsEslint = !isUpgrade && !declares(folders, 'eslint') && !hasLintSetup(dirname(manifest));
  const eslint = workspace.map((path) => readSpec(path, 'eslint')).find(Boolean) ?? ESLINT_RANGE;

  return workspace.flatMap((path) => {
    const specOf = (name: keyof Tarballs): string => `file:${relativePath(tarballs[name], dirname(path))}`;
    const before = readFileSync(path, 'utf8');
    let after =
      path === manifest && !isPublished(path) ? (addRuntime(before, specOf(RUNTIME)) ?? before) : before;
    for (const name of [RUNTIME, PLUGIN] as const) {
      // Fixes add the runtime to other packages too, and all have to get the same version.
      const isNeeded =
        path === manifest ||
        (path === configManifest && name === PLUGIN) ||
        readSpec(path, name)?.endsWith('.tgz');
      if (isNeeded) after = setDependency(after, name, specOf(name), 'devDependencies');
    }
    if (path === manifest && addsEslint) after = setDependency(after, 'eslint', eslint, 'devDependencies');
    return after === before ? [] : { path, before, after };
  });
}
