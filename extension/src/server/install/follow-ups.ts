/** What would still break a teammate's install or the team's build after the runtime has been installed. */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Explanation } from '../analysis/types.ts';
import { linkTo, MAX_PLACES } from '../answers/explanations.ts';
import { findDockerFaults, listLockFiles, listsRuntime, readOrEmpty } from '../cli.ts';
import { uriOf } from '../folders.ts';
import type { Window } from '../window.ts';
import type { Vendored } from './install.ts';

/** VS Code cuts a message off after one line unless it has a button. */
export const linkToFile = (path: string, { texts, folders }: Window): Explanation['links'][number] => ({
  title: texts.open(basename(path)),
  uri: uriOf(path, folders),
});

/** @param nameOf shortens a path for the user */
export async function listFollowUps(
  { path: tarball, isIgnored, manifests }: Vendored,
  window: Window,
  nameOf: (path: string) => string,
): Promise<Omit<Explanation, 'title'>[]> {
  const { texts, folders } = window;
  const lockFiles = [...new Set(manifests.flatMap(listLockFiles))];
  const stale = lockFiles.filter((path) => existsSync(path) && !listsRuntime(readOrEmpty(path)));
  const faults = await findDockerFaults(join(tarball, '../..'), [tarball], manifests);
  const docker = faults.map(({ kind, path, line, remedy }) => ({
    sentence: texts.install.docker[kind](`${nameOf(path)}:${line}`, remedy),
    link: linkTo({ uri: uriOf(path, folders), name: nameOf(path), line }, texts),
  }));
  return [
    { message: isIgnored ? texts.install.ignoredByGit(nameOf(tarball)) : '', links: [] },
    ...stale.map((path) => ({
      message: texts.install.staleLockFile(nameOf(path)),
      links: [linkToFile(path, window)],
    })),
    {
      message: texts.paragraph(docker.map(({ sentence }) => sentence)),
      links: docker.slice(0, MAX_PLACES).map(({ link }) => link),
    },
  ].filter(({ message }) => message !== '');
}
