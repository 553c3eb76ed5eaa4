/** What `recommended`, `strict` and `all` turn on. */
import { collectOptions, type RuleDefinition, type RuleOptions } from './define-rule.js';
import { PRESETS, type Preset } from '../workspace/settings.js';
import { RULE_DEFINITIONS } from './index.js';
import type { RuleEntries } from '../workspace/config.js';
import { isObject } from '../workspace/json.js';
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

interface RuleSetting {
  /** Undefined if no layer names the rule. */
  readonly severity: 'error' | 'warning' | 'off' | undefined;
  readonly options: RuleOptions;
}

/** Turns off a rule that `--rule` leaves out. Unlike `off`, it is no setting of the user's. */
export const UNSELECTED = 'unselected';

const SEVERITIES: Readonly<Record<string, RuleSetting['severity']>> = {
  0: 'off',
  1: 'warning',
  2: 'error',
  off: 'off',
  [UNSELECTED]: 'off',
  warn: 'warning',
  error: 'error',
};

/** Later layers win. */
export const resolveRule = (
  { name }: Pick<RuleDefinition, 'name'>,
  layers: readonly RuleEntries[],
): RuleSetting =>
  layers.reduce<RuleSetting>(
    (setting, entries) => {
      const entry = entries[RULE_PREFIX + name] ?? entries[name];
      if (entry === undefined) return setting;
      const [level, options] = Array.isArray(entry) ? (entry as unknown[]) : [entry];
      return {
        severity: SEVERITIES[String(level)] ?? setting.severity,
        options: isObject(options) ? { ...setting.options, ...(options as RuleOptions) } : setting.options,
      };
    },
    { severity: undefined, options: {} },
  );
