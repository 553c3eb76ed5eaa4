/** Turns fixed texts into the bytes to write. */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { stripBom } from '../../workspace/encoding.ts';
import { Problem } from '../shared/command.ts';
import { relativePath } from '../shared/paths.ts';
import type { Replacement } from '../shared/replace-files.ts';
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
