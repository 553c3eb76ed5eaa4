/** Runs the plugin in ESLint: on a text, on one file of a new project, or on a folder. */
import tsParser from '@typescript-eslint/parser';
import { ESLint, Linter, type Rule } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { projectForTest, root, type Files } from '../project.ts';

export { plugin };

/** A rule of the plugin by its name. */
export function ruleNamed(name: string): Rule.RuleModule {
  const rule = plugin.rules[name];
  if (!rule) throw new Error(`no rule ${name}`);
  return rule;
}

/** `no-blind-release/blindDelete`; what is no report of a rule (a parse error, say) shows its text. */
export const nameOf = ({ ruleId, messageId, message }: Linter.LintMessage): string =>
  ruleId?.startsWith('lockproof/') && messageId
    ? `${ruleId.slice('lockproof/'.length)}/${messageId}`
    : message;

export interface LintOptions {
  config?: 'recommended' | 'ci' | 'strict' | 'all';
  /** Overrides the preset's rules. */
  rules?: Linter.RulesRecord;
  fix?: boolean;
  /** The project's folder, by default this repository. */
  cwd?: string;
  settings?: Record<string, unknown>;
  /** A TypeScript program that holds the file: brings type information. */
  program?: unknown;
}

/** Lints a JavaScript or TypeScript text as if it were the file at this path. */
export async function lint(
  text: string,
  filePath: string,
  options: LintOptions = {},
): Promise<ESLint.LintResult> {
  const files = ['**/*.{ts,tsx,mts,cts,js,mjs,cjs,jsx}'];
  const rules = plugin.configs[options.config ?? 'recommended'];
  const eslint = new ESLint({
    cwd: options.cwd ?? root,
    overrideConfigFile: true,
    ignore: false,
    fix: options.fix ?? false,
    overrideConfig: [
      {
        files,
        languageOptions: {
          parser: tsParser,
          parserOptions: {
            ecmaFeatures: { jsx: true },
            ...(options.program ? { programs: [options.program] } : {}),
          },
        },
        settings: { lockproof: { tests: true, ...options.settings } },
      },
      { ...rules, files },
      { files, rules: options.rules ?? {} },
    ],
  });
  const [result] = await eslint.lintText(text, { filePath });
  if (!result) throw new Error(`${filePath} was not linted`);
  return result;
}

/** Lints one of these files, in a project that lasts for the test. */
export function lintInProject(files: Files, name: string, configs: Linter.Config[]): Linter.LintMessage[] {
  const { folder, at, read } = projectForTest(files);
  return new Linter({ cwd: folder }).verify(read(name), configs, { filename: at(name) });
}

/** Lints a folder with these configurations alone. With `fix`, it also writes the fixes. */
export async function lintFolder(
  cwd: string,
  configs: Linter.Config[],
  { pattern = '.', ...options }: ESLint.Options & { pattern?: string } = {},
): Promise<ESLint.LintResult[]> {
  const eslint = new ESLint({ cwd, overrideConfigFile: true, overrideConfig: configs, ...options });
  const results = await eslint.lintFiles(pattern);
  if (options.fix) await ESLint.outputFixes(results);
  return results;
}
