/** The user's project: its installed packages and its package manager. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tryOrNull } from './errors.js';
import { ancestorsOf, findRepository, readOrEmpty } from './paths.js';

/**
 * Resolves a package as the project's code would.
 *
 * @param from a file or folder of the project
 * @returns the URL to import; null if it is not installed
 */
export function findPackage(name: string, from: string = process.cwd()): string | null {
  return tryOrNull(() => pathToFileURL(createRequire(join(resolve(from), 'here.js')).resolve(name)).href);
}

const NPM = {
  name: 'npm',
  files: ['package-lock.json', 'npm-shrinkwrap.json'],
  add: 'install',
  dev: '--save-dev',
};
const MANAGERS = [
  { name: 'pnpm', files: ['pnpm-lock.yaml', 'pnpm-workspace.yaml'], add: 'add', dev: '--save-dev' },
  { name: 'yarn', files: ['yarn.lock'], add: 'add', dev: '--dev' },
  { name: 'bun', files: ['bun.lock', 'bun.lockb'], add: 'add', dev: '--dev' },
  NPM,
];

/** Holds the user's choice among several package managers, so that it also reaches the `init` that the installer starts. */
export const CHOSEN_MANAGER = 'LOCKPROOF_CHOSEN_MANAGER';

/** The package manager that a folder names or the user has chosen, or else all whose files it has. */
export function listManagersIn(folder: string): (typeof NPM)[] {
  const declared = /"packageManager"\s*:\s*"(\w+)@/.exec(readOrEmpty(join(folder, 'package.json')))?.[1];
  const present = MANAGERS.filter(({ files }) => files.some((file) => existsSync(join(folder, file))));
  const named =
    MANAGERS.find(({ name }) => name === declared) ??
    present.find(({ name }) => name === process.env[CHOSEN_MANAGER]);
  return named ? [named] : present;
}

const findManagerIn = (folder: string): typeof NPM | undefined => listManagersIn(folder)[0];

const detectManager = (folder: string): typeof NPM =>
  ancestorsOf(folder).map(findManagerIn).find(Boolean) ?? NPM;

/** The folder whose lock file covers a package, and the package manager's files there. Never a folder above the repository. */
export function findInstallRoot(folder: string): { root: string; files: string[] } {
  const isWorkspaceRoot = (each: string): boolean =>
    existsSync(join(each, 'pnpm-workspace.yaml')) ||
    readOrEmpty(join(each, 'package.json')).includes('"workspaces"');
  const root = findManagerIn(folder)
    ? folder
    : (ancestorsOf(folder, findRepository(folder) ?? undefined).find(isWorkspaceRoot) ?? folder);
  return { root, files: detectManager(folder).files.map((file) => join(root, file)) };
}

/** The lock files that cover a package, whether they exist or not. */
export const listLockFiles = (manifest: string): string[] =>
  findInstallRoot(dirname(manifest)).files.filter((path) => !path.endsWith('pnpm-workspace.yaml'));

/** The files of all package managers. One may write another's: npm keeps a `yarn.lock` up to date. */
export function listManagerFiles(manifest: string): string[] {
  const { root } = findInstallRoot(dirname(manifest));
  return MANAGERS.flatMap(({ files }) => files.map((file) => join(root, file)));
}

/** The command that adds development dependencies. Not for Lockproof's own packages, which are not in the registry. */
export function installing(packages: readonly string[]): string {
  const { name, add, dev } = detectManager(process.cwd());
  return [name, add, dev, ...packages].join(' ');
}

export const managerOf = (folder: string): string => detectManager(folder).name;

/** The command that installs what `package.json` lists. */
export const installingAll = (folder: string): string => `${managerOf(folder)} install`;
