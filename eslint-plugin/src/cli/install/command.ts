/** Runs a package manager so that it can be watched and ended. */
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';

/** The time that a package manager gets to clean up after itself, and its output to arrive. */
const GRACE_MS = 2_000;

interface CommandOptions {
  readonly cwd: string;
  /** Ends the command and all the processes that it has started. */
  readonly signal: AbortSignal;
  readonly onLine: (line: string) => void;
}

/** @returns true if the command has exited with 0 */
export async function runCommand(command: string, { cwd, signal, onLine }: CommandOptions): Promise<boolean> {
  const { execa } = await import('execa');
  if (signal.aborted) return false;
  const child = execa(command, {
    cwd,
    // Under CI, pnpm and Yarn refuse to change the lock file. In production, an install removes the development dependencies.
    env: { CI: 'false', NODE_ENV: 'development', ELECTRON_RUN_AS_NODE: undefined },
    shell: true,
    // Without an input, a question cannot block the install.
    stdin: 'ignore',
    buffer: false,
    reject: false,
    cancelSignal: signal,
    killDescendants: true,
    forceKillAfterDelay: GRACE_MS,
  });
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (raw) => {
      const line = stripVTControlCharacters(raw).trim();
      if (line) onLine(line);
    });
    // A daemon that an install script has started may keep the output open.
    child.nodeChildProcess.once('exit', () => setTimeout(() => input.destroy(), GRACE_MS).unref());
  }
  const { exitCode, isCanceled } = await child;
  // A process that has ignored the request to end may outlive the package manager.
  if (isCanceled) child.kill('SIGKILL');
  return exitCode === 0 && !isCanceled;
}
