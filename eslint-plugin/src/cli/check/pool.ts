/** Analyses files on the main thread, and adds worker threads once a run proves long enough to repay their start. */
import { join } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { INSTALL_FOLDER, IS_SOURCE } from '../../install-folder.ts';
import type { AnalyzerSetup, FileReport } from './analyzer.ts';
import type { SourceFile } from './discover.ts';
import type { RunContext } from './run.ts';
import { shareHeapWithWorkers } from './v8.ts';

/** A worker needs about this long to load the analyser, index the project and reach full speed. */
const WARM_UP_MS = 2_000;
/** Neighbouring files share imports, so a thread takes several at once. */
const BATCH_SIZE = 16;

export interface Job {
  readonly setup: AnalyzerSetup;
  readonly files: readonly SourceFile[];
  /** The index of the next unclaimed file, in shared memory. */
  readonly cursor: Int32Array;
}

/** A worker sends each report, and at its end the results for the cache. */
export type WorkerMessage = FileReport | Uint8Array;

export function* claimFiles({ files, cursor }: Job): Generator<SourceFile> {
  for (;;) {
    const start = Atomics.add(cursor, 0, BATCH_SIZE);
    if (start >= files.length) return;
    yield* files.slice(start, start + BATCH_SIZE);
  }
}

/** @returns the reports in the order of `files` */
export async function analyzeFiles(files: readonly SourceFile[], context: RunContext): Promise<FileReport[]> {
  const { analyzer, progress, options } = context;
  // Workers would not see the fixed texts.
  const threads = options.fix ? { count: 1, isForced: false } : options.threads;
  const job = { setup: analyzer.setup, files, cursor: new Int32Array(new SharedArrayBuffer(4)) };
  const reports = new Map<string, FileReport>();
  const byPath = new Map(files.map((file) => [file.path, file]));
  const workers: Worker[] = [];
  const exits: Promise<unknown>[] = [];
  const results: Uint8Array[] = [];
  const addWorker = (): void => {
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    const entry = join(INSTALL_FOLDER, IS_SOURCE ? 'cli/check/worker.ts' : 'check-worker.js');
    shareHeapWithWorkers();
    const worker = new Worker(entry, { workerData: job });
    worker.on('error', () => undefined);
    worker.on('message', (message: WorkerMessage) => {
      if (message instanceof Uint8Array) results.push(message);
      else reports.set(message.path, message);
    });
    workers.push(worker);
    exits.push(new Promise((resolve) => worker.once('exit', resolve)));
  };
  const analyze = async (file: SourceFile): Promise<void> => {
    await progress.step(reports.size, files.length, file.path);
    if (reports.has(file.path)) return;
    const report = await analyzer.analyze(file);
    reports.set(file.path, report);
    if (workers.length > 0 || report.locks.length === 0) return;
    // The files of one lock share trees and analyses, which the caches would drop before their turn comes.
    for (const path of report.dependencies) {
      const next = byPath.get(path);
      if (next) await analyze(next);
    }
  };
  const start = performance.now();
  try {
    for (const file of claimFiles(job)) {
      const elapsed = performance.now() - start;
      const remaining = elapsed * (files.length / reports.size - 1);
      if (threads.isForced || (elapsed > WARM_UP_MS && remaining > 2 * WARM_UP_MS)) {
        while (workers.length < threads.count - 1) addWorker();
      }
      await analyze(file);
    }
    if (analyzer.setup.cacheFolder !== undefined) await Promise.all(exits);
    for (const bytes of results) analyzer.project.cache.import(bytes);
    // Taking over what the workers have not delivered also covers a worker that failed.
    for (const file of files.toReversed()) if (!reports.has(file.path)) await analyze(file);
    return files.flatMap(({ path }) => reports.get(path) ?? []);
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}
