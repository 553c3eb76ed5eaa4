/** What would still break a teammate's install or the team's build after the runtime has been installed. */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Explanation } from '../analysis/types.js';
import { linkTo, MAX_PLACES } from '../answers/explanations.js';
import { findDockerFaults, listLockFiles, readOrEmpty } from '../cli.js';
import { textsIn, type Language } from '../texts.js';
import type { Vendored } from './install.js';
import { listsRuntime } from './manager.js';
import { installTextsIn } from './texts.js';

/** VS Code cuts a message off after one line unless it has a button. */
export const linkToFile = (path: string, language: Language): Explanation['links'][number] => ({
  title: textsIn(language).open(basename(path)),
  uri: pathToFileURL(path).href,
});

/** @param nameOf shortens a path for the user */
export async function listFollowUps(
  { path: tarball, isIgnored, manifests }: Vendored,
  language: Language,
  nameOf: (path: string) => string,
): Promise<Omit<Explanation, 'title'>[]> {
  const texts = installTextsIn(language);
  const lockFiles = [...new Set(manifests.flatMap(listLockFiles))].filter((path) => existsSync(path));
  const stale = lockFiles.filter((path) => !listsRuntime(readOrEmpty(path)));
  // An install at the root of a workspace covers all of its packages.
  const root = join(tarball, '../..');
  const faults = await findDockerFaults(
    root,
    [tarball],
    [...new Set([...manifests, join(root, 'package.json'), ...lockFiles])],
  );
  const docker = faults.map(({ kind, path, line, remedy }) => ({
    sentence: texts.docker[kind](`${nameOf(path)}:${line}`, remedy),
    link: linkTo({ uri: pathToFileURL(path).href, name: nameOf(path), line }, language),
  }));
  return [
    { message: isIgnored ? texts.ignoredByGit(nameOf(tarball)) : '', links: [] },
    ...stale.map((path) => ({
      message: texts.staleLockFile(nameOf(path)),
      links: [linkToFile(path, language)],
    })),
    {
      message: textsIn(language).paragraph(docker.map(({ sentence }) => sentence)),
      links: docker.slice(0, MAX_PLACES).map(({ link }) => link),
    },
  ].filter(({ message }) => message !== '');
}
