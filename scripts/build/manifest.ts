/** The `exports` of a package, which lead to its source in this repository and to its bundles everywhere else. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Tests, scripts, the compiler and the bundler set this export condition. */
export const SOURCE_CONDITION = 'lockproof-source';

interface Manifest {
  readonly exports: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export interface Entry {
  readonly source: string;
  readonly bundle: string;
  /** False for an entry that only our own packages import. */
  readonly isTyped: boolean;
}

export const readManifest = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;

/** The paths are relative to the package's folder. */
export function listEntries(folder: string): Entry[] {
  const entries: Entry[] = [];
  for (const targets of Object.values(readManifest(folder).exports)) {
    if (typeof targets === 'string') continue;
    const { [SOURCE_CONDITION]: source, import: esm, default: bundle = esm, types } = targets;
    if (source && bundle) entries.push({ source, bundle, isTyped: types !== undefined });
  }
  return entries;
}

/** The text of `package.json` for a copy of the package that has no source. */
export const printShippedManifest = (folder: string): string =>
  `${JSON.stringify(readManifest(folder), (key, value: unknown) => (key === SOURCE_CONDITION ? undefined : value), 2)}\n`;
