/** Describes a lock for the deprecated `over-files` entry, whose worker finds it again by the range of a release. */
import type { Act, Lock } from '../locks/index.js';
import type { LockParts } from '../outline.js';
import { functionOf } from '../syntax/ast.js';
import type { SourceCode } from '../types.js';

/** Null unless one function acquires the lock and others delete it unchecked. */
export function partsOf({
  sourceCode,
  filename,
  lock,
}: {
  sourceCode: SourceCode;
  filename: string;
  lock: Lock;
}): LockParts | null {
  const { acquire, releases, elsewhere } = lock;
  const [release] = releases;
  const isSplit = releases.every(
    ({ compares, call }) => !compares && functionOf(call) !== (acquire && functionOf(acquire.call)),
  );
  if (!release || !isSplit) return null;
  const parts = {
    ...partsOfTaking(sourceCode, filename, acquire ?? release),
    releases: releases.map(({ call }) => call.range),
  };
  if (acquire) return parts;
  return elsewhere && release.pattern && /\.[cm]?[jt]sx?$/.test(elsewhere)
    ? { ...parts, acquire: null, takenIn: { file: elsewhere, pattern: release.pattern } }
    : null;
}

export const partsOfTaking = (
  sourceCode: SourceCode,
  file: string,
  { call, key, library }: Act,
): LockParts => ({
  file,
  id: key,
  isSafe: !!library,
  acquire: { range: call.range, text: sourceCode.getText(call) },
  takenIn: null,
  releases: [],
  releaseLease: 'releaseLease',
  leaseType: '',
  edits: [],
});
