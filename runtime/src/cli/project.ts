/** The user's project: its installed packages and its package manager. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ancestorsOf } from './paths.js';

/**
 * Resolves a package as the project's code would.
 *
 * @param from a file or folder of the project
 * @returns the URL to import; null if it is not installed
 */
export function findPackage(name: string, from: string = process.cwd()): string | null {
  try {
    return pathToFileURL(createRequire(join(resolve(from), 'here.js')).resolve(name)).href;
  } catch {
    return null;
  }
}

/** Writes a file and creates its missing parent folders. */
export function writeInto(file: string, text: string): void {
  mkdirSync(dirname(resolve(file)), { recursive: true });
  writeFileSync(file, text);
}

const NPM = { name: 'npm', lockFiles: ['package-lock.json'], add: 'install', dev: '--save-dev' };
const MANAGERS = [
  { name: 'pnpm', lockFiles: ['pnpm-lock.yaml'], add: 'add', dev: '--save-dev' },
  { name: 'yarn', lockFiles: ['yarn.lock'], add: 'add', dev: '--dev' },
  { name: 'bun', lockFiles: ['bun.lock', 'bun.lockb'], add: 'add', dev: '--dev' },
  NPM,
];

const detectManager = (folder: string): typeof NPM =>
  ancestorsOf(folder).flatMap((ancestor) =>
    MANAGERS.filter(({ lockFiles }) => lockFiles.some((file) => existsSync(join(ancestor, file)))),
  )[0] ?? NPM;

/** The command that adds development dependencies. Not for Lockproof's own packages, which are not in the registry. */
export function installing(packages: readonly string[], folder: string = process.cwd()): string {
  const { name, add, dev } = detectManager(folder);
  return [name, add, dev, ...packages].join(' ');
}

/** The command that adds a production dependency. */
export function adding(source: string, folder: string): string {
  const { name, add } = detectManager(folder);
  return `${name} ${add} ${source}`;
}

/** The command that installs what `package.json` lists. */
export const installingAll = (folder: string): string => `${detectManager(folder).name} install`;
