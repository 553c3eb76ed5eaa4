import { CancellationTokenSource, type CancellationToken } from 'vscode-languageserver/node';
import { isCancellation } from './analysis/thread.js';

/** Returns a function that cancels the previous run of `work`, and starts a new one after a pause. */
export function debounced(
  defaultPauseMs: number,
  work: (token: CancellationToken) => Promise<void>,
): (pauseMs?: number) => void {
  let timer: NodeJS.Timeout | undefined;
  let running: CancellationTokenSource | undefined;
  return (pauseMs = defaultPauseMs) => {
    clearTimeout(timer);
    running?.cancel();
    timer = setTimeout(() => {
      running = new CancellationTokenSource();
      work(running.token).catch((error: unknown) => {
        if (!isCancellation(error)) throw error;
      });
    }, pauseMs);
  };
}
