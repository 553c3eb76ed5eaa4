/** Applies the comments and settings of a finding's former rules. ESLint itself knows only the rule that reports. */
import type { Rule } from 'eslint';
import type { Message, RuleDefinition } from '../rules/define-rule.ts';
import { readDirectives, type Comment } from '../rules/directives.ts';
import { formerRulesOf, movedFrom } from '../rules/former-rules.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { resolveRule } from '../rules/levels.ts';
import { fill, inLanguage } from '../support/text.ts';
import { openLintedFile, runningRulesOf } from './linted-file.ts';
import { once } from '../support/once.ts';

export const directivesOf = once(({ text, ast }: Rule.RuleContext['sourceCode']) =>
  readDirectives(text, ast.comments as Comment[], true),
);

export const allDirectivesOf = once(({ text, ast }: Rule.RuleContext['sourceCode']) =>
  readDirectives(text, ast.comments as Comment[]),
);

/** ESLint does not show a rule the levels of others. A rule that is missing among most of `recommended` was turned off. */
function isOffInEslint(name: string, running: ReadonlyMap<string, unknown>): boolean {
  const recommended = RULE_DEFINITIONS.filter(({ preset }) => preset === 'recommended');
  return (
    !running.has(name) && recommended.filter((rule) => running.has(rule.name)).length > recommended.length / 2
  );
}

/**
 * Returns true if a former rule disables the finding. For an `eslint-disable` comment, that rule reports it, or ESLint would call
 * the comment unused and remove it.
 */
export function deferToFormerRule(
  rule: RuleDefinition,
  context: Rule.RuleContext,
  message: Message,
): boolean {
  const { messageId, range, data } = message;
  const linted = formerRulesOf(messageId).length > 0 && openLintedFile(context);
  if (!linted) return false;
  const { sourceCode } = context;
  if (directivesOf(sourceCode).findDisabledRule(rule.name, message)) return true;

  const running = runningRulesOf(linted);
  const directives = allDirectivesOf(sourceCode);
  const disabled = directives.findDisabledRule(rule.name, message);
  if (disabled === rule.name) return false;
  if (disabled) {
    const { language } = linted.settings;
    running.get(disabled)?.report({
      loc: { start: sourceCode.getLocFromIndex(range[0]), end: sourceCode.getLocFromIndex(range[1]) },
      message: fill(rule.messages[messageId]?.[language] ?? '', inLanguage(data, language)),
    });
    return true;
  }
  const name = movedFrom(messageId);
  const layers = [linted.config.rules, directives.rules];
  if (!name || resolveRule(rule, layers).severity) return false;
  return resolveRule({ name }, layers).severity === 'off' || isOffInEslint(name, running);
}
