/** Puts a tarball where Git sees it, because a teammate's install from the lock file needs it too. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { readOrEmpty } from '../shared/paths.ts';
import type { Changes } from './changes.ts';

export interface Tarball {
  readonly path: string;
  /** True if no folder was found in which Git sees it. */
  readonly isIgnored: boolean;
}

/** Null if the command fails, or Git is not installed. */
const git = (cwd: string, ...args: string[]): Promise<string | null> =>
  promisify(execFile)('git', args, { cwd, windowsHide: true }).then(
    ({ stdout }) => stdout,
    () => null,
  );

/** Git's own answer also covers the user's global excludes, submodules and linked folders. */
const isSeenByGit = async (root: string, file: string): Promise<boolean> =>
  !!(await git(root, 'ls-files', '--cached', '--others', '--exclude-standard', '--', file));

/** The packages of a workspace share one copy. No pattern can include a file of an ignored folder again, so the next folder is tried. */
export async function placeTarball(
  source: string,
  root: string,
  changes: Changes,
  folders = listTarballFolders(root),
): Promise<Tarball> {
  const pattern = basename(source).replace(/-\d.*/, '-*.tgz');
  const hasGit = (await git(root, 'rev-parse', '--is-inside-work-tree')) !== null;
  const { count } = changes;
  for (const folder of folders) {
    const path = copyTarball(source, join(root, folder), changes);
    const file = `${folder}/${basename(path)}`;
    const gitignore = join(root, folder, '.gitignore');
    // GitHub's template for Node ignores `*.tgz`. A project that is not in Git yet may get that template later.
    if (hasGit ? !(await isSeenByGit(root, file)) : !readOrEmpty(gitignore).includes(`!${pattern}`))
      changes.appendLine(gitignore, `!${pattern}`);
    if (!hasGit || (await isSeenByGit(root, file))) {
      if (await isConvertedAsText(root, file))
        changes.appendLine(join(root, folder, '.gitattributes'), `${pattern} binary`);
      return { path, isIgnored: false };
    }
    changes.undo(count);
  }
  return { path: copyTarball(source, join(root, folders[0] ?? ''), changes), isIgnored: true };
}

export function listTarballFolders(root: string): string[] {
  // Go and Composer manage a folder named `vendor` themselves.
  const isTaken = ['go.mod', 'composer.json'].some((name) => existsSync(join(root, name)));
  return [...(isTaken ? [] : ['vendor']), 'third_party', 'lockproof-runtime'].filter(
    (name) => lstatSync(join(root, name), { throwIfNoEntry: false })?.isDirectory() ?? true,
  );
}

/** Another build of the same version gets a name of its own, because lock files and caches know a tarball by its path. */
export function tarballPathIn(folder: string, source: string): string {
  const [content, stem] = [readFileSync(source), basename(source, '.tgz')];
  const builds = (existsSync(folder) ? readdirSync(folder) : []).filter(
    (name) => name.startsWith(stem) && name.endsWith('.tgz'),
  );
  const same = builds.find((name) => content.equals(readFileSync(join(folder, name))));
  const hash = createHash('sha256').update(content).digest('hex').slice(0, 8);
  return join(folder, same ?? (builds.length > 0 ? `${stem}-${hash}.tgz` : `${stem}.tgz`));
}

function copyTarball(source: string, folder: string, changes: Changes): string {
  const path = tarballPathIn(folder, source);
  if (!existsSync(path)) changes.write(path, readFileSync(source));
  return path;
}

/** Under `* text eol=lf`, Git would rewrite bytes of the tarball, which then no longer matches the lock file's hash. */
async function isConvertedAsText(root: string, file: string): Promise<boolean> {
  const attributes = (await git(root, 'check-attr', 'text', 'eol', '--', file)) ?? '';
  return (
    attributes.includes('text: set') ||
    (attributes.includes('text: unspecified') && /eol: (?:cr)?lf/.test(attributes))
  );
}
