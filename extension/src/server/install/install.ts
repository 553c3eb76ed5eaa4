/** Installs the runtime, which is in no registry, from the tarball that ships with the server. */
import { dirname, join } from 'node:path';
import {
  findInstallRoot,
  findRuntimeSpec,
  placeTarball,
  relativePath,
  runInstall,
  type InstallOptions,
  type Tarball,
} from '../cli.ts';
import { VERSION } from '../version.ts';

/** A tarball that the install has put into the project, and the packages that depend on it. */
export interface Vendored extends Tarball {
  readonly manifests: string[];
}

/**
 * Adds the runtime to the dependencies of some packages, with their own package manager.
 * @throws the cause of a failure, in the user's language
 */
export async function installRuntime(
  manifests: readonly string[],
  options: InstallOptions,
): Promise<Vendored[]> {
  const { changes } = options;
  const source = join(__dirname, `lockproof-${VERSION}.tgz`);
  const byRoot = new Map<string, Vendored>();
  for (const manifest of manifests) {
    const folder = dirname(manifest);
    const declared = findRuntimeSpec(manifest);
    if (declared === null) {
      const { root } = findInstallRoot(folder);
      const tarball = byRoot.get(root) ?? { ...(await placeTarball(source, root, changes)), manifests: [] };
      byRoot.set(root, tarball);
      tarball.manifests.push(manifest);
      changes.addDependency(manifest, `file:${relativePath(tarball.path, folder)}`);
    } else changes.addDependency(manifest, declared);
    await runInstall(manifest, declared === null ? VERSION : undefined, options);
  }
  return [...byRoot.values()];
}
