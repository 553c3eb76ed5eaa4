/**
 * A compare-and-delete also ends a session or revokes a token, and such a key may be a secret. Without an acquire in sight, only
 * names tell it from the release of a lock, whose key a log may show.
 *
 *     redis.eval(SCRIPT, 1, lockKey, token)                      a release
 *     redis.eval(REVOKE, 1, `refresh:${refreshToken}`, user)     may be none
 */
import { functionName, propertyName } from 'lockproof-engine/syntax';
import { hasLockWord, LOCK_API_NAMES, words } from 'lockproof-engine/vocabulary';
import type { FileLock, LockCall } from '../../../locks/index.ts';
import { nodesOfType } from '../../../semantic/sources.ts';
import { functionsAround } from '../../../semantic/syntax/ast.ts';
import type { OpenFile } from '../../interfaces.ts';
import { isAcquire } from '../sites/index.ts';
import { searchSites } from '../sites/origins.ts';
import type { Objection } from './objection.ts';

const namesRelease = words('release|unlock');

/** The scripts that delete a key that no code in sight acquires, and that nothing calls a lock. */
export function listUnnamedReleases(file: OpenFile, lock: FileLock): Objection[] {
  const isDeclared = lock.evidence.some(({ name }) => name === 'annotatedLock' || name === 'configuredKey');
  // The analysis takes any other release for one only by its names.
  const isScript = lock.releases.every(({ compares }) => compares);
  if (lock.acquire || isDeclared || !isScript || lock.releases.some(isNamedAsRelease)) return [];
  const isAcquired = searchSites(file, lock).some(isAcquire);
  return isAcquired ? [] : lock.releases.map(({ call }) => ({ at: call }));
}

const isNamedAsRelease = ({ call, key }: LockCall): boolean =>
  [key, ...nodesOfType(call, 'Identifier').map(propertyName)].some(
    (name) => !!name && (hasLockWord(name) || namesRelease(name)),
  ) ||
  // A `releaseSession` says what it releases, and that is no lock.
  functionsAround(call)
    .map(functionName)
    .some((name) => !!name && (hasLockWord(name) || LOCK_API_NAMES.release.exact.test(name)));
