/** What the Vitest projects share. Each suite has two: `NAME`, whose files share their workers, and `NAME-alone`. */
import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, matchesGlob, sep } from 'node:path';
import { defineConfig, type TestUserConfig, type ViteUserConfig } from 'vitest/config';
import { SOURCE_CONDITION } from '../../scripts/build/manifest.ts';
import { buildOnDemand } from './build-on-demand.ts';
import { recordRuns } from './run-recorder.ts';
import { Sequencer } from './sequencer.ts';
import { V8_FLAGS } from './v8-flags.ts';

/**
 * Files that listen to process-wide events or change the clock get a process each; all others share one.
 * These start first, so a file that takes a minute or more belongs here too, as does one that a large heap would stall.
 */
const ALONE = [
  'test/eslint-plugin/{eslint/properties,project/differential,project/metamorphic/metamorphic}.long.test.ts',
  'test/eslint-plugin/fixes/{generated.long,golden/*,laws.long,renewal-race.long,repairs.long}.test.ts',
  'test/examples/playground.long.test.ts',
  'test/extension/server/time-limit.test.ts',
  'test/runtime/{metrics,timelines,topologies}/**/*.test.ts',
  'test/runtime/{contexts,contract,end-of-lease,keep-lease,keep-lease-orders,lease,losses,own-commands,reentrancy,released.long,secret-keys,token-calls}.test.ts',
  'test/runtime/cli/ttl.test.ts',
  'test/runtime/waiting/beside-others.long.test.ts',
  // These work mostly in child processes, so they gain little from a shared worker. They use the cores while the runtime's files wait.
  'test/{readme,scripts/init-from-clone}.test.ts',
  'test/eslint-plugin/eslint/command-line.long.test.ts',
  'test/extension/server/{fix-many,install-runtime,planning}.long.test.ts',
  'test/eslint-plugin/cli/configured-baseline.long.test.ts',
];

/** All test files, except in the folders with a configuration of their own. */
export const TEST_FILES = globSync('test/**/*.test.ts', {
  cwd: join(import.meta.dirname, '../..'),
  exclude: ['**/{fixtures,node_modules}', 'test/{e2e,full}'],
}).map((file) => file.replaceAll(sep, '/'));

const isAlone = (file: string): boolean => ALONE.some((pattern) => matchesGlob(file, pattern));

function listProjects(name: string, files: readonly string[]): TestUserConfig[] {
  return [
    { name: `${name}-alone`, include: files.filter(isAlone) },
    { name, include: files.filter((file) => !isAlone(file)), isolate: false, env: { SHARES_PROCESS: '1' } },
  ];
}

/** @param suites their files, by name */
export const defineSuites = (
  suites: Readonly<Record<string, readonly string[]>>,
  provide: TestUserConfig['provide'] = {},
): ViteUserConfig =>
  defineConfig({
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
      provide,
      projects: Object.entries(suites)
        .flatMap(([name, files]) => listProjects(name, files))
        .map((test) => ({ extends: true, test })),
    },
  });
