/** Heuristic: reads single settings of the project's formatter and linter from their text, which may be code that must not be run. */
import type { SourceFile } from '../../../semantic/sources.ts';
import { foldersAbove, join } from '../../../workspace/files.ts';

const FORMATTER_FILE = /^(?:\.prettierrc(?:\.\w+)?|prettier\.config\.\w+|biome\.jsonc?|\.oxfmtrc\.jsonc?)$/;
const LINTER_FILE = /^(?:\.(?:es|ox)lintrc(?:\.\w+)?|eslint\.config\.\w+|biome\.jsonc?)$/;

/** The default of Prettier, of Biome and of ESLint's `max-len`. */
export const DEFAULT_WIDTH = 80;

/** The files with such a name in the file's repository, nearest first. */
function readSettings({ path, project: { files } }: SourceFile, name: RegExp): string[] {
  const texts: string[] = [];
  for (const folder of foldersAbove(path)) {
    texts.push(...files.listFolder(folder, name).map((one) => files.readText(join(folder, one)) ?? ''));
    if (files.exists(join(folder, '.git'))) break;
  }
  return texts;
}

/** The first setting that turns a rule on, such as `'error'` or `['warn', 'all']`. It may be meant for other files only. */
function findLintRule(file: SourceFile, ...names: string[]): string | undefined {
  const setting = new RegExp(String.raw`\b(?:${names.join('|')})['"]?\s*:\s*(\[[^\]]*|\{[^}]*|[^,\n]*)`, 'g');
  return readSettings(file, LINTER_FILE)
    .flatMap((text) => [...text.matchAll(setting)].map(([, value = '']) => value))
    .find((value) => !/^\W*(?:level\W+)?(?:off|0)\b/.test(value));
}

export function requiresBraces(file: SourceFile): boolean {
  const setting = findLintRule(file, 'curly', 'useBlockStatements');
  return setting !== undefined && !setting.includes('multi');
}

export function forbidsConsoleWarn(file: SourceFile): boolean {
  const setting = findLintRule(file, 'no-console', 'noConsole');
  return setting !== undefined && !/allow[^\]]*warn/.test(setting);
}

export const readTrailingComma = (file: SourceFile): string | undefined =>
  /trailingCommas?\W+(all|es5|none)/.exec(readSettings(file, FORMATTER_FILE)[0] ?? '')?.[1];

/** Null if the project sets none, or only names a shared preset. */
export function readConfiguredWidth(file: SourceFile): number | null {
  const [formatter = ''] = readSettings(file, FORMATTER_FILE);
  const limit = findLintRule(file, 'max-len');
  const width =
    /(?:print|line)Width['"]?\s*[:=]\s*(\d+)/.exec(formatter) ??
    /^max_line_length\s*=\s*(\d+)/m.exec(readSettings(file, /^\.editorconfig$/).join('\n'));
  if (width) return Number(width[1]);
  if (/[qQ]uote|semi|tab|indent|Comma|^\{\s*\}/.test(formatter)) return DEFAULT_WIDTH;
  return limit === undefined ? null : Number(/\d{2,}/.exec(limit)?.[0] ?? DEFAULT_WIDTH);
}
