/**
 * Tests import the source, and need no build. But another process or a bundler loads the packages as users do, so a test module
 * that uses one, or names a built file, brings the build up to date before it runs.
 */
import { execFileSync } from 'node:child_process';
import { join, relative, sep } from 'node:path';
import type { Plugin } from 'vitest/config';

const ROOT = join(import.meta.dirname, '../..');

const USES_BUILD = /'(?:node:child_process|esbuild)'|\bdist\/|'example-/;

function chooseStage(file: string, code: string): string {
  if (file.startsWith('test/extension/')) return 'extension';
  return file.startsWith('test/examples/') || code.includes('examples/') ? 'examples' : 'runtime';
}

const toTestFile = (id: string): string => relative(ROOT, id).replaceAll(sep, '/');

const usesBuild = (id: string, code: string): boolean =>
  toTestFile(id).startsWith('test/') && USES_BUILD.test(code);

const upToDate = new Set<string>();

export const buildOnDemand: Plugin = {
  name: 'build-on-demand',
  enforce: 'pre',
  configureVitest({ defineCacheKeyGenerator }) {
    // Vitest skips `transform` for a module that an earlier run has cached.
    defineCacheKeyGenerator(({ id, sourceCode }) => (usesBuild(id, sourceCode) ? false : undefined));
  },
  transform(code, id) {
    if (!usesBuild(id, code)) return;
    const stage = chooseStage(toTestFile(id), code);
    if (upToDate.has(stage)) return;
    execFileSync(process.execPath, ['scripts/build/run.ts', stage], { cwd: ROOT, stdio: 'pipe' });
    upToDate.add(stage);
  },
};
