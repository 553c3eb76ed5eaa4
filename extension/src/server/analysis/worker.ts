/** Entry point of the analysis thread. It may be killed for its memory or time without ending the server. */
import { parentPort, workerData } from 'node:worker_threads';
import { CancelledError, ConfigError } from 'eslint-plugin-lockproof/project';
import { analyze, warmUp } from './findings.js';
import { fixAll } from './fix-all.js';
import { listOffers, replayRace } from './fixes.js';
import { annotateLock, listLocks } from './locks.js';
import { Projects } from './projects.js';
import type { Changes, Target } from './types.js';

const TASKS = { analyze, annotateLock, fixAll, listLocks, listOffers, replayRace, warmUp };

export type Tasks = typeof TASKS;
export type Reply = 'interrupted' | { readonly error: string } | { readonly result: unknown };

interface Request {
  readonly task: keyof Tasks;
  readonly params: Partial<Target>;
  readonly changes: Changes;
}

const projects = new Projects(() => Atomics.load(workerData as Int32Array, 0) === 1);

async function runTask({ task, params, changes }: Request): Promise<Reply> {
  try {
    projects.update(changes, task !== 'analyze' && task !== 'listLocks');
    return { result: await TASKS[task](projects, params as never) };
  } catch (error) {
    if (error instanceof CancelledError) return 'interrupted';
    return {
      error: error instanceof ConfigError ? error.text[params.scope?.language ?? 'en'] : String(error),
    };
  }
}

parentPort?.on('message', (request: Request) => {
  void runTask(request).then((reply) => parentPort?.postMessage(reply));
});
