/** Fetches one commit from GitHub, without its history. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Repository } from './sample.ts';

export const folderName = (name: string): string => name.replace('/', '+');

/** Returns the folder of the whole checkout. One that is already in `cache` is reused. */
export function checkOut({ name, commit }: Pick<Repository, 'name' | 'commit'>, cache: string): string {
  const folder = join(cache, folderName(name));
  if (existsSync(folder)) return folder;
  // Renamed only when complete: a partial checkout would look like code without findings.
  const partial = `${folder}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(partial, { recursive: true });
  const git = (...args: string[]): Buffer =>
    execFileSync('git', args, {
      cwd: partial,
      stdio: 'pipe',
      env: { ...process.env, GIT_LFS_SKIP_SMUDGE: '1' },
    });
  git('init');
  git('fetch', '--depth', '1', `https://github.com/${name}`, commit);
  git('-c', 'core.symlinks=false', 'checkout', commit);
  rmSync(join(partial, '.git'), { recursive: true });
  renameSync(partial, folder);
  return folder;
}
