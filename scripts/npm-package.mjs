// Brings packages of the npm registry into the workspace's cache, unpacked, once for each version.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);
const cache = join(import.meta.dirname, '../node_modules/.cache/npm-packages');
const LARGEST = 1_000_000;

export const folderOf = (spec) => join(cache, spec.replaceAll('/', '+'), 'package');

/** The folders of packages, each named as `name@version`. Those that are missing come together: npm takes a second to start. */
export async function unpackedAll(specs) {
  const folders = specs.map(folderOf);
  const missing = specs.flatMap((spec, i) => (existsSync(folders[i]) ? [] : [[spec, dirname(folders[i])]]));
  if (missing.length > 0) {
    mkdirSync(cache, { recursive: true });
    const packed = mkdtempSync(join(cache, 'packed-'));
    const names = missing.map(([spec]) => spec);
    const { stdout } = await run('npm', ['pack', ...names, '--silent', '--pack-destination', packed]);
    for (const [i, file] of stdout.trim().split('\n').entries()) {
      mkdirSync(missing[i][1], { recursive: true });
      await run('tar', ['-xzf', join(packed, file), '-C', missing[i][1]]);
    }
    rmSync(packed, { recursive: true });
  }
  return folders;
}

export const unpacked = async (spec) => (await unpackedAll([spec]))[0];

function* filesIn(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) yield path;
    else if (entry.name !== 'node_modules') yield* filesIn(path);
  }
}

/** The JavaScript and TypeScript files below a folder that a person may have written. */
export const sources = (folder) =>
  [...filesIn(folder)].filter(
    (path) =>
      /\.(?:[cm]?js|ts)$/.test(path) &&
      !/\.d\.[cm]?ts$|\.min\.js$/.test(path) &&
      statSync(path).size < LARGEST,
  );

export const luaScripts = (folder) => [...filesIn(folder)].filter((path) => path.endsWith('.lua'));
