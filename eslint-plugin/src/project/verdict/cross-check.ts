/** Adds to a lock the uses of its key that the search finds, since its runs may not have reached them all. */
import type { Model } from '../interfaces.ts';
import { findKeyFiles } from '../key-search/files.ts';
import { findReferences } from '../key-search/references.ts';
import type { Gap, LockFragment, Use } from '../records/index.ts';
import { createGap } from '../records/texts.ts';
import { mergeFragments } from './fragments.ts';

/** @param from a file of the lock */
export function crossCheck(
  model: Model,
  lock: LockFragment,
  from: string,
  knownIn?: (path: string) => readonly (Use | Gap)[] | undefined,
): LockFragment {
  const {
    keyPattern,
    uses: [firstUse],
  } = lock;
  if (keyPattern === null || !firstUse) return lock;
  const { imports, language } = model.settingsFor(from);
  const files = imports ? findKeyFiles(model, from, keyPattern) : [from];
  const found = files.flatMap((path) => knownIn?.(path) ?? findReferences(model, path, keyPattern));
  if (imports && !model.workspace.list(from).isComplete)
    found.push(createGap('indexIncomplete', firstUse, language));
  return mergeFragments(lock, [
    { ...lock, uses: found.filter((each) => 'role' in each), gaps: found.filter((each) => 'kind' in each) },
  ]);
}
