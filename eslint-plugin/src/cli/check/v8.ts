/** Fits V8's collector and compiler to a run of `check`. */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Setting a flag invalidates the code cache of Node's own modules, so it comes after the imports. */
export function tuneV8(): void {
  // The analyser has many warm functions and few hot ones, so inlining costs the compiler more time than it saves.
  setFlagsFromString('--no-turbo-inlining');
}

/**
 * By how much the old generation may grow until the next full collection, from each of its sizes on. V8's own factor of four fills a large
 * heap with dead trees and traces. In a small heap, a lower one only marks the same live objects again and again.
 */
const GROWTH = [
  { fromMb: 0, percent: 300 },
  { fromMb: 110, percent: 100 },
  { fromMb: 220, percent: 40 },
  { fromMb: 330, percent: 10 },
];
/** The setting holds for all threads, and only the main one measures its heap. */
const MAX_PERCENT_WITH_WORKERS = 40;

let growth: { percent?: number; maxPercent: number } | undefined;

/** Fits the heap's growth to its size at each call of `isHeapExhausted`, until the returned function is called. */
export function watchHeap(): () => void {
  growth = { maxPercent: Infinity };
  return () => {
    growth = undefined;
  };
}

export function shareHeapWithWorkers(): void {
  if (growth) growth.maxPercent = MAX_PERCENT_WITH_WORKERS;
  limitGrowth(readOldMb());
}

function limitGrowth(oldMb: number): void {
  const row = GROWTH.findLast(({ fromMb }) => fromMb <= oldMb);
  if (!growth || !row) return;
  const percent = Math.min(row.percent, growth.maxPercent);
  if (percent !== growth.percent) setFlagsFromString(`--heap-growing-percent=${percent}`);
  growth.percent = percent;
}

const LARGE_HEAP_BYTES = 350 * 2 ** 20;

/** The cache is written through buffers outside the heap, so V8 would keep the dead trees and traces beside them. */
export function shrinkLargeHeap(): void {
  if (getHeapStatistics().used_heap_size < LARGE_HEAP_BYTES) return;
  // The second collection returns the pages that the first has emptied.
  collectGarbage();
  collectGarbage();
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}

/** The size at which V8 aborts. Its own figure includes the young generation, which is a large part of a heap that a flag has made small. */
function readHeapLimitMb(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const chosen = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  return Math.min(chosen || Infinity, Math.floor(getHeapStatistics().heap_size_limit / 2 ** 20));
}

export const HEAP_LIMIT_MB = readHeapLimitMb();

/** V8 gives up after a few collections that leave this share of the heap in use. */
const EXHAUSTED_SHARE = 0.8;
/** A collection is forced only well above that, so that a run just below it does not spend its time there. */
const COLLECTED_SHARE = 0.88;
const EXHAUSTION_POLL_MS = 10;
let polledAt = 0;

const readOldMb = (): number =>
  getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0) /
  2 ** 20;

/** True shortly before V8 would abort the process, which nothing can catch. One large allocation may still get there first. */
export function isHeapExhausted(): boolean {
  const now = performance.now();
  if (now - polledAt < EXHAUSTION_POLL_MS) return false;
  polledAt = now;
  const oldMb = readOldMb();
  limitGrowth(oldMb);
  if (oldMb < COLLECTED_SHARE * HEAP_LIMIT_MB) return false;
  collectGarbage();
  return readOldMb() > EXHAUSTED_SHARE * HEAP_LIMIT_MB;
}
