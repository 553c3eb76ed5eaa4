import { parentPort } from 'node:worker_threads';

export const PROGRESS = 'progress';

/** Restarts the thread's time limit, which is meant for one file and not for a task that covers many. */
export function reportProgress(): void {
  parentPort?.postMessage(PROGRESS);
}
