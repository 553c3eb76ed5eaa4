/** Finds correct hand-written locks, for which the runtime can be suggested. */
import { comparesToken } from '../../explore/commands.ts';
import { hasTrait } from '../../knowledge/defects.ts';
import { commandsWith } from '../../lock/uses.ts';
import { isUnique, tokenSourcesOf } from '../../lock/token-sources.ts';
import { isAcquiredElsewhere } from '../../models/redis/server.ts';
import type { Finding, LockOnPath } from './findings.ts';

export function findHandWrittenLocks(
  locks: readonly LockOnPath[],
  findings: readonly Finding[],
): LockOnPath[] {
  const races = findings.filter(({ defect }) => !hasTrait(defect, 'keepsExclusion'));
  const wrong = new Set(races.map(({ keyState }) => keyState.acquire.site));
  const correct = locks.filter((lock) => !wrong.has(lock.keyState.acquire.site) && isCorrect(lock));
  return [...new Map(correct.map((lock) => [lock.keyState.acquire.site, lock])).values()];
}

/** Acquired with a TTL and a unique token, and released by compare-and-delete. */
const isCorrect = ({ keyState, uses }: LockOnPath): boolean =>
  keyState.acquire.library === null &&
  !isAcquiredElsewhere(keyState) &&
  keyState.expiry === keyState.acquire &&
  isUnique(tokenSourcesOf(keyState)) &&
  commandsWith(uses, 'delete').some((release) => comparesToken(release) && release.library === null);
