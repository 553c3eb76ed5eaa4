import { configDefaults, defineConfig } from 'vitest/config';
import { recordRuns } from '../support/run-recorder.ts';
import { STEP_TIMEOUT_MS } from './workbench/poll.ts';

/** Slow files that run only with `FULL=1`. */
const LATER = [
  'commands.test.ts',
  'complete-fix.test.ts',
  'large-repository.test.ts',
  'pictures.test.ts',
  'repair.test.ts',
  'restart.test.ts',
  'shared-key.test.ts',
  'typing.test.ts',
  'walkthrough.test.ts',
];

export default defineConfig({
  plugins: [recordRuns],
  test: {
    root: import.meta.dirname,
    include: ['**/*.test.ts'],
    exclude: [...configDefaults.exclude, ...(process.env.FULL ? [] : LATER)],
    fileParallelism: false, // each file has a VS Code and a browser of its own
    globalSetup: ['global-setup.ts'],
    expect: { poll: { timeout: STEP_TIMEOUT_MS } },
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
