/** The built plugin on a file of a package in another language, as a user runs it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, extname, join } from 'node:path';
import { Linter } from 'eslint';
import { onTestFinished } from 'vitest';
import { plugin } from '../plugin.ts';

export interface Options {
  preset?: 'recommended' | 'strict';
  language?: 'en' | 'zh-CN';
  /** The texts of other files, by their paths. */
  beside?: Readonly<Record<string, string>>;
}

/** Writes files into a folder that lasts for one test. */
export function writeProject(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-package-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** @param file the path of the text within the package */
export function lintPackage(
  parser: Linter.Parser,
  file: string,
  text: string,
  { preset = 'recommended', language = 'en', beside = {} }: Options,
): Linter.LintMessage[] {
  const folder = writeProject({ ...beside, [file]: text });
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
