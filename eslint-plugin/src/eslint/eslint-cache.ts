/**
 * `eslint --cache` lints a clean file again only if that file changes. But once a helper takes a token, its unchanged callers have
 * findings and fixes of their own. So a run that fixes a lock deletes ESLint's cache, as a run without `--cache` does.
 */
import { rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { lazy } from '../support/once.js';
import { attempt } from '../workspace/errors.js';
import { namesIn } from '../workspace/files.js';
import { readFlags } from './command-line.js';

/** ESLint writes its cache after the last file, so this waits for the exit. */
export const discardEslintCache = lazy(() => {
  if (readFlags().cache === true) process.once('exit', () => attempt(deleteCache));
});

function deleteCache(): void {
  const location = resolve(String(readFlags()['cache-location']));
  // In a folder, ESLint names the file after a hash of its working directory.
  const files = statSync(location).isDirectory()
    ? namesIn(location).flatMap((name) => (/^\.cache_[\da-z]+$/.test(name) ? join(location, name) : []))
    : [location];
  for (const file of files) rmSync(file);
}
