/** Installs the runtime, which is in no registry, from the tarball that ships with the server. */
import { dirname } from 'node:path';
import { findInstallRoot, findRuntimeSpec, installingAll, listLockFiles, relativePath } from '../cli.js';
import type { Texts } from '../texts.js';
import { VERSION } from '../version.js';
import type { Changes } from './changes.js';
import { runCommand } from './command.js';
import { isRuntimeInstalled } from './manager.js';
import { placeTarball, type Tarball } from './tarball.js';

const TIMEOUT_MINUTES = 10;
const MAX_CAUSE_LINES = 3;

interface InstallOptions {
  /** Receives what is written, for the caller to take back after a failure. */
  readonly changes: Changes;
  readonly texts: Texts['install'];
  readonly signal: AbortSignal;
  readonly onLine: (line: string) => void;
}

/** A tarball that the install has put into the project, and the packages that depend on it. */
export interface Vendored extends Tarball {
  readonly manifests: string[];
}

/**
 * Adds the runtime to the dependencies of some packages, with their own package manager.
 * @throws the cause of a failure, in the user's language
 */
export async function installRuntime(
  manifests: readonly string[],
  options: InstallOptions,
): Promise<Vendored[]> {
  const { changes } = options;
  const byRoot = new Map<string, Vendored>();
  for (const manifest of manifests) {
    const folder = dirname(manifest);
    const declared = findRuntimeSpec(manifest);
    if (declared === null) {
      const { root } = findInstallRoot(folder);
      const tarball = byRoot.get(root) ?? { ...(await placeTarball(root, changes)), manifests: [] };
      byRoot.set(root, tarball);
      tarball.manifests.push(manifest);
      changes.addDependency(manifest, `file:${relativePath(tarball.path, folder)}`);
    } else changes.addDependency(manifest, declared);
    for (const path of listLockFiles(manifest)) changes.expectLockFile(path);
    await runInstall(manifest, declared === null ? VERSION : undefined, options);
  }
  return [...byRoot.values()];
}

async function runInstall(
  manifest: string,
  version: string | undefined,
  { texts, signal, onLine }: InstallOptions,
): Promise<void> {
  const cwd = dirname(manifest);
  const command = installingAll(cwd);
  const lines: string[] = [];
  const limit = AbortSignal.timeout(TIMEOUT_MINUTES * 60_000);
  onLine(command);
  const hasSucceeded = await runCommand(command, {
    cwd,
    signal: AbortSignal.any([signal, limit]),
    onLine: (line) => {
      lines.push(line);
      onLine(line);
    },
  });
  if (signal.aborted) throw new Error(texts.cancelled);
  if (limit.aborted) throw new Error(texts.timedOut(command, TIMEOUT_MINUTES));
  if (!hasSucceeded) throw new Error(`${command}: ${findCause(lines)}`);
  // pnpm exits with 0 if it wants to ask a question and has no input.
  if (!isRuntimeInstalled(manifest, version))
    throw new Error(texts.installedNothing(command, findCause(lines)));
}

/** Heuristic: the first lines that speak of an error, or else the last ones. */
function findCause(lines: readonly string[]): string {
  const errors = lines.filter((line) => /\bERR|error\b|not found/i.test(line));
  return (errors.length > 0 ? errors.slice(0, MAX_CAUSE_LINES) : lines.slice(-MAX_CAUSE_LINES)).join(' ');
}
