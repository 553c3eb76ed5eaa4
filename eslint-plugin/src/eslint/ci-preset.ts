/** The preset `ci`: the rules that `lockproof check` runs, as errors, because `check` also fails on a warning. */
import { join } from 'node:path';
import type { Linter } from 'eslint';
import { buildConfigSchema } from '../rules/config-schema.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { RULE_PREFIX } from '../rules/prefix.ts';
import { resolveRule } from '../rules/levels.ts';
import { presetRules } from '../rules/presets.ts';
import { CONFIG_FILE, NO_CONFIG, type ProjectConfig } from '../workspace/config.ts';
import { ConfigError, recoverFrom } from '../workspace/errors.ts';
import { Workspace } from '../workspace/workspace.ts';

/** A shared setting of ESLint. It makes the rules skip generated files, as `check` does, and follow every module to the locks that import it. */
export const IS_CI = 'lockproof/ci';

/** A rule cannot turn itself on, so the preset follows the `lockproof.config.json` of the folder where ESLint starts. */
export function listCiRules(folder: string): Linter.RulesRecord {
  const { preset, rules } = readConfigOf(folder);
  const defaults = presetRules(preset);
  return Object.fromEntries(
    RULE_DEFINITIONS.flatMap((rule): [string, Linter.RuleEntry][] => {
      // The rules apply the file's options and its "off" themselves, for each linted file.
      const chosen = resolveRule(rule, [rules]).severity ?? 'off';
      const { severity = chosen, options } = resolveRule(rule, [defaults]);
      // No preset makes `check` fail on an undecided lock. Only the rule's own entry does.
      if ((rule.checkVerdicts ? chosen : severity) === 'off') return [];
      return [[RULE_PREFIX + rule.name, Object.keys(options).length > 0 ? ['error', options] : 'error']];
    }),
  );
}

/** The rules report an invalid file as soon as they run. */
const readConfigOf = (folder: string): ProjectConfig =>
  recoverFrom(ConfigError, NO_CONFIG, () =>
    new Workspace(folder, buildConfigSchema).configOf(join(folder, CONFIG_FILE)),
  );
