/**
 * Schedules tasks on an analysis thread, one at a time. Every result describes the current buffers. An edit restarts a running
 * analysis. A plan runs on, and at its end the thread tells whether it has read anything that has changed since; only an edit to a
 * file that it fixes restarts it at once. The thread polls a shared flag, which stops a task without losing the caches.
 */
import { createHash } from 'node:crypto';
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Worker } from 'node:worker_threads';
import { LSPErrorCodes, ResponseError, type CancellationToken } from 'vscode-languageserver/node';
import type { Progress } from './progress.ts';
import type { Analysis, Changes, ConfigMistake, OpenBuffer } from './types.ts';
import type { Reply, Request, Tasks } from './worker.ts';

/** CPU time, which a busy machine does not stretch. */
const MAX_CPU_MS = 30_000;
const HEAP_MB = 512;
/** Node 24 lets the young generation grow by another 100 MB, which makes the analysis no faster. */
const YOUNG_GENERATION_MB = 24;
const MAX_CRASHES = 2;

/** Node keeps the compiled analyser and parsers between starts, in its temporary folder. A thread needs the variable to do so. */
const { directory: COMPILE_CACHE } = enableCompileCache();

/** All other tasks are plans. */
const READING: ReadonlySet<keyof Tasks> = new Set([
  'analyze',
  'listFiles',
  'listLocks',
  'markAsNoLock',
  'warmUp',
]);

/** The same input has exhausted the thread's memory or time repeatedly. */
export class QuarantinedError extends Error {}

const createCancellation = (): Error =>
  new ResponseError(LSPErrorCodes.RequestCancelled, 'The request was cancelled');

export const isCancellation = (error: unknown): boolean =>
  error instanceof ResponseError && error.code === LSPErrorCodes.RequestCancelled;

export interface RunOptions {
  readonly token?: CancellationToken;
  /** A background task yields to any other, and starts again afterwards. */
  readonly isBackground?: boolean;
  /** For a plan whose progress and Cancel the user sees. It has no time limit, unless it fails to stop when it is told to. */
  readonly isWatched?: boolean;
  readonly onStep?: (step: NonNullable<Progress['step']>) => void;
}

interface Job extends RunOptions {
  readonly task: keyof Tasks;
  readonly params: object;
  readonly resolve: (result: never) => void;
  readonly reject: (error: Error) => void;
}

const pathOf = ({ params, task }: Job): string => ('path' in params ? String(params.path) : task);

const isPlan = ({ task }: Job): boolean => !READING.has(task);

/** A lower rank starts first. */
const rankOf = (job: Job): number => (job.isBackground ? 2 : isPlan(job) ? 1 : 0);

const noChanges = (): Changes => ({ buffers: new Map(), saved: new Set(), disk: false, settings: false });

export interface Hooks {
  readonly log: (line: string) => void;
  /** The analysis of a file has ended, with or without a mistake in the configuration. */
  readonly onConfigRead: (path: string, mistake: ConfigMistake | undefined) => void;
}

export class AnalysisThread {
  readonly #hooks: Hooks;
  readonly #interrupt = new Int32Array(new SharedArrayBuffer(4));
  readonly #buffers = new Map<string, OpenBuffer>();
  readonly #crashes = new Map<string, number>();
  readonly #queue: Job[] = [];
  #changes = noChanges();
  #diskRevision = 0;
  #worker: Worker | null = null;
  #running: Job | null = null;
  #mode: Request['mode'] = 'read';
  /** The files that the running plan is known to depend on. */
  #planned = new Set<string>();
  #timer: NodeJS.Timeout | undefined;

  constructor(hooks: Hooks) {
    this.#hooks = hooks;
  }

  /** The plans that run or wait. */
  get plans(): (keyof Tasks)[] {
    return [this.#running ?? [], this.#queue].flat().flatMap((job) => (isPlan(job) ? job.task : []));
  }

  setBuffer(path: string, buffer: OpenBuffer | null): void {
    const isEdit = buffer !== null && this.#buffers.has(path);
    if (buffer) this.#buffers.set(path, buffer);
    else this.#buffers.delete(path);
    this.#changes.buffers.set(path, buffer);
    if (this.#mode === 'read' || (isEdit && this.#planned.has(path))) this.#interruptTask();
  }

  invalidate(input: 'disk' | 'settings', paths: readonly string[] = []): void {
    for (const path of paths) this.#changes.saved.add(path);
    this.#changes[input] = true;
    this.#diskRevision++;
  }

  /** @throws QuarantinedError, the task's own error, or the protocol's error for a cancelled request */
  async run<Task extends keyof Tasks>(
    task: Task,
    params: Parameters<Tasks[Task]>[1],
    options: RunOptions = {},
  ): Promise<Awaited<ReturnType<Tasks[Task]>>> {
    const { token, isBackground } = options;
    if (token?.isCancellationRequested) throw createCancellation();
    const listener = token?.onCancellationRequested(() => {
      const running = this.#running;
      if (running?.token === token) this.#interruptTask();
      // A plan may end before it sees the flag, and its edit must not be applied then.
      if (running?.token === token && isPlan(running)) running.reject(createCancellation());
      const queued = this.#queue.findIndex((job) => job.token === token);
      if (queued >= 0) this.#queue.splice(queued, 1)[0]?.reject(createCancellation());
    });
    try {
      return await new Promise<never>((resolve, reject) => {
        this.#queue.push({ ...options, task, params, resolve, reject });
        const isSameWork = this.#running?.task === task && isDeepStrictEqual(this.#running.params, params);
        if (!isBackground && this.#running?.isBackground && !isSameWork) this.#interruptTask();
        this.#startNext();
      });
    } finally {
      listener?.dispose();
    }
  }

  /** Frees the thread's memory; the next task starts a new one. */
  stopIfIdle(): void {
    if (!this.#running) this.#terminate();
  }

  #interruptTask(): void {
    const wasTold = Atomics.exchange(this.#interrupt, 0, 1) === 1;
    if (!wasTold && this.#running?.isWatched) this.#limitCpu(process.cpuUsage());
  }

  #startNext(): void {
    while (!this.#running) {
      const job = this.#queue.sort((a, b) => rankOf(a) - rankOf(b)).shift();
      if (!job) return;
      if (job.token?.isCancellationRequested) job.reject(createCancellation());
      else if (this.#countCrashes(job) >= MAX_CRASHES)
        job.reject(new QuarantinedError('Out of memory or time'));
      else this.#start(job);
    }
  }

  #start(job: Job): void {
    this.#running = job;
    this.#planned = new Set([pathOf(job)]);
    this.#send(job, isPlan(job) ? 'plan' : 'read');
  }

  #send({ task, params }: Job, mode: Request['mode']): void {
    const changes = this.#worker ? this.#changes : { ...this.#changes, buffers: this.#buffers };
    this.#changes = noChanges();
    this.#mode = mode;
    Atomics.store(this.#interrupt, 0, 0);
    this.#worker ??= this.#createWorker();
    this.#worker.postMessage({ task, params, changes, mode } satisfies Request);
    this.#limitCpu(process.cpuUsage());
  }

  /** Measures the whole process, whose main thread is nearly idle. */
  #limitCpu(start: NodeJS.CpuUsage): void {
    clearTimeout(this.#timer);
    if (this.#running?.isWatched && Atomics.load(this.#interrupt, 0) === 0) return;
    const { user, system } = process.cpuUsage(start);
    const leftMs = MAX_CPU_MS - (user + system) / 1_000;
    if (leftMs <= 0) this.#recover(`no result within ${MAX_CPU_MS} ms of CPU time`);
    else
      this.#timer = setTimeout(() => {
        this.#limitCpu(start);
      }, leftMs);
  }

  #createWorker(): Worker {
    const worker = new Worker(join(__dirname, 'analysis.js'), {
      workerData: this.#interrupt,
      env: { ...process.env, ...(COMPILE_CACHE && { NODE_COMPILE_CACHE: COMPILE_CACHE }) },
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB, maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
      stdout: true, // A library's output must not corrupt the protocol stream.
    });
    worker.on('message', (reply: Reply | { readonly progress: Progress }) => {
      if (this.#worker !== worker) return;
      if (reply !== 'interrupted' && 'progress' in reply) this.#noteProgress(reply.progress);
      else this.#finish(reply);
    });
    worker.on('error', (error: Error) => {
      if (this.#worker === worker) this.#recover(error.message);
    });
    return worker;
  }

  #noteProgress({ files = [], step }: Progress): void {
    this.#limitCpu(process.cpuUsage());
    for (const path of files) this.#planned.add(path);
    if (step) this.#running?.onStep?.(step);
  }

  /** The disk counts only once, because a build may write to it faster than it can be compared. */
  #needsConfirmation(): boolean {
    const { buffers, disk } = this.#changes;
    return this.#mode !== 'read' && (buffers.size > 0 || (disk && this.#mode === 'plan'));
  }

  #finish(reply: Reply): void {
    const job = this.#running;
    if (!job) return;
    if (reply !== 'interrupted' && 'result' in reply && this.#needsConfirmation()) {
      this.#send(job, 'confirm');
      return;
    }
    clearTimeout(this.#timer);
    this.#running = null;
    if (reply !== 'interrupted' && job.task === 'analyze')
      this.#hooks.onConfigRead(
        pathOf(job),
        'error' in reply ? reply.mistake : (reply.result as Analysis).mistake,
      );
    if (reply === 'interrupted' || this.#changes.buffers.size > 0) this.#queue.push(job);
    else if ('error' in reply) job.reject(new Error(reply.error));
    else job.resolve(reply.result as never);
    this.#startNext();
  }

  /** Retries on a new thread, because the old one may have been nearly full before this task. */
  #recover(reason: string): void {
    this.#terminate();
    const job = this.#running;
    if (!job) return;
    this.#hooks.log(`The analysis thread ended on ${pathOf(job)}: ${reason}`);
    this.#crashes.set(this.#hashInput(job), this.#countCrashes(job) + 1);
    this.#finish('interrupted');
  }

  #terminate(): void {
    void this.#worker?.terminate();
    this.#worker = null;
  }

  #countCrashes(job: Job): number {
    return this.#crashes.size === 0 ? 0 : (this.#crashes.get(this.#hashInput(job)) ?? 0);
  }

  #hashInput(job: Job): string {
    const content = this.#buffers.get(pathOf(job))?.text ?? this.#diskRevision;
    return createHash('sha256')
      .update(`${job.task} ${pathOf(job)} ${content}`)
      .digest('base64');
  }
}
