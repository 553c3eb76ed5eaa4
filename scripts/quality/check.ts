/** Runs the built command on a checkout, without running any code of that checkout. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const CLI = join(import.meta.dirname, '../../runtime/bin/lockproof.js');

/** Returns the output of `check --json`. */
export function runCheck(folder: string, ...flags: string[]): string {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [CLI, 'check', '--no-eslint-config', '--json', ...flags],
    { cwd: folder, encoding: 'utf8', maxBuffer: Infinity },
  );
  if (!stdout.includes('"findings"')) throw new Error(`check failed in ${folder}: ${stdout}${stderr}`);
  return stdout;
}

/** Lends a copy of the checkout to a measurement that changes files. */
export async function withCopy<Result>(
  checkout: string,
  use: (copy: string) => Result | Promise<Result>,
): Promise<Result> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'lockproof-quality-'));
  const copy = realpathSync(folder.path);
  cpSync(checkout, copy, { recursive: true });
  return await use(copy);
}
