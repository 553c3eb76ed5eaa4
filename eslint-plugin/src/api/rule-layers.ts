/** The order in which a preset, `lockproof.config.json` and a host's configuration set the rules. */
import { RULE_PREFIX } from '../rules/prefix.ts';
import { PRESETS, type Preset } from '../workspace/settings.ts';
import { resolveRule, UNSELECTED } from '../rules/levels.ts';
import { presetRules } from '../rules/presets.ts';
import type { Finding } from '../project/records/index.ts';
import { formerRulesOf, movedFrom } from '../rules/former-rules.ts';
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

/**
 * Adds a finding's former rules. It gets the level that the user chose for the rule that it moved from, unless the user has also
 * chosen one for its present rule.
 *
 * @param layers those of {@link layerRules}, and any stronger ones
 * @returns no item if that level is `off`
 */
export function applyFormerRules<Item extends { finding: Pick<Finding, 'messageId' | 'rule' | 'severity'> }>(
  item: Item,
  layers: readonly RuleEntries[],
): Item[] {
  const { rule, messageId } = item.finding;
  const formerRules = formerRulesOf(messageId).map((name) => RULE_PREFIX + name);
  if (formerRules.length === 0) return [item];
  const [, ...chosen] = layers.filter((layer) => !Object.values(layer).includes(UNSELECTED));
  const former = movedFrom(messageId);
  const inherits = former && !resolveRule({ name: rule.slice(RULE_PREFIX.length) }, chosen).severity;
  const severity =
    (inherits ? resolveRule({ name: former }, chosen).severity : null) ?? item.finding.severity;
  return severity === 'off' ? [] : [{ ...item, finding: { ...item.finding, severity, formerRules } }];
}
