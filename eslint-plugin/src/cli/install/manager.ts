/** What can be known of a package's manager without running it: whether it can run, and what it has installed. */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { dirname, join, posix, win32 } from 'node:path';
import { findRuntimeSpec, isPublished, parseManifest, RUNTIME } from '../shared/manifest.ts';
import { ancestorsOf, readOrEmpty } from '../shared/paths.ts';
import { managerOf } from '../shared/project.ts';

type System = Pick<NodeJS.Process, 'env' | 'platform'>;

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
  const manager = managerOf(dirname(manifest));
  return listProgramPaths(manager, process).some((path) => existsSync(path)) ? null : 'noManager';
}

/** On Windows, npm, pnpm and Yarn start through `cmd.exe`. Given a UNC folder such as `\\wsl$\Ubuntu`, that runs them in `C:\Windows`. */
export const isUncPath = (path: string, { platform }: Pick<System, 'platform'>): boolean =>
  platform === 'win32' && path.startsWith('\\\\');

/** The files that a shell tries for a command. */
export function listProgramPaths(name: string, { env, platform }: System): string[] {
  if (platform !== 'win32') return (env.PATH ?? '').split(':').map((folder) => posix.join(folder, name));
  // In a worker thread, the names of variables are case-sensitive even on Windows, which spells this one `Path`.
  const read = (variable: string): string[] | undefined =>
    Object.entries(env)
      .find(([key]) => key.toUpperCase() === variable)?.[1]
      ?.split(';');
  const extensions = read('PATHEXT') ?? ['.EXE', '.CMD'];
  return (read('PATH') ?? []).flatMap((folder) =>
    extensions.map((extension) => win32.join(folder.replaceAll('"', ''), name + extension)),
  );
}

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
