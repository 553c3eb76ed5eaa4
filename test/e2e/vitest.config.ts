import { configDefaults, defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { recordRuns } from '../support/run-recorder.ts';
import { STEP_TIMEOUT_MS } from './workbench/poll.ts';

/** Slow files that the project `editor` leaves out. */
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

/** `line` is a VS Code of `scripts/setup/vscode-lines.mjs`. */
const defineEditor = (name: string, line: string, isDeep: boolean): TestProjectInlineConfiguration => ({
  extends: true,
  test: {
    name,
    exclude: [...configDefaults.exclude, ...(isDeep ? [] : LATER)],
    globalSetup: ['global-setup.ts'],
    provide: { line, isDeep },
  },
});

export default defineConfig({
  plugins: [recordRuns],
  test: {
    root: import.meta.dirname,
    include: ['**/*.test.ts'],
    fileParallelism: false, // each file has a VS Code and a browser of its own
    expect: { poll: { timeout: STEP_TIMEOUT_MS } },
    testTimeout: 600_000,
    hookTimeout: 600_000,
    projects: [
      defineEditor('editor', 'newest', false),
      defineEditor('editor-deep', 'newest', true),
      defineEditor('editor-oldest', 'oldest', true),
    ],
  },
});
