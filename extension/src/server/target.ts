/** Combines the editor's settings and the ESLint configuration into the scope in which a file is analysed. */
import { parse } from 'node:path';
import type { EslintLevels } from './cli.ts';
import { isInstalled, languageOfFile, needsFrontend } from '../protocol/languages.ts';
import { withoutPrefix } from '../protocol/names.ts';
import type { Settings } from '../protocol/settings.ts';
import type { Scope, Target } from './analysis/types.ts';
import { folderOf, isUntitled } from './folders.ts';
import { changedSettings } from './settings.ts';
import type { Window } from './window.ts';

/** The settings that have the same name and meaning in `lockproof.config.json`. */
const SHARED: ReadonlySet<string> = new Set<keyof Settings>([
  'clients',
  'ignoreKeys',
  'lockKeys',
  'tests',
  'wrappers',
]);

/** @param isExact false accepts the ESLint levels of a nearby file, which saves starting ESLint */
export async function resolveTarget(
  window: Window,
  path: string,
  isExact = true,
): Promise<Target | { skipped: string }> {
  const { folders, language, isTrusted, texts } = window;
  const root = folderOf(path, folders)?.path ?? parse(path).root;
  const settings = await window.settingsOf(path);
  const fileLanguage = languageOfFile(path);
  if (!settings.enable || (needsFrontend(fileLanguage) && !settings[fileLanguage]))
    return { skipped: texts.switchedOff };
  if (isInstalled(path.slice(root.length))) return { skipped: texts.installedPackage };
  const eslint = settings.useEslintConfig ? await window.eslintLevelsOf(path, isExact) : null;
  if (eslint === 'ignored') return { skipped: texts.ignoredByEslint };
  return {
    path,
    scope: {
      folders: isUntitled(path) ? [] : folders,
      language,
      isTrusted,
      ...configure(settings, eslint),
    },
  };
}

/** Settings at their defaults are left out, so that they do not override `lockproof.config.json`. */
function configure(
  settings: Settings,
  eslint: EslintLevels | null,
): Omit<Scope, 'folders' | 'isTrusted' | 'language'> {
  const changed = changedSettings(settings);
  const shared = Object.entries(changed).filter(([name]) => SHARED.has(name));
  const onlyListedRules = eslint?.isLinted ?? false;
  const levels = onlyListedRules ? {} : settings.rules;
  // An entry without the prefix changes the level, and keeps the preset's options.
  const rules = Object.entries(levels).map(
    ([rule, level]) => [withoutPrefix(rule), level === 'off' || level === 'error' ? level : 'warn'] as const,
  );
  return {
    preset: onlyListedRules ? undefined : changed.config,
    // The preselected fix must run without an install.
    settings: { ...Object.fromEntries(shared), ...eslint?.settings, addsRuntime: false },
    rules: { ...eslint?.rules, ...Object.fromEntries(rules) },
    onlyListedRules,
    levels,
  };
}
