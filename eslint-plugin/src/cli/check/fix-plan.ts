/** Turns fixed texts into the bytes to write, and adds the runtime to the packages that now import it. */
import { readFileSync } from 'node:fs';
import { decode, encode } from '../../api/index.ts';
import { Problem } from '../shared/command.ts';
import { addRuntime, findRuntimeSpec, listManifests, parseManifest } from '../shared/manifest.ts';
import { relativePath } from '../shared/paths.ts';
import type { Replacement } from '../shared/replace-files.ts';
import type { Texts } from '../texts.ts';
import type { CheckContext } from './run.ts';

export type TextPair = Readonly<Record<'before' | 'after', string>>;

/** @throws Problem if the file has changed since it was read, or its encoding cannot hold the fix */
export function toReplacement(path: string, change: TextPair, { texts }: CheckContext): Replacement {
  const before = readFileSync(path);
  const content = decode(before);
  if (content?.text !== change.before) throw new Problem(texts.changedMeanwhile(relativePath(path)));
  if (content.encoding === 'latin1' && /[\u0100-\uFFFF]/.test(change.after)) {
    throw new Problem(texts.check.otherEncoding(relativePath(path)));
  }
  return { path, before, after: encode(change.after, content) };
}

/** Makes the runtime a production dependency of the packages that contain these files. */
export const planManifests = (files: readonly string[], texts: Texts): Replacement[] =>
  listManifests(files).flatMap((path) => planManifest(path, texts) ?? []);

/**
 * @returns null if the runtime is a production dependency already, or has no known source
 * @throws Problem for invalid JSON
 */
function planManifest(path: string, { check }: Texts): Replacement | null {
  const before = readFileSync(path);
  try {
    parseManifest(before.toString());
  } catch (error) {
    throw new Problem(check.invalidJson(relativePath(path), (error as Error).message));
  }
  const spec = findRuntimeSpec(path);
  const after = spec === null ? null : addRuntime(before.toString(), spec);
  return after === null ? null : { path, before, after: Buffer.from(after) };
}
