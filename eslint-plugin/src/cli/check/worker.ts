/** The entry point of a worker thread of `check`. */
import { parentPort, workerData } from 'node:worker_threads';
import { Analyzer } from './analyzer.ts';
import { claimFiles, type Job, type WorkerMessage } from './pool.ts';

const job = workerData as Job;
const analyzer = new Analyzer(job.setup);
const post = (message: WorkerMessage): void => parentPort?.postMessage(message);
for (const file of claimFiles(job)) post(await analyzer.analyze(file));
const results = analyzer.project.cache.export();
if (results) post(results);
