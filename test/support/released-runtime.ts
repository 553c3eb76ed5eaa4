/** Released runtimes, built from this repository's history. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import type * as lockproof from 'lockproof';
import { buildProject } from './project.ts';

export type Runtime = Pick<typeof lockproof, 'createLocks'>;

/** The commit of the previous release. */
export const PREVIOUS_RELEASE = '80b6ee5c';

function readHistory(command: string, commit: string, ...args: string[]): Buffer {
  try {
    const cwd = new URL('../..', import.meta.url);
    return execFileSync('git', [command, ...args], { cwd, maxBuffer: Infinity });
  } catch (cause) {
    throw new Error(`cannot read commit ${commit}: in a shallow clone, run git fetch --unshallow`, { cause });
  }
}

export const readReleasedFile = (commit: string, path: string): string =>
  readHistory('show', commit, `${commit}:${path}`).toString();

export const listReleasedFiles = (commit: string, ...paths: string[]): string[] =>
  readHistory('ls-tree', commit, '-r', '--name-only', commit, ...paths)
    .toString()
    .trim()
    .split('\n');

export function loadReleasedRuntime(commit: string): Runtime {
  using project = buildProject();
  const { folder } = project;
  execFileSync('tar', ['-xf', '-', '-C', folder], {
    input: readHistory('archive', commit, `${commit}:runtime/src`),
  });
  const outfile = join(folder, 'runtime.cjs');
  buildSync({ entryPoints: [join(folder, 'index.ts')], outfile, bundle: true, platform: 'node' });
  return createRequire(import.meta.url)(outfile) as Runtime;
}
