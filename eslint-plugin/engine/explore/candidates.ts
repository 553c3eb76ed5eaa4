/** Cheap heuristics that keep exploration away from keys that are plainly caches. */
import { leavesOf, type Value } from '../interpreter/values.js';
import { hasLockWord, isAcquireName } from '../knowledge/vocabulary.js';
import type { KeyState } from '../models/redis/server.js';
import { creationKind, readBeforeAcquire } from './key-context.js';
import { callerNames, entryNames, isCalledLockKey, wordsOf } from './names.js';
import { blameSite } from './sites.js';
import type { Trace } from './trace.js';

/** What can be told without a second run. A plain SET is a cache, unless somebody looks first or calls it a lock. */
export function mayBeLock(baselineTrace: Trace, keyState: KeyState): boolean {
  if (creationKind(keyState) !== 'write') return true;
  if (storesCallResult(keyState)) return false;
  const names = [...entryNames(baselineTrace), ...callerNames(keyState.acquire)];
  const isCalledSo =
    names.some(isAcquireName) ||
    hasLockWord([...names, wordsOf(keyState)].join(' ')) ||
    isCalledLockKey(keyState.acquire);
  return isCalledSo || readsReply(keyState) || !!readBeforeAcquire(baselineTrace, keyState);
}

/** Made for this request alone: whoever compares it later means to own the key. */
export const isToken = (value: Value): boolean =>
  leavesOf(value).some((leaf) => leaf.kind === 'fresh' && leaf.created === 'perRequest');

/** What somebody else's function brought is kept there: a cache. */
export const storesCallResult = ({ value }: KeyState): boolean =>
  leavesOf(value).some((leaf) => leaf.kind === 'unknown' && leaf.origin === 'result');

/** `const taken = await cache.set(key, value)`: whoever reads the reply of a plain SET thinks that it can be refused. */
export function readsReply({ acquire, key }: KeyState): boolean {
  const { parent } = blameSite(acquire, key);
  return (
    parent?.type === 'AwaitExpression' &&
    /^(?:VariableDeclarator|UnaryExpression|IfStatement)$/.test(parent.parent.type)
  );
}
