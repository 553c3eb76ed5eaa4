/** Node 20 would optimise JavaScript and WebAssembly sooner than a run of a few minutes repays. */
const FOR_NODE_20 = ['--interrupt-budget=1500000', '--no-turbo-inlining', '--liftoff-only'];

/** Flags that save CPU time in test workers, spawned programs and CI's linters. Analyses make much garbage. */
export const V8_FLAGS = [
  '--max-semi-space-size=64',
  '--initial-old-space-size=512',
  // The other workers leave no core for the collector's threads.
  '--single-threaded-gc',
  ...(process.versions.node.startsWith('20.') ? FOR_NODE_20 : []),
];

/** For a child that sets its own heap limits. A benchmark runs without these flags, so its children get none. */
export const INHERITED_COMPILER_FLAGS = FOR_NODE_20.filter((flag) => process.execArgv.includes(flag));
