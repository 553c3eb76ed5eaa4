import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { npm } from '../package/npm.ts';

const FOLDER = import.meta.dirname;

/** npm writes this file at the end of an install. */
const INSTALLED = join(FOLDER, 'node_modules/.package-lock.json');

const isInstalled = (): boolean =>
  existsSync(INSTALLED) && statSync(INSTALLED).mtimeMs >= statSync(join(FOLDER, 'package-lock.json')).mtimeMs;

/** Installs the packages of this folder's `package.json`, unless they are there. */
export async function installTools(): Promise<void> {
  if (!isInstalled()) await npm(FOLDER, 'ci', '--prefix', FOLDER, '--include=dev', '--ignore-scripts');
}

/** The script behind a tool's command. On Windows, its entry in `node_modules/.bin` cannot be started without a shell. */
export function findInstalledTool(name: string): string {
  if (!isInstalled()) throw new Error(`${name} is missing. Run: npm run setup`);
  const { packages } = JSON.parse(readFileSync(INSTALLED, 'utf8')) as {
    packages: Record<string, { bin?: Record<string, string> }>;
  };
  for (const [folder, { bin }] of Object.entries(packages))
    if (bin?.[name]) return join(FOLDER, folder, bin[name]);
  throw new Error(`No package in ${FOLDER} has the command ${name}.`);
}

/** Installs the tools on first use. */
export async function findTool(name: string): Promise<string> {
  await installTools();
  return findInstalledTool(name);
}
