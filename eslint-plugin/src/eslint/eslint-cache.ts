/**
 * `eslint --cache` lints a clean file again only if that file changes. But once a helper takes a token, its unchanged callers have
 * findings and fixes of their own. So a run that fixes a lock deletes ESLint's cache, as a run without `--cache` does.
 */
import { rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { attempt } from '../workspace/errors.ts';
import { namesIn, readText } from '../workspace/files.ts';
import { readFlags, writesFixes } from './command-line.ts';

/** The texts on disk of the files for which a fix was offered. */
const unfixed = new Map<string, string | null>();

/** ESLint does not tell whether it applies a fix. It writes the files and its cache after the last lint, so this waits for the exit. */
export function discardEslintCacheIfFixed(path: string): void {
  if (!writesFixes() || readFlags().cache !== true || unfixed.has(path)) return;
  if (unfixed.size === 0) process.once('exit', () => attempt(deleteOutdatedCache));
  unfixed.set(path, readText(path));
}

function deleteOutdatedCache(): void {
  if ([...unfixed].every(([path, text]) => readText(path) === text)) return;
  const location = resolve(String(readFlags()['cache-location']));
  // In a folder, ESLint names the file after a hash of its working directory.
  const files = statSync(location).isDirectory()
    ? namesIn(location).flatMap((name) => (/^\.cache_[\da-z]+$/.test(name) ? join(location, name) : []))
    : [location];
  for (const file of files) rmSync(file);
}
