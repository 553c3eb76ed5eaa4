/** Entry point of the analysis thread. It may be killed for its memory or time without ending the server. */
import { parentPort, workerData } from 'node:worker_threads';
import { CancelledError, ConfigError } from 'eslint-plugin-lockproof/project';
import { listFiles } from './files.ts';
import { analyze, warmUp } from './findings.ts';
import { fixFile, fixFileForMenu, fixLocksOfHelper, fixWithinFile, fixWorkspace } from './fix-all.ts';
import { listMenuOffers, listOffers } from './fixes.ts';
import { HalfTypedBuffers } from './half-typed.ts';
import { annotateLock, listLocks } from './locks.ts';
import { markAsNoLock } from './lone-acquires.ts';
import { Projects } from './projects.ts';
import { listRuntimeUsers } from './runtime-offer.ts';
import type { Changes, ConfigMistake, Target } from './types.ts';

const TASKS = {
  analyze,
  annotateLock,
  fixFile,
  fixFileForMenu,
  fixLocksOfHelper,
  fixWithinFile,
  fixWorkspace,
  listFiles,
  listLocks,
  listMenuOffers,
  listOffers,
  listRuntimeUsers,
  markAsNoLock,
  warmUp,
};

export type Tasks = typeof TASKS;
export type Reply =
  'interrupted' | { readonly error: string; readonly mistake?: ConfigMistake } | { readonly result: unknown };

export interface Request {
  readonly task: keyof Tasks;
  readonly params: Partial<Target> & { readonly isOpen?: boolean };
  readonly changes: Changes;
  /** A plan computes edits. `confirm` asks whether the plan that has just ended still holds after the changes. */
  readonly mode: 'confirm' | 'plan' | 'read';
}

const halfTyped = new HalfTypedBuffers();
const projects = new Projects(() => Atomics.load(workerData as Int32Array, 0) === 1, halfTyped);
let lastPlan: Reply = 'interrupted';

async function runTask({ task, params, changes, mode }: Request): Promise<Reply> {
  const isPlan = mode === 'plan';
  const needsCurrent = (path: string): boolean => isPlan || (params.isOpen === true && path === params.path);
  projects.startTask(isPlan);
  lastPlan = 'interrupted';
  let buffers = halfTyped.substitute(changes.buffers, needsCurrent);
  for (;;) {
    projects.update({ ...changes, buffers }, isPlan);
    const reply = { result: await TASKS[task](projects, params as never) };
    // The task may have been the first to parse a half-typed buffer.
    buffers = halfTyped.substitute(new Map(), needsCurrent);
    if (isPlan) lastPlan = reply;
    if (buffers.size === 0) return reply;
  }
}

async function confirmPlan({ changes }: Request): Promise<Reply> {
  const buffers = halfTyped.substitute(changes.buffers, () => true);
  return (await projects.outdatesPlan({ ...changes, buffers })) ? 'interrupted' : lastPlan;
}

function describeError(error: unknown, { params }: Request): Reply {
  if (error instanceof CancelledError) return 'interrupted';
  if (!(error instanceof ConfigError)) return { error: String(error) };
  const language = params.scope?.language ?? 'en';
  return { error: error.text[language], mistake: { path: error.path, message: error.mistake[language] } };
}

parentPort?.on('message', (request: Request) => {
  void (request.mode === 'confirm' ? confirmPlan(request) : runTask(request))
    .catch((error: unknown) => describeError(error, request))
    .then((reply) => parentPort?.postMessage(reply));
});
