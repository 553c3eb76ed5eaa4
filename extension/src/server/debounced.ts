import { CancellationTokenSource, type CancellationToken } from 'vscode-languageserver/node';
import { isCancellation } from './analysis/thread.ts';

export interface Debounced {
  (pauseMs?: number): void;
  readonly cancel: () => void;
}

/** Returns a function that cancels the previous run of `work`, and starts a new one after a pause. */
export function debounced(
  defaultPauseMs: number,
  work: (token: CancellationToken) => Promise<void> | void,
): Debounced {
  let timer: NodeJS.Timeout | undefined;
  let running: CancellationTokenSource | undefined;
  const cancel = (): void => {
    clearTimeout(timer);
    running?.cancel();
  };
  const schedule = (pauseMs = defaultPauseMs): void => {
    cancel();
    timer = setTimeout(() => {
      running = new CancellationTokenSource();
      work(running.token)?.catch((error: unknown) => {
        if (!isCancellation(error)) throw error;
      });
    }, pauseMs).unref();
  };
  return Object.assign(schedule, { cancel });
}
