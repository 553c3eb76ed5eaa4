/** The commands with which a CI job installs a project, with the version of the package manager that the project uses. */
import { join } from 'node:path';
import { readManifest } from '../shared/manifest.ts';
import { readOrEmpty } from '../shared/paths.ts';
import { managerOf, type ManagerName } from '../shared/project.ts';
import { findInstallRoot, installingAll, listLockFiles } from '../workspaces.ts';
import { listIgnoredByGit } from './ignored.ts';

interface Setup {
  /** The commands that get the package manager itself. */
  readonly prepare: readonly string[];
  /** The flag that keeps an install from changing the lock file. npm has a command for that instead. */
  readonly frozen: string | null;
}

/** Corepack runs the version that `packageManager` names. `--force` replaces the `yarn` that Node's images have. */
const COREPACK = ['npm install --global --force corepack', 'corepack enable'];

const SETUPS: Readonly<Record<ManagerName, (root: string) => Setup>> = {
  npm: () => ({ prepare: [], frozen: null }),
  pnpm: (root) => ({
    // Without `packageManager`, Corepack takes the newest pnpm, which refuses the lock files and settings of older ones.
    prepare: readPinned(root, 'pnpm') ? COREPACK : [`npm install --global pnpm@${findPnpmVersion(root)}`],
    frozen: '--frozen-lockfile',
  }),
  yarn(root) {
    const isClassic = isYarn1(root);
    // Corepack's default is Yarn 1, which hands over to a release that the project has committed.
    const isKnown = readPinned(root, 'yarn') ?? /^yarnPath:/m.test(readOrEmpty(join(root, '.yarnrc.yml')));
    return {
      prepare: isClassic || isKnown ? COREPACK : [...COREPACK, 'corepack install --global yarn@4'],
      frozen: isClassic ? '--frozen-lockfile' : '--immutable',
    };
  },
  bun(root) {
    const version = readPinned(root, 'bun') ?? findVersionIn(readOrEmpty(join(root, '.bun-version')));
    return {
      prepare: [`npm install --global bun${version ? `@${version}` : ''}`],
      frozen: '--frozen-lockfile',
    };
  },
};

/** Takes only the number, because the text goes into a shell command. */
const findVersionIn = (text: unknown): string | undefined =>
  /\d+(?:\.\d+){0,2}(?:-[\w.]+)?/.exec(String(text))?.[0];

function readPinned(root: string, name: ManagerName): string | undefined {
  const { packageManager } = readManifest(join(root, 'package.json'));
  return String(packageManager).startsWith(`${name}@`) ? findVersionIn(packageManager) : undefined;
}

const DEFAULT_PNPM = '10';

/** The version that has installed the project, or else the one that it asks for. */
function findPnpmVersion(root: string): string {
  const installer = /packageManager"?: ?"?pnpm@(.*)/.exec(
    readOrEmpty(join(root, 'node_modules/.modules.yaml')),
  );
  const { devEngines } = readManifest(join(root, 'package.json'));
  const wanted = [devEngines?.packageManager ?? []].flat().find(({ name }) => name === 'pnpm');
  return findVersionIn(installer?.[1] ?? wanted?.version) ?? DEFAULT_PNPM;
}

/** From Yarn 2 on, a lock file starts with its metadata. */
const isYarn1 = (root: string): boolean => !/^__metadata:/m.test(readOrEmpty(join(root, 'yarn.lock')));

/** What lets a command run on a newer Node than the project asks for. Bun and later versions of Yarn do so anyway. */
export function findEnginesOverride(folder: string): string {
  const manager = managerOf(folder);
  if (manager === 'npm') return 'npm_config_force=true ';
  if (manager === 'pnpm') return 'npm_config_engine_strict=false pnpm_config_engine_strict=false ';
  return manager === 'yarn' && isYarn1(findInstallRoot(folder).root) ? 'YARN_IGNORE_ENGINES=true ' : '';
}

export function listInstallCommands(folder: string): string[] {
  const { root } = findInstallRoot(folder);
  const { prepare, frozen } = SETUPS[managerOf(folder)](root);
  // Under `package-lock=false`, a leftover lock file lacks Lockproof.
  const lockFiles = listLockFiles(join(folder, 'package.json')).filter((path) =>
    readOrEmpty(path).includes('lockproof'),
  );
  const isLocked = lockFiles.length > listIgnoredByGit(lockFiles).length;
  if (frozen !== null)
    return [...prepare, isLocked ? `${installingAll(folder)} ${frozen}` : installingAll(folder)];
  // In a package of a workspace, npm skips the root's dependencies, which a shared ESLint configuration needs.
  return [
    (isLocked ? 'npm ci' : installingAll(folder)) + (root === folder ? '' : ' --include-workspace-root'),
  ];
}
