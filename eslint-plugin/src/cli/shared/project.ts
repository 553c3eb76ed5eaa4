/** The user's project: its installed packages and its package manager. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tryOrNull } from './errors.ts';
import { readManifest } from './manifest.ts';
import { ancestorsOf } from './paths.ts';

/**
 * Resolves a package as the project's code would.
 *
 * @param from a file or folder of the project
 * @returns the URL to import; null if it is not installed
 */
export function findPackage(name: string, from = process.cwd()): string | null {
  return tryOrNull(() => pathToFileURL(createRequire(join(resolve(from), 'here.js')).resolve(name)).href);
}

export type ManagerName = 'bun' | 'npm' | 'pnpm' | 'yarn';

interface Manager {
  readonly name: ManagerName;
  readonly files: readonly string[];
  readonly add: string;
  readonly dev: string;
  /** The start of a command that runs an installed package's program, and never downloads one. */
  readonly run: string;
}

export const PNPM_WORKSPACE = 'pnpm-workspace.yaml';

const NPM: Manager = {
  name: 'npm',
  files: ['package-lock.json', 'npm-shrinkwrap.json'],
  add: 'install',
  dev: '--save-dev',
  run: 'npx --no',
};
export const MANAGERS: readonly Manager[] = [
  {
    name: 'pnpm',
    files: ['pnpm-lock.yaml', PNPM_WORKSPACE],
    add: 'add',
    dev: '--save-dev',
    run: 'pnpm exec',
  },
  { name: 'yarn', files: ['yarn.lock'], add: 'add', dev: '--dev', run: 'yarn run' },
  { name: 'bun', files: ['bun.lock', 'bun.lockb'], add: 'add', dev: '--dev', run: 'bun run' },
  NPM,
];

/** Holds the user's choice among several package managers, so that it also reaches the `init` that the installer starts. */
export const CHOSEN_MANAGER = 'LOCKPROOF_CHOSEN_MANAGER';

/** The package manager that a folder names or the user has chosen, or else all whose files it has. */
export function listManagersIn(folder: string): Manager[] {
  const { packageManager, devEngines } = readManifest(join(folder, 'package.json'));
  // A list in `devEngines` allows each of its managers.
  const [only, other] = [devEngines?.packageManager ?? []].flat();
  const declared = /^(\w+)@/.exec(String(packageManager))?.[1] ?? (other ? undefined : only?.name);
  const present = MANAGERS.filter(({ files }) => files.some((file) => existsSync(join(folder, file))));
  const named =
    MANAGERS.find(({ name }) => name === declared) ??
    present.find(({ name }) => name === process.env[CHOSEN_MANAGER]);
  return named ? [named] : present;
}

export const detectManager = (folder: string): Manager =>
  ancestorsOf(folder).flatMap(listManagersIn)[0] ?? NPM;

/** The command that adds development dependencies. Not for Lockproof's own packages, which are not in the registry. */
export function installing(packages: readonly string[]): string {
  const { name, add, dev } = detectManager(process.cwd());
  return [name, add, dev, ...packages].join(' ');
}

export const managerOf = (folder: string): ManagerName => detectManager(folder).name;

/** The command that runs the `lockproof` that a project has installed. */
export const runningLockproof = (folder: string): string => `${detectManager(folder).run} lockproof`;
