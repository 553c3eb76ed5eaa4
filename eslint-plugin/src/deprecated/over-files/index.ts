/** The released entry for fixing a split lock and its callers. `createProject(…).planFix` replaces it. */
import { Worker } from 'node:worker_threads';
import type { LockParts } from '../../locks/outline-steps.ts';

export interface Order {
  /** Ignored: the fix does not need TypeScript. */
  readonly typescript: string;
  /** The project's root. */
  readonly folder: string;
  /** The reported file first, then the file with the acquire if that is another. */
  readonly parts: readonly [LockParts, ...LockParts[]];
  /** Unsaved texts, by path; without byte order marks. */
  readonly texts: ReadonlyMap<string, string>;
}

export type Outcome =
  /** The new texts of all files that change, by path, and those that they were made from. */
  | { readonly texts: ReadonlyMap<string, string>; readonly before: ReadonlyMap<string, string> }
  /** What can't be changed: a file, a line from 1 when it is known, and the code there or an error. */
  | { readonly file: string; readonly line: number | null; readonly what: string };

const TIMEOUT_MS = 300_000;

/**
 * Plans the fix in a worker thread.
 *
 * @param module where `eslint-plugin-lockproof/over-files/worker` is
 * @param signal ends the work
 */
export async function repairOverFiles(
  module: string | URL,
  order: Order,
  signal?: AbortSignal,
): Promise<Outcome> {
  const worker = new Worker(module, { workerData: order, stdout: true });
  signal?.addEventListener('abort', () => void worker.terminate());
  const timer = setTimeout(() => void worker.terminate(), TIMEOUT_MS);
  try {
    return await new Promise<Outcome>((resolve, reject) => {
      worker.once('message', resolve);
      worker.once('error', reject);
      worker.once('exit', () => {
        reject(new Error('the repair was given up'));
      });
    });
  } catch (error) {
    return {
      file: order.parts[0].file,
      line: null,
      what: error instanceof Error ? error.message : String(error),
    };
  } finally {
    clearTimeout(timer);
    void worker.terminate();
  }
}
