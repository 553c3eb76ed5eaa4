/** Runs a package manager so that it can be watched and ended. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';

/** The time that a package manager gets to clean up after itself, and its output to arrive. */
const GRACE_MS = 2_000;
const IS_WINDOWS = process.platform === 'win32';

interface CommandOptions {
  readonly cwd: string;
  /** Ends the command and all the processes that it has started. */
  readonly signal: AbortSignal;
  readonly onLine: (line: string) => void;
}

/** @returns true if the command has exited with 0 */
export async function runCommand(command: string, { cwd, signal, onLine }: CommandOptions): Promise<boolean> {
  if (signal.aborted) return false;
  const child = spawn(command, {
    cwd,
    // Under CI, pnpm and Yarn refuse to change the lock file. In production, an install removes the development dependencies.
    env: { ...process.env, CI: 'false', NODE_ENV: 'development', ELECTRON_RUN_AS_NODE: undefined },
    // On Windows, the package managers are `.cmd` files, which need a shell.
    shell: true,
    // Elsewhere this makes a process group. On Windows it would open a console.
    detached: !IS_WINDOWS,
    windowsHide: true,
    // Without an input, a question cannot block the install.
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (raw) => {
      const line = stripVTControlCharacters(raw).trim();
      if (line) onLine(line);
    });
  const closed = new Promise((resolve) => child.once('close', resolve));
  const awaitClose = (): Promise<unknown> => Promise.race([closed, delay(GRACE_MS, null, { ref: false })]);
  const kill = (): void => {
    endTree(child.pid, 'SIGKILL');
  };
  process.prependListener('exit', kill);
  try {
    const [code] = (await once(child, 'exit', { signal })) as [number | null];
    // A daemon that an install script has started may keep the output open.
    await awaitClose();
    return code === 0;
  } catch (error) {
    if ((error as Error).name !== 'AbortError') throw error;
    endTree(child.pid, 'SIGTERM');
    await awaitClose();
    if (!IS_WINDOWS) kill();
    return false;
  } finally {
    process.off('exit', kill);
  }
}

/** Windows has neither process groups nor a request to end, so `taskkill` ends the tree by force. */
function endTree(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    if (IS_WINDOWS) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { windowsHide: true });
    else process.kill(-pid, signal);
  } catch {
    // The group has ended already.
  }
}
