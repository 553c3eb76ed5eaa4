/** Plans the edits of `package.json` that make a project depend on Lockproof's tarballs. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { tryOrNull } from '../../runtime/src/cli/errors.js';
import { findEslintConfig } from '../../runtime/src/cli/eslint.js';
import type { TextChange } from '../../runtime/src/cli/init/edits.js';
import { addRuntime, manifestFor, readSpec, RUNTIME, setDependency } from '../../runtime/src/cli/manifest.js';
import { ancestorsOf, relativePath } from '../../runtime/src/cli/paths.js';
import { PLUGIN } from '../../runtime/src/cli/plugin.js';
import { findInstallRoot, findPackage } from '../../runtime/src/cli/project.js';

/** For a project that has no ESLint yet. */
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

export function listManifestsBelow(folder: string): string[] {
  return (tryOrNull(() => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return /^(?:\.|node_modules$)/.test(entry.name) ? [] : listManifestsBelow(path);
    return entry.name === 'package.json' ? path : [];
  });
}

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

export function planManifests(
  { manifest, root, workspace, isUpgrade }: Target,
  tarballs: Tarballs,
): TextChange[] {
  const folders = ancestorsOf(dirname(manifest), root);
  const config = folders
    .map((each) => findEslintConfig(each, 'flat') ?? findEslintConfig(each, 'eslintrc'))
    .find(Boolean);
  // With pnpm and Yarn, a configuration can import only what its own package declares.
  const configManifest = config && manifestFor(config);
  // A package such as react-scripts brings its own ESLint.
  const hasEslint =
    declares(folders, 'eslint') || (!!config && findPackage('eslint', dirname(manifest)) !== null);
  const eslint = workspace.map((path) => readSpec(path, 'eslint')).find(Boolean) ?? ESLINT_RANGE;

  return workspace.flatMap((path) => {
    const specOf = (name: keyof Tarballs): string => `file:${relativePath(tarballs[name], dirname(path))}`;
    const before = readFileSync(path, 'utf8');
    let after = path === manifest ? (addRuntime(before, specOf(RUNTIME)) ?? before) : before;
    for (const name of [RUNTIME, PLUGIN] as const) {
      // Fixes add the runtime to other packages too, and all have to get the same version.
      const isNeeded =
        path === manifest ||
        (path === configManifest && name === PLUGIN) ||
        readSpec(path, name)?.endsWith('.tgz');
      if (isNeeded) after = setDependency(after, name, specOf(name), 'devDependencies');
    }
    if (path === manifest && !hasEslint && !isUpgrade)
      after = setDependency(after, 'eslint', eslint, 'devDependencies');
    return after === before ? [] : { path, before, after };
  });
}
