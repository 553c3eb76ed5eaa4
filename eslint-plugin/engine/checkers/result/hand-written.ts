/** Finds correct hand-written locks, for which the runtime can be suggested. */
import { isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { comparesToken, hasEffect, isPartOfAcquire } from '../../explore/key-context.js';
import { hasTrait } from '../../knowledge/defects.js';
import { isUnique, tokenSourcesOf } from '../spares-successor/token-sources.js';
import type { Finding, LockOnPath } from './findings.js';

export function findHandWrittenLocks(locks: readonly LockOnPath[], findings: Iterable<Finding>): Finding[] {
  const wrong = new Set(
    [...findings].flatMap(({ defect, keyState }) =>
      hasTrait(defect, 'keepsExclusion') ? [] : [keyState.acquire.site],
    ),
  );
  const correct = new Map(
    locks
      .filter((lock) => !wrong.has(lock.keyState.acquire.site) && isCorrect(lock))
      .map((lock) => [lock.keyState.acquire.site, lock]),
  );
  return [...correct].map(([site, { keyState, baselineTrace, confidence }]) => ({
    confidence: confidence === 'confirmed' ? confidence : 'likely',
    defect: 'handWritten',
    site,
    part: null,
    range: null,
    keyState,
    related: null,
    compared: null,
    baselineTrace,
    faultTrace: null,
  }));
}

/** Acquired with a TTL and a unique token, and released by compare-and-delete. */
const isCorrect = ({ keyState, uses }: LockOnPath): boolean =>
  keyState.acquire.library === null &&
  !isAcquiredElsewhere(keyState) &&
  keyState.expiry === keyState.acquire &&
  isUnique(tokenSourcesOf(keyState)) &&
  uses.some(
    (use) =>
      hasEffect(use, 'delete') &&
      !isPartOfAcquire(use, keyState) &&
      comparesToken(use.command) &&
      use.command.library === null,
  );
