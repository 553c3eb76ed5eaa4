/** What can be known of a package's manager without running it: whether it can run, and what it has installed. */
import { accessSync, constants, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import which from 'which';
import { findRuntimeSpec, isPublished, parseManifest, RUNTIME } from '../shared/manifest.ts';
import { ancestorsOf, readOrEmpty } from '../shared/paths.ts';
import { managerOf } from '../shared/project.ts';

type ManagerObstacle = 'badManifest' | 'noManager' | 'uncFolder';

/** Why the runtime cannot become a production dependency of a package; null if it can. */
export const findInstallObstacle = (manifest: string): ManagerObstacle | 'published' | null =>
  isPublished(manifest) && findRuntimeSpec(manifest) === null ? 'published' : findManagerObstacle(manifest);

/** Why nothing can be installed into a package; null if its package manager can run. */
export function findManagerObstacle(manifest: string): ManagerObstacle | null {
  if (isUncPath(manifest, process)) return 'uncFolder';
  try {
    accessSync(manifest, constants.W_OK);
    parseManifest(readFileSync(manifest, 'utf8'));
  } catch {
    return 'badManifest';
  }
  // In a worker thread, the names of variables are case-sensitive even on Windows, which spells this one `Path`.
  const path = process.env.PATH ?? process.env.Path;
  return which.sync(managerOf(dirname(manifest)), { path, nothrow: true }) ? null : 'noManager';
}

/** On Windows, npm, pnpm and Yarn start through `cmd.exe`. Given a UNC folder such as `\\wsl$\Ubuntu`, that runs them in `C:\Windows`. */
export const isUncPath = (path: string, { platform }: Pick<NodeJS.Process, 'platform'>): boolean =>
  platform === 'win32' && path.startsWith('\\\\');

/** True if a lock file or Yarn's module map has an entry for the runtime, and not just for a name such as `eslint-plugin-lockproof`. */
export const listsRuntime = (text: string): boolean => /(?<![\w-])lockproof(?!\w|-[a-z])/.test(text);

/**
 * True if a package's code can import the runtime: from `node_modules`, or through Yarn Plug'n'Play.
 * @param version tells the bundled runtime from one that an earlier install has left behind
 */
export function isRuntimeInstalled(manifest: string, version?: string): boolean {
  return ancestorsOf(dirname(manifest)).some((folder) => {
    const installed = readOrEmpty(join(folder, 'node_modules', RUNTIME, 'package.json'));
    return installed
      ? version === undefined || installed.includes(`"${version}"`)
      : ['.pnp.cjs', '.pnp.js', '.pnp.data.json'].some((name) =>
          listsRuntime(readOrEmpty(join(folder, name))),
        );
  });
}
