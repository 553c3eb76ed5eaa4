import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { npm } from '../package/npm.js';

const FOLDER = import.meta.dirname;

/** npm writes this file at the end of an install. */
const INSTALLED = join(FOLDER, 'node_modules/.package-lock.json');

const isInstalled = (): boolean =>
  existsSync(INSTALLED) && statSync(INSTALLED).mtimeMs >= statSync(join(FOLDER, 'package-lock.json')).mtimeMs;

/** The path of a command from this folder's `package.json`, whose packages are installed on first use. */
export async function findTool(name: string): Promise<string> {
  if (!isInstalled()) await npm(FOLDER, 'ci', '--prefix', FOLDER, '--include=dev', '--ignore-scripts');
  return join(FOLDER, 'node_modules/.bin', name);
}
