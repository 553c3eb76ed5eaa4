/** Asks the project's ESLint for the rules that are not Lockproof's, which `init` has to leave as they are. */
import { existsSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import type { ESLint, Linter } from 'eslint';
import type { ConfigFile } from '../eslint-levels.ts';
import { findNearestFlatConfig, listEslintConfigs, listFolders } from './linters.ts';

/** The enabled rules with their levels and options. Empty for a file that ESLint does not lint. */
export async function readOtherRules(eslint: ESLint, file: string): Promise<string[]> {
  const config = (await eslint.calculateConfigForFile(file)) as Linter.Config | undefined;
  return Object.entries(config?.rules ?? {})
    .filter(([name, entry]) => !name.startsWith('lockproof/') && !isOff(entry))
    .map((rule) => JSON.stringify(rule))
    .sort();
}

function isOff(entry: Linter.RuleEntry | undefined): boolean {
  const level = Array.isArray(entry) ? entry[0] : entry;
  return level === 0 || level === 'off';
}

/** Files that stand for all under a configuration: one in each package, and a source for each folder and extension. */
export function listSamples({ path, kind }: ConfigFile, sources: readonly string[]): string[] {
  const packages = listFolders(dirname(path)).filter((folder) => existsSync(join(folder, 'package.json')));
  const files = [...packages.map((folder) => join(folder, 'index.js')), ...sources];
  const samples = new Map(files.map((file) => [join(dirname(file), extname(file)), file]));
  const flat = kind === 'flat' ? path : undefined;
  return [...samples.values()].filter((file) => findNearestFlatConfig(dirname(file)) === flat);
}

/** The `.eslintrc` files that ESLint ignores because of a flat configuration with no rules but Lockproof's, such as 0.7.0 wrote. */
export async function listHiddenConfigs(eslint: ESLint, flat: string): Promise<string[]> {
  const hidden: string[] = [];
  for (const { path, kind } of listEslintConfigs(listFolders(dirname(flat)))) {
    if (kind !== 'eslintrc' || findNearestFlatConfig(dirname(path)) !== flat) continue;
    const files = ['index.js', 'src/index.js', 'src/index.ts'].flatMap((name) =>
      [path, flat].map((each) => join(each, '..', name)),
    );
    const rules = await Promise.all(files.map((file) => readOtherRules(eslint, file)));
    if (rules.flat().length === 0) hidden.push(path);
  }
  return hidden;
}
