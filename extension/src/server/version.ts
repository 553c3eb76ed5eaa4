import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { foldersAbove } from './folders.js';

/** Set by the bundler. */
export const VERSION = process.env.LOCKPROOF_VERSION ?? 'unknown';

/** The version of the ESLint plugin that is installed for a file; null if there is none. */
export function findPluginVersion(path: string): string | null {
  for (const folder of foldersAbove(path)) {
    try {
      const manifest = readFileSync(
        join(folder, 'node_modules/eslint-plugin-lockproof/package.json'),
        'utf8',
      );
      return /^[\w.+-]+$/.exec((JSON.parse(manifest) as { version?: string }).version ?? '')?.[0] ?? null;
    } catch {
      // Not installed at this level.
    }
  }
  return null;
}
