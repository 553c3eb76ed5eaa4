/** Released runtimes, built from this repository's history. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import type * as lockproof from 'lockproof';

export type Runtime = Pick<typeof lockproof, 'createLocks'>;

/** The commits, by the version of their waiting queue. */
export const RELEASES = { v1: 'a620183', v2: '7d99f4e' };

function archiveSource(commit: string): Buffer {
  try {
    const cwd = new URL('../..', import.meta.url);
    return execFileSync('git', ['archive', `${commit}:runtime/src`], { cwd, maxBuffer: Infinity });
  } catch (cause) {
    throw new Error(`cannot read commit ${commit}: in a shallow clone, run git fetch --unshallow`, { cause });
  }
}

export function loadReleasedRuntime(commit: string): Runtime {
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-release-'));
  try {
    execFileSync('tar', ['-xf', '-', '-C', folder], { input: archiveSource(commit) });
    const outfile = join(folder, 'runtime.cjs');
    buildSync({ entryPoints: [join(folder, 'index.ts')], outfile, bundle: true, platform: 'node' });
    return createRequire(import.meta.url)(outfile) as Runtime;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
