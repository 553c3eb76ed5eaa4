/** Finds the ESLint configuration of a source file and reads Lockproof's part of it, for `check` and for the editor. */
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ESLint, Linter } from 'eslint';
import { findEslintConfig, readsEslintrc, type ConfigKind } from './eslint.ts';
import { ancestorsOf, readOrEmpty } from './shared/paths.ts';
import { findPackage } from './shared/project.ts';

export interface ConfigFile {
  readonly path: string;
  readonly kind: ConfigKind;
}

export interface EslintLevels {
  readonly rules: Readonly<Record<string, unknown>>;
  /** `settings.lockproof`. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** False if ESLint does not lint the file, and the levels are those of a JavaScript file beside it. */
  readonly isLinted: boolean;
}

/** Null if ESLint ignores the file's folder, or lints no JavaScript there. */
export async function readLevels(eslint: ESLint, file: string): Promise<EslintLevels | null> {
  const isLinted = !(await eslint.isPathIgnored(file));
  const config = (await eslint.calculateConfigForFile(isLinted ? file : `${file}.js`)) as
    Linter.Config | undefined;
  if (!config) return null;
  const rules = Object.entries(config.rules ?? {}).filter(([name]) => name.startsWith('lockproof/'));
  return {
    rules: Object.fromEntries(rules),
    settings: { ...(config.settings?.lockproof as object) },
    isLinted,
  };
}

type Candidate = ConfigFile & { readonly isWanted: boolean };

/**
 * Returns a cached lookup of the configuration that applies to a source file; null unless that is wanted.
 * @param isWanted by default, true for a configuration that uses Lockproof
 */
export function createConfigFinder(
  isWanted: (path: string) => boolean = usesLockproof,
): (file: string) => ConfigFile | null {
  const byFolder = new Map<string, Candidate | null>();
  const findNearest = (folder: string): Candidate | null => {
    if (!byFolder.has(folder)) {
      const outer = folder === dirname(folder) ? null : findNearest(dirname(folder));
      byFolder.set(folder, findOverride(folder, outer, isWanted) ?? outer);
    }
    return byFolder.get(folder) ?? null;
  };
  return (file) => {
    const config = findNearest(dirname(file));
    return config?.isWanted ? config : null;
  };
}

/** A flat configuration replaces the outer one. ESLint itself merges nested `.eslintrc` files into the outer one. */
function findOverride(
  folder: string,
  outer: Candidate | null,
  isWanted: (path: string) => boolean,
): Candidate | null {
  const flat = findEslintConfig(folder, 'flat');
  if (flat) return { path: flat, kind: 'flat', isWanted: isWanted(flat) };
  const path = outer ? undefined : findEslintConfig(folder, 'eslintrc');
  return path && isWanted(path) && readsEslintrc(folder) ? { path, kind: 'eslintrc', isWanted: true } : null;
}

/**
 * Heuristic: loading a configuration runs its code and can take seconds, so it is loaded only if it names Lockproof, directly or
 * through a local module or a shared configuration package.
 */
export function usesLockproof(path: string, visited = new Set<string>()): boolean {
  if (visited.has(path)) return false;
  visited.add(path);
  const text = readOrEmpty(path);
  if (text.includes(basename(path) === 'package.json' ? 'eslint-plugin-lockproof' : 'lockproof')) return true;
  const specifiers = text.match(/(?<=['"]|[-:] )(?:\.\.?\/|@|eslint-)[\w@./-]+/g) ?? [];
  return (
    basename(path) !== 'package.json' &&
    specifiers.some((specifier) =>
      listCandidates(specifier, dirname(path)).some((candidate) => usesLockproof(candidate, visited)),
    )
  );
}

function listCandidates(specifier: string, folder: string): string[] {
  if (specifier.startsWith('.')) {
    const path = resolve(folder, specifier);
    return [path, ...['.js', '.ts', '/index.js'].map((suffix) => path.replace(/\.js$/, '') + suffix)];
  }
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1);
  const manifests = ancestorsOf(folder).map((ancestor) =>
    join(ancestor, 'node_modules', ...name, 'package.json'),
  );
  const entry = specifier.includes('config') ? findPackage(specifier, folder) : null;
  return entry === null ? manifests : [...manifests, fileURLToPath(entry)];
}
