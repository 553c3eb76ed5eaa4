/** What `recommended`, `strict` and `all` turn on. */
import { collectOptions, type RuleOptions } from './define-rule.ts';
import { PRESETS, type Preset } from '../workspace/settings.ts';
import { RULE_DEFINITIONS } from './index.ts';
import { RULE_PREFIX } from './prefix.ts';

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
