/** Facts from the package manifests around a file. Unknown facts are null or false. */
import { VERSIONED_LIBRARIES } from 'lockproof-engine/libraries';
import { foldersAbove } from './files.ts';
import { DEPENDENCY_FIELDS, jsonAt, type JsonFile } from './json.ts';

/** The linter's file name: a path, `<input>`, or absent. */
type Filename = string | null | undefined;

/** The nearest JSON file with this path from one of the folders above a file. */
function findAbove(filename: Filename, path: string): JsonFile | null {
  for (const folder of foldersAbove(filename)) {
    const manifest = jsonAt(`${folder}/${path}`);
    if (manifest) return manifest;
  }
  return null;
}

/** A file's module type, from its extension or its package; null outside a package. */
export function moduleTypeOf(filename: Filename): 'module' | 'commonjs' | null {
  const extension = /\.([cm])[jt]s$/.exec(filename ?? '')?.[1];
  if (extension) return extension === 'm' ? 'module' : 'commonjs';
  const manifest = findAbove(filename, 'package.json');
  return manifest && (manifest.json.type === 'module' ? 'module' : 'commonjs');
}

/** The range of a package's versions that a manifest asks for. */
function rangeIn(manifest: JsonFile | null, name: string): string | null {
  for (const field of DEPENDENCY_FIELDS) {
    const range = (manifest?.json[field] as Record<string, unknown> | null | undefined)?.[name];
    if (typeof range === 'string') return range;
  }
  return null;
}

/** A package's installed version, or else the range that the nearest manifest declares. */
function findVersion(filename: Filename, name: string): string | null {
  const version = findAbove(filename, `node_modules/${name}/package.json`)?.json.version;
  if (typeof version === 'string') return version;
  for (const folder of foldersAbove(filename)) {
    const range = rangeIn(jsonAt(`${folder}/package.json`), name);
    if (range !== null) return range;
  }
  return null;
}

export const installedMajor = (filename: Filename, name: string): number | null =>
  majorOf(findVersion(filename, name) ?? '');

/** True if a package is installed for a file, or a manifest above it asks for any version of it. */
export const dependsOn = (filename: Filename, name: string): boolean => findVersion(filename, name) !== null;

/** Packages that behave differently from each other, or from one major version to the next. */
const VERSIONED = ['redis', '@redis/client', 'ioredis', '@upstash/redis', ...VERSIONED_LIBRARIES];

/** The known major versions of these packages. */
export const majorsFor = (filename: Filename): Readonly<Record<string, number>> =>
  Object.fromEntries(
    VERSIONED.flatMap((name) => {
      const major = installedMajor(filename, name);
      return major === null ? [] : [[name, major] as const];
    }),
  );

/** `^4.6.0` -> 4; null for tags, urls and ranges over several majors. */
function majorOf(range: string): number | null {
  const plain = /^\s*(?:npm:[^@]+@)?[\^~=v]*(\d+)(?:\.[\dx*]+)*(?:-[\w.-]+)?\s*$/.exec(range);
  return plain?.[1] ? Number(plain[1]) : null;
}
