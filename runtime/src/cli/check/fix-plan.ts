/** Turns fixed texts into the bytes to write, and adds the runtime to the packages that now import it. */
import { readFileSync } from 'node:fs';
import { Problem } from '../command.js';
import { addRuntime, findRuntimeSpec, manifestFor, parseManifest } from '../manifest.js';
import { relativePath } from '../paths.js';
import type { Model } from '../plugin.js';
import { FileChangedError, replaceFiles, type Replacement } from '../replace-files.js';
import type { Texts } from '../texts/index.js';
import type { Fixer } from './fixer.js';
import type { FixPlan } from './result.js';

/** @throws Problem if a file has changed since it was read, or its encoding cannot hold the fix */
export function createFixPlan(
  { applied, changes, needsRuntime }: Fixer,
  { decode, encode }: Model,
  texts: Texts,
): FixPlan {
  const sources = [...changes].map(([path, change]) => {
    const before = readFileSync(path);
    const content = decode(before);
    if (content?.text !== change.before) throw new Problem(texts.check.changedMeanwhile(relativePath(path)));
    if (content.encoding === 'latin1' && /[\u0100-\uFFFF]/.test(change.after)) {
      throw new Problem(texts.check.otherEncoding(relativePath(path)));
    }
    return { path, before, after: encode(change.after, content) };
  });
  const manifests = new Set([...needsRuntime].flatMap((path) => manifestFor(path) ?? []));
  return {
    fixes: applied,
    sources,
    manifests: [...manifests].flatMap((path) => planManifest(path, texts) ?? []),
  };
}

/**
 * @returns null if the runtime is a production dependency already, or has no known source
 * @throws Problem for invalid JSON
 */
export function planManifest(path: string, { check }: Texts): Replacement | null {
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

export function writeReplacements(files: readonly Replacement[], { check }: Texts): void {
  try {
    replaceFiles(files);
  } catch (error) {
    if (error instanceof FileChangedError)
      throw new Problem(check.changedMeanwhile(relativePath(error.path)));
    throw new Problem(check.writeFailed((error as Error).message));
  }
}
