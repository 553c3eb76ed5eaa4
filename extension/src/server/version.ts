import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ancestorsOf, readOrEmpty, tryOrNull } from './cli.ts';

/** Set by the bundler. */
export const VERSION = process.env.LOCKPROOF_VERSION ?? 'unknown';

/** The plugin is a package of its own, or part of `lockproof` after an install from git. */
const PLUGIN_FOLDERS = ['eslint-plugin-lockproof', 'lockproof/eslint-plugin'];

/** The manifest of the ESLint plugin that is installed for a file. */
export const findPluginManifest = (path: string): string | undefined =>
  ancestorsOf(dirname(path))
    .flatMap((folder) => PLUGIN_FOLDERS.map((name) => join(folder, 'node_modules', name, 'package.json')))
    .find((manifest) => existsSync(manifest));

/** Null if no plugin is installed, or its manifest is invalid. */
export function findPluginVersion(path: string): string | null {
  const manifest = findPluginManifest(path);
  if (manifest === undefined) return null;
  const { version = '' } = tryOrNull(() => JSON.parse(readOrEmpty(manifest)) as { version?: string }) ?? {};
  return /^[\w.+-]+$/.test(version) ? version : null;
}
