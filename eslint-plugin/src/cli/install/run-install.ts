/** Installs what a `package.json` lists, with its own package manager. The editor and a clone's `npm run init` share this folder. */
import { dirname } from 'node:path';
import type { Localized } from '../../support/text.ts';
import { installingAll, listManagerFiles } from '../workspaces.ts';
import type { Changes } from './changes.ts';
import { runCommand } from './command.ts';
import { isRuntimeInstalled } from './manager.ts';
import type { INSTALL_TEXTS } from './texts.ts';

const TIMEOUT_MINUTES = 10;
const MAX_CAUSE_LINES = 3;

export interface InstallOptions {
  /** Receives what is written, for the caller to take back after a failure. */
  readonly changes: Changes;
  readonly texts: Localized<typeof INSTALL_TEXTS>;
  /** By default, the package's folder. From there, npm skips the other packages of a workspace. */
  readonly cwd?: string;
  readonly signal: AbortSignal;
  readonly onLine: (line: string) => void;
}

/** @throws the cause of a failure, in the user's language */
export async function runInstall(
  manifest: string,
  version: string | undefined,
  { changes, texts, signal, onLine, cwd = dirname(manifest) }: InstallOptions,
): Promise<void> {
  const command = installingAll(cwd);
  const lines: string[] = [];
  const limit = AbortSignal.timeout(TIMEOUT_MINUTES * 60_000);
  for (const path of listManagerFiles(manifest)) changes.expectLockFile(path);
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

/** Warnings, and the lines with which npm frames a cause. */
const NO_CAUSE =
  /^(?:npm )?warn|^npm (?:error|ERR!)\s*(?:\d*$|code |path |errno |syscall |node_modules\/|While resolving|A complete log|.*(?::|from the root project)$)/i;

/** Heuristic: the first lines that speak of an error, or else the last ones. */
function findCause(lines: readonly string[]): string {
  const errors = lines
    .filter((line) => /\bERR|error\b|not found/i.test(line) && !NO_CAUSE.test(line))
    .map((line) => line.replace(/^npm (?:error|ERR!)\s*/, ''));
  return errors.length > 0
    ? errors.slice(0, MAX_CAUSE_LINES).join('; ')
    : lines.slice(-MAX_CAUSE_LINES).join(' ');
}
