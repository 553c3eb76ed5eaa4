/** Lists the files of a workspace scan: those that `lockproof check` finds in the window's folders. */
import { CLI_TEXTS, Discovery } from '../cli.ts';
import { uriOf } from '../folders.ts';
import type { Projects } from './projects.ts';
import type { Scope } from './types.ts';

/** Returns sorted URIs. They include the folders that cannot be read, so that the scan lists those as not checked. */
export function listFiles(_: Projects, { folders, language }: Pick<Scope, 'folders' | 'language'>): string[] {
  const discovery = new Discovery(() => false, CLI_TEXTS[language]);
  for (const { path } of folders) discovery.add(path);
  const unreadable = discovery.outcomes.filter(({ status }) => status === 'failed').map(({ path }) => path);
  return [...discovery.files.keys(), ...unreadable].sort().map((path) => uriOf(path, folders));
}
