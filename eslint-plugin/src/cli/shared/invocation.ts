/** Spells the commands that hints show, so that they can be pasted: `lockproof` is on the PATH only after a global install. */
import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { readSpec, RUNTIME } from './manifest.ts';
import { managerOf, runningLockproof } from './project.ts';

/** The real path of the running `bin/lockproof.js`. */
let script: string | undefined;
let program: string | undefined;

export function setScript(path: string): void {
  script = realpathSync(path);
}

/** Quotes a word for a POSIX shell, or on Windows for cmd.exe and PowerShell. */
export function quote(word: string): string {
  // A line break or an escape in a file's name must not reach the terminal, or a CI runner.
  if (/\p{Cc}/u.test(word)) return `$'${word.replaceAll(/[\p{Cc}'\\]/gu, escapeBytes)}'`;
  // cmd.exe knows no single quotes. A backslash before a double quote would escape it.
  if (process.platform === 'win32')
    return /^[\w+=:./-]+$/.test(word) ? word : `"${word.replaceAll(/\\+(?="|$)|"/g, '$&$&')}"`;
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

const escapeBytes = (text: string): string => Buffer.from(text).toString('hex').replaceAll(/../g, '\\x$&');

const isOurs = (path: string): boolean => existsSync(path) && realpathSync(path) === script;

/** pnpm puts a shell script into `.bin`, so the package is compared instead. An install from git has it in `runtime/`. */
const isInstalledIn = (modules: string): boolean =>
  existsSync(join(modules, '.bin/lockproof')) &&
  ['lockproof', 'lockproof/runtime'].some((folder) => isOurs(join(modules, folder, 'bin/lockproof.js')));

function spellInstalled(folder: string): string {
  // Yarn 1 runs a program in its package's folder, where a relative path means another file. Later ones run only what the package declares.
  const needsNpx =
    managerOf(folder) === 'yarn' && readSpec(join(folder, 'package.json'), RUNTIME) === undefined;
  return needsNpx ? 'npx --no lockproof' : runningLockproof(folder);
}

function findProgram(): string {
  if (script === undefined) return 'npx --no lockproof';
  if (process.versions.pnp) return 'yarn lockproof';
  const moduleFolders = createRequire(join(process.cwd(), 'here.js')).resolve.paths('lockproof') ?? [];
  if (moduleFolders.some(isInstalledIn)) return spellInstalled(process.cwd());
  // A package manager adds its `.bin` folders to the PATH of this process only.
  const path = (process.env.PATH ?? '').split(delimiter).filter((folder) => !folder.includes('node_modules'));
  return path.some((folder) => isOurs(join(folder, 'lockproof'))) ? 'lockproof' : `node ${quote(script)}`;
}

export function formatCommand(...args: string[]): string {
  program ??= findProgram();
  // npx takes a flag that directly follows the program's name for its own.
  const start = args[0]?.startsWith('-') ? program.replace(/^npx --no/, '$& --') : program;
  return [start, ...args.map(quote)].join(' ');
}
