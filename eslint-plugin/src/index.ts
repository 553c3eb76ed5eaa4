/** The plugin object: meta, rules, configs. */
import type { ESLint, Linter, Rule, SourceCode } from 'eslint';
import type { FileLocks } from './locks/pairing.ts';
import { lockBehind, locksIn, partsBehind, partsOfKey, raceBehind } from './eslint/reports.ts';
import { listCiRules, IS_CI } from './eslint/ci-preset.ts';
import { createRuleModule } from './eslint/rule-module.ts';
import { splitMessage } from './eslint/advice.ts';
import { typescriptParser } from './eslint/typescript-parser.ts';
import { luaLanguage } from './frontends/lua/language.ts';
import type { LockOutline, LockParts, LockStep } from './locks/outline-steps.ts';
import { RULE_PREFIX } from './rules/prefix.ts';
import { presetRules, presetSettings } from './rules/presets.ts';
import type { LockRace, RaceCost, RaceDeed, RaceStep } from './locks/race-diagram.ts';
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
  /** For editors: the lock that a message is about. `sourceCode` is what `linter.getSourceCode()` returns after the lint. */
  lockBehind: (sourceCode: SourceCode, message: Linter.LintMessage) => LockOutline | null;
  /** Separates a message from its advice on fixing. */
  splitMessage: (text: string) => {
    message: string;
    byHand: { advice: string; reason: string; page: string } | null;
  };
  /** For editors: the race that a message warns of; null if it has none. */
  raceBehind: (sourceCode: SourceCode, message: Linter.LintMessage) => LockRace | null;
  /** For a cross-file fix: the lock behind a message, if one function acquires it and another releases it. */
  partsBehind: (sourceCode: SourceCode, message: Linter.LintMessage, filename: string) => LockParts | null;
  /** The other half of such a lock, from the file that `takenIn` names, after its lint. */
  partsOfKey: (sourceCode: SourceCode, pattern: string, filename: string) => LockParts | null;
  /** The locks of the file that was linted last, for `eslint-plugin-lockproof/map`. */
  locksIn: (sourceCode: SourceCode, messages: readonly Linter.LintMessage[]) => FileLocks | null;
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
  lockBehind,
  splitMessage,
  raceBehind,
  partsBehind,
  partsOfKey,
  locksIn: (sourceCode, messages) => locksIn(sourceCode, messages.filter(isError)),
};

/** Warnings, such as an ignored reply, do not make a lock unsafe. */
const isError = ({ ruleId }: Linter.LintMessage): boolean =>
  RULE_DEFINITIONS.find(({ name }) => RULE_PREFIX + name === ruleId)?.level !== 'warn';

export type { LockOutline, LockParts, LockRace, LockStep, RaceCost, RaceDeed, RaceStep };
export { plugin as default, plugin as 'module.exports' };
