/** Projects of users: packed tarballs, a folder of their own, an install. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { writeFiles } from '../support/project.ts';

export const run = promisify(execFile);

export { packTarball as pack } from '../../scripts/package/tarball.ts';

/** The package behind an argument of a documented install: `./vendor/lockproof-1.2.3.tgz` is `lockproof`. */
export const packageNameOf = (argument: string): string =>
  /([^/]+)-[\d.]+\.tgz$/.exec(argument)?.[1] ?? argument;

/** Writes a project of these files, with a package.json. */
export function writeProject(
  path: string,
  type: 'module' | 'commonjs',
  files: Readonly<Record<string, string>>,
): void {
  const manifest = JSON.stringify({ name: 'fixture', private: true, type });
  writeFiles(path, { ...files, 'package.json': manifest });
}

export const install = (path: string, packages: readonly string[]): Promise<unknown> =>
  run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', ...packages], { cwd: path });

/** The arguments with which Node, in this repository, runs `npm run init` without its build, which would disturb other tests. */
export const INIT = ['scripts/init/run.ts', '--lang', 'en'];
