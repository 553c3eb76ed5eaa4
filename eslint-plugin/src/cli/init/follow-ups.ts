/** What is left for the user to do after `init`. */
import { dirname, join, resolve } from 'node:path';
import { findDockerFaults, type DockerFault } from '../docker/faults.ts';
import { usesLockproof } from '../eslint-levels.ts';
import { formatCommand, quote } from '../shared/invocation.ts';
import {
  isLocalSpec,
  isPublished,
  listTarballs,
  manifestFor,
  readManifest,
  RUNTIME,
} from '../shared/manifest.ts';
import { relativePath } from '../shared/paths.ts';
import { findInstallRoot } from '../workspaces.ts';
import type { Texts } from '../texts.ts';
import { listIgnoredByGit } from './ignored.ts';
import { isCheckedInCi } from './jobs.ts';
import { listEslintConfigs, listFolders } from './linters.ts';
import type { ConfigPlan } from './plan.ts';

interface TarballFaults {
  readonly docker: DockerFault[];
  readonly ignored: string[];
}

/** Finds the Docker builds and the commits that would lack Lockproof's tarballs. The paths are relative to the working directory. */
export async function checkTarballs(): Promise<TarballFaults> {
  const none = { docker: [], ignored: [] };
  const manifest = manifestFor(resolve('package.json'));
  if (manifest === null) return none;
  const { root } = findInstallRoot(dirname(manifest));
  // An install at the root of a workspace covers all of its packages.
  const tarballs = [...new Set([manifest, join(root, 'package.json')].flatMap(listTarballs))];
  if (tarballs.length === 0) return none;
  const faults = await findDockerFaults(root, tarballs, [manifest]);
  return {
    docker: faults.map((fault) => ({ ...fault, path: relativePath(fault.path) })),
    ignored: listIgnoredByGit(tarballs),
  };
}

export function listFollowUps(
  plan: ConfigPlan,
  { docker, ignored }: TarballFaults,
  { init }: Texts,
): string[] {
  const folders = listFolders(process.cwd());
  // An `.eslintrc` inherits from an outer one, and is not read at all below a flat configuration.
  const separate = listEslintConfigs(folders)
    .filter(
      ({ path, kind }) => path !== plan.path && (kind === 'flat' || !plan.eslint) && !usesLockproof(path),
    )
    .map(({ path }) => relativePath(path));
  const uninstallable = folders
    .map((folder) => join(folder, 'package.json'))
    .filter((path) => isLocalSpec(readManifest(path).dependencies?.[RUNTIME] ?? '') && isPublished(path));
  return [
    ...(separate.length > 0 ? [init.separateConfigs(separate.join(', '))] : []),
    // ESLint is no substitute: it may skip files, and many lint scripts have `--fix`, which repairs the checkout and passes.
    ...(isCheckedInCi(process.cwd()) ? [] : [init.runInCi(formatCommand('check'))]),
    ...uninstallable.map((path) => init.publishesTarball(relativePath(path))),
    ...(ignored.length > 0 ? [init.ignored(ignored.map(quote).join(' '))] : []),
    ...docker.map(({ kind, path, line, remedy }) => init.docker[kind](`${path}:${line}`, remedy)),
  ];
}
