import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { printShippedManifest } from '../../scripts/build/manifest.ts';

const RUNTIME = join(import.meta.dirname, '../../runtime');
const CACHE = join(import.meta.dirname, '../../node_modules/.cache/installed-runtime');

/**
 * A copy of the built runtime below a `node_modules` folder, for test projects to link to.
 * A link to `runtime/` itself counts as a workspace package, so each analysis would search this whole repository.
 */
export function installRuntime(): string {
  const build = String(statSync(join(RUNTIME, 'dist/esm/index.js')).mtimeMs);
  const installed = join(CACHE, build, 'node_modules/lockproof');
  if (existsSync(installed)) return installed;

  mkdirSync(CACHE, { recursive: true });
  for (const name of readdirSync(CACHE))
    if (!name.startsWith(build)) rmSync(join(CACHE, name), { recursive: true, force: true, maxRetries: 5 });
  const staged = mkdtempSync(join(CACHE, `${build}-`));
  for (const part of ['bin', 'dist'])
    cpSync(join(RUNTIME, part), join(staged, 'node_modules/lockproof', part), { recursive: true });
  writeFileSync(join(staged, 'node_modules/lockproof/package.json'), printShippedManifest(RUNTIME));
  try {
    renameSync(staged, join(CACHE, build));
  } catch (error) {
    // Another worker may have finished first.
    if (!existsSync(installed)) throw error;
  }
  return installed;
}
