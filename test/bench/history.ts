/** Steps through the last commits of a repository in one folder, as a developer's checkout or a CI cache does. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { folderName } from '../../scripts/quality/checkout.ts';
import { arePaths, selectProjects } from './large-projects.ts';

export interface History {
  readonly name: string;
  /** A clone, which is only read. */
  readonly clone: string;
  readonly last: string;
}

const SOURCES = ['js', 'jsx', 'ts', 'tsx', 'mjs', 'cjs'].map((extension) => `*.${extension}`);
/** Enough for some commits that change code. */
const FETCHED_COMMITS = 60;

const git = (cwd: string, ...args: string[]): string =>
  execFileSync('git', args, {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
    env: { ...process.env, GIT_LFS_SKIP_SMUDGE: '1' },
  });

const hasCommit = (clone: string, commit: string): boolean =>
  spawnSync('git', ['cat-file', '-e', commit], { cwd: clone }).status === 0;

/** @param given clones, or parts of the names of the large projects, which are fetched into `cache` unless they are there */
export function listHistories(given: readonly string[], cache: string): History[] {
  if (arePaths(given))
    return given.map((name) => ({ name, clone: resolve(name), last: git(name, 'rev-parse', 'HEAD').trim() }));
  return selectProjects(given).map(({ name, commit }) => {
    const clone = resolve(cache, `${folderName(name)}.git`);
    if (!hasCommit(clone, commit)) {
      mkdirSync(clone, { recursive: true });
      git(clone, 'init', '--bare');
      git(clone, 'fetch', '--depth', String(FETCHED_COMMITS), `https://github.com/${name}`, commit);
    }
    return { name, clone, last: commit };
  });
}

/** Checks out the last `count` commits that change JavaScript or TypeScript, after the one before them, and yields each id. */
export function* checkOutCommits({ clone, last }: History, folder: string, count: number): Generator<string> {
  const log = git(clone, 'log', '--first-parent', '--format=%H', `-${count + 1}`, last, '--', ...SOURCES);
  const gitFolder = git(clone, 'rev-parse', '--absolute-git-dir').trim();
  // Without a repository, a file's searches would end at its own package.
  mkdirSync(join(folder, '.git'), { recursive: true });
  const env = { ...process.env, GIT_INDEX_FILE: join(folder, '.git/index'), GIT_LFS_SKIP_SMUDGE: '1' };
  for (const commit of log.trim().split('\n').reverse()) {
    const args = ['--git-dir', gitFolder, '--work-tree', folder, '-c', 'core.symlinks=false'];
    execFileSync('git', [...args, 'read-tree', '--reset', '-u', commit], { cwd: folder, env, stdio: 'pipe' });
    yield commit;
  }
}
