/** The package inside an application's minified bundle. */
import { runInNewContext } from 'node:vm';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';

/** Runs a bundle where every function of `process` throws, as in the edge runtime of Next.js. */
function run(contents: string): Promise<unknown> {
  const stdin = { contents, resolveDir: import.meta.dirname };
  const { outputFiles } = buildSync({ stdin, bundle: true, minify: true, write: false, platform: 'node' });
  const refuse = (): never => {
    throw new Error('not at the edge');
  };
  const process = { getBuiltinModule: refuse, emitWarning: refuse };
  const globals = { process, performance, crypto, setTimeout, clearTimeout, AbortController, AbortSignal };
  return runInNewContext(`${outputFiles[0]?.text ?? ''};result`, globals) as Promise<unknown>;
}

test('import and require get one copy, whose errors keep their names', async () => {
  const result = await run(`
    import { withLock } from 'lockproof';
    globalThis.result = withLock({ eval: async () => 0 }, 'job', { ttlMs: 60000 }, () => {})
      .catch((error) => [error.name, error instanceof require('lockproof').LockBusyError].join());`);
  expect(result).toBe('LockBusyError,true');
});
