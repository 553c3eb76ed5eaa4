import { defineConfig } from 'vitest/config';
import { recordRuns } from '../support/run-recorder.ts';

/** What needs the registry, or more time than a change should wait for. */
export default defineConfig({
  plugins: [recordRuns],
  test: {
    root: import.meta.dirname,
    include: ['**/*.test.ts'],
    // They build, pack and measure in the same folders, on the same cores.
    fileParallelism: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
});
