/** CI has only what is committed, and many projects let Git ignore `*.tgz` or their lock file. */
import { spawnSync } from 'node:child_process';
import { relativePath } from '../shared/paths.ts';

/** The files that a commit would leave out, relative to the working directory. Empty without Git or a repository. */
export function listIgnoredByGit(paths: readonly string[]): string[] {
  const input = paths.map((path) => `${relativePath(path)}\0`).join('');
  const { status, stdout } = spawnSync('git', ['check-ignore', '-z', '--stdin'], { input, encoding: 'utf8' });
  return status === 0 ? stdout.split('\0').filter(Boolean) : [];
}
