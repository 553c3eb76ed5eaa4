/** Adds the runtime to the packages that import it. Only `--fix` and `init` load this, and its parsers. */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { addRuntime } from '../edit-manifest.ts';
import { Problem } from '../shared/command.ts';
import { findRuntimeSpec, listManifests, parseManifest } from '../shared/manifest.ts';
import { relativePath } from '../shared/paths.ts';
import type { Replacement } from '../shared/replace-files.ts';
import type { Texts } from '../texts.ts';
import { installingAll } from '../workspaces.ts';
import type { FixPlan } from './result.ts';

export type RuntimePlan = Pick<FixPlan, 'install' | 'manifests'>;

/** Makes the runtime a production dependency of the packages that contain these files. */
export function planRuntime(files: readonly string[], texts: Texts): RuntimePlan {
  const manifests = listManifests(files).flatMap((path) => planManifest(path, texts) ?? []);
  return { manifests, install: manifests[0] ? installingAll(dirname(manifests[0].path)) : null };
}

/**
 * @returns null if the runtime is a production dependency already, or has no known source
 * @throws Problem for invalid JSON, and for a manifest that needs the edit but is not UTF-8
 */
function planManifest(path: string, { check, init }: Texts): Replacement | null {
  const before = readFileSync(path);
  const file = relativePath(path);
  try {
    parseManifest(before.toString());
  } catch (error) {
    throw new Problem(
      isUtf8(before) ? check.invalidJson(file, (error as Error).message) : init.install.notUtf8(file),
    );
  }
  const spec = findRuntimeSpec(path);
  const after = spec === null ? null : addRuntime(before.toString(), spec);
  if (after === null) return null;
  if (!isUtf8(before)) throw new Problem(init.install.notUtf8(file));
  return { path, before, after: Buffer.from(after) };
}
