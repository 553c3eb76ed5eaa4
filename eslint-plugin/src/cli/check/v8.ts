/** Fits V8's collector and compiler to a run of `check`. */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Setting a flag invalidates the code cache of Node's own modules, so it comes after the imports. */
export function tuneV8(): void {
  // V8 otherwise lets the heap grow to four times its live size, which on a large project is mostly dead trees and traces.
  setFlagsFromString('--heap-growing-percent=40');
  // The analyser has many warm functions and few hot ones, so inlining costs the compiler more time than it saves.
  setFlagsFromString('--no-turbo-inlining');
}

const LARGE_HEAP_BYTES = 350 * 2 ** 20;
const HEAP_POLL_MS = 500;

const isHeapLarge = (): boolean => getHeapStatistics().used_heap_size >= LARGE_HEAP_BYTES;

/** Has V8 collect more often once the heap is large, because its room for garbage then takes hundreds of megabytes. */
export function watchHeap(): () => void {
  const stop = (): void => {
    clearInterval(timer);
  };
  const timer = setInterval(() => {
    if (!isHeapLarge()) return;
    setFlagsFromString('--heap-growing-percent=10');
    stop();
  }, HEAP_POLL_MS);
  return stop;
}

/** The cache is written through buffers outside the heap, so V8 would keep the dead trees and traces beside them. */
export function shrinkLargeHeap(): void {
  if (!isHeapLarge()) return;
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

const readOldShare = (): number =>
  getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0) /
  (HEAP_LIMIT_MB * 2 ** 20);

/** True shortly before V8 would abort the process, which nothing can catch. One large allocation may still get there first. */
export function isHeapExhausted(): boolean {
  const now = performance.now();
  if (now - polledAt < EXHAUSTION_POLL_MS) return false;
  polledAt = now;
  if (readOldShare() < COLLECTED_SHARE) return false;
  collectGarbage();
  return readOldShare() > EXHAUSTED_SHARE;
}
