/** How a project lints before Lockproof comes. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrNull } from '../shared/errors.ts';
import type { ConfigFile } from '../eslint-levels.ts';
import { findEslintConfig, readsEslintrc } from '../eslint.ts';
import { readManifest } from '../shared/manifest.ts';
import { ancestorsOf, findRepository } from '../shared/paths.ts';

/** Other linters, and tools that run ESLint themselves. Up to version 15, `next build` does so as soon as there is a configuration. */
const LINTING_PACKAGES = [
  '@biomejs/biome',
  'oxlint',
  'standard',
  'ts-standard',
  'xo',
  'next',
  'react-scripts',
];
const LINTER_FILES = ['biome.json', 'biome.jsonc', '.oxlintrc.json'];
/** A script that runs another linter, or ESLint with a configuration that has no usual name. */
const LINTING_SCRIPT = /\b(?:biome|oxlint)\b|\beslint\b[^&|;]* (?:-c|--config|--no-eslintrc)\b/;

/** A folder and those below it, except installed and hidden ones. */
export function listFolders(folder: string): string[] {
  const entries = tryOrNull(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  const inner = entries.filter((entry) => entry.isDirectory() && !/^(?:\.|node_modules$)/.test(entry.name));
  return [folder, ...inner.flatMap(({ name }) => listFolders(join(folder, name)))];
}

/** The configuration of each folder that has one which its ESLint can read. */
export const listEslintConfigs = (folders: readonly string[]): ConfigFile[] =>
  folders.flatMap((folder): ConfigFile | [] => {
    const [flat, eslintrc] = [findEslintConfig(folder, 'flat'), findEslintConfig(folder, 'eslintrc')];
    if (flat) return { path: flat, kind: 'flat' };
    return eslintrc && readsEslintrc(folder) ? { path: eslintrc, kind: 'eslintrc' } : [];
  });

export const findNearestFlatConfig = (folder: string): string | undefined =>
  ancestorsOf(folder)
    .map((each) => findEslintConfig(each, 'flat'))
    .find(Boolean);

/** If nothing lints a folder or a part of it, a new flat configuration is harmless. Otherwise it may replace the project's rules. */
export function hasLintSetup(folder: string): boolean {
  const folders = [...ancestorsOf(folder, findRepository(folder) ?? undefined), ...listFolders(folder)];
  return listEslintConfigs(folders).length > 0 || folders.some(hasOtherLinter);
}

function hasOtherLinter(folder: string): boolean {
  const { dependencies, devDependencies, scripts } = readManifest(join(folder, 'package.json'));
  return (
    LINTING_PACKAGES.some((name) => dependencies?.[name] ?? devDependencies?.[name]) ||
    LINTER_FILES.some((name) => existsSync(join(folder, name))) ||
    Object.values(scripts ?? {}).some((script) => LINTING_SCRIPT.test(script)) ||
    lintsWithoutEslint(Object.entries(scripts ?? {}))
  );
}

/** Heuristic for the linters that no list names: `"lint": "jshint ."` runs one, and `"lint": "eslint ."` does not. */
const lintsWithoutEslint = (scripts: readonly [name: string, command: string][]): boolean =>
  scripts.some(([name]) => name.split(':').includes('lint')) &&
  !scripts.some(([, command]) => /\beslint\b/.test(command));
