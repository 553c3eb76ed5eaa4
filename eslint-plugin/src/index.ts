/** The plugin object: meta, rules, configs. */
import type { ESLint, Linter, Rule } from 'eslint';
import { listCiRules, IS_CI } from './eslint/ci-preset.ts';
import { createRuleModule } from './eslint/rule-module.ts';
import { typescriptParser } from './eslint/typescript-parser.ts';
import { luaLanguage } from './frontends/lua/language.ts';
import { RULE_PREFIX } from './rules/prefix.ts';
import { presetRules, presetSettings } from './rules/presets.ts';
import { RULE_DEFINITIONS } from './rules/index.ts';
import { NAME, VERSION } from './support/version.ts';

type ConfigName = 'recommended' | 'ci' | 'strict' | 'all';

function presetConfig(name: ConfigName): { rules: Linter.RulesRecord; settings?: Record<string, unknown> } {
  if (name === 'ci') return { rules: listCiRules(process.cwd()), settings: { [IS_CI]: true } };
  const lockproof = presetSettings(name);
  return { rules: presetRules(name), ...(lockproof && { settings: { lockproof } }) };
}

const config = (name: ConfigName): Linter.Config => ({
  name: `lockproof/${name}`,
  plugins: {
    get lockproof(): ESLint.Plugin {
      return plugin;
    },
  },
  ...presetConfig(name),
});

/** For `.eslintrc` files. */
const legacy = (name: ConfigName): Linter.LegacyConfig => ({ plugins: ['lockproof'], ...presetConfig(name) });

/** Refers only to the types of `eslint`, which the user's project has. */
interface Plugin {
  meta: { name: string; version: string; namespace: string };
  rules: Record<string, Rule.RuleModule>;
  configs: Record<ConfigName | 'lua' | 'typescript', Linter.Config> &
    Record<`legacy-${ConfigName}`, Linter.LegacyConfig>;
  languages: Languages;
}

type Languages = NonNullable<ESLint.Plugin['languages']>;

const plugin: Plugin = {
  meta: { name: NAME, version: VERSION, namespace: 'lockproof' },
  rules: Object.fromEntries(RULE_DEFINITIONS.map((rule) => [rule.name, createRuleModule(rule)])),
  configs: {
    recommended: config('recommended'),
    strict: config('strict'),
    all: config('all'),
    'legacy-recommended': legacy('recommended'),
    'legacy-strict': legacy('strict'),
    'legacy-all': legacy('all'),
    // Getters, because this preset reads a file.
    get ci() {
      return config('ci');
    },
    get 'legacy-ci'() {
      return legacy('ci');
    },
    // The presets name no parser and no files, so that they leave those of a project alone.
    typescript: {
      name: 'lockproof/typescript',
      files: ['**/*.ts', '**/*.tsx', '**/*.mts', '**/*.cts'],
      languageOptions: { parser: typescriptParser },
    },
    lua: {
      ...config('recommended'),
      name: 'lockproof/lua',
      files: ['**/*.lua'],
      language: 'lockproof/lua',
      rules: Object.fromEntries(
        RULE_DEFINITIONS.filter(({ checkLua }) => checkLua).map(
          ({ name, level }) => [RULE_PREFIX + name, level ?? 'error'] as const,
        ),
      ),
    },
  },
  // ESLint's type for a language requires members that it never calls.
  languages: { lua: luaLanguage as unknown as Languages[string] },
};

export { plugin as default, plugin as 'module.exports' };
