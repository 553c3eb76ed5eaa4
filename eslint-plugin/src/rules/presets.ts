/** What `recommended`, `strict` and `all` turn on. */
import { collectOptions, type RuleOptions } from './define-rule.js';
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
export function resolveRule({ name }: { name: string }, layers: readonly RuleEntries[]): RuleSetting {
  let severity: RuleSetting['severity'];
  const options = {};
  for (const entries of layers) {
    const entry = entries[RULE_PREFIX + name] ?? entries[name];
    if (entry === undefined) continue;
    const [level, given] = Array.isArray(entry) ? (entry as unknown[]) : [entry];
    severity = SEVERITIES[String(level)] ?? severity;
    if (isObject(given)) Object.assign(options, given);
  }
  return { severity, options };
}
