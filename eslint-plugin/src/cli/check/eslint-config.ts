/** Reads `settings.lockproof` and the levels of our rules from the project's ESLint configuration. */
import { dirname, join } from 'node:path';
import { validateSettings, type HostConfig } from '../../api/index.ts';
import { languageOf } from '../../support/text.ts';
import { createConfigFinder, readLevels } from '../eslint-levels.ts';
import { createEslint, describeConfigError } from '../eslint.ts';
import type { Texts } from '../texts.ts';
import { outcomeOf, type FileOutcome } from './result.ts';

export interface EslintConfigs {
  /** By source file, and by the folder of each configuration file for the sources that were not listed. */
  readonly configs: ReadonlyMap<string, HostConfig>;
  readonly failures: readonly FileOutcome[];
}

export async function readEslintConfigs(files: readonly string[], { check }: Texts): Promise<EslintConfigs> {
  const configs = new Map<string, HostConfig>();
  const failures: FileOutcome[] = [];
  for (const [config, sources] of Map.groupBy(files, createConfigFinder())) {
    if (!config) continue;
    const { path, kind } = config;
    try {
      const folder = dirname(path);
      const eslint = await createEslint(folder, kind);
      if (!eslint) throw new Error(check.noEslint);
      const fallback = (await readLevels(eslint, join(folder, 'index.js'))) ?? {};
      configs.set(folder, fallback);
      for (const file of sources) configs.set(file, (await readLevels(eslint, file)) ?? fallback);
    } catch (error) {
      failures.push(
        outcomeOf(path, 'failed', 'config', check.brokenEslintConfig(describeConfigError(error))),
      );
    }
  }
  return { configs, failures };
}

/** The rules ignore an invalid setting, so a mistyped one would go unnoticed. */
export function listSettingMistakes(configs: EslintConfigs['configs'], texts: Texts): string[] {
  const distinct = new Set(Array.from(configs.values(), ({ settings }) => JSON.stringify(settings ?? {})));
  const mistakes = [...distinct].flatMap((json) => validateSettings(JSON.parse(json)));
  return [...new Set(mistakes.map((text) => texts.check.ignoredSetting(text[languageOf(texts.language)])))];
}
