/** The built plugin on a file of a package in another language, as a user runs it. */
import { extname, join } from 'node:path';
import { Linter } from 'eslint';
import { projectForTest } from '../../support/project.ts';
import { plugin } from '../plugin.ts';

export interface Options {
  preset?: 'recommended' | 'strict';
  language?: 'en' | 'zh-CN';
  /** The texts of other files, by their paths. */
  beside?: Readonly<Record<string, string>>;
}

/** @param file the path of the text within the package */
export function lintPackage(
  parser: Linter.Parser,
  file: string,
  text: string,
  { preset = 'recommended', language = 'en', beside = {} }: Options,
): Linter.LintMessage[] {
  const { folder } = projectForTest({ ...beside, [file]: text });
  const files = [`**/*${extname(file)}`];
  const config: Linter.Config = {
    files,
    languageOptions: { parser },
    settings: { lockproof: { language } },
  };
  return new Linter({ cwd: folder, configType: 'flat' }).verify(
    text,
    [{ ...plugin.configs[preset], files }, config],
    {
      filename: join(folder, file),
    },
  );
}

/** Each finding as the code that it begins at, up to the arguments of a call, and its rule. */
export function shown(text: string, messages: readonly Linter.LintMessage[]): string[] {
  const lines = text.split('\n');
  return messages.map(({ line, column, ruleId, message }) => {
    const code = (lines[line - 1]?.slice(column - 1) ?? '').replace('opsForValue().', '');
    return ruleId ? `${code.split('(')[0] ?? ''}: ${ruleId.replace('lockproof/', '')}` : message;
  });
}
