/** What the editor's window says about a document: where it lies, which settings it has, whether it needs a lint at all. */
import { namesIn, mayContainLock } from 'eslint-plugin-lockproof/gate';
import { DIALECTS, OTHER_LANGUAGES } from '../protocol/languages.js';
import type { Settings } from '../protocol/settings.js';
import { placeOf, type Folder, type Place } from './folders.js';
import type { EslintLevels, LintText } from './linter/findings.js';
import { textsIn, type Language } from './texts.js';

export interface Workspace {
  readonly folders: readonly Folder[];
  readonly language: Language;
  readonly settingsOf: (folder: Folder | undefined) => Promise<Settings>;
  /** The levels of the workspace's own ESLint; null where it does not know our rules, or may not be run. */
  readonly eslintLevelsOf: (place: Place) => Promise<EslintLevels | null>;
}

export interface Text {
  readonly uri: string;
  readonly languageId: string;
  readonly text: string;
}

export type Decision =
  | { readonly kind: 'lint'; readonly input: LintText }
  /** Nothing in the text may speak of a lock. */
  | { readonly kind: 'clean' }
  | { readonly kind: 'skip'; readonly reason: string };

/** Most texts end here, within microseconds. */
export async function decide(workspace: Workspace, { uri, languageId, text }: Text): Promise<Decision> {
  const { folders, language } = workspace;
  const texts = textsIn(language);
  const dialect = DIALECTS[languageId];
  if (!dialect) return { kind: 'clean' };
  const place = placeOf(uri, languageId, folders);
  const settings = await workspace.settingsOf(place.folder);
  if (!settings.enable || OTHER_LANGUAGES.some((name) => name === dialect && !settings[name]))
    return { kind: 'skip', reason: texts.switchedOff };
  if (text.length > settings.maxFileSizeKb * 1024)
    return { kind: 'skip', reason: texts.tooLarge(settings.maxFileSizeKb) };
  if (!mayContainLock(text, namesOf(settings))) return { kind: 'clean' };
  const eslint = settings.useEslintConfig ? await workspace.eslintLevelsOf(place) : null;
  if (eslint && Object.keys(eslint.rules).length === 0)
    return { kind: 'skip', reason: texts.ignoredByEslint };
  const { config, rules, clients, wrappers, ignoreKeys, fixes, tests } = settings;
  const ruleSettings = { config, rules, clients, wrappers, ignoreKeys, fixes, tests, language, eslint };
  const { filename, root } = place;
  return { kind: 'lint', input: { text, dialect, filename, root, rules: ruleSettings } };
}

function namesOf({ clients, wrappers }: Settings): string[] {
  const named = Object.values(wrappers).flatMap((each) =>
    each.flatMap((wrapper) => {
      const name = typeof wrapper === 'string' ? wrapper : 'name' in wrapper && wrapper.name;
      return typeof name === 'string' && name !== '' ? [{ name }] : [];
    }),
  );
  return namesIn({ clients, wrappers: named });
}
