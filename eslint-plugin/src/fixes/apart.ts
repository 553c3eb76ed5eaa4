/** The edits that move a split lock to the runtime, for `plugin.partsBehind` and the deprecated `over-files` entry. */
import { RUNTIME } from '../workspace/manifests.ts';
import type { LockCall, FileLock } from '../locks/index.ts';
import type { OpenFile } from '../project/interfaces.ts';
import type { LockParts } from '../locks/outline-steps.ts';
import { attempt } from '../workspace/errors.ts';
import { functionOf } from '../semantic/syntax/ast.ts';
import { isDropped } from '../semantic/flow/reply-uses.ts';
import { isTypeScript, textOf } from '../semantic/sources.ts';
import { isScript } from '../workspace/languages.ts';
import { ensureImport } from './javascript/import/index.ts';
import { identifyClient } from './javascript/command/client.ts';
import { ttlOf } from './javascript/command/operands.ts';

/** Null unless one function acquires the lock, others delete it unchecked, and it has no further uses. */
export function partsOf(
  file: OpenFile,
  { acquire, releases, renewals, reads, elsewhere }: FileLock,
): LockParts | null {
  const [release] = releases;
  const isSplit = releases.every(
    ({ compares, call, command }) =>
      !compares && command?.keys.length === 1 && functionOf(call) !== (acquire && functionOf(acquire.call)),
  );
  if (!release || !isSplit || renewals.length + reads.length > 0) return null;
  const parts = describeParts(file, acquire, releases);
  if (acquire || !parts) return parts;
  return elsewhere && release.pattern && isScript(elsewhere)
    ? { ...parts, takenIn: { file: elsewhere, pattern: release.pattern } }
    : null;
}

export function describeParts(
  file: OpenFile,
  acquire: LockCall | null,
  releases: readonly LockCall[],
): LockParts | null {
  const first = acquire ?? releases[0];
  if (!first || file.language) return null;
  const lease = acquire && describeLease(acquire);
  const imported = ensureImport(file.facts().sourceCode, {
    source: RUNTIME,
    names: [
      ...(isTypeScript(first.call) ? ['LockLease'] : []),
      ...(releases.length > 0 ? ['releaseLease'] : []),
      ...(acquire ? ['tryAcquireLease'] : []),
    ],
    at: [first, ...releases].map(({ call }) => call),
    filename: file.path,
  });
  if (!imported || (acquire && !lease) || !releases.every(({ call }) => isDropped(call))) return null;
  const { LockLease = '', releaseLease = '', tryAcquireLease = '' } = imported.local;
  const text = lease && `${tryAcquireLease}(${lease.args})`;
  return {
    file: file.path,
    id: text ?? first.key,
    isSafe: lease?.isSafe ?? true,
    acquire: text === null ? null : { range: first.call.range, text },
    takenIn: null,
    releases: releases.map(({ call }) => call.range),
    releaseLease,
    leaseType: LockLease,
    edits: imported.edits,
  };
}

/** The arguments of `tryAcquireLease`; null if the runtime cannot replace this acquire. */
function describeLease({ command, keyNode }: LockCall): { args: string; isSafe: boolean } | null {
  if (!keyNode || command?.op !== 'set' || !command.receiver || command.options.get) return null;
  const client = attempt(() => identifyClient(command));
  const ttl = ttlOf({ command, wrappers: [] });
  if (client instanceof Error || !ttl) return null;
  return {
    args: `${textOf(command.receiver)}, ${textOf(keyNode)}, { ttlMs: ${ttl.text} }`,
    isSafe: client.certainty === 'traced' && ttl.suitsLease,
  };
}
