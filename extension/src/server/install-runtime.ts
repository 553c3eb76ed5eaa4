/** Installs the runtime, which is in no registry, from the tarball that ships with the server. */
import { exec } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify, stripVTControlCharacters } from 'node:util';
import { addRuntime, findInstallRoot, findRuntimeSpec, installingAll, relativePath } from './cli.js';
import { VERSION } from './version.js';

const TARBALL = `lockproof-${VERSION}.tgz`;
const TIMEOUT_MS = 600_000;
const MAX_CAUSE_LINES = 3;

/**
 * Adds the runtime to the dependencies of some packages, with their own package manager.
 * @throws the cause of a failure, after the manifests and lock files have been restored
 */
export async function installRuntime(
  manifests: readonly string[],
  log: (output: string) => void,
): Promise<void> {
  const backup = new Backup();
  try {
    for (const manifest of manifests) {
      const folder = dirname(manifest);
      const { root, files } = findInstallRoot(folder);
      for (const path of [manifest, ...files]) backup.keep(path);
      const spec = findRuntimeSpec(manifest) ?? `file:${relativePath(copyTarball(root, backup), folder)}`;
      const text = readFileSync(manifest, 'utf8');
      writeFileSync(manifest, addRuntime(text, spec) ?? text);
      await runInstall(folder, log);
    }
  } catch (error) {
    backup.restore();
    throw error;
  }
}

/** The packages of a workspace share one copy. */
function copyTarball(root: string, backup: Backup): string {
  // Go and Composer manage a folder named `vendor` themselves.
  const isTaken = ['go.mod', 'composer.json'].some((name) => existsSync(join(root, name)));
  const folder = join(root, isTaken ? 'third_party' : 'vendor');
  const path = join(folder, TARBALL);
  if (existsSync(path)) return path;
  backup.keep(existsSync(folder) ? path : folder);
  mkdirSync(folder, { recursive: true });
  copyFileSync(join(__dirname, TARBALL), path);
  return path;
}

async function runInstall(cwd: string, log: (output: string) => void): Promise<void> {
  const command = installingAll(cwd);
  // Under CI, pnpm and Yarn refuse to change the lock file. In production, an install removes the development dependencies.
  const env = { ...process.env, CI: 'false', NODE_ENV: 'development' };
  const running = promisify(exec)(command, { cwd, env, timeout: TIMEOUT_MS, maxBuffer: Infinity });
  // Close stdin, so that a prompt of the package manager cannot block the install.
  running.child.stdin?.end();
  try {
    log((await running).stdout);
  } catch (error) {
    const { stdout = '', stderr = '', message } = error as Error & { stdout?: string; stderr?: string };
    const output = stripVTControlCharacters(`${stdout}\n${stderr}`).trim() || message;
    log(output);
    throw new Error(`${command}: ${findCause(output)}`, { cause: error });
  }
}

/** Heuristic: the first lines that speak of an error, or else the last ones. */
function findCause(output: string): string {
  const lines = output.split(/\s*\n\s*/);
  const errors = lines.filter((line) => /\bERR|error\b|not found/i.test(line));
  return (errors.length > 0 ? errors.slice(0, MAX_CAUSE_LINES) : lines.slice(-MAX_CAUSE_LINES)).join(' ');
}

class Backup {
  /** By path; null for a file or folder that did not exist. */
  readonly #contents = new Map<string, Buffer | null>();

  keep(path: string): void {
    if (!this.#contents.has(path)) this.#contents.set(path, existsSync(path) ? readFileSync(path) : null);
  }

  restore(): void {
    for (const [path, content] of this.#contents)
      if (content === null) rmSync(path, { force: true, recursive: true });
      else if (!existsSync(path) || !content.equals(readFileSync(path))) writeFileSync(path, content);
  }
}
