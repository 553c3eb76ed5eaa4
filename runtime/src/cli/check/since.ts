/** `--since REF`: the files that differ from where the current branch left REF. */
import { join } from 'node:path';
import { Problem } from '../command.js';
import type { Texts } from '../texts/index.js';

/** Includes staged, unstaged and untracked files. A changed submodule appears as its folder. */
export function listChangedPaths(ref: string, root: string, { check }: Texts): Set<string> {
  // Loaded here, because most runs have no `--since`.
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const git = (...args: string[]): string => {
    const { status, stdout, stderr, error } = spawnSync('git', args, {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    if (status === 0) return stdout;
    throw new Problem(check.gitFailed(ref, error?.message ?? (stderr.trim() || check.noMergeBase)));
  };
  const base = git('merge-base', '--end-of-options', ref, 'HEAD').trim();
  const changed = git('diff', '--name-only', '--no-renames', '-z', base, '--');
  const untracked = git('ls-files', '--others', '--exclude-standard', '-z');
  return new Set(
    (changed + untracked)
      .split('\0')
      .filter(Boolean)
      .map((file) => join(root, file.replace(/\/$/, ''))),
  );
}
