/** Entry point of the analysis thread. It may be killed for its memory or time without ending the server. */
import { parentPort, workerData } from 'node:worker_threads';
import { CancelledError, ConfigError } from 'eslint-plugin-lockproof/project';
import { analyze, warmUp } from './findings.js';
import { fixFile, fixLocksOfHelper, fixWithinFile, fixWorkspace } from './fix-all.js';
import { listMenuOffers, listOffers, listRuntimeUsers, replayRace } from './fixes.js';
import { HalfTypedBuffers } from './half-typed.js';
import { annotateLock, listLocks } from './locks.js';
import { Projects } from './projects.js';
import type { Changes, ConfigMistake, Target } from './types.js';

const TASKS = {
  analyze,
  annotateLock,
  fixFile,
  fixLocksOfHelper,
  fixWithinFile,
  fixWorkspace,
  listLocks,
  listMenuOffers,
  listOffers,
  listRuntimeUsers,
  replayRace,
  warmUp,
};

export type Tasks = typeof TASKS;
export type Reply =
  'interrupted' | { readonly error: string; readonly mistake?: ConfigMistake } | { readonly result: unknown };

interface Request {
  readonly task: keyof Tasks;
  readonly params: Partial<Target> & { readonly isOpen?: boolean };
  readonly changes: Changes;
}

const halfTyped = new HalfTypedBuffers();
const projects = new Projects(() => Atomics.load(workerData as Int32Array, 0) === 1, halfTyped.parse);

async function runTask({ task, params, changes }: Request): Promise<Reply> {
  const computesEdits = task !== 'analyze' && task !== 'listLocks';
  const needsCurrent = (path: string): boolean =>
    computesEdits || (params.isOpen === true && path === params.path);
  try {
    let buffers = halfTyped.substitute(changes.buffers, needsCurrent);
    for (;;) {
      projects.update({ ...changes, buffers }, computesEdits);
      const result = await TASKS[task](projects, params as never);
      // The task may have been the first to parse a half-typed buffer.
      buffers = halfTyped.substitute(new Map(), needsCurrent);
      if (buffers.size === 0) return { result };
    }
  } catch (error) {
    if (error instanceof CancelledError) return 'interrupted';
    if (!(error instanceof ConfigError)) return { error: String(error) };
    const language = params.scope?.language ?? 'en';
    return { error: error.text[language], mistake: { path: error.path, message: error.mistake[language] } };
  }
}

parentPort?.on('message', (request: Request) => {
  void runTask(request).then((reply) => parentPort?.postMessage(reply));
});
