/** What `recommended`, `strict` and `all` turn on. */
import { collectOptions, PRESETS, type Preset, type RuleOptions } from './define-rule.js';
import { RULE_DEFINITIONS } from './index.js';

type Level = 'error' | 'warn';

export const RULE_PREFIX = 'lockproof/';

/** Returns entries in ESLint's format. */
export const presetRules = (preset: Preset): Record<string, Level | [Level, RuleOptions]> =>
  Object.fromEntries(
    RULE_DEFINITIONS.filter((rule) => PRESETS.indexOf(rule.preset) <= PRESETS.indexOf(preset)).map((rule) => {
      const isStrict = preset !== 'recommended';
      const level = (isStrict ? rule.strictLevel : null) ?? rule.level ?? 'error';
      const options = collectOptions(rule, isStrict ? 'strict' : 'recommended');
      return [RULE_PREFIX + rule.name, Object.keys(options).length > 0 ? [level, options] : level];
    }),
  );

export const presetSettings = (preset: Preset): { minConfidence: 'likely' } | null =>
  preset === 'recommended' ? null : { minConfidence: 'likely' };
