/** Reads a rule's level and options from the layers of its configuration. */
import type { RuleEntries } from '../workspace/config.ts';
import { isObject } from '../workspace/json.ts';
import { RULE_PREFIX } from './prefix.ts';

export type RuleOptions = Readonly<Record<string, number | boolean>>;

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
