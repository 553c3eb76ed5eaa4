/**
 * The search for a key's uses. Execution explores only some paths, so it cannot show that they are complete.
 *
 * 1. The index names the files whose strings may be the key (`mentions.ts`, `files.ts`).
 * 2. In each, every call that receives the key is a use or a gap (`references.ts`). A verdict needs no more, and this is cached per file.
 * 3. A fix has to rule out any other reader, so for it the search follows the key's strings through the project (`flow.ts`).
 */
import { tracked } from 'lockproof-engine/caches';
import type { FileLock } from '../../locks/index.ts';
import { lazySearch } from '../../semantic/sources.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { OpenFile } from '../interfaces.ts';
import type { LockFragment } from '../records/index.ts';
import { followKey, type KeyFlow } from './flow.ts';
import { bindToCallers, listComposedKeys, listKeys } from './keys.ts';

export interface LockRecord extends LockFragment {
  /** Step 3, computed on first use. @throws SearchTooLarge */
  readonly flow: () => KeyFlow;
}

const recordsOf = tracked<object, WeakMap<FileLock, LockRecord>>(() => new WeakMap());

/** The lock with its uses in the whole repository. All findings and fixes of a lock share one record until a file changes. */
export function recordOf(file: OpenFile, lock: FileLock): LockRecord {
  const records = recordsOf(file.project.generation());
  const follow = (): KeyFlow =>
    followKey(
      file,
      listKeys(lock).flatMap((key) => bindToCallers(key, lock)),
      listComposedKeys(lock),
    );
  return getOrInsert(records, lock, () => ({ ...file.recordOf(lock), flow: lazySearch(follow) }));
}
