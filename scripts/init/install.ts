/** Installs the packed tarballs into a project, or leaves it as it was. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Problem } from '../../eslint-plugin/src/cli/shared/command.ts';
import { messageOf } from '../../eslint-plugin/src/cli/shared/errors.ts';
import { Changes } from '../../eslint-plugin/src/cli/install/changes.ts';
import { runCommand } from '../../eslint-plugin/src/cli/install/command.ts';
import { runInstall, type InstallOptions } from '../../eslint-plugin/src/cli/install/run-install.ts';
import { listTarballFolders, placeTarball } from '../../eslint-plugin/src/cli/install/tarball.ts';
import { NAME as PLUGIN, VERSION } from '../../eslint-plugin/src/support/version.ts';
import { isPublished, listTarballs, RUNTIME } from '../../eslint-plugin/src/cli/shared/manifest.ts';
import { findRepository } from '../../eslint-plugin/src/cli/shared/paths.ts';
import { managerOf } from '../../eslint-plugin/src/cli/shared/project.ts';
import { installingAll, listManagerFiles } from '../../eslint-plugin/src/cli/workspaces.ts';
import { replaceFile } from '../../eslint-plugin/src/cli/shared/replace-files.ts';
import { listManifestsBelow, planManifests, type Tarballs, type Target } from './manifests.ts';
import type { Texts } from './texts.ts';

interface Options extends Pick<InstallOptions, 'signal' | 'onLine'> {
  readonly texts: Texts;
}

/** The folders for the tarballs, best first: the one that has them already, then those that Git does not ignore. */
export function rankFolders({ root, workspace }: Target): string[] {
  const used = workspace.flatMap(listTarballs).map(dirname);
  const all = listTarballFolders(root);
  const seen = all.filter(
    (name) => spawnSync('git', ['check-ignore', `${name}/`], { cwd: root }).status !== 0,
  );
  return [...new Set([...seen.filter((name) => used.includes(join(root, name))), ...seen, ...all])];
}

/** @returns the folder of the tarballs */
export async function installTarballs(target: Target, packed: Tarballs, options: Options): Promise<string> {
  const { manifest, root, workspace } = target;
  const { texts } = options;
  const former = workspace.flatMap(listTarballs);
  const restorePackages = rememberPackages(target, options);
  const changes = new Changes(texts);
  const folders = rankFolders(target);
  const newFolders = folders.map((name) => join(root, name)).filter((path) => !existsSync(path));
  const place = async (source: string): Promise<string> =>
    (await placeTarball(source, root, changes, folders)).path;
  let placed: Tarballs;
  try {
    placed = { [RUNTIME]: await place(packed[RUNTIME]), [PLUGIN]: await place(packed[PLUGIN]) };
    // Without `files`, npm would publish the tarballs too. In a folder of the user's, this file would override their `.gitignore`.
    if (isPublished(join(root, 'package.json')) && newFolders.includes(dirname(placed[RUNTIME])))
      changes.appendLine(join(placed[RUNTIME], '../.npmignore'), '*lockproof*.tgz');
    for (const { path, after } of planManifests(target, placed))
      changes.writeManifest(path, after, [RUNTIME, PLUGIN, 'eslint']);
    await runInstall(manifest, VERSION, { ...options, changes, cwd: root });
  } catch (error) {
    const stuck = changes.undo();
    await restorePackages();
    const cause = messageOf(error);
    throw new Problem(stuck.length > 0 ? texts.notRestored(cause, stuck.join(', ')) : texts.failed(cause));
  }
  const folder = dirname(placed[RUNTIME]);
  // A package with a lock file of its own may still need an older tarball.
  const used = listManifestsBelow(findRepository(root) ?? root)
    .concat(workspace)
    .flatMap(listTarballs);
  for (const path of former)
    if (dirname(path) === folder && !used.includes(path)) rmSync(path, { force: true });
  return folder;
}

/** A package manager may fail after it has installed, as in a `postinstall` script. The result undoes that, once the manifests are restored. */
function rememberPackages({ manifest, root, workspace }: Target, options: Options): () => Promise<void> {
  const modules = workspace.map((path) => join(dirname(path), 'node_modules'));
  const ofYarn = ['.pnp.cjs', '.pnp.loader.mjs', '.yarn'].map((name) => join(root, name));
  const absent = [...modules, ...ofYarn, ...listManagerFiles(manifest)].filter((path) => !existsSync(path));
  const removeCreated = (): void => {
    for (const path of absent) rmSync(path, { recursive: true, force: true });
  };
  const installed = modules.flatMap((folder) => [join(folder, RUNTIME), join(folder, PLUGIN)]);
  const ours = [join(root, '.pnp.cjs'), ...installed];
  const readTimes = (): string =>
    ours.map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs).join();
  const before = readTimes();
  return async () => {
    removeCreated();
    if (readTimes() === before) return;
    // This install too may rewrite a manifest, or a lock file that was out of date.
    const restored = [...workspace, ...listManagerFiles(manifest)]
      .filter(existsSync)
      .map((path) => ({ path, content: readFileSync(path) }));
    // Once a package's folder has changed, npm tells two builds apart only by their versions.
    if (managerOf(root) === 'npm')
      for (const path of installed) rmSync(path, { recursive: true, force: true });
    const command = installingAll(root);
    options.onLine(command);
    if (!(await runCommand(command, { ...options, cwd: root })))
      options.onLine(options.texts.reinstall(command));
    for (const { path, content } of restored) replaceFile(path, content);
    removeCreated();
  };
}
