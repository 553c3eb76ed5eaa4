/** Times whole processes for the benchmarks of `lockproof check`. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { buildProject } from '../support/project.ts';

export const root = join(import.meta.dirname, '../..');

export const checkCommand = (checkout: string): string[] => [
  join(checkout, 'runtime/bin/lockproof.js'),
  'check',
];

export interface Timing {
  /** Seconds; `cpu` is user and system time of all threads. */
  readonly wall: number;
  readonly cpu: number;
  /** The peak resident memory. */
  readonly megabytes: number;
  readonly stdout: string;
}

/** Worker threads load this too, and the main thread ends last. */
const PRINT_MEMORY = `data:text/javascript,import { writeSync } from 'node:fs';
process.on('exit', () => writeSync(2, ' ' + process.resourceUsage().maxRSS + ' '));`;

/** @param cacheFolder by default an empty one */
export function timeNode(args: readonly string[], cwd: string, cacheFolder?: string): Timing {
  if (cacheFolder === undefined) return withTemporaryFolder((empty) => timeNode(args, cwd, empty));
  const command = [process.execPath, '--import', PRINT_MEMORY, ...args];
  const { status, stdout, stderr } = spawnSync('bash', ['-c', 'time "$@"', '-', ...command], {
    cwd,
    env: { ...process.env, LOCKPROOF_CACHE_DIR: cacheFolder, LC_ALL: 'C', TIMEFORMAT: '%R %U %S' },
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  // ESLint prints nothing if it has no report.
  if (status === null || status > 2 || (status > 0 && stdout === ''))
    throw new Error(`${args.join(' ')} in ${cwd}: ${stderr}`);
  const [kilobytes = 0, wall = 0, user = 0, system = 0] = stderr.trim().split(/\s+/).slice(-4).map(Number);
  return { wall, cpu: user + system, megabytes: kilobytes / 1024, stdout };
}

export function withTemporaryFolder<Result>(use: (folder: string) => Result): Result {
  using project = buildProject();
  return use(project.folder);
}
