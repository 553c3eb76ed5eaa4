/** The JSON schema of `lockproof.config.json`. The build writes it to `dist/config.schema.json`. */
import { collectOptions, type RuleDefinition } from './define-rule.ts';
import { PRESETS } from '../workspace/settings.ts';
import { RULE_DEFINITIONS } from './index.ts';
import type { Text } from '../support/text.ts';
import { validate, type Schema } from '../workspace/validate.ts';
import { RULE_PREFIX } from './prefix.ts';

const object = (properties: Readonly<Record<string, Schema>>): Schema => ({
  type: 'object',
  additionalProperties: false,
  properties,
});

const NAME: Schema = { type: 'string', minLength: 1 };
const NAMES: Schema = { type: 'array', items: NAME };
const POSITION: Schema = { type: 'integer', minimum: 0 };
const LEVEL: Schema = { enum: ['off', 'warn', 'error', 0, 1, 2] };
const WRAPPERS: Schema = {
  type: 'array',
  items: { anyOf: [NAME, { ...object({ name: NAME, key: POSITION, token: POSITION }), required: ['name'] }] },
};

const SETTINGS: Readonly<Record<string, Schema>> = {
  minConfidence: { enum: ['confirmed', 'likely'], description: 'The least certain locks to report.' },
  lockKeys: { ...NAMES, description: 'Parts of keys that are locks.' },
  ignoreKeys: { ...NAMES, description: 'Parts of keys that are not checked.' },
  clients: { ...NAMES, description: 'Further expressions to treat as Redis clients.' },
  wrappers: {
    ...object({ acquire: WRAPPERS, release: WRAPPERS, renew: WRAPPERS }),
    description: 'Functions of a lock helper whose source is not in the project.',
  },
  fixes: { enum: ['safe', 'suggest-only', 'none'], description: 'Which edits to offer.' },
  language: { enum: ['en', 'zh-CN'], description: 'The language of messages.' },
  imports: { type: 'boolean', description: 'Follow imports and look for the other half of a lock.' },
  tests: { type: 'boolean', description: 'Check test files too.' },
  cache: { type: 'boolean', description: 'Store results between runs.' },
};

/** Lists the mistakes in a `settings.lockproof` object. */
export const validateSettings = (settings: unknown): Text[] => [...validate(settings, object(SETTINGS))];

export const optionsSchema = (rule: RuleDefinition): Schema => object(collectOptions(rule, 'schema'));

function ruleSchemas(rule: RuleDefinition): [string, Schema][] {
  const entry: Schema = {
    description: rule.description.en,
    anyOf: [LEVEL, { type: 'array', items: [LEVEL, optionsSchema(rule)] }],
  };
  return [rule.name, RULE_PREFIX + rule.name].map((name) => [name, entry]);
}

export const buildConfigSchema = (): Schema => ({
  $schema: 'http://json-schema.org/draft-07/schema#',
  ...object({
    $schema: NAME,
    preset: { enum: PRESETS, description: 'The set of rules to start from.' },
    rules: {
      ...object(Object.fromEntries(RULE_DEFINITIONS.flatMap(ruleSchemas))),
      description: 'Levels and options of single rules.',
    },
    exclude: {
      ...NAMES,
      description: 'Files not to report on, as .gitignore patterns relative to this file.',
    },
    baseline: { ...NAME, description: 'The file of accepted findings, relative to this file.' },
    ...SETTINGS,
  }),
});
