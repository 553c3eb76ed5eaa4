/** Fits V8's collector and compiler to a run of `check`. */
import { availableParallelism } from 'node:os';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Setting a flag invalidates the code cache of Node's own modules, so it comes after the imports. */
export function tuneV8(): void {
  // V8 otherwise lets the heap grow to four times its live size, which on a large project is mostly dead trees and traces.
  setFlagsFromString('--heap-growing-percent=40');
  // The analyser has many warm functions and few hot ones, so inlining costs the compiler more time than it saves.
  setFlagsFromString('--no-turbo-inlining');
  // Node 20 optimises functions sooner than a short run repays, unless another core does it. Later versions do not have this flag.
  if (process.versions.node.startsWith('20.') && availableParallelism() === 1)
    setFlagsFromString('--interrupt-budget=1500000');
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
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // The second collection returns the pages that the first has emptied.
  collect();
  collect();
}
