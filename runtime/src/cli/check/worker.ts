/** The entry point of a worker thread of `check`. */
import { parentPort, workerData } from 'node:worker_threads';
import type { Model } from '../plugin.js';
import { Analyzer } from './analyzer.js';
import { claimFiles, type Job } from './pool.js';

const job = workerData as Job;
const analyzer = new Analyzer((await import(job.modelUrl)) as Model, job.setup);
for (const file of claimFiles(job)) parentPort?.postMessage(await analyzer.analyze(file));
