import type { RuleDefinition } from './define-rule.ts';
import { RULE_DEFINITIONS } from './index.ts';

const idsOf = ({ messages }: RuleDefinition): string[] => Object.keys(messages);

/** The message ids that only disabled rules have. The engine leaves out their checkers and replays. */
export function listUnreportedIds(isOn: (rule: RuleDefinition) => boolean): Set<string> {
  const reported = new Set(RULE_DEFINITIONS.filter(isOn).flatMap(idsOf));
  return new Set(RULE_DEFINITIONS.flatMap(idsOf).filter((id) => !reported.has(id)));
}
