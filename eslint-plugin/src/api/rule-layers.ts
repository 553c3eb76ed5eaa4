/** The order in which a preset, `lockproof.config.json` and a host's configuration set the rules. */
import { PRESETS, type Preset } from '../workspace/settings.ts';
import { resolveRule, UNSELECTED } from '../rules/levels.ts';
import { presetRules } from '../rules/presets.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import type { RuleEntries } from '../workspace/config.ts';

/** ESLint does not say who set a level, so one that a preset has counts as a default and not as the user's choice. */
function withoutDefaults(hosted: RuleEntries): RuleEntries {
  const presets = PRESETS.map(presetRules);
  const chosen = RULE_DEFINITIONS.flatMap((rule): [string, string][] => {
    const { severity } = resolveRule(rule, [hosted]);
    const isDefault = presets.some((preset) => resolveRule(rule, [preset]).severity === severity);
    return severity === undefined || isDefault
      ? []
      : [[rule.name, severity === 'warning' ? 'warn' : severity]];
  });
  return Object.fromEntries(chosen);
}

/** Weakest first. @param only the rules to run, at the level that they have in `all` unless a layer gives another */
export function layerRules(
  preset: Preset,
  configured: RuleEntries,
  hosted: RuleEntries,
  only?: readonly string[],
): RuleEntries[] {
  // The host's entry is complete, so a preset's options must not show through it.
  const layers = [
    { ...(only && presetRules('all')), ...presetRules(preset), ...hosted },
    configured,
    withoutDefaults(hosted),
  ];
  const others = RULE_DEFINITIONS.filter(({ name }) => only?.includes(name) === false);
  return [...layers, Object.fromEntries(others.map(({ name }) => [name, UNSELECTED]))];
}
