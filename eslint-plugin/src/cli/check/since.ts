/** `--since REF`: the files that differ from where the current branch left REF. */
import { devNull } from 'node:os';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { Problem } from '../shared/command.ts';
import { ancestorsOf } from '../shared/paths.ts';
import type { CheckContext } from './run.ts';

type Git = (...args: string[]) => string;

/** The settings by which a repository makes git start a program while it compares files. */
const STARTS_PROGRAM = /^(?:filter\..*\.(?:clean|process|required)|hook\..*\.event|core\.fsmonitor)$/s;

/** Includes staged, unstaged and untracked files. A changed submodule appears as its folder. */
export function listChangedPaths(ref: string, root: string, { options, texts }: CheckContext): Set<string> {
  const { trustsProject } = options;
  // Loaded here, because most runs have no `--since`.
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const env = trustsProject ? process.env : isolateEnvironment(root);
  const run: Git = (...args) => {
    const { status, stdout, stderr, error } = spawnSync('git', ['-C', root, ...args], {
      // Windows looks for the program in the working folder first.
      cwd: dirname(process.execPath),
      env,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    if (status === 0) return stdout;
    const cause = error?.message ?? (stderr.trim() || texts.check.noMergeBase);
    throw new Problem(texts.check.gitFailed(ref, cause));
  };
  const git = trustsProject ? run : withoutPrograms(run);
  const base = git('merge-base', '--end-of-options', ref, 'HEAD').trim();
  // To find uncommitted changes in a submodule, git runs again under that submodule's configuration.
  const submodules = trustsProject ? [] : ['--ignore-submodules=dirty'];
  const changed = git('diff', '--name-only', '--no-renames', ...submodules, '-z', base, '--');
  const untracked = git('ls-files', '--others', '--exclude-standard', '-z');
  return new Set(
    (changed + untracked)
      .split('\0')
      .filter(Boolean)
      .map((file) => join(root, file.replace(/\/$/, ''))),
  );
}

function isolateEnvironment(root: string): NodeJS.ProcessEnv {
  return {
    ...process.env,
    // `npx` puts the project's `node_modules/.bin` first.
    PATH: process.env.PATH?.split(delimiter)
      .filter((folder) => isAbsolute(folder) && !ancestorsOf(folder).includes(root))
      .join(delimiter),
    // A partial clone fetches missing objects through a program that its configuration names.
    GIT_ALLOW_PROTOCOL: '',
    LOCKPROOF_EMPTY: '',
  };
}

/** Unlike `-c`, `--config-env` also takes a key that contains `=`. */
function withoutPrograms(git: Git): Git {
  const overrides = git('config', '--list', '--name-only', '-z')
    .split('\0')
    .filter((key) => STARTS_PROGRAM.test(key))
    .map((key) => `--config-env=${key}=LOCKPROOF_EMPTY`);
  return (...args) => git('-c', `core.hooksPath=${devNull}`, ...overrides, ...args);
}
