import { availableParallelism } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';
import { SOURCE_CONDITION } from './scripts/build/manifest.ts';
import { buildOnDemand } from './test/support/build-on-demand.ts';
import { recordRuns } from './test/support/run-recorder.ts';
import { Sequencer } from './test/support/sequencer.ts';
import { V8_FLAGS } from './test/support/v8-flags.ts';

/**
 * Files that listen to process-wide events or change the clock get a process each; all others share one.
 * These start first, so a file that takes a minute or more belongs here too, as does one that a large heap would stall.
 */
const ALONE = [
  'test/eslint-plugin/{differential,metamorphic,properties,repairs}.long.test.ts',
  'test/eslint-plugin/fixes/{generated.long,golden/*,laws.long,renewal-race.long}.test.ts',
  'test/examples/playground.long.test.ts',
  'test/extension/time-limit.test.ts',
  'test/runtime/{metrics,timelines,topologies}/**/*.test.ts',
  'test/runtime/{contexts,contract,end-of-lease,keep-lease,keep-lease-orders,lease,losses,own-commands,reentrancy,released.long,secret-keys,token-calls}.test.ts',
  'test/runtime/cli/ttl.test.ts',
  'test/runtime/waiting/beside-others.long.test.ts',
  // These work mostly in child processes, so they gain little from a shared worker. They use the cores while the runtime's files wait.
  'test/{init-from-clone,readme}.test.ts',
  'test/eslint-plugin/project/command-line.long.test.ts',
  'test/extension/{fix-many,install-runtime,planning}.long.test.ts',
  'test/eslint-plugin/cli/configured-baseline.long.test.ts',
];
/** The slowest files, which run only with `LONG=1` or `FULL=1`. */
const LONG = 'test/**/*.long.test.ts';
/** `npm test` runs a quarter of the golden cases. Vitest by itself runs all, so that `-t` finds any of them. */
const BEYOND_SAMPLE = ['test/eslint-plugin/fixes/golden/part-[2-4].test.ts'];
/** Folders with a configuration of their own. */
const ELSEWHERE = ['test/{e2e,full}/**'];

const { LONG: withLong, FULL: withAll } = process.env;
const isSample = process.env.npm_lifecycle_event === 'test';
const exclude = [
  ...configDefaults.exclude,
  '**/fixtures/**',
  ...ELSEWHERE,
  ...((withLong ?? withAll) ? [] : [LONG, ...(isSample ? BEYOND_SAMPLE : [])]),
];

export default defineConfig({
  plugins: [buildOnDemand, recordRuns],
  ssr: { resolve: { conditions: [SOURCE_CONDITION] } },
  test: {
    // Many tests mostly wait for a server.
    maxWorkers: 2 * availableParallelism(),
    maxConcurrency: 12,
    sequence: { sequencer: Sequencer },
    // Tests lose leases on purpose. Listeners still receive these warnings.
    execArgv: ['--disable-warning=LockproofWarning', ...V8_FLAGS],
    // Node loads the packages' source itself. Vite would transform it in each run, and slow down each call between modules.
    server: { deps: { external: [/\/(?:eslint-plugin\/(?:engine|src)|runtime\/src)\//] } },
    setupFiles: ['test/support/compile-cache.ts'],
    // Only stops a hanging test: a busy machine may take minutes, and a first run downloads a server.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // The runtime gives a command two seconds, and a busy machine may stall a worker for longer. No other failure is retried.
    retry: { count: 2, condition: /: no reply within \d+ ms$/ },
    projects: [
      { extends: true, test: { name: 'alone', include: ALONE, exclude } },
      {
        extends: true,
        test: {
          name: 'together',
          include: ['test/**/*.test.ts'],
          exclude: [...exclude, ...ALONE],
          isolate: false,
          env: { SHARES_PROCESS: '1' },
        },
      },
    ],
  },
});
