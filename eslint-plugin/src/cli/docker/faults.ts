/** Finds the Docker builds that install a package's dependencies without Lockproof's tarballs. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, posix } from 'node:path';
import { ancestorsOf, findRepository, readOrEmpty, relativePath } from '../shared/paths.ts';
import { listLockFiles } from '../workspaces.ts';
import { listInstalls, matches, type Install } from './build.ts';
import type { Instruction } from './dockerfile.ts';

const MAX_DEPTH = 5;
const SKIPPED = /^(?:node_modules|\.(?:git|yarn|pnpm-store|next|venv))$/;

export interface DockerFault {
  /** `copy`: an instruction is missing. `ignored`: a `.dockerignore` excludes the tarball. `outside`: the build context lacks it. */
  readonly kind: 'copy' | 'ignored' | 'outside';
  readonly path: string;
  readonly line: number;
  /** The line to add; for `outside`, the tarball. */
  readonly remedy: string;
}

interface Vendored {
  readonly tarball: string;
  /** Matches its name in a remedy. */
  readonly glob: string;
  /** The manifests and lock files from which an install needs it. */
  readonly readers: readonly string[];
}

/**
 * @param root the folder in which the dependencies are installed
 * @param manifests those that depend on the tarballs
 */
export async function findDockerFaults(
  root: string,
  tarballs: readonly string[],
  manifests: readonly string[],
): Promise<DockerFault[]> {
  const lockFiles = manifests.flatMap(listLockFiles).filter(existsSync);
  // An install at the root of a workspace covers all of its packages.
  const readers = [...manifests, join(root, 'package.json'), ...lockFiles];
  const top = findRepository(root) ?? root;
  // The pattern leaves the version open, so that the line survives an upgrade.
  const glob = tarballs.every((path) => basename(path).startsWith('lockproof-'))
    ? 'lockproof-*.tgz'
    : '*lockproof*.tgz';
  const paths = await listDockerfiles(top);
  if (paths.length === 0) return [];
  const { readInstructions } = await import('./dockerfile.ts');
  const faults = paths.flatMap((path) => {
    const instructions = readInstructions(readOrEmpty(path));
    return tarballs.flatMap((tarball) => checkBuild(path, instructions, top, { tarball, glob, readers }));
  });
  // One line may mend both tarballs, and several Dockerfiles may share one `.dockerignore`.
  return [...new Map(faults.map((fault) => [JSON.stringify(fault), fault])).values()];
}

const isDockerfile = (name: string): boolean =>
  /(?:^|[._-])(?:docker|container)file(?:$|[._-])/i.test(name) && !/\.(?:dockerignore|md)$/.test(name);

async function listDockerfiles(folder: string, depth = 0): Promise<string[]> {
  const found: string[] = [];
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) found.push(...(isDockerfile(entry.name) ? [path] : []));
    else if (depth < MAX_DEPTH && !SKIPPED.test(entry.name))
      found.push(...(await listDockerfiles(path, depth + 1)));
  }
  return found;
}

function checkBuild(
  path: string,
  instructions: readonly Instruction[],
  top: string,
  { tarball, glob, readers }: Vendored,
): DockerFault[] {
  const context = guessContext(instructions, ancestorsOf(dirname(path), top)) ?? top;
  const inContext = [tarball, ...readers].flatMap((file): [string, string][] => {
    const relative = relativePath(file, context);
    return relative.startsWith('../') || isAbsolute(relative) ? [] : [[`/${relative}`, file]];
  });
  const installs = listInstalls(instructions, new Map(inContext)).filter(({ files }) =>
    [...files.values()].some((file) => file !== tarball),
  );
  const source = relativePath(tarball, context);
  if (!inContext.some(([, file]) => file === tarball))
    return installs
      .slice(0, 1)
      .map(({ line }) => ({ kind: 'outside', path, line, remedy: relativePath(tarball, top) }));
  const pattern = `${posix.dirname(source)}/${glob}`;
  const missing = installs.flatMap((install): DockerFault | [] => {
    const folder = findMissingFolder(install, tarball);
    if (folder === null) return [];
    return { kind: 'copy', path, line: install.line, remedy: `COPY ${pattern} ${folder || '.'}/` };
  });
  return installs.length > 0 ? [...missing, ...checkIgnoreFile(path, context, source, pattern)] : [];
}

/** Heuristic: the build context, an argument of `docker build`, is the nearest folder that has most of the copied files. */
function guessContext(instructions: readonly Instruction[], folders: readonly string[]): string | undefined {
  const sources = instructions
    .flatMap((each) => (each.kind === 'copy' ? each : each.kind === 'install' ? each.mounts : []))
    .flatMap(({ from, sources }) => (from === undefined ? sources : []));
  const score = (folder: string): number =>
    sources.filter((source) => existsSync(join(folder, source.replaceAll('*', '')))).length +
    (existsSync(join(folder, 'package.json')) ? 0.5 : 0);
  return folders.toSorted((a, b) => score(b) - score(a))[0];
}

/** The folder in which an install looks for the tarball in vain, relative to its working directory; null if the tarball is there. */
function findMissingFolder({ files, workdir }: Install, tarball: string): string | null {
  const wanted = [...files]
    .filter(([, file]) => file !== tarball)
    .map(([path, file]) => posix.resolve(path, '..', relativePath(tarball, dirname(file))));
  const [first] = wanted;
  if (first === undefined || wanted.some((path) => files.has(path))) return null;
  const relative = posix.relative(workdir, posix.dirname(first));
  return (relative.startsWith('..') ? posix.dirname(first) : relative).replace(/^\/(?=\$)/, '');
}

/** The last pattern that matches decides. A Dockerfile's own ignore file replaces that of the context. */
function checkIgnoreFile(
  dockerfile: string,
  context: string,
  source: string,
  pattern: string,
): DockerFault[] {
  const path = [
    `${dockerfile}.dockerignore`,
    join(context, '.containerignore'),
    join(context, '.dockerignore'),
  ].find((each) => existsSync(each));
  if (!path) return [];
  const lines = readOrEmpty(path)
    .split('\n')
    .map((line) => line.trim());
  const index = lines.findLastIndex(
    (line) => !/^(?:#|$)/.test(line) && matches(line.replace(/^!/, ''), `/${source}`),
  );
  if (index < 0 || lines[index]?.startsWith('!')) return [];
  return [{ kind: 'ignored', path, line: index + 1, remedy: `!${pattern}` }];
}
