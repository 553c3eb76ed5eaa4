/** Reads `settings.lockproof` and the levels of our rules from the project's ESLint configuration. */
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ESLint, Linter } from 'eslint';
import type { HostConfig } from 'eslint-plugin-lockproof/project';
import { languageOf } from 'eslint-plugin-lockproof/text';
import {
  createEslint,
  describeConfigError,
  findEslintConfig,
  readsEslintrc,
  type ConfigKind,
} from '../eslint.js';
import { ancestorsOf, readOrEmpty } from '../paths.js';
import { PLUGIN, type Model } from '../plugin.js';
import { findPackage } from '../project.js';
import type { Texts } from '../texts/index.js';
import { outcomeOf, type FileOutcome } from './result.js';

interface ConfigFile {
  readonly path: string;
  readonly kind: ConfigKind;
  readonly usesLockproof: boolean;
}

export interface EslintConfigs {
  /** By source file, and by the folder of each configuration file for the sources that were not listed. */
  readonly configs: ReadonlyMap<string, HostConfig>;
  readonly failures: readonly FileOutcome[];
}

export async function readEslintConfigs(files: readonly string[], { check }: Texts): Promise<EslintConfigs> {
  const configs = new Map<string, HostConfig>();
  const failures: FileOutcome[] = [];
  for (const [{ path, kind }, sources] of groupByConfig(files)) {
    try {
      const folder = dirname(path);
      const eslint = await createEslint(folder, kind);
      if (!eslint) throw new Error(check.noEslint);
      const fallback = (await calculate(eslint, join(folder, 'index.js'))) ?? {};
      configs.set(folder, fallback);
      for (const file of sources) {
        // ESLint has no configuration for a language that it does not lint, so a JavaScript neighbour stands in.
        configs.set(
          file,
          (await calculate(eslint, file)) ?? (await calculate(eslint, `${file}.js`)) ?? fallback,
        );
      }
    } catch (error) {
      failures.push(
        outcomeOf(path, 'failed', 'config', check.brokenEslintConfig(describeConfigError(error))),
      );
    }
  }
  return { configs, failures };
}

/** The rules ignore an invalid setting, so a mistyped one would go unnoticed. */
export function listSettingMistakes(configs: EslintConfigs['configs'], model: Model, texts: Texts): string[] {
  const distinct = new Set(Array.from(configs.values(), ({ settings }) => JSON.stringify(settings ?? {})));
  const mistakes = [...distinct].flatMap((json) => model.validateSettings(JSON.parse(json)));
  return [...new Set(mistakes.map((text) => texts.check.ignoredSetting(text[languageOf(texts.language)])))];
}

async function calculate(eslint: ESLint, file: string): Promise<HostConfig | undefined> {
  const config = (await eslint.calculateConfigForFile(file)) as Linter.Config | undefined;
  if (!config) return undefined;
  const rules = Object.entries(config.rules ?? {}).filter(([name]) => name.startsWith('lockproof/'));
  return { settings: { ...(config.settings?.lockproof as object) }, rules: Object.fromEntries(rules) };
}

function groupByConfig(files: readonly string[]): Map<ConfigFile, string[]> {
  const byFolder = new Map<string, ConfigFile | null>();
  const findNearest = (folder: string): ConfigFile | null => {
    if (!byFolder.has(folder)) {
      const outer = folder === dirname(folder) ? null : findNearest(dirname(folder));
      byFolder.set(folder, findOverride(folder, outer) ?? outer);
    }
    return byFolder.get(folder) ?? null;
  };
  const groups = new Map<ConfigFile, string[]>();
  for (const file of files) {
    const config = findNearest(dirname(file));
    if (!config?.usesLockproof) continue;
    if (!groups.has(config)) groups.set(config, []);
    groups.get(config)?.push(file);
  }
  return groups;
}

/** A flat configuration replaces the outer one. ESLint itself merges nested `.eslintrc` files into the outer one. */
function findOverride(folder: string, outer: ConfigFile | null): ConfigFile | null {
  const flat = findEslintConfig(folder, 'flat');
  if (flat) return { path: flat, kind: 'flat', usesLockproof: usesLockproof(flat) };
  const path = outer ? undefined : findEslintConfig(folder, 'eslintrc');
  return path && usesLockproof(path) && readsEslintrc(folder)
    ? { path, kind: 'eslintrc', usesLockproof: true }
    : null;
}

/**
 * Heuristic: loading a configuration runs its code and can take seconds, so it is loaded only if it names Lockproof, directly or
 * through a local module or a shared configuration package.
 */
function usesLockproof(path: string, visited = new Set<string>()): boolean {
  if (visited.has(path)) return false;
  visited.add(path);
  const text = readOrEmpty(path);
  if (text.includes(basename(path) === 'package.json' ? PLUGIN : 'lockproof')) return true;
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
