/** The built plugin on a text, as a user runs it. */
import { join } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { ESLint, type Linter } from 'eslint';
import { plugin } from './plugin.ts';

export const root = join(import.meta.dirname, '../..');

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
