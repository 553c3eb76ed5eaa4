/** What `recommended`, `strict` and `all` turn on. */
import { collectOptions, type RuleOptions } from './define-rule.js';
import { PRESETS, type Preset } from '../workspace/settings.js';
import { RULE_DEFINITIONS } from './index.js';
import { RULE_PREFIX } from './prefix.js';

type Level = 'error' | 'warn';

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
