/** Flags that save CPU time in test workers, spawned programs and CI's linters. Analyses make much garbage. */
export const V8_FLAGS = [
  '--max-semi-space-size=64',
  '--initial-old-space-size=512',
  // The other workers leave no core for the collector's threads.
  '--single-threaded-gc',
  // Inlining, and optimising WebAssembly, cost more time than a run of a few minutes repays.
  '--no-turbo-inlining',
  '--liftoff-only',
];
