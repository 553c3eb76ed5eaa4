/** Turns fixed texts into the bytes to write, and adds the runtime to the packages that now import it. */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { stripBom } from '../../workspace/encoding.ts';
import { Problem } from '../shared/command.ts';
import { addRuntime, findRuntimeSpec, listManifests, parseManifest } from '../shared/manifest.ts';
import { relativePath } from '../shared/paths.ts';
import type { Replacement } from '../shared/replace-files.ts';
import type { Texts } from '../texts.ts';
import type { CheckContext } from './run.ts';

export type TextPair = Readonly<Record<'before' | 'after', string>>;

/** @throws Problem if the file has changed since it was read */
export function toReplacement(path: string, change: TextPair, { texts }: CheckContext): Replacement {
  const before = readFileSync(path);
  const saved = before.toString();
  // Only a UTF-8 file gets a fix.
  if (!isUtf8(before) || stripBom(saved) !== change.before)
    throw new Problem(texts.changedMeanwhile(relativePath(path)));
  const mark = saved === change.before ? '' : '\uFEFF';
  return { path, before, after: Buffer.from(mark + change.after) };
}

/** Makes the runtime a production dependency of the packages that contain these files. */
export const planManifests = (files: readonly string[], texts: Texts): Replacement[] =>
  listManifests(files).flatMap((path) => planManifest(path, texts) ?? []);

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
