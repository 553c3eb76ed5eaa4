/** Adapts a rule definition to ESLint. */
import type { Rule } from 'eslint';
import { SUGGESTIONS } from '../fixes/texts/titles.ts';
import { optionsSchema } from '../rules/config-schema.ts';
import { collectOptions, type RuleDefinition } from '../rules/define-rule.ts';
import { pageOf } from '../support/page.ts';
import { localize } from '../support/text.ts';
import { ADVICE, SHARED_MESSAGES } from './descriptors.ts';
import { createListeners } from './listeners.ts';

export function createRuleModule(rule: RuleDefinition): Rule.RuleModule {
  const messages = Object.entries(rule.messages).map(([id, { en }]) => [id, en + ADVICE] as const);
  // ESLint knows three of these fields; the rule tables and the editor read the others.
  const docs = {
    description: rule.description.en,
    descriptionZh: rule.description.zh,
    config: rule.preset,
    fix: rule.fix,
    level: rule.level ?? 'error',
    recommended: rule.preset === 'recommended',
    url: pageOf(rule.name, 'en'),
  };
  return {
    meta: {
      type: 'problem',
      docs,
      ...(rule.fix !== 'none' && { fixable: 'code' }),
      hasSuggestions: rule.fix !== 'none',
      schema: rule.options ? [optionsSchema(rule) as object] : [],
      defaultOptions: rule.options ? [collectOptions(rule, 'default')] : [],
      messages: {
        ...Object.fromEntries(messages),
        ...localize(SHARED_MESSAGES, 'en'),
        ...localize(SUGGESTIONS, 'en'),
      },
    },
    create: (context) => createListeners(rule, context),
  };
}
