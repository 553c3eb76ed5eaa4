/** Command timeouts. */
import type { Clock } from './clock.ts';
import type { SendAs } from './scripts/run.ts';

/** The default timeout, so that an outage does not block a call for a whole TTL. */
export const COMMAND_TIMEOUT_MS = 5_000;

/** After a pause, the process reads pending replies before it times out. */
const READ_MS = 1;
const LIMIT = { awaited: true, ignoresFakes: true };

/**
 * Rejects after `ms`, so that a client's offline queue and retries do not block the caller.
 * The command keeps running; `onLate` is called if it settles after the timeout.
 *
 * Commands cannot share a timer: Cloudflare Workers drop the timers of a request when it ends.
 */
export function withTimeout<T>(
  clock: Clock,
  command: Promise<T>,
  ms: number,
  onLate?: () => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    let isLate = false;
    const timeOut = (): void => {
      isLate = true;
      reject(new Error(`no reply within ${String(Math.round(ms))} ms`));
    };
    let timer = clock.startTimer(ms, () => (timer = clock.startTimer(READ_MS, timeOut, LIMIT)), LIMIT);
    command.then(
      (value) => {
        timer.stop();
        if (isLate) onLate?.();
        else resolve(value);
      },
      (error: unknown) => {
        timer.stop();
        if (isLate) onLate?.();
        else reject(error instanceof Error ? error : new Error(String(error)));
      },
    );
  });
}

/** A command that stands for the application's own waits as long as the client does. */
export const withTimeoutUnlessOnce = <T>(
  clock: Clock,
  command: Promise<T>,
  ms: number,
  sendAs?: SendAs,
): Promise<T> => (sendAs === 'once' ? command : withTimeout(clock, command, ms));
