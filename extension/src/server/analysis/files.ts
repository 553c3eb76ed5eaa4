/** Lists the files of a workspace scan: those that `lockproof check` finds in the window's folders. */
import {
  canonicalPath,
  compilePatterns,
  decode,
  isIgnored,
  isInstalledFolder,
  isTracked,
  languageOfFile,
} from 'eslint-plugin-lockproof/project';
import { CLI_TEXTS, Discovery } from '../cli.ts';
import { uriOf } from '../folders.ts';
import type { Projects } from './projects.ts';
import type { Scope } from './types.ts';

const MODEL = {
  canonicalPath,
  compilePatterns,
  decode,
  isIgnored,
  isInstalledFolder,
  isTracked,
  languageOfFile,
};

/** Returns sorted URIs. They include the folders that cannot be read, so that the scan lists those as not checked. */
export function listFiles(_: Projects, { folders, language }: Pick<Scope, 'folders' | 'language'>): string[] {
  const discovery = new Discovery(MODEL, () => false, CLI_TEXTS[language]);
  for (const { path } of folders) discovery.add(path);
  const unreadable = discovery.outcomes.filter(({ status }) => status === 'failed').map(({ path }) => path);
  return [...discovery.files.keys(), ...unreadable].sort().map((path) => uriOf(path, folders));
}
