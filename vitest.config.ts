import { availableParallelism } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';

/**
 * They hear what happens in the whole process, or change its clock: each file has a process of its own. All others share.
 * These start first, so one that waits for a minute or more belongs here, too.
 */
const ALONE = [
  'test/runtime/{metrics,timelines,topologies}/**/*.test.ts',
  'test/runtime/{contexts,lease}.test.ts',
  'test/runtime/cli/ttl.test.ts',
  'test/runtime/waiting/beside-others.test.ts',
];
/** They take half of the time; `LONG=1` and `FULL=1` run them, too. */
const LONG = [
  'test/**/*.long.test.ts',
  'test/examples/{demo,order-inventory,playground,readme}.test.ts',
  'test/extension/{bad-input,complaints,over-files}.test.ts',
  'test/eslint-plugin/{over-files,properties}.test.ts',
  'test/generated.test.ts',
  'test/runtime/cli/{check-over-files,init-test}.test.ts',
];
/** They have a configuration of their own. */
const ELSEWHERE = ['test/{e2e,full}/**'];

const { LONG: withLong, FULL: withAll } = process.env;
const exclude = [
  ...configDefaults.exclude,
  '**/fixtures/**',
  ...ELSEWHERE,
  ...((withLong ?? withAll) ? [] : LONG),
];

export default defineConfig({
  test: {
    // Many tests mostly wait for a server.
    maxWorkers: 2 * availableParallelism(),
    maxConcurrency: 12,
    // Ends what hangs, and judges nobody's speed: a busy machine may take minutes, and a first run downloads a server.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    projects: [
      { extends: true, test: { name: 'alone', include: ALONE, exclude } },
      {
        extends: true,
        test: {
          name: 'together',
          include: ['test/**/*.test.ts'],
          exclude: [...exclude, ...ALONE],
          isolate: false,
        },
      },
    ],
  },
});
