/** From the editor's settings to a configuration of ESLint. */
import type { Linter } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import type { Level } from '../../protocol/settings.js';
import type { Finding, RuleSettings } from './findings.js';

export interface RuleConfig {
  readonly config: Linter.Config;
  readonly severityOf: (rule: string) => Finding['severity'];
}

/**
 * The rules that are on, with their options, and how loud each is for the user.
 * @param withRepairs without them no tokens are needed
 */
export function configFor(settings: RuleSettings, withRepairs: boolean): RuleConfig {
  const levels = new Map<string, Finding['severity']>();
  const rules: Linter.RulesRecord = {};
  for (const [rule, { level, options }] of Object.entries(entriesOf(settings))) {
    if (level === 'off') continue;
    levels.set(rule, level);
    rules[rule] = ['error', ...options];
  }
  const { language, clients, wrappers, ignoreKeys, fixes, tests, eslint } = settings;
  const own = { clients, wrappers, ignoreKeys, fixes, tests };
  return {
    config: {
      plugins: { lockproof },
      linterOptions: { reportUnusedDisableDirectives: 'off' },
      settings: {
        lockproof: { ...own, ...eslint?.settings, language, ...(!withRepairs && { fixes: 'none' }) },
      },
      rules,
    },
    severityOf: (rule) => levels.get(rule) ?? 'error',
  };
}

interface Entry {
  readonly level: Level;
  readonly options: readonly unknown[];
}

function entriesOf({ config, rules, eslint }: RuleSettings): Record<string, Entry> {
  if (eslint) return mapValues(eslint.rules, toEntry);
  const entries = mapValues(lockproof.configs[config].rules ?? {}, toEntry);
  for (const [rule, level] of Object.entries(rules)) {
    if (rule.replace('lockproof/', '') in lockproof.rules) {
      entries[rule] = { level, options: entries[rule]?.options ?? [] };
    }
  }
  return entries;
}

const LEVELS: Readonly<Record<string, Level>> = { 0: 'off', 1: 'warning', 2: 'error', warn: 'warning' };

/** ESLint writes a rule as its level alone, or as a list of its level and its options. */
function toEntry(given: unknown): Entry {
  const [level, ...options] = Array.isArray(given) ? (given as unknown[]) : [given];
  return { level: LEVELS[String(level)] ?? (String(level) as Level), options };
}

const mapValues = <T, R>(object: Readonly<Record<string, T>>, map: (value: T) => R): Record<string, R> =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));
